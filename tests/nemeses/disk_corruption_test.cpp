#include "nemeses/disk_corruption.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(DiskCorruption, RestartsNodesOfOneMinorityWithADamagedDiskAndHealsIt) {
  for (int size = 3; size <= 7; ++size) {
    RecordingEnvironment environment{size};
    LedTarget target;
    const auto nemesis = *make_disk_corruption(nemesis_context(environment, target));
    Rng rng{7};
    std::set<std::string> nodes;
    std::set<std::string> damages;
    for (int round = 0; round < 60; ++round) {
      const Op strike = *nemesis->propose(rng);
      EXPECT_EQ(nemesis->objection(strike), "");
      const std::string said = carry_out(environment, *nemesis, strike).value.text();
      const std::string node = said.substr(0, 2);
      EXPECT_THAT(environment.take_deeds(), ElementsAre("kill " + node, said, "start " + node));
      nodes.insert(node);
      damages.insert(said.substr(3));
      ASSERT_THAT(nemesis->healing(), ElementsAre(*nemesis->propose(rng)));
      EXPECT_EQ(carry_out(environment, *nemesis, nemesis->healing().front()).value,
                Value(Value::List{"", 7}));
      EXPECT_THAT(environment.take_deeds(), ElementsAre("repair " + node));
      EXPECT_THAT(nemesis->healing(), IsEmpty());
    }
    EXPECT_EQ(std::ssize(nodes), (size - 1) / 2) << size;
    EXPECT_THAT(damages, ElementsAre("flipped-bits", "old-blocks"));
  }
}

TEST(DiskCorruption, NeedsAMinority) {
  RecordingEnvironment environment{2};
  LedTarget target;
  EXPECT_THAT(make_disk_corruption(nemesis_context(environment, target)).error().message,
              HasSubstr("it needs three nodes"));
}

TEST(DiskCorruption, LeavesANodeDownThatIsDownAndRefusesOtherValues) {
  RecordingEnvironment environment{3};
  LedTarget target;
  const auto nemesis = *make_disk_corruption(nemesis_context(environment, target));
  const Symbol start = Symbol::of("start-corruption");
  environment.immune = {1};
  carry_out(environment, *nemesis, invocation(start, "n2=old-blocks"));
  EXPECT_THAT(environment.take_deeds(), ElementsAre("kill n2", "n2=old-blocks"));
  for (const char* const bad :
       {"n1", "n1=full", "n4=old-blocks", "=old-blocks", "old-blocks", "n1 n2=old-blocks", ""}) {
    EXPECT_THAT(nemesis->objection(invocation(start, bad)), HasSubstr("flipped-bits")) << bad;
  }
  EXPECT_NE(nemesis->objection(invocation(start)), "");
}

}  // namespace
}  // namespace faultline
