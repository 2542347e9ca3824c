#include "harness/session/progress.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

const Tally kTally{.ok = 1'234'567, .fail = 23'456, .info = 789};
const std::set<std::string_view> kFour{"clock", "kill", "packet", "partition"};

TEST(ProgressLine, HasEverythingWhereThereIsRoom) {
  EXPECT_EQ(progress_line(kTally, 12 * kSecond, 4500, kFour, 200),
            "  12.0 s  4500 ops/s  ok 1234567  fail 23456  info 789  now: clock, kill, packet, "
            "partition");
  EXPECT_THAT(progress_line(kTally, 12 * kSecond, 4500, {}, 79), EndsWith("  no fault"));
}

TEST(ProgressLine, FitsIntoEveryTerminal) {
  for (std::size_t width = 1; width < 120; ++width) {
    const std::string line = progress_line(kTally, 1234 * kSecond, 45'000, kFour, width);
    EXPECT_LE(line.size(), width) << line;
    EXPECT_FALSE(line.empty());
  }
  EXPECT_THAT(progress_line(kTally, 12 * kSecond, 4500, kFour, 79), HasSubstr("ok 1234567"));
  EXPECT_THAT(progress_line(kTally, 12 * kSecond, 4500, kFour, 59), EndsWith("now: 4 faults"));
}

TEST(ProgressLine, SaysWhyNothingSucceeds) {
  Tally tally;
  const Op read = invocation(f::kRead, {}, 7);
  tally.add(completion(read, OpType::fail, Symbol::of("said 'Connected'")));
  EXPECT_EQ(progress_line(tally, 5 * kSecond, 1, {}, 200),
            "5.0 s  none of 1 ops succeeded: said 'Connected'");
  EXPECT_LE(progress_line(tally, 5 * kSecond, 1, {}, 20).size(), 20U);
  EXPECT_THAT(progress_line(tally, kSecond, 1, {}, 200), HasSubstr("fail 1")) << "it may yet";
  tally.add(completion(read, OpType::ok));
  tally.add(completion(read, OpType::fail, Symbol::of("refused")));
  EXPECT_THAT(progress_line(tally, 5 * kSecond, 1, {}, 200), HasSubstr("ok 1  fail 2"));
}

TEST(CheckPace, PromisesNoEndWhileTheSearchIsStuck) {
  CheckPace pace;
  EXPECT_EQ(pace.line(3), "checking: 0 % in 3 s");
  pace.see(0.25, 5);
  EXPECT_EQ(pace.line(5), "checking: 25 % in 5 s, about 15 s left");
  pace.see(0.2501, 10);
  EXPECT_EQ(pace.line(10), "checking: 25 % in 10 s, stuck there for 5 s");
  pace.see(0.5, 15);
  EXPECT_EQ(pace.line(15), "checking: 50 % in 15 s, about 15 s left");
  pace.see(1, 16);
  EXPECT_EQ(pace.line(20), "checking: 100 % in 20 s");
}

}  // namespace
}  // namespace faultline
