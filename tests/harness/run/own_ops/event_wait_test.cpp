#include "harness/run/own_ops/event_wait.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "nemeses/compose.hpp"
#include "nemeses/node_fault.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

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
  Op await(Nemesis& nemesis, Value::List what) {
    return carry_out(environment, nemesis, invocation(kAwaitEvent, Value(std::move(what))));
  }

  std::unique_ptr<Nemesis> waiting(Target& target) {
    const NemesisContext context = nemesis_context(environment, target);
    auto kill = make_kill(context);
    return with_event_waits(std::move(*kill), environment, target, {patience, patience, is_slow},
                            context.event);
  }

  // Waits for an election while `leaders` lead, one after the other.
  Waited wait(std::vector<std::optional<NodeId>> leaders, Duration after,
              Duration answers_take = 0) {
    VotingTarget target(std::move(leaders));
    target.answers_take = answers_take;
    const auto nemesis = waiting(target);
    const Time begin = environment.clock().now();
    Op done = carry_out(environment, *nemesis, invocation(kAwaitElection, Value(after)));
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
  const auto nemesis = waiting(target);
  EXPECT_TRUE(waits_for_events(*nemesis));
  Rng rng(7);
  for (int i = 0; i < 100; ++i) {
    EXPECT_THAT(nemesis->propose(rng)->f.name(), Not(StartsWith("await-")));
  }
  carry_out(environment, *nemesis, invocation(Symbol::of("kill"), "n2"));
  EXPECT_THAT(environment.take_deeds(), Contains("kill n2"));
  EXPECT_THAT(nemesis->healing(), Not(IsEmpty()));
}

TEST_F(EventWait, WhatIsNoTimeIsRefused) {
  for (const Value& value : {Value("soon"), Value(-1), Value(kSecond * 3600)}) {
    LedTarget target;
    const auto nemesis = waiting(target);
    EXPECT_THROW(carry_out(environment, *nemesis, invocation(kAwaitElection, value)),
                 std::runtime_error);
  }
  for (const Value& value :
       {Value("leads"), Value(Value::List{"leads"}), Value(Value::List{"", 0}),
        Value(Value::List{0, 0}), Value(Value::List{"leads", -1}),
        Value(Value::List{"leads", kSecond * 3600}), Value(Value::List{"leads", 0, 2})}) {
    LedTarget target;
    const auto nemesis = waiting(target);
    EXPECT_THROW(carry_out(environment, *nemesis, invocation(kAwaitEvent, value)),
                 std::runtime_error)
        << value.to_string();
  }
}

TEST_F(EventWait, TheFaultAfterItStrikesTheNodeOfTheEvent) {
  LedTarget target;
  const auto nemesis = waiting(target);
  const Time begin = environment.clock().now();
  writes(begin, 0, "term 1: leads");
  writes(begin + 20 * kMillisecond, 1, "term 2: hears no leader");
  writes(begin + 20 * kMillisecond, 2, "term 2: leads");
  const Op done = await(*nemesis, {"term 9: leads", 5 * kMillisecond});
  EXPECT_EQ(done.value, Value(Value::List{"leads", 5 * kMillisecond, "n3"}));
  EXPECT_TRUE(done.error.empty());
  EXPECT_GE(environment.clock().now(), begin + 25 * kMillisecond);
  const Op kill = invocation(Symbol::of("kill"), "event");
  EXPECT_EQ(carry_out(environment, *nemesis, kill).value, Value("n3"));
  EXPECT_THAT(environment.take_deeds(), ElementsAre("kill n3"));
  EXPECT_EQ(carry_out(environment, *nemesis, kill).error.name(), "no such node now");
}

TEST_F(EventWait, TheRestartOfARealProgramIsAnEventOfItsNode) {
  LedTarget target;
  const Op kill = invocation(Symbol::of("kill"), "event");
  for (const bool slow : {false, true}) {
    is_slow = slow;
    const auto nemesis = waiting(target);
    carry_out(environment, *nemesis, invocation(Symbol::of("restart"), "n2"));
    EXPECT_EQ(carry_out(environment, *nemesis, kill).error.empty(), slow);
    carry_out(environment, *nemesis, invocation(Symbol::of("start"), "n2"));
    EXPECT_FALSE(carry_out(environment, *nemesis, kill).error.empty()) << "it was a cure";
  }
}

TEST_F(EventWait, WhatHasHappenedOftenIsNotRare) {
  LedTarget target;
  const auto nemesis = waiting(target);
  const Time begin = environment.clock().now();
  for (int i = 0; i < 9; ++i) writes(begin, i % 3, "follows n" + std::to_string(i));
  writes(begin, 2, "leads");
  writes(begin + 10 * kMillisecond, 0, "follows n5");
  writes(begin + 10 * kMillisecond, 2, "leads");  // 10 others until then
  writes(begin + 15 * kMillisecond, 1, "installs a snapshot up to 40");
  EXPECT_EQ(await(*nemesis, {11, 0}).value,
            Value(Value::List{"installs a snapshot up to #", 0, "n2"}));
  writes(environment.clock().now() + 5 * kMillisecond, 0, "follows n5");
  writes(environment.clock().now() + 5 * kMillisecond, 2, "leads");  // 12 others, and 2 of these
  EXPECT_EQ(await(*nemesis, {6, 0}).value, Value(Value::List{"leads", 0, "n3"}));
}

TEST_F(EventWait, MayBeForTheEventOfOneNode) {
  LedTarget target;
  const auto nemesis = waiting(target);
  const Time begin = environment.clock().now();
  writes(begin + 10 * kMillisecond, 0, "leads");
  writes(begin + 20 * kMillisecond, 1, "leads");
  EXPECT_TRUE(await(*nemesis, {"leads", 0, "n2"}).error.empty());
  EXPECT_GE(environment.clock().now(), begin + 20 * kMillisecond);
}

TEST_F(EventWait, ForWhatDoesNotHappenEndsToo) {
  LedTarget target;
  patience = 30 * kMillisecond;
  const auto nemesis = waiting(target);
  EXPECT_EQ(await(*nemesis, {"leads", 0}).error.name(), "it did not happen");
  // Nor is there anything to aim at.
  EXPECT_FALSE(
      carry_out(environment, *nemesis, invocation(Symbol::of("kill"), "event")).error.empty());
}

TEST_F(EventWait, WhereLogsAreNotHeardElectionsAloneAreWaitedFor) {
  LedTarget target;
  environment.is_deaf = true;
  const auto nemesis = waiting(target);
  EXPECT_TRUE(waits_for_events(*nemesis));
  EXPECT_THAT(nemesis->functions(), Contains(kAwaitElection));
  EXPECT_THAT(nemesis->functions(), Not(Contains(kAwaitEvent)));
}

TEST_F(EventWait, WithNoFaultThereIsNothingToWaitFor) {
  LedTarget target;
  const auto nemesis =
      with_event_waits(compose_nemeses({}), environment, target, {patience, patience}, nullptr);
  EXPECT_FALSE(waits_for_events(*nemesis));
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
