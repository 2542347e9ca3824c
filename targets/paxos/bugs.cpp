#include "targets/paxos/bugs.hpp"

#include <array>
#include <vector>

namespace faultline::paxos {
namespace {

constexpr std::array kProposals{
    BugOf<Bugs>{{"equal-ballots", "two proposers that are in the same round use the same ballot",
                 "different proposers choose their ballots from disjoint sets",
                 "Lamport 2001, section 2.5", "partition"},
                &Bugs::equal_ballots},
    BugOf<Bugs>{
        {"reuse-ballot", "a proposer that starts again takes up the ballot that it had before",
         "a proposer remembers the highest ballot that it tried, and begins with a higher one",
         "Lamport 2001, section 2.5; github.com/Tencent/phxpaxos/issues/145", "kill"},
        &Bugs::reuse_ballot},
    BugOf<Bugs>{
        {"forget-promise", "an acceptor does not store what it promised: a restart frees it",
         "an acceptor remembers its promise even if it fails and then restarts",
         "Lamport 2001, section 2.2; github.com/palantir/atlasdb/issues/1508",
         "partition and kill"},
        &Bugs::forget_promise},
    BugOf<Bugs>{{"accept-before-sync", "an acceptor says that it accepted before that is on disk",
                 "an acceptor records its intended response in stable storage before sending it",
                 "Lamport 2001, section 2.5; github.com/efficient/epaxos/issues/28", "kill"},
                &Bugs::accept_before_sync},
    BugOf<Bugs>{{"forget-accepted",
                 "an acceptor that starts again has forgotten what it accepted, unless it knows "
                 "that it was chosen",
                 "an acceptor remembers what it accepted even if it fails and then restarts",
                 "Lamport 2001, section 2.2; github.com/scylladb/scylladb/issues/6149 (what was "
                 "accepted expires)",
                 "kill"},
                &Bugs::forget_accepted},
    BugOf<Bugs>{{"accept-below-promise", "an acceptor accepts a proposal below its promise",
                 "a proposal is accepted only if no higher ballot was promised (P1a)",
                 "Lamport 2001, section 2.2; github.com/scylladb/scylladb/issues/6139",
                 "partition or pause"},
                &Bugs::accept_below_promise},
    BugOf<Bugs>{{"accept-without-promise",
                 "an acceptor that accepts a proposal may still promise and accept lower ones",
                 "to accept a proposal is to promise its ballot", "Lamport 2001, section 2.2",
                 "partition or pause"},
                &Bugs::accept_without_promise},
    BugOf<Bugs>{
        {"own-value", "a new leader proposes what it likes: it ignores what the promises report",
         "a proposer proposes the value of the highest ballot reported to it (P2c)",
         "Lamport 2001, section 2.2; github.com/luohaha/MyPaxos/issues/18 (promises of another "
         "ballot count, so that nothing is reported)",
         "partition, kill or pause"},
        &Bugs::own_value},
    BugOf<Bugs>{{"first-value",
                 "a new leader takes the value that it hears of first, not that of the highest "
                 "ballot",
                 "a proposer proposes the value of the highest ballot reported to it (P2c)",
                 "Lamport 2001, section 2.2; github.com/scylladb/scylladb/issues/6149 (an older "
                 "proposal is replayed)",
                 "partition and kill"},
                &Bugs::first_value},
    BugOf<Bugs>{
        {"stale-promise", "a proposer counts promises that it was given for its earlier ballots",
         "a proposal takes promises of its own ballot from a quorum",
         "Lamport 2001, section 2.2; github.com/luohaha/MyPaxos/issues/18", "partition and packet"},
        &Bugs::stale_promise},
    BugOf<Bugs>{{"report-undecided-only",
                 "an acceptor leaves out of its promise what it knows to be chosen",
                 "a promise reports what was accepted in all slots that it is asked for",
                 "Lamport 2001, sections 2.2 and 3", "partition, kill or packet"},
                &Bugs::report_undecided_only},
};

constexpr std::array kSlots{
    BugOf<Bugs>{
        {"noop-over-value",
         "a new leader fills with no-ops the slots of which it accepted nothing itself",
         "a gap is filled with a no-op only if phase 1 constrains no value there",
         "Lamport 2001, section 3; github.com/Cjen1/OCons/pull/21 (the logs of a quorum are "
         "merged wrongly)",
         "partition, kill or packet"},
        &Bugs::noop_over_value},
    BugOf<Bugs>{
        {"any-ballot",
         "what an acceptor accepted counts as chosen once the slot is, whatever the ballot",
         "a value is chosen when a quorum has accepted the same proposal",
         "Lamport 2001, section 2.3; github.com/Tencent/phxpaxos/issues/21", "partition or pause"},
        &Bugs::any_ballot},
    BugOf<Bugs>{
        {"minority-quorum", "half of the acceptors, rounded down, count as a quorum",
         "any two quorums have an acceptor in common", "Lamport 2001, section 2.2", "partition"},
        &Bugs::minority_quorum},
    BugOf<Bugs>{{"local-read", "a leader reads its own copy without asking if it was preempted",
                 "a read proves that no higher ballot chose anything before it began",
                 "Chandra, Griesemer and Redstone 2007, section 5.2; "
                 "github.com/yugabyte/yugabyte-db/issues/16",
                 "partition or pause"},
                &Bugs::local_read},
    BugOf<Bugs>{{"teach-accepted",
                 "a node sends lagging nodes what it has only accepted, as if it were chosen",
                 "what is learnt was chosen: accepted by a quorum", "Lamport 2001, section 2.3",
                 "partition or kill"},
                &Bugs::teach_accepted},
    BugOf<Bugs>{{"snapshot-drops-accepted",
                 "a node that receives a snapshot forgets what it accepted in later slots, too",
                 "an acceptor remembers what it accepted",
                 "Lamport 2001, section 2.2; "
                 "github.com/lerna-stack/akka-entity-replication/issues/167",
                 "partition, kill"},
                &Bugs::snapshot_drops_accepted},
    BugOf<Bugs>{{"members-at-once",
                 "a change of members counts from the next slot on, where proposals may be under "
                 "way already",
                 "the members of a slot are known before anything is proposed in it",
                 "Lamport 2001, section 3 (alpha)", "membership, partition"},
                &Bugs::members_at_once},
    BugOf<Bugs>{{"answer-by-slot",
                 "a leader that was preempted answers its clients when their slots are decided, "
                 "whatever was chosen there",
                 "a client is answered when its own command is carried out",
                 "Lamport 2001, section 3; github.com/databendlabs/openraft/pull/973",
                 "partition or pause"},
                &Bugs::answer_by_slot},
};

}  // namespace

std::span<const BugOf<Bugs>> known_bugs() {
  static const std::vector<BugOf<Bugs>> kAll = together<Bugs>({kProposals, kSlots});
  return kAll;
}

}  // namespace faultline::paxos
