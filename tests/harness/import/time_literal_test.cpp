// Single times, durations and the names of their fields.
#include "harness/import/times/time_literal.hpp"

#include <gtest/gtest.h>

#include "harness/import/records/json_parser.hpp"
#include "harness/import/schema/time_names.hpp"

namespace faultline::time_literal_test {
namespace {

struct Literal {
  const char* text = "";
  std::optional<Time> nanoseconds;
};

constexpr Duration kOneDay = 86'400 * kSecond;
constexpr Duration kTen = kSecond * 3600 * 10;
constexpr Time kMay2 = 20'575 * kOneDay;        // of 2026
constexpr Time kMay2OfAnyYear = 852 * kOneDay;  // as in 1972

TEST(TimeLiteral, ADurationIsExactOrRefused) {
  constexpr Literal kDurations[] = {{"-1.5", -1'500'000'000},
                                    {"5e-3", 5'000'000},
                                    {R"("1m2.5s")", 62'500'000'000},
                                    {R"({"secs":2,"nanos":5})", 2'000'000'005},
                                    {R"({"secs":2})", {}},
                                    {R"({"secs":2,"nanos":1000000000})", {}},
                                    {R"("")", {}},
                                    {R"("PT")", {}},
                                    {R"("ms")", {}},
                                    {R"("nan")", {}},
                                    {R"("9999999999h")", {}},
                                    {"9999999999", {}},
                                    {R"("99999999999999999999ns")", {}}};
  for (const auto& [text, nanoseconds] : kDurations) {
    formats::Record record;
    std::size_t at = 0;
    ASSERT_TRUE(formats::JsonParser(text).parse(at, record.tree, record)) << text;
    const auto told = formats::told_duration(record.tree);
    EXPECT_EQ(told ? told->in_nanoseconds(kSecond) : std::nullopt, nanoseconds) << text;
  }
  for (const char* text : {"9999999999h", "1000000h1000000h"}) {
    EXPECT_FALSE(formats::told_duration({formats::Edn::Kind::text, text, {}})) << text;
  }
}

TEST(TimeLiteral, ATimeIsNothingElseAndOfTheKindOfTheFirst) {
  StampReader stamps;
  const auto told = [&](const char* text) {
    return formats::told_time({formats::Edn::Kind::text, text, {}}, stamps);
  };
  EXPECT_EQ(told("2026-05-02T10:00:01Z").value().step, kSecond);
  EXPECT_EQ(told("2026-05-02T10:00:01.25Z").value().step, 10 * kMillisecond);
  EXPECT_FALSE(told("2026-05-02T10:00:01Z or later"));
  EXPECT_FALSE(told("10:00:02"));
}

TEST(TimeLiteral, ADateCountsOnlyIfItIsOne) {
  constexpr Literal kStamps[] = {{"20260502T10:00:00", kMay2 + kTen},
                                 {"02/May/2026:10:00:00", kMay2 + kTen},
                                 {"I0502 10:00:00", kMay2OfAnyYear + kTen},
                                 {"May 02 10:00:00", kMay2OfAnyYear + kTen},
                                 {"10:00:00 12 lines", kTen},
                                 {"1969-05-02 10:00:00", kTen},
                                 {"2026-02-30 10:00:00", kTen},
                                 {"May 002 10:00:00", kTen},
                                 {"May02 10:00:00", kTen},
                                 {"02May 2026 10:00:00", kTen},
                                 {"2026-05-0002 10:00:00", kTen},
                                 {"1777716001 x", 1'777'716'001 * kSecond},
                                 {"1777716001x", {}},
                                 {"1777716001.5 x", {}},
                                 {"9999999999999999999 x", {}}};
  for (const auto& [text, nanoseconds] : kStamps) {
    EXPECT_EQ(StampReader().last_in(text), nanoseconds) << text;
  }
}

TEST(TimeName, SaysOneThingOrNothing) {
  EXPECT_EQ(time_name("starttime").role, TimeRole::call);
  for (const char* name : {"start_end", "realtime", "runtime"}) {
    EXPECT_EQ(time_name(name).role, TimeRole::none) << name;
  }
  EXPECT_FALSE(time_name("items").unit);
}

}  // namespace
}  // namespace faultline::time_literal_test
