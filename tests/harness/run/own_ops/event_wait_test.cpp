#include "harness/run/own_ops/event_wait.hpp"
#include "harness/registry/registry.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/planning/assembly.hpp"
#include "nemeses/node_fault.hpp"
#include "tests/harness/run/own_ops/nemesis_process.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

// Answers the n-th question for the leader with the n-th node of a list.
class VotingTarget final : public Target {
 public:
  explicit VotingTarget(std::vector<std::optional<NodeId>> leaders)
      : leaders_(std::move(leaders)) {}

  std::size_t asked = 0;
  Duration answers_take = 0;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment& environment) override {
    Clock& clock = environment.clock();
    if (answers_take > 0) co_await sleep_until(clock, clock.now() + answers_take);
    co_return leaders_[std::min(asked++, leaders_.size() - 1)];
  }

 private:
  std::vector<std::optional<NodeId>> leaders_;
};

struct EventWait : testing::Test {
  EventWait() { environment.skips_waits = true; }

  RecordingEnvironment environment{3};
  Duration patience = 500 * kMillisecond;
  bool is_slow = false;

  struct Waited {
    Duration time = 0;
    std::size_t questions = 0;
    Op done;
  };

  void writes(Time time, NodeId node, std::string text) {
    environment.writes.push_back({time, {node, std::move(text)}});
  }
  Op await(const NemesisProcess& process, Value::List what) {
    return carry_out(environment, process, invocation(kAwaitEvent, Value(std::move(what))));
  }

  NemesisProcess waiting(Target& target) {
    const NemesisContext context = nemesis_context(environment, target);
    NemesisProcess process{std::move(*make_kill(context))};
    add_event_waits(process.ops, environment, target, {patience, patience, is_slow}, context.event);
    return process;
  }

  // Waits for an election while `leaders` lead, one after the other.
  Waited wait(std::vector<std::optional<NodeId>> leaders, Duration after,
              Duration answers_take = 0) {
    VotingTarget target(std::move(leaders));
    target.answers_take = answers_take;
    const NemesisProcess process = waiting(target);
    const Time begin = environment.clock().now();
    Op done = carry_out(environment, process, invocation(kAwaitElection, Value(after)));
    EXPECT_THAT(environment.take_deeds(), IsEmpty());
    return {environment.clock().now() - begin, target.asked, done};
  }
};

TEST_F(EventWait, EndsWhenAnotherNodeLeads) {
  const Waited waited = wait({0, 0, std::nullopt, 0, 2, 1}, 0);
  EXPECT_TRUE(waited.done.error.empty());
  EXPECT_EQ(waited.questions, 5U);
}

TEST_F(EventWait, EndsWhenSomebodyLeadsAgainAndGoesOnForAsLongAsItSays) {
  const Waited waited = wait({1, std::nullopt, std::nullopt, 2}, 50 * kMillisecond);
  EXPECT_TRUE(waited.done.error.empty());
  EXPECT_EQ(waited.questions, 4U);
  EXPECT_GE(waited.time, 50 * kMillisecond);
}

TEST_F(EventWait, GivesUpIfNobodyElseComesToLead) {
  const Waited waited = wait({1}, 0);
  EXPECT_EQ(waited.done.error.name(), "nobody else came to lead");
  EXPECT_GE(waited.time, 300 * kMillisecond);
}

TEST_F(EventWait, IsAsPatientAsItIsTold) {
  std::vector<std::optional<NodeId>> leaders(1'000, 1);
  leaders.emplace_back(2);  // after about a second
  EXPECT_FALSE(wait(leaders, 0).done.error.empty());
  patience = 60 * kSecond;
  EXPECT_TRUE(wait(leaders, 0).done.error.empty());
}

TEST_F(EventWait, ThoseWhoAnswerSlowlyAreAskedForAFifthOfTheTime) {
  const Waited waited = wait({1}, 0, 10 * kMillisecond);
  EXPECT_GT(waited.questions, 1U);
  EXPECT_LE(waited.questions, 12U);
}

TEST_F(EventWait, IsOverAtOnceWhereNobodyEverLeads) {
  const Waited waited = wait({std::nullopt}, 0);
  EXPECT_FALSE(waited.done.error.empty());
  EXPECT_EQ(waited.questions, 1U);
}

TEST_F(EventWait, PassesEverythingElseOn) {
  LedTarget target;
  const NemesisProcess process = waiting(target);
  carry_out(environment, process, invocation(Symbol::of("kill"), "n2"));
  EXPECT_THAT(environment.take_deeds(), Contains("kill n2"));
  EXPECT_THAT(process.nemesis->healing(), Not(IsEmpty()));
}

TEST_F(EventWait, WhatIsNoTimeIsRefused) {
  for (const Value& value : {Value("soon"), Value(-1), Value(kSecond * 3600)}) {
    LedTarget target;
    const NemesisProcess process = waiting(target);
    EXPECT_THROW(carry_out(environment, process, invocation(kAwaitElection, value)),
                 std::runtime_error);
  }
  for (const Value& value :
       {Value("leads"), Value(Value::List{"leads"}), Value(Value::List{"", 0}),
        Value(Value::List{0, 0}), Value(Value::List{"leads", -1}),
        Value(Value::List{"leads", kSecond * 3600}), Value(Value::List{"leads", 0, 2})}) {
    LedTarget target;
    const NemesisProcess process = waiting(target);
    EXPECT_THROW(carry_out(environment, process, invocation(kAwaitEvent, value)),
                 std::runtime_error)
        << value.to_string();
  }
}

TEST_F(EventWait, TheFaultAfterItStrikesTheNodeOfTheEvent) {
  LedTarget target;
  const NemesisProcess process = waiting(target);
  const Time begin = environment.clock().now();
  writes(begin, 0, "term 1: leads");
  writes(begin + 20 * kMillisecond, 1, "term 2: hears no leader");
  writes(begin + 20 * kMillisecond, 2, "term 2: leads");
  const Op done = await(process, {"term 9: leads", 5 * kMillisecond});
  EXPECT_EQ(done.value, Value(Value::List{"leads", 5 * kMillisecond, "n3"}));
  EXPECT_TRUE(done.error.empty());
  EXPECT_GE(environment.clock().now(), begin + 25 * kMillisecond);
  const Op kill = invocation(Symbol::of("kill"), "event");
  EXPECT_EQ(carry_out(environment, process, kill).value, Value("n3"));
  EXPECT_THAT(environment.take_deeds(), ElementsAre("kill n3"));
  EXPECT_EQ(carry_out(environment, process, kill).error.name(), "no such node now");
}

TEST_F(EventWait, TheRestartOfARealProgramIsAnEventOfItsNode) {
  LedTarget target;
  const Op kill = invocation(Symbol::of("kill"), "event");
  for (const bool slow : {false, true}) {
    is_slow = slow;
    const NemesisProcess process = waiting(target);
    carry_out(environment, process, invocation(Symbol::of("restart"), "n2"));
    EXPECT_EQ(carry_out(environment, process, kill).error.empty(), slow);
    carry_out(environment, process, invocation(Symbol::of("start"), "n2"));
    EXPECT_FALSE(carry_out(environment, process, kill).error.empty()) << "it was a cure";
  }
}

TEST_F(EventWait, WhatHasHappenedOftenIsNotRare) {
  LedTarget target;
  const NemesisProcess process = waiting(target);
  const Time begin = environment.clock().now();
  for (int i = 0; i < 9; ++i) writes(begin, i % 3, "follows n" + std::to_string(i));
  writes(begin, 2, "leads");
  writes(begin + 10 * kMillisecond, 0, "follows n5");
  writes(begin + 10 * kMillisecond, 2, "leads");  // 10 others until then
  writes(begin + 15 * kMillisecond, 1, "installs a snapshot up to 40");
  EXPECT_EQ(await(process, {11, 0}).value,
            Value(Value::List{"installs a snapshot up to #", 0, "n2"}));
  writes(environment.clock().now() + 5 * kMillisecond, 0, "follows n5");
  writes(environment.clock().now() + 5 * kMillisecond, 2, "leads");  // 12 others, and 2 of these
  EXPECT_EQ(await(process, {6, 0}).value, Value(Value::List{"leads", 0, "n3"}));
}

TEST_F(EventWait, MayBeForTheEventOfOneNode) {
  LedTarget target;
  const NemesisProcess process = waiting(target);
  const Time begin = environment.clock().now();
  writes(begin + 10 * kMillisecond, 0, "leads");
  writes(begin + 20 * kMillisecond, 1, "leads");
  EXPECT_TRUE(await(process, {"leads", 0, "n2"}).error.empty());
  EXPECT_GE(environment.clock().now(), begin + 20 * kMillisecond);
}

TEST_F(EventWait, ForWhatDoesNotHappenEndsToo) {
  LedTarget target;
  patience = 30 * kMillisecond;
  const NemesisProcess process = waiting(target);
  EXPECT_EQ(await(process, {"leads", 0}).error.name(), "it did not happen");
  // Nor is there anything to aim at.
  EXPECT_FALSE(
      carry_out(environment, process, invocation(Symbol::of("kill"), "event")).error.empty());
}

TEST_F(EventWait, WhereLogsAreNotHeardElectionsAloneAreWaitedFor) {
  LedTarget target;
  environment.is_deaf = true;
  const NemesisProcess process = waiting(target);
  EXPECT_THAT(process.ops.functions(*process.nemesis), Contains(kAwaitElection));
  EXPECT_THAT(process.ops.functions(*process.nemesis), Not(Contains(kAwaitEvent)));
}

TEST(EventWaitOp, WithNoFaultThereIsNothingToWaitFor) {
  TestPlan plan;
  EXPECT_TRUE(assemble(plan)->has(kAwaitElection));
  plan.nemeses = {"none"};
  EXPECT_FALSE(assemble(plan)->has(kAwaitElection));
}

TEST(EventWaitOp, IsDrawnShortAndLong) {
  Rng rng(7);
  for (const bool election : {true, false}) {
    Duration longest = 0;
    int at_once = 0;
    for (int i = 0; i < 1'000; ++i) {
      const Op op = election     ? draw_election_wait(rng)
                    : i % 2 == 0 ? draw_event_wait(rng)
                                 : draw_next_event_wait(rng);
      EXPECT_EQ(op.f, election ? kAwaitElection : kAwaitEvent);
      const Duration then = election ? op.value.integer() : op.value.items().at(1).integer();
      longest = std::max(longest, then);
      at_once += then < kMillisecond ? 1 : 0;
    }
    EXPECT_GT(at_once, 100);
    EXPECT_GT(longest, 40 * kMillisecond);
  }
}

}  // namespace
}  // namespace faultline
