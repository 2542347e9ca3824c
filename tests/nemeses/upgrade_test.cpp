#include "nemeses/upgrade.hpp"
#include "harness/core/nemesis_op.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "harness/core/version_power.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline::upgrade_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Back = UpgradeRules::Back;

class VersionedTarget final : public Target, public VersionPower {
 public:
  std::vector<std::string> all{"old", "new"};
  UpgradeRules its_rules;
  std::optional<NodeId> who_leads;
  std::set<NodeId> unhealthy;
  std::vector<std::size_t> running{0, 0, 0};

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return who_leads; }
  VersionPower* versions(Environment&) override { return this; }

  std::vector<std::string> names() const override { return all; }
  UpgradeRules rules() const override { return its_rules; }
  Result<void> launch(NodeId node, std::size_t version) override {
    running[static_cast<std::size_t>(node)] = version;
    return {};
  }
  Task<std::string> why_not_up(NodeId node) override {
    co_return unhealthy.contains(node) ? "it is ill" : "";
  }
};

// Its clock jumps to whatever time is waited for.
class JumpingEnvironment final : public Environment, private Clock {
 public:
  RecordingEnvironment recorded{3};

  int size() const override { return recorded.size(); }
  Clock& clock() override { return *this; }
  Powers powers() override { return recorded.powers(); }
  void run(Task<> main) override { recorded.run(std::move(main)); }
  std::vector<std::string> node_log(NodeId) override { return {}; }

 private:
  Time now() const override { return now_; }
  void call_at(Time when, std::function<void()> callback) override {
    now_ = std::max(now_, when);
    recorded.clock().call_at(0, std::move(callback));
  }

  Time now_ = 0;
};

struct UpgradeTest : testing::Test {
  JumpingEnvironment environment;
  VersionedTarget target;
  std::unique_ptr<Nemesis> nemesis;

  void make(Duration time_limit = 0) {
    NemesisContext context = nemesis_context(environment, target);
    context.time_limit = time_limit;
    nemesis = std::move(*make_upgrade(context));
  }
  Op change(Symbol f, const char* node, const char* version) {
    return carry_out(environment, *nemesis, invocation(f, Value(Value::List{node, version})));
  }
  // Carries out what it proposes in so many turns. Returns the versions after each replacement.
  std::vector<std::vector<std::size_t>> roll(std::uint64_t seed, int turns) {
    std::vector<std::vector<std::size_t>> states;
    Rng rng(seed);
    for (int turn = 0; turn < turns; ++turn) {
      const std::optional<Op> op = nemesis->propose(rng);
      if (!op) continue;
      EXPECT_EQ(carry_out(environment, *nemesis, *op).error.name(), "") << to_string(*op);
      states.push_back(target.running);
    }
    return states;
  }
};

TEST_F(UpgradeTest, ItNeedsTwoVersions) {
  target.all = {"only"};
  const auto made = make_upgrade(nemesis_context(environment, target));
  ASSERT_FALSE(made);
  EXPECT_THAT(made.error().message, HasSubstr("--versions"));
}

TEST_F(UpgradeTest, EachNodeIsReplacedOnceForEachVersionAndInAnyOrder) {
  target.all = {"a", "b", "c"};
  std::set<std::vector<std::size_t>> first_steps;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    target.running = {0, 0, 0};
    make();
    const auto states = roll(seed, 20);
    ASSERT_EQ(states.size(), 6U);
    EXPECT_THAT(states[2], ElementsAre(1, 1, 1));
    EXPECT_THAT(states[5], ElementsAre(2, 2, 2));
    first_steps.insert(states.front());
  }
  EXPECT_EQ(first_steps.size(), 3U);
}

TEST_F(UpgradeTest, ItGoesBackOnlyWhenTheRulesAllowIt) {
  for (const Back back : {Back::never, Back::while_mixed, Back::always}) {
    bool went_back = false;
    bool left_the_end = false;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      target.its_rules.back = back;
      target.running = {0, 0, 0};
      make();
      std::ptrdiff_t before = 0;
      for (const auto& state : roll(seed, 20)) {
        const std::ptrdiff_t upgraded = std::ranges::count(state, 1U);
        went_back = went_back || upgraded < before;
        left_the_end = left_the_end || before == 3;
        before = upgraded;
      }
    }
    EXPECT_EQ(went_back, back != Back::never);
    EXPECT_EQ(left_the_end, back == Back::always);
  }
}

TEST_F(UpgradeTest, TheClusterStaysMixedForAThirdOfTheRun) {
  make(300 * kSecond);
  EXPECT_EQ(roll(1, 50).size(), 2U);
  environment.run(sleep_until(environment.clock(), 101 * kSecond));
  EXPECT_THAT(roll(1, 50), ElementsAre(ElementsAre(1, 1, 1)));
}

TEST_F(UpgradeTest, TheLeaderComesLastIfTheRulesSaySo) {
  target.its_rules.leader_last = true;
  target.who_leads = 1;
  make();
  for (const char* replaced : {"n1", "n3", "n2"}) {
    EXPECT_EQ(change(kUpgrade, "n2", "new").value, Value(Value::List{replaced, "new"}));
  }
  EXPECT_THAT(environment.recorded.take_deeds(), ElementsAre("kill n1", "kill n3", "kill n2"));
}

TEST_F(UpgradeTest, TheNextNodeWaitsUntilTheLastOneIsHealthy) {
  target.unhealthy = {0};
  make();
  EXPECT_EQ(change(kUpgrade, "n1", "new").error.name(), "");
  EXPECT_EQ(change(kUpgrade, "n2", "new").error.name(), "n1 is not up yet");
  EXPECT_THAT(target.running, ElementsAre(1, 0, 0));
  ASSERT_THAT(nemesis->healing(), ElementsAre(invocation(kAwaitUpgrade)));
  EXPECT_EQ(carry_out(environment, *nemesis, invocation(kAwaitUpgrade)).error.name(),
            "n1 does not come up with version new: after 60 s: it is ill");
  target.unhealthy.clear();
  EXPECT_EQ(change(kUpgrade, "n2", "new").error.name(), "");
  EXPECT_THAT(nemesis->healing(), IsEmpty());
}

TEST_F(UpgradeTest, ANodeThatIsDownStaysDown) {
  environment.recorded.immune = {0};
  make();
  EXPECT_EQ(change(kUpgrade, "n1", "new").error.name(), "n1 is down");
  EXPECT_THAT(target.running, ElementsAre(0, 0, 0));
}

// Shrinking leaves out operations, and must not arrive at an upgrade that the system forbids.
TEST_F(UpgradeTest, AScheduleCannotBreakTheRules) {
  target.all = {"a", "b", "c"};
  make();
  EXPECT_EQ(change(kUpgrade, "n1", "c").error.name(), "n1 has version a");
  EXPECT_EQ(change(kUpgrade, "n1", "b").error.name(), "");
  EXPECT_EQ(change(kUpgrade, "n1", "c").error.name(), "the cluster would have three versions");
  EXPECT_THAT(change(kDowngrade, "n1", "a").error.name(), HasSubstr("does not allow going back"));
  EXPECT_THAT(target.running, ElementsAre(1, 0, 0));
  for (const Value& wrong : {Value("n1"), Value(Value::List{"n1", "d"}),
                             Value(Value::List{"n4", "b"}), Value(Value::List{"n1", "b", 1})}) {
    EXPECT_THAT(nemesis->objection(invocation(kUpgrade, wrong)), HasSubstr("versions a, b, c"));
  }
}

}  // namespace
}  // namespace faultline::upgrade_tests
