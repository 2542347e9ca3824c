// Which lines of assertions and guidance a run keeps, and what a guided campaign makes of them.
#include "harness/run/assertion_log.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/search/sources/guide.hpp"

namespace faultline::assertion_log_test {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

std::string always(const std::string& message, bool holds) {
  return fmt::format(
      R"({{"antithesis_assert":{{"assert_type":"always","message":"{}","condition":{}}}}})",
      message, holds);
}

// The fields are those of the SDK for Go.
std::string guidance(const std::string& type, bool maximize, const std::string& data) {
  return fmt::format(R"({{"antithesis_guidance":{{"guidance_data":{},"guidance_type":"{}",)"
                     R"("message":"m","id":"m","maximize":{},"hit":true}}}})",
                     data, type, maximize);
}

TEST(Guidance, AGreaterScoreIsCloser) {
  const auto score = [](const std::string& line) { return parse_guidance(line).value().score; };
  EXPECT_EQ(score(guidance("numeric", true, R"({"left":97,"right":100})")), -3);
  EXPECT_EQ(score(guidance("numeric", false, R"({"left":2.5,"right":0})")), -2.5);
  EXPECT_EQ(score(guidance("boolean", true, R"({"a":true,"b":false,"c":true})")), 2);
  EXPECT_EQ(score(guidance("boolean", false, R"({"a":true,"b":false})")), -1);
  for (const char* data :
       {"null", "[1]", R"({"left":"many"})", R"({"left":1e308,"right":-1e308})"}) {
    EXPECT_FALSE(parse_guidance(guidance("numeric", true, data))) << data;
  }
}

TEST(AssertionLog, AnAssertionThatCannotBeReadIsMissingAndNotPassed) {
  const auto missing_after = [](const std::string& told) {
    AssertionLog log;
    log.add("n1", R"({"antithesis_assert":)" + told);
    const std::vector<AssertionMark> marks = log.marks();
    if (marks.empty()) return std::string("no mark");
    EXPECT_TRUE(parse_assertion(marks.front().line)) << "or else no verdict depends on it";
    return marks.front().missing;
  };
  for (const std::string condition : {R"(,"condition":0)", R"(,"condition":null)", ""}) {
    EXPECT_THAT(missing_after(R"({"assert_type":"always","message":"m")" + condition + "}}"),
                HasSubstr("its condition is neither true nor false"));
  }
  EXPECT_THAT(missing_after(R"({"assert_type":"alwys","message":"m","condition":false}})"),
              HasSubstr("alwys"));
  EXPECT_THAT(missing_after(R"({"assert_type":"always","condition":false}})"),
              HasSubstr("no message"));
  EXPECT_THAT(missing_after("{'assert_type':'always'}}"), HasSubstr("not JSON"));
  EXPECT_EQ(missing_after(R"({"assert_type":"reachable","message":"m"}})"), "");
  EXPECT_EQ(missing_after(R"({"assert_type":"always","message":"m","hit":false}})"), "");
  EXPECT_EQ(missing_after(R"({"assert_type":"alw)"), "no mark") << "a kill cut it off";
}

TEST(AssertionLog, KeepsTheLastStepsOfGuidanceThatCameCloser) {
  AssertionLog log;
  const auto add = [&](int left, Time time) {
    log.add("n1", guidance("numeric", true, fmt::format(R"({{"left":{}}})", left)), time);
  };
  add(1, kNever);
  EXPECT_THAT(log.marks(), IsEmpty()) << "it has no time";
  for (int i = 2; i <= 20; ++i) add(10 * i, i);
  add(195, 21);
  const std::vector<AssertionMark> marks = log.marks();
  ASSERT_THAT(marks, SizeIs(AssertionLog::kMostSteps));
  EXPECT_EQ(marks.front().time, 13);
  EXPECT_EQ(marks.back().time, 20);
}

TEST(AssertionLog, SaysWhenItIsFullAndStillTakesAViolation) {
  AssertionLog log;
  const std::string name(1'000, 'x');
  for (int i = 0; i < 1'100; ++i) log.add("n1", always(name + std::to_string(i), true));
  EXPECT_THAT(log.marks().back().missing, HasSubstr("more than a megabyte"));
  log.add("n1", always(name, false));
  EXPECT_EQ(log.marks().back().line, always(name, false));
}

TEST(AssertionLog, AViolationOfAnEarlierRunOnlyLeavesADoubt) {
  AssertionLog log;
  log.add_earlier("n1", always("m", false));
  log.add("n1", always("m", false));  // the same file, read at the end
  EXPECT_THAT(log.marks(), ElementsAre(Field(&AssertionMark::missing, HasSubstr("before"))));
  log.add("n2", always("m", false));
  EXPECT_THAT(log.marks(), SizeIs(2));
}

TEST(AssertionLog, SurvivesDeepDetails) {
  AssertionLog log;
  const std::string deep = std::string(200'000, '[') + std::string(200'000, ']');
  log.add("n1", R"({"antithesis_assert":{"details":)" + deep +
                    R"(,"assert_type":"unreachable","message":"deep"}})");
  EXPECT_THAT(log.marks(), SizeIs(1));
}

TEST(AssertionLine, AConditionFromAnSdkCountsAsInPython) {
  const auto line = [](const std::string& condition) {
    return R"({"antithesis_assert":{"display_type":"Always","message":"m","condition":)" +
           condition + "}}";
  };
  for (const char* condition : {"3", "-0.5", R"("text")", "[0]", R"({"a":null})"}) {
    EXPECT_EQ(mistake_in_assertion(line(condition)), "");
    EXPECT_FALSE(parse_assertion(line(condition)).value().breaks()) << condition;
  }
  for (const char* condition : {"0", "0.0", R"("")", "[]", "{}", "null"}) {
    EXPECT_TRUE(parse_assertion(line(condition)).value().breaks()) << condition;
  }
  EXPECT_NE(mistake_in_assertion(line(R"("false")")), "");
}

TEST(AssertionLog, AFileThatWasNotFlushedIsMissing) {
  const auto marks_of = [](const std::vector<std::string>& files) {
    AssertionLog log;
    for (const std::string& file : files) {
      AssertionReader reader;
      for (const std::string& object : reader.read(file)) log.add("n1", object);
      log.end_file("n1", reader);
    }
    return log.marks();
  };
  const auto unflushed = Field(&AssertionMark::missing, HasSubstr("not flushed"));
  const std::string header = R"({"antithesis_sdk":{}})";
  const std::string long_file = header + always(std::string(5'000, 'x'), false);
  EXPECT_THAT(marks_of({""}), ElementsAre(unflushed));
  EXPECT_THAT(marks_of({long_file.substr(0, 4'096)}), ElementsAre(unflushed));
  EXPECT_THAT(marks_of({"", header}), IsEmpty()) << "the first life ended before its first line";
}

TEST(AssertionReader, RepairsWhatSdksWrite) {
  using Objects = std::vector<std::string>;
  const auto read = [](const std::string& file) { return AssertionReader().read(file); };
  EXPECT_EQ(read("{\"a\":\"}\\\"\"}{\"b\":{}}\n\n"), Objects({R"({"a":"}\""})", R"({"b":{}})"}));
  EXPECT_EQ(read(R"({"a":[NaN,-inf,1e-3,"nan"],"b":-Infinity})"),
            Objects({R"({"a":["NaN","-inf",1e-3,"nan"],"b":"-Infinity"})"}));
  EXPECT_EQ(read("{\n\"a\":\"1\n2\"}"), Objects({R"({ "a":"1\u000a2"})"}));
}

// Whatever came before, and in whatever pieces the file comes.
TEST(AssertionReader, NeverMissesAWholeAssertion) {
  const std::string wanted = always("m", false);
  const std::string other = R"({"antithesis_assert":{"details":{"a":"\"{\\","b":[nan]}}})";
  Rng rng(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string file;
    for (std::uint64_t i = rng.below(4); i > 0; --i) {
      const std::size_t begin = rng.chance(1, 2) ? 0 : rng.below(other.size());
      file += other.substr(begin, rng.below(other.size()));
      file += std::string(rng.below(2), rng.chance(1, 2) ? '\n' : '\0');
    }
    file += wanted;
    AssertionReader reader;
    const std::size_t cut = rng.below(file.size());
    reader.read(file.substr(0, cut));
    const std::vector<std::string> objects = reader.read(file.substr(cut));
    ASSERT_FALSE(objects.empty()) << file;
    ASSERT_EQ(objects.back(), wanted) << file;
  }
}

TEST(Guidance, RunsGoOnFromTheClosestOnes) {
  const auto plan_of = [](std::uint64_t seed) {
    TestPlan plan;
    plan.environment = "virtual";
    plan.seed = seed;
    return plan;
  };
  RunGuide guide;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) guide.learn(plan_of(seed), {{7, kSecond, 0, 1}});
  EXPECT_THAT(guide.learn(plan_of(21), {{7, 2 * kSecond, 0, 1}}), IsEmpty()) << "it is only later";
  TestPlan best = plan_of(22);
  best.branches = {{kSecond, 0, 5}};
  EXPECT_THAT(guide.learn(best, {{7, 3 * kSecond, 0, 2}}), SizeIs(1));
  int from_best = 0;
  int from_others = 0;
  for (std::uint64_t seed = 100; seed < 200; ++seed) {
    const TestPlan next = guide.next(plan_of(seed));
    if (next.seed == 1) ++from_others;
    if (next.seed != best.seed) continue;
    ++from_best;
    ASSERT_THAT(next.branches, SizeIs(2)) << "the way there is kept, though it has no fault";
    EXPECT_GT(next.branches.back().time, 3 * kSecond);
  }
  EXPECT_GT(from_best, from_others);
  EXPECT_GT(from_others, 0);
}

}  // namespace
}  // namespace faultline::assertion_log_test
