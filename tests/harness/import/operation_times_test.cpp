// The times of operations, as spreadsheets and languages write them.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

TEST(OperationTimes, MayHaveADecimalComma) {
  const auto table = [](const char* call, const char* end) {
    return fmt::format("f;value;call;return\nwrite;6;{};{}\nread;6;12,500;13\n", call, end);
  };
  EXPECT_EQ(good("f;value;call;return\nwrite;6;7,500;13\nread;6;13,25;14\n").ops.size(), 4U);
  const RecordedHistory history = good(table("0,25", "9,75"));
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[1].time, 9'500 * kMillisecond);
  EXPECT_EQ(history.ops[2].time, 12'250 * kMillisecond);
  EXPECT_THAT(bad(table("1,250", "9,750")),
              HasSubstr("all times have a comma before three digits"));
}

TEST(OperationTimes, MayNameTheirZoneAsJavaDoes) {
  const RecordedHistory history = good(R"({"f":"read","call":"2031-03-09T10:00:01Z[UTC]",)"
                                       R"("return":"2031-03-09T11:00:02+01:00[Europe/Paris]"})"
                                       "\n");
  ASSERT_EQ(history.ops.size(), 2U);
  EXPECT_EQ(history.ops[1].time, kSecond);
}

// Two writes, with the seconds of their calls and what is beyond them under these names.
std::string in_two_members(const char* seconds, const char* beyond, int second, int nanoseconds) {
  const char* const write = R"({{"f":"write","value":6,"{0}":{2},"{1}":{3},"return":9000000000}})"
                            "\n";
  return fmt::format(fmt::runtime(write), seconds, beyond, 5, 900'000'000) +
         fmt::format(fmt::runtime(write), seconds, beyond, second, nanoseconds);
}

TEST(OperationTimes, MustBeInOneMember) {
  for (const auto& [seconds, beyond] : std::vector<std::pair<const char*, const char*>>{
           {"call", "call_nsec"}, {"start_s", "call"}}) {
    EXPECT_THAT(bad(in_two_members(seconds, beyond, 6, 100'000'000)),
                HasSubstr("the time of a call seems to be split into two fields"))
        << seconds;
  }
  const std::string both = R"({"f":"write","value":6,"call":5900,"start_s":5,"return":5901})";
  EXPECT_EQ(good(both + "\n").ops.size(), 2U) << "the whole time, twice";
}

}  // namespace
}  // namespace faultline
