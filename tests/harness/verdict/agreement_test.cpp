#include "harness/verdict/agreement.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/nemesis_op.hpp"
#include "harness/verdict/run_verdict.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::agreement_test {
namespace {

using testing::HasSubstr;
using testing::Not;

Report check(const History& history) {
  TestPlan plan;
  plan.agreement = true;
  plan.nemeses = {"none"};
  plan.recovery_bound = kSecond;
  return decide({plan, history}).report;
}

HistoryBuilder& healed(HistoryBuilder& history) {
  return history.done(0, "read").invoke(kNemesis, "healed").info(kNemesis, "healed");
}

HistoryBuilder& broken(HistoryBuilder& history) {
  const Value how(Value::List{"one value a slot", "n1 has 1; n2 has 2"});
  return history.invoke(kNemesis, "broken-promise", how).info(kNemesis, "broken-promise", how);
}

History finished(HistoryBuilder& history) {
  return history.invoke(kNemesis, "finished").info(kNemesis, "finished");
}

TEST(Agreement, IsAPartOfItsOwnAndValidWhereNothingWasBroken) {
  HistoryBuilder history;
  const Report report = check(finished(healed(history).done(0, "read")));
  EXPECT_EQ(report.verdict, Verdict::valid);
  ASSERT_EQ(report.parts.size(), 4U);
  EXPECT_EQ(report.parts.back().checker, "agreement");
}

TEST(Agreement, TellsWhatNobodyElseSaw) {
  HistoryBuilder history;
  const Report report = check(finished(broken(broken(healed(history).done(0, "read")))));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("one value a slot: n1 has 1; n2 has 2"));
  EXPECT_THAT(report.reason, HasSubstr("no client saw"));
  ASSERT_EQ(report.findings.size(), 1U) << "the others may only follow from the first";
  EXPECT_EQ(report.findings.front().identity, "one value a slot");
  EXPECT_EQ(report.parts.back().facts.front().second, Value(2));
}

TEST(Agreement, ComesSecondToWhatClientsSaw) {
  HistoryBuilder history;
  broken(healed(history)).invoke(0, "read").at(20 * kSecond).fail(0, "read");
  const Report report = check(finished(history));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason, report.parts[2].reason);
  EXPECT_EQ(report.parts.back().verdict, Verdict::invalid);
  EXPECT_THAT(report.parts.back().reason, Not(HasSubstr("no client saw")));
}

TEST(Agreement, DoesNotKnowWhatClientsSawWhereOthersDoNot) {
  HistoryBuilder history;
  broken(history.done(0, "read"));  // it breaks off before all was healed
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, Not(HasSubstr("no client saw")));
  EXPECT_EQ(report.parts.back().facts.back().second, Value("unknown"));
}

// Of a history that is anybody's it is not known whether nodes were looked into.
TEST(Agreement, IsNoPartOfWhatIsSaidOfOtherHistories) {
  HistoryBuilder history;
  Report report;
  report.verdict = Verdict::valid;
  add_broken_promises(finished(healed(history)), report);
  EXPECT_TRUE(report.parts.empty());
  add_broken_promises(finished(broken(history)), report);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.parts.size(), 1U);
}

}  // namespace
}  // namespace faultline::agreement_test
