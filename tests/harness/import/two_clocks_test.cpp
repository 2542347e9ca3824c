// Operations with the times of two clocks, or with the time of their end alone.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;

// Client 1 read 8 behind the write, though its clock of the day goes 20 ms late.
constexpr const char* kLateClock =
    R"({"client":0,"op":"write","value":8,"start_time":"2026-05-02T10:00:01.050Z",)"
    R"("end_time":"2026-05-02T10:00:01.055Z","start_ns":50000000,"end_ns":55000000})"
    "\n"
    R"({"client":1,"op":"read","value":8,"start_time":"2026-05-02T10:00:01.040Z",)"
    R"("end_time":"2026-05-02T10:00:01.045Z","start_ns":60000000,"end_ns":65000000})"
    "\n";

TEST(TwoClocks, TheSteadyOneCounts) {
  const RecordedHistory steady = good(kLateClock);
  ASSERT_EQ(steady.ops.size(), 4U);
  EXPECT_EQ(steady.ops[0].f, f::kWrite);
  EXPECT_TRUE(steady.has_two_clocks);
  EXPECT_THAT(steady.notes, Contains(HasSubstr("those of the time of day were left out")));
}

TEST(TwoClocks, MonotonicTimesHaveAnySize) {
  const auto event = [](const char* time, const char* steady, const char* type) {
    return fmt::format(R"({{"time":"2026-05-02T10:00:01.{}Z",{},"process":0,"type":"{}",)"
                       R"("f":"write","value":8}})"
                       "\n",
                       time, steady, type);
  };
  for (const char* const name : {"mono_ns", "monotonic_ns", "monotonic"}) {
    for (const char* const up : {"", "86400000"}) {  // as few nanoseconds, or a day
      const auto steady = [&](int end) { return fmt::format(R"("{}":{}{:06})", name, up, end); };
      const std::string text = event("050", steady(100'500).c_str(), "invoke") +
                               event("040", steady(100'900).c_str(), "ok");
      const RecordedHistory history = good(text);
      EXPECT_TRUE(history.has_two_clocks) << text;
      ASSERT_EQ(history.ops.size(), 2U) << text;
      EXPECT_EQ(history.ops[0].type, OpType::invoke) << text;
      EXPECT_EQ(history.ops.at(1).time - history.ops.at(0).time, 400) << text;
    }
  }
}

// Client a wrote, and client b read later.
RecordedHistory of_two(int steady_of_a, int steady_of_b) {
  std::string text;
  for (int i = 0; i < 8; ++i) {
    const bool is_a = i < 4;
    text += fmt::format(
        R"({{"client":"{}","op":"{}","value":8,"start_ns":{}000000000,"end_ns":{}000000010,)"
        R"("start_time":"2026-05-02T10:00:{}.0Z","end_time":"2026-05-02T10:00:{}.1Z"}})"
        "\n",
        is_a ? "a" : "b", is_a ? "write" : "read", i + (is_a ? steady_of_a : steady_of_b),
        i + (is_a ? steady_of_a : steady_of_b), 10 + i, 10 + i);
  }
  return good(text);
}

TEST(TwoClocks, ThoseOfTwoMachinesTellNoOrder) {
  EXPECT_TRUE(of_two(90'000, 90'000).has_one_steady_clock);
  const RecordedHistory near = of_two(90'000, 89'990);
  EXPECT_FALSE(near.has_one_steady_clock) << "or the time of day was set";
  EXPECT_EQ(near.ops[0].f, f::kRead);
  const RecordedHistory far = of_two(90'000, 40'000);
  EXPECT_EQ(far.ops[0].f, f::kWrite) << "by the time of day";
  EXPECT_FALSE(far.has_two_clocks);
}

TEST(TwoClocks, TheRestOfASecondIsNoClock) {
  const RecordedHistory history =
      good(R"({"client":0,"op":"write","value":8,"start":1777716001.9,"end":1777716002.2,)"
           R"("start_ns":900000000})"
           "\n");
  EXPECT_FALSE(history.has_two_clocks);
}

TEST(TwoClocks, AnEndAndHowLongItTookAreEnough) {
  for (const char* const end : {"finished_at", "timestamp", "time"}) {
    const auto op = [&](int client, const char* f, int ms, const char* took) {
      return fmt::format(
          R"({{"{}":"2026-05-02T10:00:01.{:03}Z","client":{},"op":"{}","value":8,"latency":"{}"}})"
          "\n",
          end, ms, client, f, took);
    };
    // The read began while the write was under way.
    const RecordedHistory history = good(op(0, "write", 120, "20ms") + op(1, "read", 130, "15ms"));
    ASSERT_EQ(history.ops.size(), 4U) << end;
    EXPECT_EQ(history.ops[1].f, f::kRead) << end;
    EXPECT_EQ(history.ops[1].time - history.ops[0].time, 15 * kMillisecond) << end;
    EXPECT_EQ(history.ops[2].f, f::kWrite) << end;
  }
}

TEST(TwoClocks, ATimeThatGoesBackIsNotThatOfALog) {
  const auto op = [](const char* f, const char* ts) {
    return fmt::format(R"({{"client":{},"op":"{}","value":8,"ts":{},"latency_ms":200}})"
                       "\n",
                       *f == 'w' ? 1 : 2, f, ts);
  };
  EXPECT_THAT(good(op("write", "9.75") + op("read", "10.0")).notes,
              Contains(HasSubstr("the time of a call is its end")));
  EXPECT_THAT(good(op("write", "10.0") + op("read", "9.75")).notes,
              Contains(HasSubstr("the time of a return is its call")));
}

TEST(TwoClocks, ADurationOfZeroMayBeOfOneThatNeverReturned) {
  const auto op = [](const char* f, const char* value, int start, int took) {
    return fmt::format(R"({{"client":{},"op":"{}","value":{},"start":{},"duration":{}}})"
                       "\n",
                       start % 3, f, value, start * 1000, took);
  };
  const std::string text = op("write", "8", 10, 3500) + op("read", "8", 20, 4200) +
                           op("read", "null", 30, 0) + op("read", "8", 40, 2900);
  EXPECT_EQ(good(text).unclear_ends.at("a duration of 0"), std::vector<std::uint32_t>{3});
  EXPECT_TRUE(good(text + op("read", "8", 50, 0)).unclear_ends.empty()) << "that one returned";
}

}  // namespace
}  // namespace faultline
