// What the embedded targets promise inside a cluster: bugs that break it by design are found by
// the checker `agreement`, and targets without bugs break nothing.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cli/plan_flags.hpp"
#include "harness/session/single_run.hpp"
#include "tests/effort.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

Report agreement(const std::string& arguments, std::uint64_t seed) {
  const TestPlan plan =
      cli::plan_of(fmt::format("test {} --time-limit 20 --seed {}", arguments, seed));
  const RunInMemory run = run_in_memory(plan);
  for (const Report& part : run.report.parts) {
    if (part.checker == "agreement") return part;
  }
  return {};
}

struct Case {
  const char* arguments;
  const char* promise;
};

TEST(Promises, BugsThatBreakThemByDesignAreFoundInside) {
  const Case cases[] = {
      {"--bug half-quorum", "the votes of a majority"},
      {"--bug ack-before-commit", "on the disks of a majority"},
      {"--bug ack-before-sync", "on the disks of a majority"},
      {"--bug forget-vote", "one candidate in a term"},
      {"--bug volatile-term --nemesis kill", "earlier term"},
      {"--bug vote-without-log", "different entries at one index"},
      {"--bug snapshot-drops-sessions", "the same state"},
      {"--bug snapshot-keeps-tail --set snapshot-every=5", "Log Matching"},
      {"--bug old-append-truncates", "until another one leads"},
      {"--bug stale-read", "a read misses nothing"},
      {"--target paxos --bug equal-ballots", "a ballot in common"},
      {"--target paxos --bug forget-promise --nemesis kill", "below one that it promised"},
      {"--target paxos --bug accept-before-sync", "accepted, on disk, by a quorum"},
      {"--target paxos --bug minority-quorum", "the promises of a quorum"},
      {"--target paxos --bug snapshot-drops-accepted --set snapshot-every=5",
       "remembers what it accepted"},
      {"--target paxos --bug own-value", "only one value is chosen"},
      {"--target paxos --bug local-read", "a read misses nothing"},
      {"--target dynamo --bug ack-on-send", "W of the key's replicas"},
      {"--target dynamo --bug reuse-stamps", "the same version"},
      {"--target dynamo --bug stale-handoff", "an older version"},
  };
  for (const Case& c : cases) {
    bool found = false;
    for (std::uint64_t seed = 1; seed <= 40 && !found; ++seed) {
      const Report report = agreement(c.arguments, seed);
      found =
          report.verdict == Verdict::invalid && report.reason.find(c.promise) != std::string::npos;
    }
    EXPECT_TRUE(found) << c.arguments;
  }
}

TEST(Promises, AreKeptWithoutBugs) {
  for (const char* target : {"raft", "paxos", "dynamo"}) {
    for (std::uint64_t seed = 1; seed <= scaled(8U); ++seed) {
      const Report report = agreement(fmt::format("--target {}", target), seed);
      EXPECT_EQ(report.verdict, Verdict::valid)
          << target << " seed " << seed << ": " << report.reason;
    }
  }
}

TEST(Promises, OfRunsThatWereNotLookedIntoNothingIsSaid) {
  EXPECT_TRUE(agreement("--no-agreement", 1).checker.empty());
}

}  // namespace
}  // namespace faultline
