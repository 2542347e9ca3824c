#include "harness/verdict/run_verdict.hpp"

#include <gmock/gmock.h>

#include "harness/core/node_marks.hpp"
#include "harness/core/rng.hpp"
#include "harness/failures/known_failures.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/injected_faults.hpp"
#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::run_verdict_test {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

class Says final : public Checker {
 public:
  explicit Says(Report report) : report_(std::move(report)) {}
  std::string name() const override { return report_.checker; }
  Report check(const History&, const Watch&) const override { return report_; }

 private:
  Report report_;
};

class RunVerdictTest : public StoredStory {
 protected:
  // The cluster serves for 20 s, and after that only if there is no error.
  void runs(const char* error = "") {
    story_.writes(0, 20 * kSecond).does(20 * kSecond, "healed");
    story_.writes(21 * kSecond, 40 * kSecond, error).does(90 * kSecond, "finished");
  }
  Report report() { return decide(run()).report; }
  bool is_accepted_by(const std::string& file) {
    return KnownFailures::parse(file)->excuse(failures_of(plan_, report()));
  }
};

std::vector<std::string> kinds_in(const Report& report) {
  std::vector<std::string> kinds;
  for (const Finding& finding : report.findings) kinds.push_back(finding.kind);
  return kinds;
}

TEST_F(RunVerdictTest, AValidRunHasNoFindingAndNoDoubt) {
  runs();
  EXPECT_EQ(said(report()), "valid: ");
  EXPECT_THAT(report().findings, IsEmpty());
  EXPECT_THAT(report().doubts, IsEmpty());
  EXPECT_THAT(failures_of(plan_, report()).all, IsEmpty());
}

TEST_F(RunVerdictTest, ACauseComesBeforeItsSymptomAndWhatClientsSawBeforeBoth) {
  runs("refused");
  EXPECT_THAT(kinds_in(report()), ElementsAre("no-recovery"));
  story_.dies(19 * kSecond, "n2", "was ended by signal 11");
  EXPECT_THAT(kinds_in(report()), ElementsAre("node-crashed", "no-recovery"));
  EXPECT_THAT(report().reason, StartsWith("n2 was ended by signal 11"));
  const Says stale(conclude("linearizable", {{"stale-read", "a read was stale"}}));
  workload_ = &stale;
  EXPECT_THAT(kinds_in(report()), ElementsAre("stale-read", "no-recovery", "node-crashed"));
  EXPECT_EQ(report().reason, "a read was stale");
}

TEST_F(RunVerdictTest, ADoubtHidesNoFindingButKeepsItFromBeingAccepted) {
  runs("refused");
  EXPECT_TRUE(is_accepted_by("raft register recovery: no-recovery"));
  const Says tired(conclude("linearizable", {}, {{DoubtKind::limit_reached, "out of memory"}}));
  workload_ = &tired;
  EXPECT_EQ(report().verdict, Verdict::invalid);
  EXPECT_EQ(failures_of(plan_, report()).undecided, "out of memory");
  EXPECT_FALSE(is_accepted_by("raft register recovery: no-recovery"));
}

TEST_F(RunVerdictTest, AnUnknownRunIsKnownByItsDoubt) {
  runs();
  plan_.nemeses = {"kill"};
  EXPECT_EQ(failures_of(plan_, report()).doubt, "faults: too-little-tested");
  EXPECT_EQ(injected_faults_text(report()), "kill 0");
  EXPECT_FALSE(was_too_busy(report()));
}

TEST_F(RunVerdictTest, ARunOnABusyMachineIsWorthAnotherTryUnlessItIsInvalid) {
  runs("refused");
  story_.starves(20 * kSecond, 40 * kSecond, 900 * kMillisecond);
  EXPECT_TRUE(was_too_busy(report()));
  story_.dies(19 * kSecond, "n2", "was ended by signal 11");
  EXPECT_FALSE(was_too_busy(report()));
}

TEST_F(RunVerdictTest, ASuspectIsTheCauseOnlyOfARunThatFailsWithoutAnother) {
  const auto with_suspect = [&] {
    CheckedRun checked = run();
    checked.check_target = [] {
      return std::vector{suspect_of("protocol", {"protocol-error", "n1 printed nonsense"})};
    };
    return decide(checked).report;
  };
  runs();
  EXPECT_EQ(said(with_suspect()), "valid: ");
  EXPECT_THAT(with_suspect().parts.back().findings, IsEmpty());
  story_ = Story();
  runs("refused");
  EXPECT_EQ(said(with_suspect()), "invalid: n1 printed nonsense");
  story_ = Story().writes(0, kSecond, "timeout").does(2 * kSecond, "finished");
  EXPECT_EQ(said(with_suspect()), "unknown: n1 printed nonsense");
  EXPECT_THAT(with_suspect().findings, IsEmpty());
}

TEST_F(RunVerdictTest, AScheduleThatBeginsEarlyIsNamedIfNothingWasTested) {
  story_.writes(300 * kMillisecond, kSecond, "refused").does(2 * kSecond, "finished");
  EXPECT_THAT(report().reason, EndsWith("(refused)"));
  has_schedule_ = true;
  EXPECT_THAT(report().reason, HasSubstr("(refused); the schedule begins at 0.3 s: if the system"));
}

TEST_F(RunVerdictTest, ANodeThatStaysDownIsAFindingWhateverExplainedItsExit) {
  runs();
  story_.does(kSecond, "restart", "n2").dies(2 * kSecond, "n2", "exited with status 1");
  EXPECT_EQ(report().verdict, Verdict::valid);
  for (Time at = 21 * kSecond; at < 60 * kSecond; at += 15 * kSecond) {
    story_.does(at, "restarted", "n2").dies(at + kSecond, "n2", "exited with status 1");
  }
  story_.does(60 * kSecond, "node-down", DownMark{"n2", "", 40 * kSecond, {}}.value());
  EXPECT_THAT(kinds_in(report()), ElementsAre("node-down")) << "its later exits are no news";
  EXPECT_THAT(decide(run()).notes, IsEmpty());
  EXPECT_TRUE(is_accepted_by("raft register health: node-down"));
}

// The lines in these tests are those that older versions printed.
TEST_F(RunVerdictTest, TheFormerLineOfACrashAcceptsThatTheNodeKeepsCrashingSo) {
  runs();
  story_.dies(2 * kSecond, "n2", "was ended by signal 11");
  story_.dies(3 * kSecond, "n3", "was ended by signal 6");
  story_.does(21 * kSecond, "restarted", "n2").dies(22 * kSecond, "n2", "was ended by signal 11");
  story_.does(60 * kSecond, "node-down", DownMark{"n2", "", 40 * kSecond, {}}.value());
  EXPECT_THAT(kinds_in(report()), ElementsAre("node-down", "node-crashed", "node-crashed"));
  EXPECT_TRUE(is_accepted_by("raft register crashes: # was ended by signal # (SIGSEGV) at # s"));
  EXPECT_FALSE(is_accepted_by("raft register crashes: node-crashed"));
}

TEST_F(RunVerdictTest, FormerLinesAcceptFindingsThatAreWordedDifferentlyNow) {
  runs("refused");
  const Value::List held{ContentsMark{"n1", "", 17, "a"}.value(),
                         ContentsMark{"n2", "", 6, "b"}.value()};
  story_.does(50 * kSecond, "compare-nodes", held);
  EXPECT_THAT(kinds_in(report()), ElementsAre("no-recovery", "node-behind"));
  EXPECT_TRUE(is_accepted_by(
      "raft register recovery: no operation succeeded in the # ms after the last heal; the bound "
      "is # ms\n"
      "raft register contents: nodes hold different data: # holds # after change # holds # after "
      "change # s after they were first asked"));
}

TEST_F(RunVerdictTest, ANodeThatContradictsItselfIsNamedOnce) {
  runs();
  story_.does(
      50 * kSecond, "compare-nodes",
      Value::List{ContentsMark{"n2", "", 6, "a"}.value(), ContentsMark{"n2", "", 6, "b"}.value()});
  EXPECT_EQ(report().reason, "n2 contradicts itself: it held 'a' and later 'b', both at change 6");
  EXPECT_TRUE(
      is_accepted_by("raft register contents: nodes hold different data: # holds # after "
                     "change # holds # after change #"));
}

TEST_F(RunVerdictTest, EachOtherReasonHasItsOwnFormerLine) {
  runs();
  Report two = conclude("set", {{"lost-write", "key 1: 7 is lost"}, {"lost-write", "8 is gone"}});
  two.facts.emplace_back("other_reasons", Value::List{"8 is gone"});
  const Says lost(two);
  workload_ = &lost;
  const RunFailures failures = failures_of(plan_, report());
  EXPECT_THAT(failures.lines(), ElementsAre("raft register set: lost-write"));
  EXPECT_THAT(failures.former_lines(),
              ElementsAre("raft register set: key #: # is lost", "raft register set: # is gone"));
}

Story random_story(Rng& rng) {
  const auto moment = [&] { return rng.between(0, 29) * kSecond; };
  Story story;
  const Time fails = moment();
  const Time serves = std::min(fails + moment(), 30 * kSecond);
  story.writes(0, fails).writes(fails, serves, "refused").writes(serves, 30 * kSecond);
  for (std::int64_t i = rng.between(0, 2); i > 0; --i) {
    const Time at = moment();
    story.does(at, "kill", "n1").does(std::min(at + moment() / 4, 29 * kSecond) + 5, "start", "n1");
  }
  if (rng.chance(1, 4)) story.dies(moment(), "n2", "exited with status 1");
  const Time back = 31 * kSecond + (rng.chance(1, 4) ? moment() : 0);
  story.does(30 * kSecond, "healed").writes(31 * kSecond, back, "refused");
  story.writes(back, back + kSecond);
  if (rng.chance(1, 8)) {
    story.does(70 * kSecond, "node-down", DownMark{"n3", "refused", 60 * kSecond, {}}.value());
  }
  return story.does(90 * kSecond, "finished");
}

TEST_F(RunVerdictTest, ABusyMachineTurnsInvalidIntoUnknownAndNothingElse) {
  Rng rng(55);
  int doubted = 0;
  for (int i = 0; i < 500; ++i) {
    story_ = random_story(rng);
    const Verdict calm = report().verdict;
    const Time from = rng.between(0, 40) * kSecond;
    story_.starves(from, from + rng.between(1, 45) * kSecond, rng.between(1, kSecond));
    const Report busy = report();
    if (busy.verdict == calm) continue;
    ASSERT_EQ(calm, Verdict::invalid) << i << ": " << busy.reason;
    ASSERT_TRUE(was_too_busy(busy)) << i << ": " << said(busy);
    ++doubted;
  }
  EXPECT_GT(doubted, 10);
}

}  // namespace
}  // namespace faultline::run_verdict_test
