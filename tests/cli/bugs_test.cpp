// The tester, tested: every bug that can be switched on is caught, with evidence and a command that
// repeats it; with no bug switched on nothing is.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"
#include "tests/effort.hpp"

namespace faultline {
namespace {

using nlohmann::json;
using testing::AnyOf;
using testing::HasSubstr;

// A seed known to catch each bug with the defaults of `test`. If the run of a seed was changed on
// purpose, find new ones: faultline bench finding --repetitions 1. Avoid those with the nemesis
// `point`, whose runs change with each change of the search for points.
struct Caught {
  const char* target;
  const char* bug;
  int seed;
};
constexpr Caught kCaught[] = {
    {"raft", "forget-vote", 3},
    {"raft", "volatile-term", 7},
    {"raft", "vote-without-log", 1},
    {"raft", "pre-vote-counts", 1},
    {"raft", "half-quorum", 1},
    {"raft", "ack-before-commit", 3},
    {"raft", "ack-before-sync", 12},
    {"raft", "commit-old-term", 1},
    {"raft", "commit-beyond-match", 89},
    {"raft", "no-conflict-check", 12},
    {"raft", "old-append-truncates", 1},
    {"raft", "old-leader", 4},
    {"raft", "stale-read", 1},
    {"raft", "follower-read", 1},
    {"raft", "deposed-read", 1},
    {"raft", "read-before-noop", 1},
    {"raft", "lease-drift", 126},
    {"raft", "retry-applies-twice", 9},
    {"raft", "cas-at-proposal", 3},
    {"raft", "timeout-as-failure", 1},
    {"raft", "lost-update", 1},
    {"raft", "write-skew", 1},
    {"raft", "fractured-read", 1},
    {"raft", "aborted-write", 1},
    {"raft", "snapshot-ahead", 3},
    {"raft", "snapshot-drops-sessions", 13},
    {"raft", "snapshot-drops-members", 91},
    {"raft", "snapshot-match", 10},
    {"raft", "learner-counts", 31},
    {"raft", "count-before-sync", 25},
    {"raft", "vote-after-compaction", 15},
    {"paxos", "equal-ballots", 1},
    {"paxos", "accept-before-sync", 1},
    {"paxos", "accept-below-promise", 21},
    {"paxos", "own-value", 3},
    {"paxos", "forget-promise", 14},
    {"paxos", "first-value", 75},
    {"paxos", "noop-over-value", 9},
    {"paxos", "any-ballot", 12},
    {"paxos", "minority-quorum", 1},
    {"paxos", "local-read", 3},
    {"paxos", "report-undecided-only", 5},
    {"paxos", "answer-by-slot", 12},
    {"dynamo", "no-write-back", 8},
    {"dynamo", "ack-on-send", 1},
    {"dynamo", "count-hints", 12},
    {"dynamo", "equal-stamps", 1},
    {"dynamo", "reuse-stamps", 3},
    {"dynamo", "stale-handoff", 3},
    {"dynamo", "forget-hints", 8},
    {"dynamo", "overwrite-siblings", 1},
    {"dynamo", "periodic-sync", 1},
    {"dynamo", "version-from-one", 5},
    {"dynamo", "drop-sent-hints", 3},
    {"dynamo", "assume-seen", 1},
    {"dynamo", "partial-write-fails", 3},
    {"raft", "answer-by-index", 12},
    {"raft", "snapshot-lags", 3},
    {"paxos", "forget-accepted", 9},
    {"dynamo", "first-hint-stays", 3},
};

// Few seeds catch these, and some never were: see
// docs/how-it-works/figures.md. That the rule is broken with them and kept without is shown by the
// tests of their targets.
constexpr const char* kRare[] = {
    "member-change-early", "member-change-overlap", "members-at-once", "drop-newer-hint",
    "lease-no-promise",    "compaction-drops-vote", "reuse-ballot",
};

// Only walks catch this one; sim_points_test.py searches for it.
constexpr const char* kAtPoints[] = {"old-reply"};

// Clients seldom see these; nodes break their promises all the same. The search begins at a seed
// that is known to catch the bug.
constexpr Caught kInside[] = {
    {"raft", "snapshot-keeps-tail", 13},     {"raft", "snapshot-over-newer", 3},
    {"raft", "truncated-members", 5},        {"raft", "read-joins-round", 4},
    {"paxos", "stale-promise", 34},          {"paxos", "teach-accepted", 11},
    {"paxos", "snapshot-drops-accepted", 5}, {"dynamo", "count-answers", 3},
    {"raft", "transfer-keeps-lease", 187},   {"raft", "snapshot-current-term", 3},
    {"paxos", "accept-without-promise", 2},  {"raft", "late-votes", 7},
    {"raft", "match-whole-log", 6},          {"dynamo", "digest-of-keys", 2},
    {"raft", "ack-names-next", 1},           {"raft", "swapped-fields", 1},
    {"raft", "step-down-frees-vote", 33},
};

void PrintTo(const Caught& caught, std::ostream* out) {
  *out << caught.target << "'s " << caught.bug << " with seed " << caught.seed;
}

class Bugs : public testing::TestWithParam<Caught> {};

TEST_P(Bugs, AreCaughtWithEvidence) {
  const Program program;
  const auto& [target, bug, seed] = GetParam();
  const std::string arguments =
      fmt::format("test --target {} --bug {} --seed {}", target, bug, seed);
  const Ended ended = program.run(arguments);
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nINVALID: "));
  std::string evidence = slurp(program.latest("counterexample.txt"));
  EXPECT_THAT(evidence,
              AnyOf(HasSubstr("<=="), HasSubstr("\n  line "), HasSubstr("\n  T1 (process ")));
  evidence.resize(std::min(evidence.size(), evidence.find("--- in detail ---")));
  // The story has the operations of a counterexample, and takes its place.
  const bool is_in_story = evidence.find("Not linearizable") != std::string::npos;
  EXPECT_THAT(ended.out, HasSubstr(is_in_story ? slurp(program.latest("story.txt")) : evidence));
}

INSTANTIATE_TEST_SUITE_P(All, Bugs, testing::ValuesIn(kCaught));

// Judging and repeating a run do not depend on its bug, so one of each target is enough.
TEST(ACaughtBug, IsJudgedAgainAndRepeatedByThePrintedCommand) {
  for (const std::string target : {"raft", "paxos", "dynamo"}) {
    const Program program;
    const Caught& caught = *std::ranges::find(kCaught, target, &Caught::target);
    const Ended ended = program.run(
        fmt::format("test --target {} --bug {} --seed {}", target, caught.bug, caught.seed));
    ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
    const std::string history = slurp(program.latest("history.jsonl"));

    const Ended judged = program.run("analyze");
    EXPECT_EQ(judged.code, 1) << target;
    EXPECT_EQ(line_after(judged.out, "INVALID:"), line_after(ended.out, "INVALID:"));

    EXPECT_EQ(program.run(repeat_arguments_in(ended.out)).code, 1) << target;
    EXPECT_TRUE(slurp(program.latest("history.jsonl")) == history) << target << ": another history";
  }
}

class BugsInside : public testing::TestWithParam<Caught> {};

TEST_P(BugsInside, AreCaughtInFewRuns) {
  const Program program;
  const auto& [target, bug, seed] = GetParam();
  const Ended ended = program.run(
      fmt::format("test --target {} --bug {} --seed {} --test-count 100", target, bug, seed));
  EXPECT_EQ(ended.code, 1) << bug << ": " << ended.out << ended.err;
}

INSTANTIATE_TEST_SUITE_P(All, BugsInside, testing::ValuesIn(kInside));

TEST(FailFast, StopsAtTheViolationUnlessToldNotTo) {
  const Program program;
  const Ended fast = program.run("test --bug ack-before-commit --seed 3 --json");
  EXPECT_EQ(fast.code, 1);
  const Ended slow = program.run("test --bug ack-before-commit --seed 3 --json --no-fail-fast");
  EXPECT_EQ(slow.code, 1);
  EXPECT_LT(json::parse(fast.out)["events"], json::parse(slow.out)["events"]);
  EXPECT_THAT(fast.out, HasSubstr("stopped at a violation, before its time limit"));
  EXPECT_THAT(json::parse(slow.out)["repeat"].get<std::string>(), HasSubstr(" --no-fail-fast"));
}

// The table above is complete: the list of what exists is the program's own.
TEST(BugList, HasASeedForEach) {
  const Program program;
  const std::string list = program.run("list bugs --markdown").out;
  std::size_t listed = 0;
  for (auto at = list.find("\n| `"); at != std::string::npos; at = list.find("\n| `", at + 1)) {
    ++listed;
  }
  EXPECT_EQ(listed,
            std::size(kCaught) + std::size(kInside) + std::size(kRare) + std::size(kAtPoints));
  for (const Caught& caught : kCaught) EXPECT_THAT(list, HasSubstr(caught.bug));
  for (const Caught& caught : kInside) EXPECT_THAT(list, HasSubstr(caught.bug));
  for (const char* bug : kRare) EXPECT_THAT(list, HasSubstr(bug));
  for (const char* bug : kAtPoints) EXPECT_THAT(list, HasSubstr(bug));
}

TEST(NoBug, NoSeedIsInvalidWithFaultsOfLinksEither) {
  const Program program;
  const Ended ended = program.run(
      "test --nemesis packet,partition-clients,partition,kill,pause --seed 1 --json --test-count " +
      std::to_string(scaled(8)));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST(NoBug, NoSeedIsInvalid) {
  const Program program;
  const Ended ended = program.run(fmt::format("test --seed 1 --test-count {} --json", scaled(8)));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

// With this seed a node cuts off its log after the last entry, which a correct one never does.
TEST(ACaughtBug, ThatBreaksARuleOfTheLogEndsInAVerdictAndNotInOurAssertion) {
  const Ended ended = Program().run("test --bug old-append-truncates --seed 19 --time-limit 20");
  EXPECT_EQ(ended.code, 1) << ended.err;
}

}  // namespace
}  // namespace faultline
