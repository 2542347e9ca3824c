#include "nemeses/clock.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "nemeses/grudge.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::ElementsAreArray;
using testing::HasSubstr;
using testing::IsEmpty;

const Symbol kSkew = Symbol::of("skew-clock");
const Symbol kRestore = Symbol::of("restore-clock");

std::vector<std::string> words(const std::string& text) {
  std::istringstream in(text);
  std::vector<std::string> all;
  for (std::string word; in >> word;) all.push_back(word);
  return all;
}

struct ClockTest : testing::Test {
  RecordingEnvironment environment{5};
  LedTarget target;
  std::unique_ptr<Nemesis> nemesis = *make_clock(nemesis_context(environment, target));
  Rng rng{7};

  Op carry_out(const Op& op) { return faultline::carry_out(environment, *nemesis, op); }
};

TEST_F(ClockTest, WhatIsSaidIsDoneAndThenMended) {
  target.who = 2;
  std::set<std::size_t> counts;
  std::set<int> speeds;
  bool of_leader = false;
  bool different = false;
  int skewed_again = 0;
  for (int round = 0; round < 400; ++round) {
    const Op strike = *nemesis->propose(rng);
    ASSERT_EQ(strike.f, kSkew);
    EXPECT_THAT(environment.take_deeds(), IsEmpty()) << "proposing changes nothing";
    EXPECT_THAT(nemesis->healing(), IsEmpty());
    const Op done = carry_out(strike);
    EXPECT_TRUE(done.error.empty());
    const auto said = words(done.value.text());
    EXPECT_EQ(environment.take_deeds(), said);
    counts.insert(said.size());
    if (strike.value.text().starts_with("leader=")) {
      of_leader = true;
      EXPECT_THAT(said, ElementsAre("n3=" + strike.value.text().substr(7)));
    }
    std::set<std::string> mended;
    std::set<int> here;
    for (const std::string& word : said) {
      here.insert(std::stoi(word.substr(3)));
      mended.insert(word.substr(0, 3) + "1000");
    }
    speeds.merge(std::set<int>(here));
    different = different || here.size() > 1;
    // Now and then it makes them wrong otherwise first; all that ever were are mended.
    Op next = *nemesis->propose(rng);
    for (; next.f == kSkew; next = *nemesis->propose(rng)) {
      for (const std::string& word : words(carry_out(next).value.text())) {
        mended.insert(word.substr(0, 3) + "1000");
      }
      ++skewed_again;
    }
    environment.take_deeds();
    EXPECT_EQ(next, invocation(kRestore));
    EXPECT_THAT(nemesis->healing(), ElementsAre(next));
    carry_out(next);
    EXPECT_THAT(environment.take_deeds(), ElementsAreArray(mended));
  }
  EXPECT_THAT(counts, ElementsAre(1, 2, 3, 5)) << "one, a minority, a majority, all";
  EXPECT_EQ(*speeds.begin(), 500);
  EXPECT_EQ(*speeds.rbegin(), 2000);
  EXPECT_TRUE(of_leader);
  EXPECT_GT(skewed_again, 100);
  EXPECT_TRUE(different);
}

TEST_F(ClockTest, WhereThereIsATimeOfDayItJumpsAndIsSetRight) {
  environment.has_clocks_that_jump = true;
  target.who = 2;
  int ahead = 0;
  int back = 0;
  int speeds = 0;
  std::set<std::string> jumped;
  for (int round = 0; round < 400; ++round) {
    const Op op = *nemesis->propose(rng);
    const Op done = carry_out(op);
    const auto deeds = environment.take_deeds();
    if (op.f == kSkew) {
      EXPECT_EQ(deeds, words(done.value.text()));
      for (const std::string& word : deeds) {
        ahead += word[3] == '+' ? 1 : 0;
        back += word[3] == '-' ? 1 : 0;
        speeds += word.ends_with("ms") ? 0 : 1;
        jumped.insert(word.substr(0, 2));
      }
      continue;
    }
    for (const std::string& word : words(done.value.text())) {
      EXPECT_THAT(deeds, testing::IsSupersetOf({word.substr(0, 3) + "1000", word}));
    }
    for (NodeId node = 0; node < 5; ++node) {
      EXPECT_EQ(environment.powers().clocks->ahead(node), 0) << done.value.text();
    }
  }
  EXPECT_GT(ahead, 50);
  EXPECT_GT(back, 50);
  EXPECT_GT(speeds, 100);
  EXPECT_EQ(jumped.size(), 5U);
}

TEST_F(ClockTest, WhereThereIsNoTimeOfDayNothingJumps) {
  EXPECT_THROW(carry_out(invocation(kSkew, "n1=500 n2=+500ms")), std::runtime_error);
  EXPECT_THAT(environment.take_deeds(), IsEmpty());
}

TEST_F(ClockTest, WithoutALeaderNothingIsDone) {
  expect_nothing_without_leader(environment, *nemesis, invocation(kSkew, "leader=500"));
}

TEST_F(ClockTest, WhatIsNoSpeedIsRefusedBeforeAnythingIsDone) {
  for (const char* bad : {"n1=500 n6=500", "n1=500 n2", "n1=", "=500", "n1=0", "n1=-5", "n1=5x",
                          "n1=+5", "n1=5ms", "n1=+500000000ms"}) {
    EXPECT_THROW(carry_out(invocation(kSkew, bad)), std::runtime_error) << bad;
    EXPECT_THAT(environment.take_deeds(), IsEmpty()) << bad;
  }
}

TEST(Clock, NeedsPowerOverClocks) {
  const auto powerless = noop_environment(3);
  LedTarget target;
  const auto made = make_clock(nemesis_context(*powerless, target));
  ASSERT_FALSE(made);
  EXPECT_THAT(made.error().message, HasSubstr("cannot change clocks; --env virtual can"));
}

}  // namespace
}  // namespace faultline
