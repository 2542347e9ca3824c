#include "nemeses/disk.hpp"
#include "harness/core/faults/functions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct DiskNemesisTest : testing::Test {
  RecordingEnvironment environment{5};
  LedTarget target;
  std::unique_ptr<Nemesis> nemesis = *make_disk(nemesis_context(environment, target));
  Rng rng{7};

  Op carry_out(const Op& op) { return faultline::carry_out(environment, *nemesis, op); }
};

TEST_F(DiskNemesisTest, WhatIsSaidIsDoneAndThenHealed) {
  target.who = 2;
  std::set<std::string> faults;
  std::set<std::size_t> counts;
  for (int round = 0; round < 200; ++round) {
    const Op strike = *nemesis->propose(rng);
    ASSERT_EQ(strike.f, kFailDisk);
    EXPECT_EQ(nemesis->objection(strike), "");
    EXPECT_THAT(nemesis->healing(), IsEmpty());
    const std::string said = carry_out(strike).value.text();
    const auto deeds = environment.take_deeds();
    std::string all;
    for (const std::string& deed : deeds) all += (all.empty() ? "" : " ") + deed;
    EXPECT_EQ(said, all);
    counts.insert(deeds.size());
    faults.insert(deeds.front().substr(3));
    EXPECT_THAT(nemesis->healing(), ElementsAre(invocation(kRestoreDisk)));
    carry_out(*nemesis->propose(rng));
    EXPECT_EQ(environment.take_deeds().size(), deeds.size());
    EXPECT_THAT(nemesis->healing(), IsEmpty());
  }
  EXPECT_THAT(faults, ElementsAre("full", "read-errors", "slow", "sync-errors", "write-errors"));
  EXPECT_THAT(counts, ElementsAre(1, 2, 3));
}

TEST_F(DiskNemesisTest, WhatIsNoFailureOfADiskIsRefused) {
  for (const char* const bad : {"n1", "n1=broken", "n1=none", "n6=full", "=full", ""}) {
    EXPECT_NE(nemesis->objection(invocation(kFailDisk, bad)), "") << bad;
  }
  EXPECT_THAT(nemesis->objection(invocation(kFailDisk, "n1")), HasSubstr("write-errors"));
}

TEST_F(DiskNemesisTest, WithoutALeaderNothingIsDone) {
  expect_nothing_without_leader(environment, *nemesis, invocation(kFailDisk, "leader=full"));
}

}  // namespace
}  // namespace faultline
