// Numbers that come back as texts.
#include "harness/import/conventions/number_texts.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;

TEST(NumberTexts, AreNumbersWhereTheSameStandsAsOne) {
  const RecordedHistory history =
      good(R"({"f":"write","key":6,"value":30,"call":1,"return":2})"
           "\n"
           R"({"f":"read","key":"6","value":"30","call":3,"return":4})"
           "\n"
           R"({"f":"read","key":"7","value":["-8","08",null],"call":5,"return":6})"
           "\n");
  ASSERT_EQ(history.ops.size(), 6U);
  EXPECT_EQ(history.ops[3].key, Value(6));
  EXPECT_EQ(history.ops[3].value, Value(30));
  EXPECT_EQ(history.ops[5].key, Value(7));
  EXPECT_EQ(history.ops[5].value, Value(Value::List{-8, "08", Value()}));
  EXPECT_THAT(history.notes,
              Contains(HasSubstr("such as 6 and \"6\"; they were treated as equal")));
  EXPECT_THAT(history.notes, Contains(HasSubstr("such as 30 and \"30\"")));
}

TEST(NumberTexts, MayBeFractionsWithoutAPart) {
  const RecordedHistory history = good(
      "{:process 1, :type :invoke, :f :write, :value 30}\n"
      "{:process 1, :type :ok, :f :write, :value 30}\n"
      "{:process 1, :type :invoke, :f :read, :value nil}\n"
      "{:process 1, :type :ok, :f :read, :value 30.0}\n"
      "{:process 1, :type :ok, :f :read, :value 30.5}\n");
  EXPECT_EQ(history.ops[3].value, Value(30));
  EXPECT_EQ(history.ops[4].value, Value("30.5"));
  EXPECT_THAT(history.notes,
              Contains(HasSubstr("such as 30 and 30.0; they were treated as equal")));
}

TEST(NumberTexts, OfACounterAreNumbers) {
  const std::string read = "{:process 1, :type :ok, :f :read, :value \"9\"}\n";
  EXPECT_EQ(good("{:process 1, :type :invoke, :f :add, :value 4}\n" + read).ops[1].value, Value(9));
  EXPECT_EQ(good("{:process 1, :type :invoke, :f :add, :value :a}\n" + read).ops[1].value,
            Value("9"));
}

TEST(NumberTexts, StayTextsElsewhere) {
  const RecordedHistory apart = good(
      "{:process 1, :type :invoke, :f :write, :value \"30\"}\n"
      "{:process 1, :type :ok, :f :write, :value \"30\"}\n"
      "{:process 1, :type :invoke, :f :write, :value 31}\n");
  EXPECT_EQ(apart.ops[0].value, Value("30"));
  EXPECT_TRUE(apart.notes.empty());
}

// A store that holds texts returns 6 and 7 as "67", or as 67.
TEST(NumberTexts, MayComeBackWithAPoint) {
  const RecordedHistory history = good(R"({"f":"write","value":"6","call":1,"return":2})"
                                       "\n"
                                       R"({"f":"read","value":"6.0","call":3,"return":4})"
                                       "\n");
  EXPECT_EQ(history.ops[1].value, history.ops[3].value);
}

TEST(NumberTexts, MayBeTwoVersions) {
  const RecordedHistory history =
      good(R"({"f":"write","key":"4","value":"6","call":1,"return":2})"
           "\n"
           R"({"f":"write","key":"4.0","value":"6.0","call":3,"return":4})"
           "\n"
           R"({"f":"write","key":"4.0","value":7,"call":5,"return":6})"
           "\n"
           R"({"f":"write","key":"4.0","value":"7","call":7,"return":8})"
           "\n");
  EXPECT_EQ(history.ops[0].key, Value("4"));
  EXPECT_EQ(history.ops[2].key, Value("4.0"));
  EXPECT_NE(history.ops[0].value, history.ops[2].value);
  EXPECT_EQ(history.ops[4].value, history.ops[6].value);
}

TEST(NumberTexts, ToWhichOthersAreAppendedAreTexts) {
  const auto line = [](const char* f, const char* value, const char* call) {
    return fmt::format(R"({{"f":"{}","key":5,"value":{},"call":{},"return":{}}})"
                       "\n",
                       f, value, call, call);
  };
  const RecordedHistory history =
      good(line("put", "6", "1") + line("append", R"("7")", "2") + line("get", "67", "3"));
  ASSERT_EQ(history.ops.size(), 6U);
  EXPECT_EQ(history.ops[0].value, Value("6"));
  EXPECT_EQ(history.ops[5].value, Value("67"));
  EXPECT_EQ(history.ops[5].key, Value(5));
  EXPECT_THAT(history.notes, Contains(HasSubstr("all were read as strings")));
  const RecordedHistory of_lists =
      good(line("append", "6", "1") + line("append", R"("x")", "2") + line("get", "[6]", "3"));
  EXPECT_EQ(of_lists.ops[0].value.to_string(), R"([["append" 5 6]])");
}

}  // namespace
}  // namespace faultline
