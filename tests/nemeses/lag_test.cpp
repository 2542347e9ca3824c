#include "nemeses/lag.hpp"
#include "harness/core/faults/functions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/nemeses/recording.hpp"

namespace faultline::lag_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class Log final : public LogPower {
 public:
  explicit Log(std::vector<std::string>& written) : written_(written) {}
  std::int64_t enough() const override { return 5'101; }
  Task<std::int64_t> write(std::int64_t entries, NodeId without) override {
    written_.push_back(std::to_string(entries) + " without " + node_name(without));
    co_return entries - 1;
  }

 private:
  std::vector<std::string>& written_;
};

class LoggingTarget final : public Target {
 public:
  std::vector<std::string> written;
  std::optional<NodeId> who = 1;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return who; }
  std::unique_ptr<LogPower> log(Environment&) override { return std::make_unique<Log>(written); }
};

struct LagTest : testing::Test {
  RecordingEnvironment environment{3};
  LoggingTarget target;
  std::unique_ptr<Nemesis> nemesis = *make_lag(nemesis_context(environment, target));
  Rng rng{7};

  Op strike(const char* how, const char* node) {
    return carry_out(environment, *nemesis, invocation(kLag, Value::List{how, node, 6'000}));
  }
};

TEST_F(LagTest, ANodeIsHeldWhileTheOthersWriteAndUntilItIsHealed) {
  const Op done = strike("pause", "n3");
  EXPECT_EQ(done.value, Value(Value::List{"pause", "n3", 5'999})) << "what was written";
  EXPECT_THAT(environment.take_deeds(), ElementsAre("pause n3", "cut n1>n3 n2>n3 n3>n1 n3>n2"));
  EXPECT_THAT(target.written, ElementsAre("6000 without n3"));
  ASSERT_EQ(nemesis->healing().size(), 1U);
  carry_out(environment, *nemesis, nemesis->healing().front());
  EXPECT_THAT(environment.take_deeds(), ElementsAre("heal", "resume n3"));
  EXPECT_THAT(nemesis->healing(), IsEmpty());
}

TEST_F(LagTest, TheLeaderIsWhoeverLeadsAndMayBeCutOff) {
  EXPECT_EQ(strike("cut", "leader").value, Value(Value::List{"cut", "n2", 5'999}));
  EXPECT_THAT(environment.take_deeds(), ElementsAre("cut n1>n2 n2>n1 n2>n3 n3>n2"));
  carry_out(environment, *nemesis, nemesis->healing().front());
  EXPECT_THAT(environment.take_deeds(), ElementsAre("heal"));
  target.who = std::nullopt;
  expect_nothing_without_leader(environment, *nemesis,
                                invocation(kLag, Value::List{"pause", "leader", 6'000}));
}

TEST_F(LagTest, WhoDoesNotRunIsNotLeftBehind) {
  environment.immune = {2};
  EXPECT_EQ(strike("pause", "n3").error.name(), "no such node now");
  EXPECT_THAT(target.written, IsEmpty());
  EXPECT_THAT(nemesis->healing(), IsEmpty());
}

TEST_F(LagTest, ProposesEveryNodeBothWaysAndThenToLetItGoOn) {
  std::set<std::string> seen;
  for (int i = 0; i < 200; ++i) {
    const Op proposed = *nemesis->propose(rng);
    const Value::List what = proposed.value.items();
    ASSERT_EQ(nemesis->objection(proposed), "");
    EXPECT_EQ(what.at(2), Value(5'101)) << "what the target says is enough";
    seen.insert(what.at(0).text() + " " + what.at(1).text());
    carry_out(environment, *nemesis, proposed);
    EXPECT_EQ(nemesis->propose(rng)->f, kCatchUp);
    carry_out(environment, *nemesis, *nemesis->propose(rng));
  }
  EXPECT_THAT(seen, ElementsAre("cut leader", "cut n1", "cut n2", "cut n3", "pause leader",
                                "pause n1", "pause n2", "pause n3"));
}

TEST_F(LagTest, WhatMakesNoSenseIsRefused) {
  using Values = Value::List;
  for (const Value& value : {Value(), Value("n1"), Value(Values{"kill", "n1", 6'000}),
                             Value(Values{"pause", "n4", 6'000}), Value(Values{"pause", "n1", -1}),
                             Value(Values{"pause", "n1 n2", 6'000})}) {
    EXPECT_THROW(carry_out(environment, *nemesis, invocation(kLag, value)), std::runtime_error)
        << value.to_string();
  }
  EXPECT_THAT(environment.take_deeds(), IsEmpty());
}

TEST(Lag, NeedsATargetThatWritesAndThreeNodes) {
  RecordingEnvironment three(3);
  LedTarget silent;
  const auto without_log = make_lag(nemesis_context(three, silent));
  ASSERT_FALSE(without_log);
  EXPECT_THAT(without_log.error().message, HasSubstr("no way to write to its log"));
  RecordingEnvironment two(2);
  LoggingTarget target;
  EXPECT_THAT(make_lag(nemesis_context(two, target)).error().message,
              HasSubstr("it needs three nodes"));
}

}  // namespace
}  // namespace faultline::lag_test
