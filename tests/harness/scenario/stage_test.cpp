#include "harness/scenario/player/stage.hpp"

#include <gmock/gmock.h>

#include <boost/asio/this_coro.hpp>
#include <stdexcept>

#include "harness/core/faults/functions.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "harness/run/interpreter.hpp"
#include "tests/noop.hpp"

namespace faultline::scenario::stage_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

// Plays a script in simulated time, with one client and a nemesis whose operations take a second.
struct StageTest : testing::Test {
  void play(Task<> (*script)(Stage& stage)) { parts.environment->run(interpret(script)); }

  Task<Op> take_a_second(Op op) {
    co_await sleep_until(clock, clock.now() + kSecond);
    co_return completion(op, OpType::info);
  }

  Task<> interpret(Task<> (*script)(Stage& stage)) {
    InterpreterSetup wiring;
    wiring.clock = &clock;
    wiring.nemesis = std::bind_front(&StageTest::take_a_second, this);
    wiring.concurrency = 1;
    wiring.connect = [](Process /*process*/) { return noop_client(); };
    wiring.record = [this](const Op& op) {
      if (op.type == OpType::invoke) invoked.emplace_back(op.f.name(), op.time);
      stage.see(op);
    };
    Interpreter interpreter(wiring, Rng(1));
    setup.executor = co_await asio::this_coro::executor;
    setup.wake = [&interpreter] { interpreter.wake(); };
    stage.start(script(stage));
    const Gen ops = stateful(std::bind_front(&Stage::next, &stage));
    co_await interpreter.run(ops);
  }

  const TestPlan plan = {};
  Parts parts = require(assemble(plan));
  Clock& clock = parts.environment->clock();
  DirectorSetup setup{plan, parts};
  Stage stage{setup, clock};
  std::vector<std::pair<std::string, Time>> invoked;
};

Task<bool> inject(Stage& stage, Symbol f) {
  const Op op = invocation(f);
  const Op done = co_await stage.inject(op);
  co_return done.f == f&& done.type == OpType::info;
}

Task<> inject_and_call(Stage& stage) {
  co_await inject(stage, kKillNodes);
  co_await stage.sleep(2 * kSecond);
  const Stage::Maker read = [](const Context& /*context*/) {
    return Op{.process = 0, .f = f::kRead};
  };
  const std::optional<Stage::Performed> performed = co_await stage.call(read, kSecond);
  EXPECT_EQ(performed.value().completion.f, f::kRead);
}

TEST_F(StageTest, EachOperationWaitsForTheOneBefore) {
  play(inject_and_call);
  EXPECT_THAT(invoked, ElementsAre(Pair("kill", 0), Pair("read", 3 * kSecond + kMoment)));
  EXPECT_FALSE(stage.is_busy());
}

Task<> inject_side_by_side(Stage& stage) {
  std::vector<Task<bool>> both;
  both.push_back(inject(stage, kKillNodes));
  both.push_back(inject(stage, kPauseNodes));
  const std::vector<bool> got_its_own = co_await all_of(std::move(both));
  EXPECT_THAT(got_its_own, ElementsAre(true, true));
  EXPECT_FALSE(stage.is_nemesis_busy());
}

TEST_F(StageTest, BranchesTakeTurnsAtTheNemesis) {
  play(inject_side_by_side);
  EXPECT_THAT(invoked, ElementsAre(Pair("kill", 0), Pair("pause", kSecond)));
}

Task<> wait_in_vain(Stage& stage) {
  const std::function<bool()> never = [] { return false; };
  const bool holds = co_await stage.until(never, 100 * kSecond);
  EXPECT_FALSE(holds);
  EXPECT_EQ(stage.now(), 100 * kSecond + kMoment);
  const Stage::Maker none = [](const Context& /*context*/) { return std::nullopt; };
  const std::optional<Stage::Performed> performed = co_await stage.call(none, kSecond);
  EXPECT_FALSE(performed);
}

TEST_F(StageTest, WaitsAndCallsGiveUpAfterTheirPatience) {
  play(wait_in_vain);
  EXPECT_THAT(invoked, IsEmpty());
  EXPECT_EQ(clock.now(), 101 * kSecond + 3 * kMoment);
}

Task<> fail(Stage& stage) {
  co_await stage.sleep(kSecond);
  throw std::range_error("the script is wrong");
}

TEST_F(StageTest, TheGeneratorThrowsWhatTheTaskThrows) {
  EXPECT_THROW(play(fail), std::range_error);
}

}  // namespace
}  // namespace faultline::scenario::stage_test
