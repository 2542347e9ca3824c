#include "harness/verdict/complete.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/history_builder.hpp"
#include "tests/harness/verdict/story.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

Report check(const History& history) {
  return check_completeness(history);
}

TEST(Complete, AHistoryThatEndsWithTheMarkIsWhole) {
  HistoryBuilder history;
  history.done(0, "read").invoke(kNemesis, "finished").info(kNemesis, "finished");
  EXPECT_EQ(check(history).verdict, Verdict::valid);
}

TEST(Complete, OneThatBreaksOffIsUnknownAndSaysWhen) {
  HistoryBuilder history;
  history.at(1500 * kMillisecond).done(0, "read");
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("after 1.500 s"));
  EXPECT_EQ(check({}).verdict, Verdict::unknown);
  EXPECT_EQ(check(history.invoke(kNemesis, "finished")).verdict, Verdict::unknown) << "torn";
}

TEST(Complete, AClientsOpOfThatNameIsNoMark) {
  EXPECT_EQ(check(HistoryBuilder().done(0, "finished")).verdict, Verdict::unknown);
}

TEST(Complete, ARunThatCouldNotBeHealedIsUnknown) {
  HistoryBuilder builder;
  builder.done(0, "read").invoke(kNemesis, "healed").info(kNemesis, "healed");
  builder.invoke(kNemesis, "finished").info(kNemesis, "finished");
  History history = builder;
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  history[history.size() - 3].error = Symbol::of("no leader known");
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("could not be healed: no leader known"));
}

// What a node holds shows only while it leads.
TEST(Complete, ARunInWhichANodeCouldNotBeMadeToLeadIsUnknown) {
  HistoryBuilder builder;
  builder.done(0, "read").invoke(kNemesis, "healed").info(kNemesis, "healed");
  builder.invoke(kNemesis, "hand-over", Value("n2")).info(kNemesis, "hand-over", Value("n1"));
  builder.invoke(kNemesis, "finished").info(kNemesis, "finished");
  History history = builder;
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  history[history.size() - 3].error = Symbol::of("refused");
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("n2 did not become leader (refused)"));
  history[history.size() - 3].error = Symbol::of("left out: refused");
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "it was worth a try, no more";
  history[history.size() - 3].error = Symbol::of("refused");
  const std::vector<Op> again{history[history.size() - 4], history[history.size() - 3]};
  history.insert(history.end() - 2, again.begin(), again.end());
  history[history.size() - 3].error = Symbol();
  history[history.size() - 3].value = Value("n2");
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "later it did";
}

TEST(Complete, AnInterruptedRunIsUnknown) {
  HistoryBuilder builder;
  builder.done(0, "read").invoke(kNemesis, "finished").info(kNemesis, "finished");
  History history = builder;
  history.back().error = kInterrupted;
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("interrupted"));
  history.back().error = kViolation;
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("stopped at a violation"));
}

TEST(Complete, AHandOverThatNeverEndsDoesNotMakeUpForOneThatFailed) {
  HistoryBuilder history;
  history.done(0, "read").invoke(kNemesis, "hand-over", "n2");
  history.info(kNemesis, "hand-over", "n1", Symbol::of("refused"));
  history.invoke(kNemesis, "hand-over", "n2");
  history.invoke(kNemesis, "finished").info(kNemesis, "finished");
  EXPECT_THAT(check(history).reason, HasSubstr("n2 did not become leader (refused)"));
}

TEST(Complete, ANodeThatFailedToLeadMayLeadWhenAnotherIsAsked) {
  HistoryBuilder history;
  history.invoke(kNemesis, "hand-over", "n1").info(kNemesis, "hand-over", "n2");
  History ops = history;
  ops.back().error = Symbol::of("refused");
  const auto verdict = [&](const Story& rest) {
    History all = ops;
    all.insert(all.end(), rest.history().begin(), rest.history().end());
    return check(all).verdict;
  };
  EXPECT_EQ(verdict(Story().does(kSecond, "finished")), Verdict::unknown);
  EXPECT_EQ(verdict(Story().does(0, "hand-over", "n1").does(kSecond, "finished")), Verdict::valid);
}

}  // namespace
}  // namespace faultline
