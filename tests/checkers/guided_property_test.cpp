// These tests compare guides and loosened calls with brute force. The
// histories have what makes guides hard: values that repeat or are unique, texts that can be split
// in several ways, removals, negative amounts, and operations that time out.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <set>

#include "checkers/brute_force.hpp"
#include "checkers/guided/plain.hpp"
#include "checkers/guided/walk.hpp"
#include "checkers/linearizability/core.hpp"
#include "harness/core/returned.hpp"
#include "tests/checkers/naive.hpp"
#include "tests/checkers/random_history.hpp"
#include "tests/checkers/settings.hpp"
#include "tests/checkers/untimed.hpp"

namespace faultline::guided_property_test {
namespace {

Call call_of(const char* f, Value argument, Value result = {}) {
  return {Symbol::of(f), std::move(argument), std::move(result)};
}

// Draws calls that are legal in a state, of kinds that random_history() does not have.
struct Caller {
  const Model& model;
  Rng& rng;
  std::uint64_t values = 0;  // With 0, no value is written twice.
  std::int64_t last = 0;

  std::int64_t number() { return values == 0 ? ++last : below(values); }
  std::int64_t below(std::uint64_t end) { return static_cast<std::int64_t>(rng.below(end)); }

  Call on_text(const Value& state) {
    static const std::vector<std::string> words = {"a", "aa", "ab", "b", "", "ba"};
    const Value word = values == 0 ? std::to_string(number()) : words[rng.below(values)];
    if (model.name == "kv" && rng.chance(1, 4)) {
      return rng.chance(1, 2) ? call_of("delete", {}) : call_of("cas", Value::List{state, word});
    }
    if (rng.chance(2, 5)) return call_of("get", {}, state);
    return call_of(rng.chance(1, 4) ? "put" : "append", word);
  }

  Call on_counter(const Value& state) {
    if (rng.chance(2, 5)) return call_of("read", {}, state);
    const std::int64_t amount = values == 0 ? 1 + below(5) : number() - 1;
    if (values == 0 || rng.chance(4, 5)) return call_of("add", amount);
    return call_of("add", amount,
                   rng.chance(1, 2) ? returned::as(returned::kBefore, state)
                                    : returned::as(returned::kAfter, state.integer() + amount));
  }

  Call on_set(const Value& state) {
    if (rng.chance(1, 4)) return call_of("read", {}, state);
    if (state.items().empty() || rng.chance(2, 3)) return call_of("add", number());
    return call_of("remove", rng.pick(state.items()));
  }

  Call on_registers(Value state) {
    Value::List actions;
    for (std::int64_t left = 1 + below(3); left > 0; --left) {
      const Value key = below(3);
      Value found;
      for (const Value& entry : state.list()) {
        if (entry.items()[0] == key) found = entry.items()[1];
      }
      actions.emplace_back(rng.chance(1, 2) ? Value::List{"r", key, found}
                                            : Value::List{"w", key, number()});
      state = *model.step(state, call_of("txn", Value::List(1, actions.back())));
    }
    return call_of("txn", actions, actions);
  }

  Call next(const Value& state) {
    if (model.name == "counter") return on_counter(state);
    if (model.name == "multi-register") return on_registers(state);
    return model.name == "set" ? on_set(state) : on_text(state);
  }
};

struct Shape {
  std::uint32_t ops = 0;
  std::uint32_t clients = 0;
  std::uint64_t crashes_percent = 0;
  std::uint32_t first_stale = UINT32_MAX;  // From this op on, some see an earlier state.
};

ObjectHistory busy_history(Caller caller, const Shape& shape) {
  const Model& model = caller.model;
  Rng& rng = caller.rng;
  ObjectHistory object;
  object.initial = *model.parse_initial(model.default_initial);
  std::vector<Value> states = {object.initial};
  for (std::uint32_t i = 0; i < shape.ops; ++i) {
    const bool is_stale = i >= shape.first_stale && rng.chance(1, 4);
    const Value state = is_stale ? rng.pick(states) : states.back();
    Call call = caller.next(state);
    const bool crashed = rng.chance(shape.crashes_percent, 100);
    if (!crashed || rng.chance(1, 2)) states.push_back(*model.step(state, model.prepare(call, {})));
    if (crashed) call = {call.f, call.argument, {}, Outcome::unknown};
    call = model.prepare(call, {});
    if (crashed && model.pure(call)) continue;
    const auto number =
        static_cast<std::uint32_t>(std::ranges::find(object.calls, call) - object.calls.begin());
    if (number == object.calls.size()) object.calls.push_back(call);
    // All times differ, and the op takes effect at the time (i + clients) * ops.
    const auto begin = static_cast<std::uint32_t>(i + rng.below(shape.clients));
    const auto end = static_cast<std::uint32_t>(i + shape.clients + rng.below(shape.clients));
    object.ops.push_back(
        {number, begin * shape.ops + i, crashed ? ObjectHistory::kNever : end * shape.ops + i});
  }
  std::ranges::sort(object.ops, {}, &ObjectHistory::Op::invoked);
  return object;
}

bool is_valid_by_brute_force(const ObjectHistory& object, const Model& model) {
  Kept kept{{}, object.calls, {0}, {}};
  for (const auto& op : object.ops) {
    kept.ops.push_back({op.call, op.invoked, op.returned, op.crashed()});
  }
  ModelSteps steps(model, object.initial);
  return BruteForce(kept, steps, UINT64_MAX).linearizable().value();
}

bool is_linearization(const ObjectHistory& object, const Model& model, const Trace& order) {
  std::optional<Value> state = object.initial;
  std::set<std::uint32_t> done;
  std::uint32_t now = 0;
  for (const std::uint32_t op : order) {
    now = std::max(now, object.ops[op].invoked);
    state = model.step(*state, object.call_of(op));
    if (!state || object.ops[op].returned < now || !done.insert(op).second) return false;
  }
  for (std::uint32_t op = 0; op < object.ops.size(); ++op) {
    if (!object.ops[op].crashed() && !done.contains(op)) return false;
  }
  return true;
}

void expect_walk(const ObjectHistory& object, const Model& model, std::unique_ptr<Guide> guide,
                 bool is_valid) {
  if (!guide) return;
  guided::Walk walk(std::move(guide));
  ASSERT_EQ(walk.advance(1'000'000), is_valid ? Progress::valid : Progress::invalid);
  EXPECT_TRUE(!is_valid || is_linearization(object, model, walk.order()));
}

// Returns whether the history is valid.
bool compare_walks(const ObjectHistory& object, const Model& model) {
  const bool is_valid = is_valid_by_brute_force(object, model);
  expect_walk(object, model, std::make_unique<guided::PlainGuide>(object, model), is_valid);
  if (model.guide != nullptr) expect_walk(object, model, model.guide(object, model), is_valid);
  return is_valid;
}

std::string listed(const ObjectHistory& object) {
  testing::Message text;
  for (const auto& op : object.ops) {
    const Call& call = object.calls[op.call];
    text << op.invoked << ".." << op.returned << " " << call.f.name() << " "
         << call.argument.to_string() << " " << call.result.to_string() << "\n";
  }
  return text.GetString();
}

void compare_many(const Model& model, const std::function<ObjectHistory(Rng&)>& make) {
  Rng rng = Rng(seed()).split(std::string(model.name));
  const std::uint64_t histories = histories_per_model(1500);
  std::uint64_t valid = 0;
  std::uint64_t guided = 0;
  std::uint64_t refuted = 0;
  for (std::uint64_t i = 0; i < histories; ++i) {
    const ObjectHistory object = make(rng);
    const bool is_valid = compare_walks(object, model);
    valid += is_valid ? 1 : 0;
    guided += model.guide == nullptr || model.guide(object, model) ? 1 : 0;
    View view;
    if (!object.ops.empty() && rng.chance(1, 3)) view.to = rng.pick(object.ops).returned;
    const Relaxation relaxation(object, model, view);
    std::vector<bool> kept;
    while (kept.size() < relaxation.ops().size()) kept.push_back(rng.chance(3, 4));
    const ObjectHistory part = relaxation.keep(kept);
    const bool is_refuted = !compare_walks(part, model);
    refuted += is_refuted ? 1 : 0;
    ASSERT_FALSE((is_valid && is_refuted) || testing::Test::HasFailure())
        << model.name << ", FAULTLINE_SEED=" << seed() << "\n"
        << listed(object) << "Its part:\n"
        << listed(part);
  }
  EXPECT_GT(valid, histories / 10) << model.name;
  EXPECT_TRUE(model.guide == nullptr || guided > histories / 4) << model.name << ": " << guided;
  EXPECT_GT(refuted, histories / 100) << model.name;
}

TEST(GuidedProperty, EveryModelAgreesWithBruteForce) {
  for (Model model : all_models()) {
    if (model.loosen == nullptr) continue;
    model.per_key = false;
    model.value_effect = nullptr;
    const std::string name(model.name);
    compare_many(model, [&](Rng& rng) {
      const HistoryShape shape{.min_ops = 4,
                               .max_ops = 12,
                               .values = rng.pick(std::vector<int>{2, 5, 25}),
                               .crashes_percent = rng.pick(std::vector<int>{0, 25})};
      History history = random_history(name, shape, rng);
      for (auto left = rng.below(3); left > 0; --left) corrupt(name, shape, history, rng);
      return *read_object(history, split_by_key(history)->front(), model,
                          *model.parse_initial(initial_text(name)), {});
    });
  }
}

TEST(GuidedProperty, ALateReleaseThatIsLeftOutSpoilsNoEarlierOne) {
  const Model& model = *find_model("semaphore");
  ObjectHistory object;
  object.initial = *model.parse_initial("2");
  object.calls = {call_of("acquire", 1), call_of("release", 2), call_of("release", 1)};
  object.ops = {{0, 0, 1}, {0, 2}, {1, 3, 4}, {2, 5}};
  ASSERT_TRUE(compare_walks(object, model));
  EXPECT_TRUE(compare_walks(Relaxation(object, model, {}).keep({true, true, true, false}), model));
}

constexpr std::array kBusyModels = {"kv-append", "kv", "counter", "set", "multi-register"};

TEST(GuidedProperty, AmbiguousAnswersAgreeWithBruteForce) {
  for (const char* name : kBusyModels) {
    const Model& model = *find_model(name);
    compare_many(model, [&](Rng& rng) {
      const Caller caller{model, rng, rng.pick(std::vector<std::uint64_t>{0, 2, 4, 6})};
      const Shape shape{12, rng.pick(std::vector<std::uint32_t>{1, 2, 4}), 15 * rng.below(2),
                        rng.chance(1, 3) ? UINT32_MAX : 0};
      return busy_history(caller, shape);
    });
  }
}

TEST(GuidedProperty, ManyClientsWithTimeOutsAreDecidedInFewSteps) {
  const Limits limits = untimed(200'000);
  for (const char* name : kBusyModels) {
    SCOPED_TRACE(name);
    const Model& model = *find_model(name);
    Rng rng(1);
    const ObjectHistory correct = busy_history({model, rng}, {1000, 20, 5});
    EXPECT_EQ(decide(correct, model, limits).verdict, Verdict::valid);
    const ObjectHistory wrong = busy_history({model, rng}, {1000, 20, 5, 960});
    const Decision decision = decide(wrong, model, limits);
    ASSERT_EQ(decision.verdict, Verdict::invalid);
    EXPECT_LE(find_core(wrong, model, decision, limits).value().ops.size(), 8U);
  }
}

// Without a plan, a walk spends crashed additions too early in some of these.
TEST(GuidedProperty, BusyCountersAreDecided) {
  const Model& model = *find_model("counter");
  Rng rng(1);
  for (int i = 0; i < 12; ++i) {
    const ObjectHistory object = busy_history({model, rng}, {2000, 30, 3});
    EXPECT_EQ(guided::Walk(model.guide(object, model)).advance(200'000), Progress::valid) << i;
  }
}

// These are too long for brute force, but long enough for restarts.
TEST(GuidedProperty, RestartsLoseNoOrder) {
  Rng rng(seed());
  int decided = 0;
  int decided_after_restart = 0;
  for (int i = 0; i < 100; ++i) {
    const Model& model = *find_model(kBusyModels[rng.below(kBusyModels.size())]);
    const ObjectHistory object = busy_history({model, rng, 4}, {150, 12, 3});
    guided::Walk walk(model.guide(object, model));
    const Progress progress = walk.advance(50'000);
    ASSERT_NE(progress, Progress::invalid) << "FAULTLINE_SEED=" << seed();
    if (progress == Progress::running) continue;
    EXPECT_TRUE(is_linearization(object, model, walk.order()));
    ++decided;
    decided_after_restart += walk.retreats() > 0 ? 1 : 0;
  }
  EXPECT_GT(decided, 70);
  EXPECT_GT(decided_after_restart, 10) << "FAULTLINE_SEED=" << seed();
}

TEST(GuidedProperty, ACopyOfAModelIsJudgedByItsOwnStep) {
  Model capped = *find_model("counter");
  Rng rng(1);
  const ObjectHistory object = busy_history({capped, rng}, {30, 1});
  capped.step = [](const Value& state, const Call& call) -> std::optional<Value> {
    const auto next = find_model("counter")->step(state, call);
    return next && next->integer() <= 5 ? next : std::nullopt;
  };
  EXPECT_EQ(decide(object, capped, untimed()).verdict, Verdict::invalid);
}

TEST(GuidedProperty, ACopyOfTheSetGetsItsLongReadsSorted) {
  Model own = *find_model("set");
  own.step = [](const Value& state, const Call& /*call*/) { return std::optional(state); };
  Value::List falling;
  for (int i = 100; i > 0; --i) falling.emplace_back(i);
  const Call read{.f = f::kRead, .argument = {}, .result = falling, .outcome = Outcome::ok};
  EXPECT_EQ(models::cheapest_prepare(own)(read, {}).result.list().front(), Value(1));
}

TEST(GuidedProperty, AModelWithOnlyAStepGainsFromThePlainOrder) {
  const Model& full = *find_model("kv-append");
  const Model own{.name = "own", .functions = full.functions, .step = full.step};
  Rng rng(1);
  const ObjectHistory object = busy_history({full, rng}, {1500, 3, 5});
  const Limits limits = untimed(200'000);
  const Decision decision = search(object, own, limits);
  EXPECT_EQ(decision.verdict, Verdict::valid);
  EXPECT_EQ(decision.search, "plain");
  const Decision spent = search(object, own, {.steps = 10});
  EXPECT_NE(spent.reason.find("more keys, fewer clients for each"), std::string::npos);
}

}  // namespace
}  // namespace faultline::guided_property_test
