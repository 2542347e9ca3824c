// Many objects on all cores; and limits that hold whatever a model's step does.
#include "checkers/linearizability/decide_all.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <stdexcept>
#include <thread>

#include "checkers/models/models.hpp"
#include "tests/checkers/closed_loop.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

using Objects = std::vector<std::shared_ptr<const ObjectHistory>>;

std::shared_ptr<const ObjectHistory> object_of(const History& history, const Model& model) {
  const auto partition = split_by_key(history)->front();
  return std::make_shared<const ObjectHistory>(
      *read_object(history, partition, model, *model.parse_initial(model.default_initial), {}));
}

// What a step waits for, so that no thread is left when the test ends.
struct DecideAll : testing::Test {
  static inline std::atomic<bool> released = false;
  static inline std::atomic<int> inside = 0;

  static std::optional<Value> wait(const Value& state, const Call&) {
    ++inside;
    while (!released) std::this_thread::sleep_for(1ms);
    --inside;
    return state;
  }
  static std::optional<Value> take_memory(const Value& state, const Call& call) {
    const std::vector<char> much(std::size_t{256} << 20, 'x');
    return wait(state, call);
  }
  static std::optional<Value> fail(const Value&, const Call&) {
    throw std::runtime_error("out of luck");
  }

  void SetUp() override { released = false; }
  void TearDown() override {
    released = true;
    while (inside > 0) std::this_thread::sleep_for(1ms);
  }

  static Decision decide_with(std::optional<Value> (*step)(const Value&, const Call&),
                              const Limits& limits) {
    const Model model{.name = "strange", .functions = {"write"}, .step = step};
    auto all = decide_all({object_of(HistoryBuilder().done(0, "write", 1), model)}, model, limits);
    return all.front().decision;
  }
};

TEST_F(DecideAll, GivesEveryObjectItsVerdictInOrder) {
  const Model& model = *find_model("cas-register");
  Objects objects;
  for (std::uint64_t i = 0; i < 40; ++i) {
    ClosedLoopShape shape{.ops = 200, .clients = 5, .unique_values = true};
    shape.stale_read = i % 3 == 0;
    shape.seed = i + 1;
    objects.push_back(object_of(closed_loop(shape), model));
  }
  std::vector<double> progress;
  Watch watch;
  watch.progress = [&](double done) { progress.push_back(done); };
  const auto all = decide_all(objects, model, {}, watch);
  ASSERT_EQ(all.size(), objects.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    const Decision alone = decide(*objects[i], model);
    EXPECT_EQ(all[i].decision.verdict, alone.verdict) << i;
    EXPECT_EQ(all[i].decision.linearization, alone.linearization) << i;
    EXPECT_EQ(all[i].decision.verdict, i % 3 == 0 ? Verdict::invalid : Verdict::valid) << i;
    EXPECT_EQ(all[i].core.has_value(), i % 3 == 0) << i;
  }
  for (const double done : progress) {
    EXPECT_GE(done, 0);
    EXPECT_LE(done, 1);
  }
  EXPECT_TRUE(decide_all({}, model, {}).empty());
}

// Its guide would decide the following histories at once.
Model unguided(const char* name) {
  Model model = *find_model(name);
  model.guide = nullptr;
  model.loosen = nullptr;
  return model;
}

// Adds at the same time, and a read of what none of them made: there are 2^40 sets on the way.
History hopeless(int adds = 40) {
  HistoryBuilder history;
  for (int i = 0; i < adds; ++i) history.invoke(i, "add", i);
  for (int i = 0; i < adds; ++i) history.ok(i, "add", i);
  return history.done(0, "read", Value(Value::List{99}));
}

// Adds of which nobody knows whether they happened, and a read of what only some of them make.
History hard_sum() {
  constexpr int kAdds = 18;
  const auto amount = [](int i) { return 1'000'000 + i * 757'577 % 999'983; };
  HistoryBuilder history;
  int sum = 0;
  for (int i = 0; i < kAdds; ++i) history.invoke(i, "add", amount(i));
  for (int i = 0; i < kAdds; ++i) history.info(i, "add", amount(i));
  for (int i = 1; i < kAdds; i += 2) sum += amount(i);
  return history.done(kAdds, "read", sum);
}

// What needs more steps than an object has in the first round is not left undecided.
TEST_F(DecideAll, WhatTakesLongIsDecidedInALaterRound) {
  const Limits limits{.time = 24h, .stop_at_violation = true};
  constexpr std::uint64_t kFirstRound = 200'000;
  const Model counter = unguided("counter");
  const auto hard = object_of(hard_sum(), counter);
  ASSERT_TRUE(decide(*hard, counter, {.steps = kFirstRound}).out_of_steps);
  for (const Judged& judged : decide_all({hard, hard, hard}, counter, limits)) {
    EXPECT_EQ(judged.decision.verdict, Verdict::valid) << judged.decision.reason;
  }
  const Model set = unguided("set");
  const auto wrong = object_of(hopeless(15), set);
  ASSERT_TRUE(decide(*wrong, set, {.steps = kFirstRound}).out_of_steps);
  const auto easy = object_of(HistoryBuilder().done(0, "add", 1), set);
  const auto all = decide_all({easy, wrong, easy}, set, limits);
  EXPECT_EQ(all[1].decision.verdict, Verdict::invalid) << all[1].decision.reason;
}

TEST_F(DecideAll, OneViolationIsEnoughHoweverLongOthersTake) {
  const Model model = unguided("set");
  Objects objects(4, object_of(hopeless(), model));
  objects.push_back(
      object_of(HistoryBuilder().done(0, "add", 1).done(1, "read", Value(Value::List())), model));
  const auto all = decide_all(objects, model, {.time = 24h, .stop_at_violation = true});
  EXPECT_EQ(all.back().decision.verdict, Verdict::invalid);
  EXPECT_TRUE(all.back().core) << "it is looked for all the same";
  for (std::size_t i = 0; i + 1 < all.size(); ++i) {
    EXPECT_TRUE(all[i].skipped);
    EXPECT_THAT(all[i].decision.reason, HasSubstr("another object was found not to be"));
  }
}

TEST_F(DecideAll, TheTimeIsUpEvenInAStepThatNeverEnds) {
  const Decision decision = decide_with(wait, {.time = 50ms});
  EXPECT_EQ(decision.verdict, Verdict::unknown);
  EXPECT_THAT(decision.reason, HasSubstr("in a step that does not end"));
  EXPECT_TRUE(has_given_up_threads());
}

TEST_F(DecideAll, TheMemoryIsUpEvenInAStep) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "a sanitizer changes how memory is used";
#endif
  const Decision decision = decide_with(take_memory, {.time = 24h, .memory_bytes = 16 << 20});
  EXPECT_EQ(decision.verdict, Verdict::unknown);
  EXPECT_THAT(decision.reason, HasSubstr("16 MB of memory were spent"));
}

// Which the search itself does not count.
TEST_F(DecideAll, ASearchThatIsStoppedForItsMemorySaysSo) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "a sanitizer changes how memory is used";
#endif
  Model model = *find_model("set");
  model.step = [](const Value& state, const Call& call) {
    static thread_local std::vector<std::vector<char>> kept;
    kept.emplace_back(std::size_t{16} << 10, 'x');
    return find_model("set")->step(state, call);
  };
  const auto all = decide_all({object_of(hopeless(), model)}, model, {.memory_bytes = 16 << 20});
  EXPECT_THAT(all.front().decision.reason, HasSubstr("ops linearized: 16 MB of memory were spent"));
}

TEST_F(DecideAll, AStepThatThrowsIsUnknown) {
  const Decision decision = decide_with(fail, {});
  EXPECT_EQ(decision.verdict, Verdict::unknown);
  EXPECT_THAT(decision.reason, HasSubstr("the model failed: out of luck"));
}

TEST_F(DecideAll, StopsWhenAskedTo) {
  const Model model{.name = "strange", .functions = {"write"}, .step = wait};
  const auto object = object_of(HistoryBuilder().done(0, "write", 1), model);
  Watch watch;
  watch.should_stop = [] { return true; };
  const auto all = decide_all(Objects(50, object), model, {}, watch);
  for (const Judged& judged : all) {
    EXPECT_EQ(judged.decision.verdict, Verdict::unknown);
    EXPECT_THAT(judged.decision.reason, HasSubstr("it was stopped"));
  }
}

}  // namespace
}  // namespace faultline
