// Tests how the assertions of programs under test are judged.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/verdict/assertions/assertion_check.hpp"
#include "harness/verdict/assertions/properties.hpp"

namespace faultline::assertions_test {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

void assert_in(History& history, const std::string& host, const std::string& told) {
  Op op = invocation(
      kAsserted,
      AssertionMark{host, fmt::format(R"({{"antithesis_assert":{}}})", told), ""}.value());
  op.process = kNemesis;
  history.push_back(op);
  history.push_back(completion(op, OpType::info));
}

std::optional<Report> check(const History& history) {
  std::vector<std::string> notes;
  return check_assertions(history, notes);
}

std::vector<std::string> notes_of(const History& history) {
  std::vector<std::string> notes;
  (void)check_assertions(history, notes);
  return notes;
}

Report judge(const std::vector<std::string>& told) {
  History history;
  for (const std::string& each : told) assert_in(history, "n2", each);
  return check(history).value_or(Report());
}

TEST(Assertions, AMarkBreaksAndMendsNothing) {
  EXPECT_TRUE(is_mark(kAsserted));
  EXPECT_FALSE(is_fault_or_cure(kAsserted));
}

TEST(Assertions, AreJudgedByWhatTheirKindMeans) {
  const auto verdict = [](const char* type, bool condition) {
    return judge({fmt::format(R"({{"assert_type":"{}","message":"m","condition":{}}})", type,
                              condition)})
        .verdict;
  };
  EXPECT_EQ(verdict("always", true), Verdict::valid);
  EXPECT_EQ(verdict("always", false), Verdict::invalid);
  EXPECT_EQ(verdict("always or unreachable", false), Verdict::invalid);
  EXPECT_EQ(verdict("sometimes", false), Verdict::valid) << "another run may reach it";
  EXPECT_EQ(verdict("reachable", true), Verdict::valid);
  EXPECT_EQ(verdict("unreachable", true), Verdict::invalid);
  EXPECT_FALSE(check(History()).has_value()) << "nobody asserted anything";
}

// The SDK for Go writes such lines. It lists each assertion when the program starts, as not hit.
TEST(Assertions, TheReasonNamesNodePlaceAndDetails) {
  const std::string listed =
      R"({"location":{"file":"/go/shop/till.go","begin_line":12},"assert_type":"always",)"
      R"("display_type":"Always","message":"stock >= 0","id":"stock >= 0","hit":false,)"
      R"("must_hit":true,"condition":false,"details":null})";
  EXPECT_EQ(judge({listed}).verdict, Verdict::valid);
  std::string broken = listed;
  broken.replace(broken.find("\"hit\":false"), 11, "\"hit\":true");
  broken.replace(broken.find("null"), 4, R"({"stock":-3})");
  const Report report = judge({listed, broken});
  EXPECT_EQ(report.reason, R"(always "stock >= 0" was false on n2 (till.go:12))");
  EXPECT_THAT(report.text, HasSubstr(R"({"stock":-3})"));
  EXPECT_EQ(report.findings.front().identity, "stock >= 0");
}

TEST(Assertions, ReachableAndUnreachableDifferInWhetherTheyMustBeHit) {
  const auto verdict = [](bool must_hit) {
    return judge({fmt::format(
                     R"({{"assert_type":"reachability","message":"m","hit":true,"must_hit":{}}})",
                     must_hit)})
        .verdict;
  };
  EXPECT_EQ(verdict(true), Verdict::valid);
  EXPECT_EQ(verdict(false), Verdict::invalid);
}

TEST(Assertions, MissedGoalsAreNoted) {
  History history;
  assert_in(history, "n1", R"({"assert_type":"sometimes","message":"seldom","condition":false})");
  EXPECT_THAT(notes_of(history),
              testing::ElementsAre(R"(this run did not reach sometimes "seldom")"));
  assert_in(history, "n3", R"({"assert_type":"sometimes","message":"seldom","condition":true})");
  EXPECT_THAT(notes_of(history), IsEmpty()) << "one node is enough";
}

TEST(Assertions, ThoseThatCouldNotBeReadLeaveTheVerdictOpen) {
  History history;
  Op unread = invocation(kAsserted, AssertionMark{"n2", "", ""}.value());
  unread.process = kNemesis;
  history.push_back(completion(unread, OpType::info, Symbol::of("no answer")));
  EXPECT_FALSE(check(history).has_value()) << "perhaps there are none";
  assert_in(history, "n1", R"({"assert_type":"always","message":"m","condition":true})");
  const Report open = *check(history);
  EXPECT_EQ(open.verdict, Verdict::unknown);
  EXPECT_EQ(open.reason, "not all assertions of n2 could be read: no answer");
  assert_in(history, "n1", R"({"assert_type":"always","message":"m","condition":false})");
  EXPECT_EQ(check(history)->verdict, Verdict::invalid);
}

TEST(Assertions, NonsenseIsNone) {
  for (const char* told : {"3", "{}", R"({"assert_type":"never","message":"m"})",
                           R"({"assert_type":"always"})", R"({"assert_type":5,"message":"m"})"}) {
    History history;
    assert_in(history, "n1", told);
    EXPECT_FALSE(check(history).has_value()) << told;
  }
}

}  // namespace
}  // namespace faultline::assertions_test
