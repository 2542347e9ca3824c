// Operations whose two times are not told alike: units that differ, and durations.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;

// What client 1 did in the first two seconds: a write of 8 from 0 to 0.5 s, and a read from 1.25 to
// 1.5 s; the times are put into `format`.
std::string operations(const char* format, const std::vector<std::string>& times) {
  const std::string first =
      fmt::format(fmt::runtime(format), fmt::arg("call", times[0]), fmt::arg("end", times[1]));
  const std::string second =
      fmt::format(fmt::runtime(format), fmt::arg("call", times[2]), fmt::arg("end", times[3]));
  return R"({"process":1,"f":"write","value":8,)" + first + "}\n" +
         R"({"process":1,"f":"read","value":8,)" + second + "}\n";
}

// What the times lack is no more than that.
void expect_known(const std::string& text) {
  const Result<RecordedHistory> history = read_text(text);
  ASSERT_TRUE(history) << text << history.error().message;
  ASSERT_EQ(history->ops.size(), 4U) << text;
  EXPECT_EQ(history->ops[1].f, f::kWrite) << text;
  EXPECT_GE(history->ops[1].time, 500 * kMillisecond) << text;
  EXPECT_LT(history->ops[1].time, 600 * kMillisecond) << text;
  EXPECT_EQ(history->ops[2].time, 1250 * kMillisecond) << text;
  EXPECT_GE(history->ops[3].time, 1500 * kMillisecond) << text;
  EXPECT_LT(history->ops[3].time, 1600 * kMillisecond) << text;
}

TEST(UnlikeTimes, AreReadByTheUnitsInTheirNames) {
  expect_known(operations(R"("start_ms":{call},"end_us":{end})",
                          {"60000", "60500000", "61250", "61500000"}));
  expect_known(
      operations(R"("started_s":{call},"finished_ms":{end})", {"60.0", "60500", "61.25", "61500"}));
  expect_known("process,f,value,Start (s),End (ms)\n1,write,8,60.0,60500\n1,read,8,61.25,61500\n");
}

TEST(UnlikeTimes, AreReadByTheirSizeSince1970) {
  expect_known(operations(R"("start":{call},"end":{end})",
                          {"1900000000.0", "1900000000500", "1900000001.25", "1900000001500"}));
  expect_known(operations(
      R"("start":"{call}","end":{end})",
      {"2030-03-17T17:46:40Z", "1900000000500", "2030-03-17T17:46:41.25Z", "1900000001500"}));
}

TEST(UnlikeTimes, OfWhichOneIsTooCoarseAreRefused) {
  EXPECT_THAT(bad(operations(R"("start":{call},"end":{end})",
                             {"1900000000", "1900000000500", "1900000000", "1900000000900"})),
              HasSubstr("\"start\" counts seconds, and \"end\" milliseconds since 1970: clients"));
}

TEST(UnlikeTimes, AreReadByWhatClientsCanHaveDone) {
  const std::string text =
      operations(R"("start":{call},"end":{end})", {"60.0", "60500.0", "61.25", "61500.0"});
  expect_known(text);
  EXPECT_THAT(good(text).notes, Contains(HasSubstr("one in \"start\" is 1000 in \"end\"")));
  expect_known(operations(R"("start":{call},"end":{end})", {"0.1", "600.0", "1.35", "1600"}));
  // In both orders: the returns would be before the calls.
  expect_known(operations(R"("start":{call},"end":{end})", {"60000", "60.5", "61250", "61.5"}));
}

TEST(UnlikeTimes, OfClientsThatDoManyThingsAtOnceAreAlike) {
  std::string text;
  for (int i = 0; i < 6; ++i) {
    text += fmt::format(R"({{"process":1,"f":"write","value":{},"start":{},"end":{}}})"
                        "\n",
                        i, 4000 + i, 9000 - i);
  }
  EXPECT_EQ(good(text).ops.back().time, 5000);
}

TEST(UnlikeTimes, NeedBothATimeZone) {
  const char* const both = R"("start":"2030-03-17T{call}Z","end":"2030-03-17T{end}")";
  EXPECT_THAT(bad(operations(both, {"17:00:00", "19:00:00.5", "17:00:01.25", "19:00:01.5"})),
              HasSubstr("only one of \"start\" and \"end\" names its time zone"));
  expect_known(operations(both, {"17:00:00", "17:00:00.5", "17:00:01.25", "17:00:01.5"}));
}

TEST(UnlikeTimes, MayBeACallAndADuration) {
  expect_known(operations(R"("start_ns":{call},"duration_ns":{end})",
                          {"7000000000", "500000000", "8250000000", "250000000"}));
  expect_known(operations(R"("start":"2030-03-17T17:46:{call}Z","duration":"{end}")",
                          {"40", "500ms", "41.25", "250ms"}));
  expect_known(operations(R"("start":"2030-03-17T17:46:{call}Z","duration":"{end}")",
                          {"40", "PT0.5S", "41.25", "PT0.25S"}));
  expect_known(
      operations(R"("start":{call},"latency_ms":{end})", {"70.0", "500", "71.25", "250.0"}));
  expect_known(operations(R"("start":{call},"elapsed":{end})", {"70.0", "0.5", "71.25", "0.25"}));
  expect_known(operations(R"("startTime":{call},"duration":{end})",
                          {"1900000000000000", "500000", "1900000001250000", "250000"}));
  expect_known("process,f,value,start_ms,took_us\n1,write,8,900,500000\n1,read,8,2150,250000\n");
}

TEST(UnlikeTimes, OfNobodyShowWhatACallCountsOnlySince1970) {
  const auto five = [](std::int64_t first) {
    std::string text;
    for (std::int64_t i = 0; i < 5; ++i) {
      text += fmt::format(R"({{"f":"write","value":{},"start":{},"duration_ms":20}})"
                          "\n",
                          i, first + 100 * i);
    }
    return text;
  };
  EXPECT_EQ(good(five(1900000000000)).ops[2].time, 100 * kMillisecond);
  EXPECT_THAT(bad(five(1000)), HasSubstr("the file does not show the units of"));
}

// Nanoseconds since a machine began may be of the same size.
TEST(UnlikeTimes, OfFastOperationsAreDates) {
  const auto times = [](std::int64_t distance, int duration) {
    std::string text;
    for (std::int64_t i = 0; i < 4; ++i) {
      text += fmt::format(R"({{"process":{},"f":"write","value":{},"time":{},"duration_ms":{}}})"
                          "\n",
                          i % 2, i, 1797855956040 + distance * i, duration);
    }
    return text;
  };
  for (const int duration : {0, 1, 3}) {
    for (const std::int64_t distance : {4, 10, 1000}) {
      const RecordedHistory history = good(times(distance, duration));
      const Time from_first = history.ops.back().time - history.ops.front().time;
      EXPECT_GE(from_first, 3 * distance * kMillisecond) << times(distance, duration);
    }
  }
  EXPECT_LT(good(times(1'000'000'000, 3)).ops.back().time, 4 * kSecond);  // else a month
  // Looks once in 20 s, which overlap if these are nanoseconds.
  const auto look = [](int process, std::int64_t time, const char* f) {
    return fmt::format(R"({{"process":{},"f":"{}","value":1,"start":{},"duration_ns":35000}})"
                       "\n",
                       process, f, time);
  };
  EXPECT_THAT(bad(look(0, 1797855956040, "write") + look(1, 1797855976040, "read") +
                  look(0, 1797856016040, "write")),
              HasSubstr("the file does not show the units of"));
  EXPECT_THAT(bad(times(5'000'000, 3)), HasSubstr("the file does not show the units of"));
}

// It is when the answer came, unless it is less than the time beside it.
TEST(UnlikeTimes, OfAResponseAreNoDuration) {
  EXPECT_THAT(read_text(R"({"op":"write","value":1,"time":1.0,"response_time":1.05})"
                        "\n"
                        R"({"op":"read","value":1,"time":2.0,"response_time":2.05})"
                        "\n")
                  .error()
                  .message,
              HasSubstr("it lacks \"call\" and \"return\""));
}

TEST(UnlikeTimes, ADurationThatMayCountAnythingIsRefused) {
  const std::string message = bad(operations(
      R"("startedAt":"2030-03-17T17:46:{call}Z","duration":{end})", {"40", "500", "41.25", "250"}));
  EXPECT_THAT(message, HasSubstr("the file does not show the units of"));
  EXPECT_THAT(message, HasSubstr("startedAt"));
  // As nanoseconds these would be next to nothing.
  EXPECT_THAT(bad(operations(R"("start":{call},"duration":{end})",
                             {"1900000000000000000", "500", "1900000001250000000", "250"})),
              HasSubstr("start_ms and duration_us"));
  // In seconds the write would take until long after the read.
  EXPECT_THAT(bad(operations(R"("start":{call},"duration":{end})", {"70", "500", "71", "250"})),
              HasSubstr("start_ms and duration_us"));
}

// Whether the read by client 2 was called before the write by client 1 is known to have ended.
bool overlap(const std::string& times_of_write, const std::string& times_of_read) {
  const RecordedHistory history =
      good(R"({"process":1,"f":"write","value":8,)" + times_of_write + "}\n" +
           R"({"process":2,"f":"read",)" + times_of_read + "}\n");
  return history.ops[1].type == OpType::invoke;
}

TEST(UnlikeTimes, OfACoarseClockMakeNoOrder) {
  EXPECT_TRUE(overlap(R"("start_ms":1100,"end_s":2)", R"("start_ms":2500,"end_s":3)"));
  EXPECT_FALSE(overlap(R"("start_ms":1100,"end_s":2)", R"("start_ms":3000,"end_s":3)"));
  EXPECT_TRUE(overlap(R"("start_ms":1100,"took_ms":0)", R"("start_ms":1101,"took_ms":0)"));
  EXPECT_FALSE(overlap(R"("start_ms":1100,"took_ms":0)", R"("start_ms":1102,"took_ms":0)"));
  // Not even a clock that is too coarse makes a client do two things at once.
  const RecordedHistory history =
      good(R"({"process":1,"f":"write","value":8,"start_ms":1100,"end_s":1})"
           "\n"
           R"({"process":1,"f":"write","value":9,"start_ms":1300,"end_s":1})"
           "\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[1].type, OpType::ok);
  EXPECT_EQ(history.ops[1].time, 200 * kMillisecond);
}

TEST(UnlikeTimes, MayBeInTheirParts) {
  expect_known(operations(R"("start":{{"secs":{call}}},"end":{{"secs":{end}}})",
                          {R"(9,"nanos":0)", R"(9,"nanos":500000000)", R"(10,"nanos":250000000)",
                           R"(10,"nanos":500000000)"}));
}

TEST(UnlikeTimes, OfAReturnThatNeverCameSayNothing) {
  const RecordedHistory history =
      good(R"({"process":1,"f":"write","value":8,"start_ms":60000,"end_us":60500000})"
           "\n"
           R"({"process":2,"f":"write","value":9,"start_ms":60100,"end_us":null})"
           "\n"
           R"({"process":3,"f":"write","value":9,"start_ms":60200,"end_us":0})"
           "\n");
  ASSERT_EQ(history.ops.size(), 6U);
  EXPECT_EQ(history.ops[4].type, OpType::info);
  EXPECT_EQ(history.ops[5].type, OpType::info);
}

}  // namespace
}  // namespace faultline
