#include "targets/raft/bugs.hpp"

#include <array>
#include <vector>

namespace faultline::raft {
namespace {

constexpr std::array kElections{
    BugOf<Bugs>{{"forget-vote",
                 "a node does not keep its vote, on disk or in memory: it may vote twice in a term",
                 "a node votes once in a term, and knows it after a restart",
                 "Ongaro 2014, sections 3.4 and 3.8", "partition"},
                &Bugs::forget_vote},
    BugOf<Bugs>{
        {"volatile-term",
         "a node keeps its term and its vote in memory only: a restart forgets both",
         "a node knows its term and its vote after a restart", "Ongaro 2014, section 3.8", "kill"},
        &Bugs::volatile_term},
    BugOf<Bugs>{{"vote-without-log",
                 "a node votes for the first candidate that asks, even if the candidate's log is "
                 "out of date",
                 "a vote goes only to a log that is at least as up to date as the voter's",
                 "Ongaro 2014, section 3.6.1", "partition"},
                &Bugs::vote_without_log},
    BugOf<Bugs>{{"pre-vote-counts", "a candidate counts the pre-votes it got as votes",
                 "a pre-vote is not binding: two candidates may get it for the same term",
                 "Ongaro 2014, section 9.6", "partition or kill"},
                &Bugs::pre_vote_counts},
    BugOf<Bugs>{
        {"half-quorum", "half of the voters, rounded down, count as a majority",
         "any two majorities share a node", "Ongaro 2014, sections 3.4 and 3.6.3", "partition"},
        &Bugs::half_quorum},
    BugOf<Bugs>{
        {"vote-after-compaction",
         "a voter whose whole log is in its snapshot assumes that its last entry has term 0",
         "a vote goes only to a log that is at least as up to date as the voter's",
         "Ongaro 2014, sections 3.6.1 and 5.1; eBay/NuRaft#668; RedisLabs/raft#14",
         "partition or kill"},
        &Bugs::vote_after_compaction},
    BugOf<Bugs>{{"late-votes", "a candidate counts votes that it was given in an earlier election",
                 "a term is led with the votes of a majority in that term",
                 "Ongaro 2014, section 3.4; andreev-io/little-raft#44", "partition, packet"},
                &Bugs::late_votes},
    BugOf<Bugs>{{"step-down-frees-vote",
                 "a candidate or leader that steps down within a term forgets whom it voted for",
                 "a node votes once in a term",
                 "Ongaro 2014, section 3.4; ktoso/akka-raft#56; "
                 "microsoft/CCF#8094",
                 "partition"},
                &Bugs::step_down_frees_vote},
    BugOf<Bugs>{{"compaction-drops-vote",
                 "a node that compacts its log keeps its term, but not its vote, on disk",
                 "a node knows its term and its vote after a restart",
                 "Ongaro 2014, sections 3.8 and 5.1", "kill"},
                &Bugs::compaction_drops_vote},
};

constexpr std::array kReplication{
    BugOf<Bugs>{{"ack-before-commit", "a leader acknowledges a write once it is in its own log",
                 "a write is answered only when it is committed", "Ongaro 2014, section 3.5",
                 "partition or kill"},
                &Bugs::ack_before_commit},
    BugOf<Bugs>{
        {"ack-before-sync", "a follower acknowledges entries that it has written, but not synced",
         "entries are on stable storage before they are acknowledged",
         "Ongaro 2014, section 3.8; nats-io/nats-server#7564 (Jepsen, NATS 2.12.1)", "kill"},
        &Bugs::ack_before_sync},
    BugOf<Bugs>{{"count-before-sync",
                 "a leader counts its own copy, and answers, before it is on disk: it syncs once a "
                 "heartbeat",
                 "a leader's own copy counts once it is on stable storage",
                 "Ongaro 2014, section 10.2.1; etcd-io/etcd#14370", "kill"},
                &Bugs::count_before_sync},
    BugOf<Bugs>{{"commit-old-term",
                 "a new leader trusts entries of earlier terms: it adds none of its own before it "
                 "commits them by counting replicas, or reads",
                 "only entries of the leader's own term are committed by counting replicas",
                 "Ongaro 2014, section 3.6.2 and figure 3.7 (figure 8 of the Raft paper)",
                 "partition, kill"},
                &Bugs::commit_old_term},
    BugOf<Bugs>{{"commit-beyond-match",
                 "a follower takes the leader's commit index for its whole log, also where the two "
                 "may differ",
                 "a follower commits no more than it knows to match",
                 "Ongaro 2014, figure 3.1 (AppendEntries, rule 5)", "partition"},
                &Bugs::commit_beyond_match},
    BugOf<Bugs>{{"match-whole-log",
                 "a follower confirms its whole log, not only what the leader has just compared",
                 "a follower's log matches up to the last entry of the request, no further",
                 "Ongaro 2014, section 3.5; adjoint-io/raft#130", "partition"},
                &Bugs::match_whole_log},
    BugOf<Bugs>{{"answer-by-index",
                 "a leader that was deposed answers its clients when their places in the log are "
                 "committed, whatever is there",
                 "a client is answered when its own command is carried out",
                 "Gjengset 2016, Students' Guide to Raft (applying client operations)",
                 "partition or pause"},
                &Bugs::answer_by_index},
    BugOf<Bugs>{
        {"no-conflict-check", "a follower appends without comparing the term of the previous entry",
         "entries are appended only where the entry before them matches",
         "Ongaro 2014, section 3.5 (figure 3.1, AppendEntries, rule 2)", "partition"},
        &Bugs::no_conflict_check},
    BugOf<Bugs>{{"old-append-truncates",
                 "a follower drops what it has after the entries of any AppendEntries, even a late "
                 "one",
                 "entries are dropped only if they conflict",
                 "Gjengset 2016, Students' Guide to Raft (the importance of details)", "partition"},
                &Bugs::old_append_truncates},
    BugOf<Bugs>{{"old-leader", "a follower obeys leaders of earlier terms",
                 "what a leader of an earlier term says is refused",
                 "Ongaro 2014, figure 3.1 (AppendEntries, rule 1)", "partition or pause"},
                &Bugs::old_leader},
    BugOf<Bugs>{{"old-reply",
                 "a re-elected leader accepts answers to requests that it sent in an earlier term",
                 "an answer of an earlier term is dropped",
                 "Gjengset 2016, Students' Guide to Raft (term confusion)", "partition, packet"},
                &Bugs::old_reply},
};

constexpr std::array kReads{
    BugOf<Bugs>{{"stale-read", "a leader answers reads without confirming that it still leads",
                 "a read is answered only after a round of heartbeats to a majority",
                 "Ongaro 2014, section 6.4 (ReadIndex, step 3); etcd-io/etcd#741 (Jepsen, 2014)",
                 "partition"},
                &Bugs::stale_read},
    BugOf<Bugs>{
        {"follower-read", "every node answers reads from what it has applied",
         "a read is answered by a leader", "Ongaro 2014, section 6.4; etcd-io/etcd#3879", "none"},
        &Bugs::follower_read},
    BugOf<Bugs>{{"deposed-read", "a leader that steps down answers the reads it has pending",
                 "a read is answered only if its round was confirmed",
                 "Ongaro 2014, section 6.4 (ReadIndex, step 3)", "partition"},
                &Bugs::deposed_read},
    BugOf<Bugs>{{"read-joins-round",
                 "a read is confirmed by the round of heartbeats that is under way when it arrives",
                 "a read is answered only after a round of heartbeats that began after it arrived",
                 "Ongaro 2014, section 6.4 (ReadIndex, step 3); deventlab/d-engine#188",
                 "partition or pause"},
                &Bugs::read_joins_round},
    BugOf<Bugs>{
        {"read-before-noop", "a new leader reads before an entry of its own term is committed",
         "a leader knows what is committed once an entry of its own term is",
         "Ongaro 2014, section 6.4 (ReadIndex, step 1); etcd-io/etcd#7331", "kill"},
        &Bugs::read_before_noop},
    BugOf<Bugs>{{"lease-drift",
                 "a leader's lease is as long as followers do not vote, as if all clocks ran at "
                 "the same speed (turns leases on)",
                 "a lease ends early enough for the drift of clocks that is allowed",
                 "Ongaro 2014, section 6.4.1; tikv/tikv#964", "clock, partition"},
                &Bugs::lease_drift},
    BugOf<Bugs>{
        {"lease-no-promise",
         "a node votes although it has just heard from a leader that holds a lease (turns leases "
         "on)",
         "a node that has heard from a leader does not vote while that leader's lease may last",
         "Ongaro 2014, sections 4.2.3 and 6.4.1; sofastack/sofa-jraft#25", "partition"},
        &Bugs::lease_no_promise},
    BugOf<Bugs>{
        {"transfer-keeps-lease",
         "a leader that has handed over leadership keeps using its lease (turns leases on)",
         "a leader that hands over leadership gives up its lease, since others may vote at once",
         "Ongaro 2014, section 6.4.1; tikv/tikv#1595; databendlabs/openraft#1748",
         "membership, partition"},
        &Bugs::transfer_keeps_lease},
};

constexpr std::array kStateMachine{
    BugOf<Bugs>{{"retry-applies-twice", "a request that is sent again is carried out again",
                 "a request is carried out once, however often it is sent",
                 "Ongaro 2014, section 6.3", "partition or kill"},
                &Bugs::retry_applies_twice},
    BugOf<Bugs>{
        {"cas-at-proposal", "a leader compares when a cas arrives, and writes when it is committed",
         "what a command sees is decided by its place in the log",
         "Schneider 1990, Implementing Fault-Tolerant Services Using the State Machine "
         "Approach",
         "none"},
        &Bugs::cas_at_proposal},
    BugOf<Bugs>{{"timeout-as-failure", "a client reports a write that was not answered as failed",
                 "a write that was not answered may have happened", "harness/core/op.hpp",
                 "partition or kill"},
                &Bugs::timeout_as_failure},
};

constexpr std::array kTransactions{
    BugOf<Bugs>{
        {"lost-update",
         "a leader reads for a transaction when it arrives, and writes when it is committed",
         "a transaction reads and writes at one moment",
         "Berenson et al. 1995, A Critique of ANSI SQL Isolation Levels, P4", "none", "append"},
        &Bugs::lost_update},
    BugOf<Bugs>{{"write-skew",
                 "a leader reads for a transaction when it arrives, and writes when it is "
                 "committed, unless somebody wrote the same keys meanwhile: snapshot isolation",
                 "a transaction reads and writes at one moment", "Berenson et al. 1995, A5B",
                 "none", "append"},
                &Bugs::write_skew},
    BugOf<Bugs>{{"fractured-read",
                 "a leader reads the first key of a transaction when it arrives, and the others "
                 "once it knows that it still leads",
                 "a transaction reads all keys at one moment", "Berenson et al. 1995, A5A", "none",
                 "append"},
                &Bugs::fractured_read},
    BugOf<Bugs>{{"aborted-write",
                 "a leader aborts a transaction whose reads have changed since it arrived, and "
                 "keeps what it wrote",
                 "nobody reads what an aborted transaction wrote",
                 "Adya 1999, Weak Consistency, G1a", "none", "append"},
                &Bugs::aborted_write},
};

constexpr std::array kSnapshots{
    BugOf<Bugs>{{"snapshot-ahead",
                 "a snapshot is taken for the whole log, also for entries not applied yet",
                 "a snapshot stands for the entries whose effect it holds",
                 "Ongaro 2014, section 5.1", "none"},
                &Bugs::snapshot_ahead},
    BugOf<Bugs>{{"snapshot-drops-sessions",
                 "a node that compacts its log keeps the values, and drops the table of sessions",
                 "a snapshot includes the sessions that detect duplicate requests",
                 "Ongaro 2014, sections 5.1 and 6.3", "partition, kill"},
                &Bugs::snapshot_drops_sessions},
    BugOf<Bugs>{
        {"snapshot-drops-members",
         "a snapshot lacks the configuration, so a node that starts from it has the initial one",
         "a snapshot holds the configuration as of its last entry",
         "Ongaro 2014, section 5.1; async-raft/async-raft#133; moby/swarmkit#238",
         "membership, partition or kill"},
        &Bugs::snapshot_drops_members},
    BugOf<Bugs>{{"snapshot-match",
                 "a leader takes a follower that installed a snapshot to have all that it has "
                 "itself",
                 "an installed snapshot shows a match up to its last entry",
                 "Ongaro 2014, section 5.1 and figure 5.3", "partition, kill"},
                &Bugs::snapshot_match},
    BugOf<Bugs>{{"snapshot-over-newer",
                 "a follower installs any snapshot, and drops its log for it, even for a late copy",
                 "a snapshot takes nothing from a log that has its last entry",
                 "Ongaro 2014, figure 5.3 (rule 6); etcd-io/etcd#1763; camunda/camunda#6092",
                 "partition, packet"},
                &Bugs::snapshot_over_newer},
    BugOf<Bugs>{
        {"snapshot-keeps-tail",
         "a follower that installs a snapshot keeps what it has after it, also where its log "
         "differs",
         "a log is kept only if it holds the snapshot's last entry",
         "Ongaro 2014, figure 5.3 (rule 7); scylladb/scylladb#9551; etcd-io/etcd#10358",
         "partition, kill"},
        &Bugs::snapshot_keeps_tail},
    BugOf<Bugs>{{"snapshot-current-term",
                 "a snapshot is sent with the leader's term in the place of its last entry's",
                 "a snapshot has the term of its last entry",
                 "Ongaro 2014, figure 5.3; tikv/raft-rs#409", "partition or kill"},
                &Bugs::snapshot_current_term},
    BugOf<Bugs>{{"snapshot-lags",
                 "a snapshot lacks the effect of its last entry, so a node that starts from it "
                 "never applies that entry",
                 "a snapshot holds the effect of all entries that it stands for",
                 "Ongaro 2014, section 5.1; etcd-io/etcd#13766 (the index was on disk before the "
                 "data)",
                 "kill or partition"},
                &Bugs::snapshot_lags},
};

constexpr std::array kMembership{
    BugOf<Bugs>{{"member-change-early",
                 "a leader changes the members before an entry of its own term is committed",
                 "a leader first commits an entry of its own term",
                 "Ongaro, raft-dev, July 2015; atomix/copycat#23", "membership, partition"},
                &Bugs::member_change_early},
    BugOf<Bugs>{{"member-change-overlap",
                 "a leader changes the members while an earlier change is not committed",
                 "one change at a time", "Ongaro 2014, section 4.1", "membership, partition"},
                &Bugs::member_change_overlap},
    BugOf<Bugs>{{"learner-counts", "a leader counts learners when it commits",
                 "what is committed is on a majority of the voters", "Ongaro 2014, section 4.2.1",
                 "membership, partition"},
                &Bugs::learner_counts},
    BugOf<Bugs>{
        {"truncated-members",
         "a change of members stays in force on a node that dropped its entry for another one",
         "a server uses the latest configuration that is in its log",
         "Ongaro 2014, section 4.1; camunda/camunda#57393", "membership, partition"},
        &Bugs::truncated_members},
};

constexpr std::array kUpgrades{
    BugOf<Bugs>{{"swapped-fields",
                 "version 2 sends and reads the key and the value of a write in the other order "
                 "than version 1",
                 "a new version keeps the place of every field that the old one reads",
                 "Zhang et al. 2021, Understanding and Detecting Software Upgrade Failures in "
                 "Distributed Systems",
                 "upgrade"},
                &Bugs::swapped_fields},
    BugOf<Bugs>{{"ack-names-next",
                 "version 2 acknowledges entries by the next one that it needs, in the field where "
                 "a leader of version 1 reads the last one that matches",
                 "a new version keeps the meaning of every field that the old one reads",
                 "Zhang et al. 2021, Understanding and Detecting Software Upgrade Failures in "
                 "Distributed Systems",
                 "upgrade"},
                &Bugs::ack_names_next},
};

}  // namespace

std::span<const BugOf<Bugs>> known_bugs() {
  static const std::vector<BugOf<Bugs>> kAll =
      together<Bugs>({kElections, kReplication, kReads, kStateMachine, kTransactions, kSnapshots,
                      kMembership, kUpgrades});
  return kAll;
}

}  // namespace faultline::raft
