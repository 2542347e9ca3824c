#include "targets/dynamo/bugs.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace faultline::dynamo {
namespace {

constexpr std::array kQuorumBugs{
    BugOf<Bugs>{{"no-write-back", "a read answers before what it saw is stored by a write quorum",
                 "a read first makes sure that later quorums see what it returns",
                 "Attiya, Bar-Noy and Dolev 1995, section 3; why Cassandra's read repair is "
                 "blocking (CASSANDRA-14635)",
                 "partition or kill"},
                &Bugs::no_write_back},
    BugOf<Bugs>{{"ack-on-send", "a write is acknowledged once it was sent to its replicas",
                 "a write is acknowledged when W replicas say that they have it",
                 "DeCandia 2007, section 4.5; Cassandra's ConsistencyLevel ZERO, gone since 0.7",
                 "none; partition helps"},
                &Bugs::ack_on_send},
    BugOf<Bugs>{
        {"count-answers",
         "a coordinator counts answers: a replica that it asked twice counts twice",
         "a quorum is of different replicas", "DeCandia 2007, section 4.5", "packet or pause"},
        &Bugs::count_answers},
    BugOf<Bugs>{
        {"periodic-sync", "a replica acknowledges at once, and syncs what it has every 200 ms",
         "what is acknowledged survives a crash",
         "Cassandra's wiki, ArchitectureCommitLog: commitlog_sync is periodic by default", "kill"},
        &Bugs::periodic_sync},
    BugOf<Bugs>{{"count-hints",
                 "with strict quorums, a hint left with another node counts as an acknowledgement",
                 "only the key's own replicas count towards a strict quorum",
                 "Cassandra's wiki, HintedHandoff: a hinted write does not count", "partition"},
                &Bugs::count_hints},
    BugOf<Bugs>{{"partial-write-fails",
                 "a write that too few replicas acknowledged in time is reported as not done",
                 "a write that was sent to replicas may have happened",
                 "Cassandra's documentation of WriteTimeoutException: a timeout is no failure",
                 "partition, kill or pause"},
                &Bugs::partial_write_fails},
};

constexpr std::array kVersionBugs{
    BugOf<Bugs>{
        {"equal-stamps", "of two versions with the same time a replica keeps the one it has",
         "equal times are ordered by node, the same way everywhere",
         "Lamport 1978, Time, Clocks (ties are broken by an order of the processes); riak_kv pull "
         "request 100 (siblings with the same timestamp)",
         "none"},
        &Bugs::equal_stamps},
    BugOf<Bugs>{
        {"version-from-one", "a write takes its counter from the first replica that answers",
         "a write reads the newest counter from a quorum first",
         "Lynch and Shvartsman 1997, Robust Emulation of Shared Memory", "none"},
        &Bugs::version_from_one},
    BugOf<Bugs>{
        {"reuse-stamps", "a coordinator does not tell its own versions of the same time apart",
         "no two writes ever have the same version",
         "riak_kv issue 679 and pull request 1094 (causal histories used again)", "none"},
        &Bugs::reuse_stamps},
    BugOf<Bugs>{{"stale-handoff", "what is handed off replaces what the replica has, newer or not",
                 "a replica never goes back to an older version",
                 "DeCandia 2007, section 4.6; riak_kv issue 1754 (recent writes lost in handoff)",
                 "partition or pause"},
                &Bugs::stale_handoff},
    BugOf<Bugs>{{"forget-hints",
                 "a hint is acknowledged, but kept in memory only; switches on sloppy=on, w=1, "
                 "versions=vector",
                 "what is acknowledged survives a crash",
                 "DeCandia 2007, section 4.6; scylladb pull request 13501 (clear all hints on "
                 "node startup)",
                 "partition, kill"},
                &Bugs::forget_hints},
    BugOf<Bugs>{
        {"overwrite-siblings",
         "a replica replaces what it has by a concurrent version; switches on "
         "versions=vector",
         "versions neither of which has seen the other are both kept",
         "DeCandia 2007, section 4.4; riak_kv issue 1194 (last_write_wins loses updates)", "none"},
        &Bugs::overwrite_siblings},
    BugOf<Bugs>{{"drop-sent-hints",
                 "a hint is dropped once it was sent, whether or not it arrives; switches on "
                 "sloppy=on, w=1, versions=vector",
                 "a hint is kept until its owner says that it has it", "DeCandia 2007, section 4.6",
                 "partition"},
                &Bugs::drop_sent_hints},
    BugOf<Bugs>{
        {"drop-newer-hint",
         "a hint is dropped when an older one for the same key has been delivered; switches on "
         "sloppy=on, w=1, versions=vector",
         "a hint is kept until its owner says that it has it", "DeCandia 2007, section 4.6",
         "partition"},
        &Bugs::drop_newer_hint},
    BugOf<Bugs>{
        {"first-hint-stays",
         "a node that holds a hint for a key refuses a newer one; switches on sloppy=on, w=1, "
         "versions=vector",
         "what is acknowledged is kept until its owner has it", "DeCandia 2007, section 4.6",
         "partition"},
        &Bugs::first_hint_stays},
    BugOf<Bugs>{
        {"digest-of-keys", "anti-entropy compares only the keys of two replicas, not their values",
         "replicas that differ find out, and are brought together",
         "DeCandia 2007, section 4.7; ferrosadb/ferrosa#47", "partition or kill"},
        &Bugs::digest_of_keys},
    BugOf<Bugs>{{"assume-seen",
                 "a write replaces whatever its coordinator has, also what its client never saw; "
                 "switches on versions=vector",
                 "a write replaces only the versions that its client has seen",
                 "DeCandia 2007, section 4.4", "none"},
                &Bugs::assume_seen},
};

struct Need {
  std::string_view bug;
  std::string_view setting;
};
constexpr std::array kNeeds{
    Need{"forget-hints", "sloppy=on"},
    Need{"forget-hints", "w=1"},
    Need{"forget-hints", "versions=vector"},
    Need{"overwrite-siblings", "versions=vector"},
    Need{"drop-sent-hints", "sloppy=on"},
    Need{"drop-sent-hints", "w=1"},
    Need{"drop-sent-hints", "versions=vector"},
    Need{"assume-seen", "versions=vector"},
    Need{"drop-newer-hint", "sloppy=on"},
    Need{"drop-newer-hint", "w=1"},
    Need{"drop-newer-hint", "versions=vector"},
    Need{"first-hint-stays", "sloppy=on"},
    Need{"first-hint-stays", "w=1"},
    Need{"first-hint-stays", "versions=vector"},
};

}  // namespace

std::span<const BugOf<Bugs>> known_bugs() {
  static const std::vector<BugOf<Bugs>> kAll = together<Bugs>({kQuorumBugs, kVersionBugs});
  return kAll;
}

std::vector<std::string> settings_for(std::span<const std::string> bugs) {
  std::vector<std::string> settings;
  for (const Need& need : kNeeds) {
    if (std::ranges::find(bugs, need.bug) != bugs.end()) settings.emplace_back(need.setting);
  }
  return settings;
}

}  // namespace faultline::dynamo
