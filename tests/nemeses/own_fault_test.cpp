#include "nemeses/own_fault.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "harness/core/op_error.hpp"
#include "harness/core/own_fault_power.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline::own_fault_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const Symbol kInject = Symbol::of("inject:mute");
const Symbol kHeal = Symbol::of("heal:mute");

// The fault `mute` makes sense on n1 to n3 of its four nodes, and faults spare n1.
struct MutableTarget final : Target, OwnFaultPower {
  OwnFault fault{"mute", OwnFault::On::any, {0, 1, 2}, true};
  NodeId leads = 1;
  std::map<std::string, int> failures;  // how often a command fails
  std::vector<std::string> commands;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return leads; }
  ClusterLayout layout(int size) const override { return {{1, 2, 3}, size}; }
  OwnFaultPower* own_faults(Environment&) override { return this; }

  std::vector<OwnFault> faults() const override { return {fault}; }
  Task<Result<void>> inject(std::string, NodeId node) override { return run("inject", node); }
  Task<Result<void>> heal(std::string, NodeId node) override { return run("heal", node); }

  Task<Result<void>> run(const char* what, NodeId node) {
    commands.push_back(what + (" " + node_name(node)));
    Result<void> done;
    if (failures[commands.back()]-- > 0) done = Error{"no answer"};
    co_return done;
  }
};

struct OwnFaults : testing::Test {
  OwnFaults() { environment.skips_waits = true; }

  Result<std::unique_ptr<Nemesis>> make() {
    return make_own_fault(nemesis_context(environment, target), "mute");
  }
  Op does(Symbol f, const Value& value) {
    return carry_out(environment, *nemesis, invocation(f, value));
  }

  // Returns the values with which random faults complete.
  std::set<std::string> struck(OwnFault::On on) {
    target.fault.on = on;
    target.fault.lasts = false;
    nemesis = *make();
    std::set<std::string> all;
    Rng rng(7);
    for (int i = 0; i < 50; ++i) {
      const Op op = *nemesis->propose(rng);
      all.insert(does(op.f, op.value).value.text());
    }
    return all;
  }

  RecordingEnvironment environment{4};
  MutableTarget target;
  std::unique_ptr<Nemesis> nemesis = *make();
};

TEST_F(OwnFaults, StrikeOnlyTheVictimsOfTheirRole) {
  EXPECT_THAT(struck(OwnFault::On::all), ElementsAre("n2 n3"));
  EXPECT_THAT(struck(OwnFault::On::leader), ElementsAre("n2"));
  target.leads = 3;
  EXPECT_THAT(struck(OwnFault::On::leader), ElementsAre(""));
  EXPECT_THAT(struck(OwnFault::On::any), ElementsAre("n2", "n3"));
  EXPECT_THAT(nemesis->functions(), ElementsAre(Symbol::of("run:mute")));
  EXPECT_THAT(nemesis->healing(), IsEmpty());
  target.fault.nodes = {0};
  EXPECT_THAT(make().error().message, HasSubstr("all nodes of its role are exempt"));
}

TEST_F(OwnFaults, ACommandThatFailsMayHaveActedAndIsHealed) {
  target.failures["inject n2"] = 1;
  EXPECT_EQ(kind_of(does(kInject, "leader").error), ErrorKind::unconfirmed);
  ASSERT_EQ(nemesis->healing().size(), 1U);
  EXPECT_TRUE(carry_out(environment, *nemesis, nemesis->healing().front()).error.empty());
  EXPECT_THAT(target.commands, ElementsAre("inject n2", "heal n2"));
  EXPECT_THAT(nemesis->healing(), IsEmpty());
}

TEST_F(OwnFaults, AHealThatFailsOnOneNodeDoesNotCountAndIsRepeatedThere) {
  does(kInject, "n1 n2");
  target.commands.clear();
  target.failures["heal n2"] = 1;
  EXPECT_EQ(kind_of(does(kHeal, "n1 n2").error), ErrorKind::other);
  Rng rng(7);
  EXPECT_EQ(nemesis->propose(rng), invocation(kHeal, "n1 n2"));
  EXPECT_TRUE(does(kHeal, "n1 n2").error.empty());
  EXPECT_THAT(target.commands, ElementsAre("heal n1", "heal n2", "heal n2"));
}

TEST_F(OwnFaults, TheLastHealWaitsForANodeThatIsStartingButNotForever) {
  does(kInject, "n2");
  target.failures["heal n2"] = 20;
  EXPECT_TRUE(does(kHeal, {}).error.empty());
  does(kInject, "n2");
  target.failures["heal n2"] = 1'000;
  EXPECT_EQ(does(kHeal, {}).error.name(), "mute is not healed: no answer");
}

TEST_F(OwnFaults, AScheduleMustNameNodesThatExist) {
  for (const Value& value : {Value(), Value(3), Value("n5"), Value(Value::List{"leader", 1})}) {
    EXPECT_NE(nemesis->objection(invocation(kInject, value)), "") << value.to_string();
  }
}

}  // namespace
}  // namespace faultline::own_fault_test
