#include "checkers/drained_queue.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "checkers/drains.hpp"
#include "checkers/guided/guide.hpp"
#include "checkers/models/models.hpp"
#include "checkers/outcome.hpp"

namespace faultline {
namespace {

// The state of a queue and of the drains that are under way: none if it is empty and there are
// none, else [queue [drain turn taken] ...]. Turns may be left out, as in a core; so it is known
// that a drain is over only if all were taken.
struct DrainedState {
  Value queue;
  Value::List drains;  // sorted
};

DrainedState drained_state_of(const Value& state) {
  const Value::List parts = state.items();
  if (parts.empty()) return {state, {}};
  return {parts[0], {parts.begin() + 1, parts.end()}};
}

Value state_of(DrainedState state) {
  if (state.drains.empty() && state.queue.items().empty()) return state.queue;
  state.drains.insert(state.drains.begin(), std::move(state.queue));
  return Value(std::move(state.drains));
}

// False if a later one was taken before.
bool take_turn(Value::List& drains, const DrainTurn& turn) {
  const auto at = std::find_if(drains.begin(), drains.end(), [&](const Value& drain) {
    return drain.list()[0].integer() == turn.drain;
  });
  std::int64_t taken = 1;
  if (at != drains.end()) {
    if (at->list()[1].integer() > turn.number) return false;
    taken += at->list()[2].integer();
    drains.erase(at);
  }
  if (taken == turn.count) return true;
  const Value drain(Value::List{turn.drain, turn.number, taken});
  drains.insert(std::upper_bound(drains.begin(), drains.end(), drain), drain);
  return true;
}

// What a queue is told of a call: it knows no turns.
Call without_turn(Call call) {
  if (turn_of(call.argument)) call.argument = Value();
  return call;
}

template <Model (*kMake)()>
struct InTurn {
  static const Model& queue() {
    static const Model model = kMake();
    return model;
  }

  static Call prepare(Call call, const ModelOptions& options) {
    const Value argument = call.argument;
    call = queue().prepare(std::move(call), options);
    if (turn_of(argument)) call.argument = argument;
    return call;
  }

  static std::optional<Value> step(const Value& state, const Call& call) {
    DrainedState next = drained_state_of(state);
    const auto turn = turn_of(call.argument);
    if (turn && !take_turn(next.drains, *turn)) return std::nullopt;
    auto queue = InTurn::queue().step(next.queue, without_turn(call));
    if (!queue) return std::nullopt;
    next.queue = std::move(*queue);
    return state_of(std::move(next));
  }

  static Model make() {
    Model model = queue();
    model.prepare = prepare;
    model.step = step;
    model.pure = [](const Call& call) { return !turn_of(call.argument) && queue().pure(call); };
    model.show_state = [](const Value& state) {
      return queue().show_state(drained_state_of(state).queue);
    };
    model.describe = [](const Call& call) { return queue().describe(without_turn(call)); };
    model.item = [](const Call& call) { return queue().item(without_turn(call)); };
    if (model.guide == nullptr) return model;
    // The guide knows of turns, and loosening only drops some. See guided::can_guide for why
    // they have to be named again.
    model.guide = [](const ObjectHistory& object, const Model& self) {
      return queue().guide(object, self);
    };
    model.loosen = [](const Value& initial, const std::vector<TimedCall>& ops) {
      return queue().loosen(initial, ops);
    };
    return model;
  }
};

std::optional<Model> with_turns(const Model& model) {
  if (model.name == "fifo-queue") return InTurn<models::fifo_queue>::make();
  if (model.name == "priority-queue") return InTurn<models::priority_queue>::make();
  if (model.name == "bag") return InTurn<models::bag>::make();
  if (model.name == "at-least-once-queue") return InTurn<models::at_least_once_queue>::make();
  return std::nullopt;
}

bool has_turns(const History& history) {
  return std::any_of(history.begin(), history.end(), [](const Op& op) {
    return op.type == OpType::invoke && turn_of(op.value).has_value();
  });
}

bool keeps_turns(const History& history, const Evidence::Part& part) {
  TurnsInOrder turns;
  return std::ranges::all_of(part.linearization,
                             [&](std::size_t op) { return turns.keeps(history[op].value); });
}

// Returns the evidence that a key is valid, or else a part that claims nothing.
Evidence::Part order_of_key(const Report& report, const Value& key) {
  if (report.evidence) {
    for (const Evidence::Part& part : report.evidence->parts) {
      if (part.key == key && part.verdict == Verdict::valid) return part;
    }
  }
  return {.key = key, .reason = "no order was found in which drains take their items in turn"};
}

class DrainedQueue final : public Checker {
 public:
  DrainedQueue(Model model, Value initial, ModelOptions options, Limits limits, LineNumbers lines)
      : model_(std::move(model)),
        initial_(std::move(initial)),
        options_(options),
        limits_(std::move(limits)),
        lines_(std::move(lines)) {}

  std::string name() const override { return "linearizable"; }

  Report check(const History& history, const Watch& watch) const override {
    const auto start = std::chrono::steady_clock::now();
    Report report =
        make_linearizable(model_, initial_, options_, limits_, lines_)->check(history, watch);
    const auto strict = with_turns(model_);
    const auto is_in_turn = [&](const auto& part) { return keeps_turns(history, part); };
    if (!strict || !report.evidence || std::ranges::all_of(report.evidence->parts, is_in_turn)) {
      return report;
    }
    Limits left = limits_;
    left.time -= std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::steady_clock::now() - start);
    left.time = std::max(left.time, std::chrono::milliseconds(0));
    Report in_turn = make_linearizable(*strict, state_of({initial_, {}}), options_, left, lines_)
                         ->check(history, watch);
    if (report.verdict == Verdict::invalid) {
      for (Evidence::Part& part : report.evidence->parts) {
        if (!is_in_turn(part)) part = order_of_key(in_turn, part.key);
      }
      return report;
    }
    report = std::move(in_turn);
    if (report.evidence) report.evidence->initial = initial_;
    if (report.verdict == Verdict::unknown) {
      set_unknown(report, report.doubts.front().kind,
                  report.reason +
                      "; it is not known whether drains can have taken their items in this order");
    }
    return report;
  }

 private:
  const Model model_;
  const Value initial_;
  const ModelOptions options_;
  const Limits limits_;
  const LineNumbers lines_;
};

}  // namespace

std::unique_ptr<Checker> make_drained_queue(const Model& model, Value initial, ModelOptions options,
                                            Limits limits, LineNumbers lines) {
  return std::make_unique<DrainedQueue>(model, std::move(initial), options, std::move(limits),
                                        std::move(lines));
}

OpResult<std::vector<Verification>> verify_drained_queue(const History& history, const Model& model,
                                                         const Evidence& evidence) {
  auto all = verify(history, model, evidence);
  const auto strict = with_turns(model);
  if (!all || !strict || !has_turns(history)) return all;
  Evidence in_turn = evidence;
  in_turn.initial = state_of({evidence.initial, {}});
  auto others = verify(history, *strict, in_turn);
  if (!others) return others;
  // What is wrong without turns is wrong with them.
  for (std::size_t i = 0; i < all->size(); ++i) {
    Verification& verification = (*all)[i];
    const bool proved =
        verification.verdict == Verdict::invalid && verification.proof == Proof::holds;
    if (!proved) verification = std::move((*others)[i]);
  }
  return all;
}

}  // namespace faultline
