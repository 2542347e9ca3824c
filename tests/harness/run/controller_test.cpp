// The life of a test, with the embedded Raft cluster in the simulator.
#include "harness/run/controller.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <set>

#include "harness/core/nemesis_op.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "tests/noop.hpp"

namespace faultline {
namespace {

TestPlan short_plan(std::uint64_t seed) {
  TestPlan plan;
  plan.seed = seed;
  plan.time_limit = 10 * kSecond;
  return plan;
}

History run(const TestPlan& plan, Parts& parts) {
  History history;
  RunHooks hooks;
  hooks.record = [&history](const Op& op) { history.push_back(op); };
  const auto ran = run_test(plan, parts, hooks);
  EXPECT_TRUE(ran) << ran.error().message;
  return history;
}

// Tracks the faults that are not healed yet, by the completions of the nemesis.
class Damage {
 public:
  void see(const Op& op) {
    if (!op.error.empty()) return;
    for (const auto& [strike, cure] :
         {std::pair{"start-partition", "stop-partition"}, {"kill", "start"}, {"pause", "resume"}}) {
      if (op.f.name() == strike) active_.insert(cure);
      if (op.f.name() == cure) active_.erase(cure);
    }
  }
  bool none() const { return active_.empty(); }

 private:
  std::set<std::string> active_;
};

TEST(Controller, EveryFaultIsHealedAndThenEveryKeyIsRead) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Parts parts = *assemble(short_plan(seed));
    const History history = run(short_plan(seed), parts);
    Damage damage;
    std::size_t healed = 0;
    std::set<Value> keys;
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& op = history[i];
      if (!op.key.is_nothing()) keys.insert(op.key);
      if (!op.is_nemesis() || op.type == OpType::invoke) continue;
      if (op.f == f::kHealed) {
        EXPECT_TRUE(damage.none());
        healed = i;
      }
      damage.see(op);
    }
    EXPECT_GT(healed, 0U);
    EXPECT_TRUE(damage.none());
    EXPECT_TRUE(parts.nemesis->healing().empty());
    std::set<Value> read;
    for (std::size_t i = healed; i < history.size(); ++i) {
      if (history[i].f == f::kRead && history[i].type == OpType::ok) read.insert(history[i].key);
    }
    EXPECT_EQ(read, keys);
  }
}

TEST(Controller, FaultsStrikeWhileClientsWork) {
  Parts parts = *assemble(short_plan(1));
  const History history = run(short_plan(1), parts);
  int ok_ops = 0;
  int faults = 0;
  for (const Op& op : history) {
    if (op.type == OpType::ok) ++ok_ops;
    if (is_fault_or_cure(op)) ++faults;
  }
  EXPECT_GT(ok_ops, 100);
  EXPECT_GE(faults, 2);
}

TEST(Controller, AFaultFollowsSoonWhileAChangeOfMembersIsUnderWay) {
  TestPlan plan = short_plan(1);
  plan.time_limit = 60 * kSecond;
  plan.nemeses = {"membership", "partition"};
  Parts parts = *assemble(plan);
  std::optional<Time> begun;
  std::map<std::string, int> next;
  for (const Op& op : run(plan, parts)) {
    if (!op.is_nemesis()) continue;
    if (begun && op.type == OpType::invoke) {
      EXPECT_LE(op.time - *begun, 50 * kMillisecond);
      ++next[op.f.name()];
      begun.reset();
    }
    if (op.f == kBeginChange && op.type == OpType::info && op.error.empty()) begun = op.time;
  }
  EXPECT_GE(next["await-event"], 1);
  EXPECT_GE(next.size(), 2U) << "not always after an event";
}

// Real programs need time to recover from what was broken for long, and little happens meanwhile.
TEST(Controller, NothingOfARealProgramStaysBrokenForLong) {
  Duration all = 0;
  Duration longest = 0;
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    TestPlan plan = short_plan(seed);
    plan.time_limit = 120 * kSecond;
    Parts parts = *assemble(plan);
    plan.environment = "virtual";  // as if programs were real
    Damage damage;
    Time well_until = 0;
    for (const Op& op : run(plan, parts)) {
      if (!op.is_nemesis() || op.type == OpType::invoke) continue;
      if (damage.none()) well_until = op.time;
      damage.see(op);
      if (!damage.none()) continue;
      all += op.time - well_until;
      longest = std::max(longest, op.time - well_until);
    }
  }
  EXPECT_GT(all, 60 * kSecond);
  EXPECT_LT(longest, 20 * kSecond);
}

TEST(Controller, WithoutANemesisNothingBreaks) {
  TestPlan plan = short_plan(1);
  plan.nemeses = {"none"};
  Parts parts = *assemble(plan);
  std::vector<std::string> marks;
  for (const Op& op : run(plan, parts)) {
    if (op.is_nemesis()) marks.push_back(op.f.name());
  }
  EXPECT_THAT(marks, testing::ElementsAre("healed", "healed", "compare-nodes", "compare-nodes",
                                          "finished", "finished"));
}

// Its clients ask the cluster only after a while, as if they had to start first.
class LateTarget final : public Target {
 public:
  explicit LateTarget(std::unique_ptr<Target> target) : target_(std::move(target)) {}
  Task<Result<void>> start(Environment& environment) override {
    return target_->start(environment);
  }
  std::unique_ptr<Client> connect(Environment& environment, NodeId node, Process process) override {
    return std::make_unique<LateClient>(target_->connect(environment, node, process));
  }
  Task<std::optional<Leader>> leader(Environment& environment) override {
    return target_->leader(environment);
  }

 private:
  class LateClient final : public Client {
   public:
    explicit LateClient(std::unique_ptr<Client> client) : client_(std::move(client)) {}
    Task<Op> invoke(Op op) override {
      Op done = co_await client_->invoke(op);
      done.time = op.time + 1;
      co_return done;
    }

   private:
    std::unique_ptr<Client> client_;
  };
  std::unique_ptr<Target> target_;
};

// Only the checker of the recovery reads these marks.
TEST(Controller, MarksAfterTheHealWhenClientsAskedLate) {
  const TestPlan plan = short_plan(1);
  Parts parts = *assemble(plan);
  parts.target = std::make_unique<LateTarget>(std::move(parts.target));
  bool healed = false;
  int marks = 0;
  std::map<Process, Time> invoked;
  for (const Op& op : run(plan, parts)) {
    healed = healed || op.f == f::kHealed;
    if (!op.is_nemesis() && op.type == OpType::invoke) invoked[op.process] = op.time;
    const auto mark = AskedMark::of(op);
    if (!mark) continue;
    ++marks;
    EXPECT_TRUE(healed);
    EXPECT_EQ(mark->since, invoked.at(mark->process) + 1);
  }
  EXPECT_GT(marks, 0);
}

// The cluster of another environment, of which a node loses writes once.
class LosesWrites final : public Environment {
 public:
  explicit LosesWrites(std::unique_ptr<Environment> inner) : inner_(std::move(inner)) {}

  int size() const override { return inner_->size(); }
  Clock& clock() override { return inner_->clock(); }
  Powers powers() override { return inner_->powers(); }
  void run(Task<> main) override { inner_->run(std::move(main)); }
  std::vector<std::string> node_log(NodeId node) override { return inner_->node_log(node); }
  std::map<NodeId, std::uint64_t> take_lost_writes() override { return std::exchange(lost_, {}); }

 private:
  std::unique_ptr<Environment> inner_;
  std::map<NodeId, std::uint64_t> lost_{{1, 3}};
};

TEST(Controller, MarksWhatAPowerFailureTook) {
  const TestPlan plan = short_plan(1);
  Parts parts = *assemble(plan);
  parts.environment = std::make_unique<LosesWrites>(std::move(parts.environment));
  std::vector<std::string> marks;
  for (const Op& op : run(plan, parts)) {
    if (const auto mark = LostWritesMark::of(op)) marks.push_back(mark->text());
  }
  EXPECT_THAT(marks, testing::ElementsAre("n2 lost 3 unsynced writes", "n2 lost 3 unsynced writes"))
      << "it begins, and ends";
}

TEST(Controller, ARequestToStopEndsTheMainPhaseButNotTheHealing) {
  const TestPlan plan = short_plan(3);
  Parts parts = *assemble(plan);
  bool struck = false;
  Time stopped = 0;
  History history;
  RunHooks hooks;
  hooks.record = [&](const Op& op) {
    history.push_back(op);
    // The first fault that lasts.
    if (!struck && !parts.nemesis->healing().empty()) {
      struck = true;
      stopped = op.time;
    }
  };
  hooks.should_stop = [&struck] { return struck ? kInterrupted : Symbol(); };
  ASSERT_TRUE(run_test(plan, parts, hooks));
  ASSERT_TRUE(struck);
  EXPECT_TRUE(parts.nemesis->healing().empty());
  EXPECT_EQ(history.back().f, f::kFinished);
  EXPECT_EQ(history.back().error, kInterrupted);
  const Op& last_of_a_client = history[history.size() - 3];
  EXPECT_EQ(last_of_a_client.f, f::kRead);
  EXPECT_EQ(last_of_a_client.type, OpType::ok);
  EXPECT_LT(stopped, plan.time_limit);
}

TEST(Controller, IsHealedEvenIfTheJournalFails) {
  const TestPlan plan = short_plan(3);
  Parts parts = *assemble(plan);
  RunHooks hooks;
  hooks.record = [&parts](const Op&) {
    if (!parts.nemesis->healing().empty()) throw std::runtime_error("the disk is full");
  };
  try {
    (void)run_test(plan, parts, hooks);
    FAIL() << "it did not come out";
  } catch (const std::runtime_error& e) {
    EXPECT_STREQ(e.what(), "the disk is full");
  }
  EXPECT_TRUE(parts.nemesis->healing().empty());
}

// A nemesis that breaks while it heals: our own bug, which must not look like one of the cluster.
class BreakingNemesis final : public Nemesis {
 public:
  std::vector<Symbol> functions() const override { return {Symbol::of("strike")}; }
  std::optional<Op> propose(Rng&) const override { return std::nullopt; }
  Task<Op> invoke(Op) override {
    throw std::runtime_error(++calls_ == 1 ? "cannot heal" : "still cannot");
    co_return Op();
  }
  std::vector<Op> healing() const override { return {invocation(Symbol::of("strike"))}; }

 private:
  int calls_ = 0;
};

TEST(Controller, WhatTheNemesisThrowsComesOutAndSoDoesAFailedHealing) {
  const TestPlan plan = short_plan(1);
  Parts parts = *assemble(plan);
  parts.nemesis = std::make_unique<BreakingNemesis>();
  RunHooks hooks;
  hooks.record = [](const Op&) {};
  try {
    (void)run_test(plan, parts, hooks);
    FAIL() << "it did not come out";
  } catch (const std::runtime_error& e) {
    EXPECT_STREQ(e.what(), "cannot heal; then healing failed, too: still cannot");
  }
}

TEST(Controller, WhatClientsDoDoesNotChangeWhatTheNemesisDraws) {
  const auto first_faults = [](int rate) {
    TestPlan plan = short_plan(4);
    plan.rate = rate;
    Parts parts = *assemble(plan);
    std::vector<std::string> faults;
    for (const Op& op : run(plan, parts)) {
      if (!op.is_nemesis() || op.type != OpType::invoke || faults.size() == 5) continue;
      faults.push_back(to_string(op));
    }
    return faults;
  };
  EXPECT_EQ(first_faults(50).size(), 5U);
  EXPECT_EQ(first_faults(50), first_faults(300));
}

TEST(Controller, ATargetThatDoesNotStartIsAnError) {
  struct Broken final : Target {
    Task<Result<void>> start(Environment&) override {
      Result<void> result = Error{"no leader within 10 s"};
      co_return result;
    }
    std::unique_ptr<Client> connect(Environment&, NodeId, Process) override {
      return noop_client();
    }
    Task<std::optional<Leader>> leader(Environment&) override { co_return std::nullopt; }
  };
  const TestPlan plan = short_plan(1);
  Parts parts = *assemble(plan);
  parts.target = std::make_unique<Broken>();
  parts.nemesis = noop_nemesis();
  int events = 0;
  RunHooks hooks;
  hooks.record = [&events](const Op&) { ++events; };
  const auto ran = run_test(plan, parts, hooks);
  ASSERT_FALSE(ran);
  EXPECT_EQ(ran.error().message, "no leader within 10 s");
  EXPECT_EQ(events, 0);
}

}  // namespace
}  // namespace faultline
