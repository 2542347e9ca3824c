// Whole runs in the simulator, of every workload that the replicated store can serve: without a bug
// none is invalid, and every object shows some bug; but for the bank: whatever a replica's log
// lacks or has twice, its balances add up.
#include <gtest/gtest.h>

#include <algorithm>
#include <ostream>
#include <string>

#include "harness/registry/registry.hpp"
#include "harness/session/single_run.hpp"
#include "tests/effort.hpp"

namespace faultline::kv {
namespace {

Report run(const std::string& target, std::string_view workload, std::uint64_t seed,
           const std::string& bug = "") {
  TestPlan plan;
  plan.target = target;
  plan.workload = workload;
  if (!bug.empty()) plan.bugs = {bug};
  plan.nemeses = {"partition", "kill", "pause"};
  plan.seed = seed;
  plan.time_limit = 20 * kSecond;
  return run_in_memory(plan).report;
}

class Replicated : public testing::TestWithParam<const char*> {};

TEST_P(Replicated, EveryObjectKeepsItsPromise) {
  const auto target = std::ranges::find(targets(), GetParam(), &TargetEntry::name);
  int fitting = 0;
  for (const WorkloadEntry& entry : workloads()) {
    const auto workload = entry.make(TestPlan());
    ASSERT_TRUE(workload.has_value()) << entry.name;
    if (!can_run(*target, **workload)) continue;
    // No register promises that: who writes need not have seen what is there.
    if (entry.name == "no-lost-writes") continue;
    ++fitting;
    for (std::uint64_t seed = 1; seed <= scaled(2U); ++seed) {
      const Report report = run(GetParam(), entry.name, seed);
      EXPECT_EQ(report.verdict, Verdict::valid)
          << entry.name << ", seed " << seed << ": " << report.reason;
    }
  }
  EXPECT_GE(fitting, 5);
}

INSTANTIATE_TEST_SUITE_P(All, Replicated, testing::Values("raft", "paxos"));

struct Shown {
  const char* target;
  const char* bug;
  const char* workload;
};

void PrintTo(const Shown& shown, std::ostream* out) {
  *out << shown.target << "'s " << shown.bug << " by " << shown.workload;
}

class BugOfStore : public testing::TestWithParam<Shown> {};

TEST_P(BugOfStore, IsFound) {
  const auto& [target, bug, workload] = GetParam();
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    if (run(target, workload, seed, bug).verdict == Verdict::invalid) return;
  }
  FAIL() << "no seed from 1 to 40 is invalid";
}

INSTANTIATE_TEST_SUITE_P(All, BugOfStore,
                         testing::Values(Shown{"raft", "half-quorum", "set"},
                                         Shown{"raft", "half-quorum", "set-full"},
                                         Shown{"raft", "retry-applies-twice", "counter"},
                                         Shown{"raft", "ack-before-commit", "queue"},
                                         Shown{"raft", "half-quorum", "lock"},
                                         Shown{"raft", "half-quorum", "fenced-lock"},
                                         Shown{"raft", "half-quorum", "watch"},
                                         Shown{"raft", "retry-applies-twice", "watch"},
                                         Shown{"raft", "follower-read", "sequential"},
                                         Shown{"paxos", "minority-quorum", "long-fork"},
                                         Shown{"paxos", "minority-quorum", "unique-ids"}));

}  // namespace
}  // namespace faultline::kv
