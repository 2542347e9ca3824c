// Runs models of Raft and Paxos under the check. It must flag no correct run, and each run in which
// a comparison of all messages finds harm. FAULTLINE_SEED and FAULTLINE_HISTORIES vary the runs.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/protocols/paxos_model.hpp"
#include "tests/checkers/protocols/raft_model.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline::protocols::protocols_property_test {
namespace {

using testing::IsSupersetOf;

ModelOutcome run_model(const ModelSetup& setup, RaftMistake mistake) {
  return run_raft_model(setup, mistake);
}
ModelOutcome run_model(const ModelSetup& setup, PaxosMistake mistake) {
  return run_paxos_model(setup, mistake);
}

ModelSetup setup_of(std::uint64_t run) {
  return {.nodes = run % 2 == 0 ? 3 : 5, .pairs_replies = run % 4 < 2, .run = run};
}

template <class Mistake>
void expect_no_false_alarm() {
  const std::uint64_t runs = histories_per_model(3000);
  std::uint64_t with_commits = 0;
  for (std::uint64_t run = 0; run < runs; ++run) {
    const ModelOutcome outcome = run_model(setup_of(run), Mistake::none);
    ASSERT_EQ(outcome.text(), "") << "in run " << run;
    with_commits += outcome.committed > 0 && outcome.report.tally.problem.empty() ? 1 : 0;
  }
  EXPECT_GT(with_commits, runs / 2) << "the model makes too little progress to test anything";
}

// Expects the rule to be broken in some run. Returns the harms of all runs. Some mistakes spoil a
// log in a way that shows only if its node later sends the wrong entry.
template <class Mistake>
std::set<std::string> expect_caught(Mistake mistake, const char* rule, bool spoils_logs = false) {
  SCOPED_TRACE(fmt::format("mistake {}, rule {}", static_cast<int>(mistake), rule));
  std::set<std::string> harms;
  int caught = 0;
  for (std::uint64_t run = 0; run < histories_per_model(400); ++run) {
    const ModelOutcome outcome = run_model(setup_of(run), mistake);
    caught += outcome.has_breach_of(rule) ? 1 : 0;
    harms.insert(outcome.harms.begin(), outcome.harms.end());
    const auto expect_if = [&](const char* harm, bool is_flagged) {
      EXPECT_TRUE(is_flagged || !outcome.harms.contains(harm))
          << "run " << run << " has " << harm << ":\n"
          << outcome.text();
    };
    expect_if("two leaders", outcome.has_breach_of("two-leaders"));
    expect_if("two votes", outcome.has_breach_of("two-votes"));
    expect_if(spoils_logs ? "two shown commits" : "two commits", !outcome.report.breaches.empty());
  }
  EXPECT_GT(caught, 0);
  return harms;
}

TEST(ProtocolModels, CorrectRaftBreaksNoRule) {
  expect_no_false_alarm<RaftMistake>();
}

TEST(ProtocolModels, CorrectPaxosBreaksNoRule) {
  expect_no_false_alarm<PaxosMistake>();
}

// Leaves out what the verdict excuses if a fault has asked for the first change of the members.
ModelOutcome run_with_changes(std::uint64_t run, RaftMistake mistake) {
  ModelSetup setup = setup_of(run);
  setup.changes_members = true;
  ModelOutcome outcome = run_model(setup, mistake);
  std::erase_if(outcome.report.breaches, [&](const RuleBreach& one) {
    return one.caveat == RuleBreach::Caveat::voters &&
           one.voters_since <= outcome.report.tally.members_changed;
  });
  return outcome;
}

TEST(ProtocolModels, CorrectRaftBreaksNoRuleWhileItsMembersChange) {
  for (std::uint64_t run = 0; run < histories_per_model(3000); ++run)
    ASSERT_EQ(run_with_changes(run, RaftMistake::none).text(), "") << "in run " << run;
}

TEST(ProtocolModels, MajoritiesAreJudgedAgainAfterAChangeOfTheMembers) {
  int early_commits = 0;
  int minorities = 0;
  for (std::uint64_t run = 0; run < 400; ++run) {
    using enum RaftMistake;
    early_commits +=
        run_with_changes(run, commits_with_minority).has_breach_of("early-commit") ? 1 : 0;
    minorities += run_with_changes(run, leads_with_minority).has_breach_of("no-majority") ? 1 : 0;
  }
  EXPECT_GT(early_commits, 0);
  EXPECT_GT(minorities, 0);
}

TEST(ProtocolModels, MistakesOfRaftAreCaughtWheneverTheyDoHarm) {
  using enum RaftMistake;
  std::set<std::string> harms;
  harms.merge(expect_caught(forgets_vote, "two-votes"));
  harms.merge(expect_caught(forgets_term, "old-term"));
  harms.merge(expect_caught(forgets_entry, "forgotten-entry"));
  harms.merge(expect_caught(votes_for_any_log, "stale-vote"));
  harms.merge(expect_caught(leads_with_minority, "no-majority"));
  harms.merge(expect_caught(follows_old_leader, "old-term"));
  harms.merge(expect_caught(skips_consistency_check, "false-ack", true));
  harms.merge(expect_caught(counts_heartbeats, "false-ack", true));
  harms.merge(expect_caught(commits_with_minority, "early-commit"));
  harms.merge(expect_caught(commits_old_entries, "early-commit"));
  EXPECT_THAT(harms, IsSupersetOf({"two leaders", "two votes", "two shown commits"}));
}

TEST(ProtocolModels, MistakesOfPaxosAreCaughtWheneverTheyDoHarm) {
  using enum PaxosMistake;
  std::set<std::string> harms;
  harms.merge(expect_caught(forgets_promise, "old-ballot"));
  harms.merge(expect_caught(forgets_values, "forgotten-value"));
  harms.merge(expect_caught(shares_ballots, "two-leaders"));
  harms.merge(expect_caught(leads_with_minority, "no-majority"));
  harms.merge(expect_caught(accepts_old_ballot, "old-ballot"));
  harms.merge(expect_caught(ignores_reports, "wrong-value"));
  harms.merge(expect_caught(reuses_slot, "two-values"));
  harms.merge(expect_caught(chooses_with_minority, "early-commit"));
  EXPECT_THAT(harms, IsSupersetOf({"two leaders", "two commits"}));
}

}  // namespace
}  // namespace faultline::protocols::protocols_property_test
