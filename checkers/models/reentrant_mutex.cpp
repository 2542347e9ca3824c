// reentrant-mutex: its holder may acquire it again, and has to release it as often. The owner is
// the op's value, or without one its process. A state is the list [owner times]; empty if free.
#include "checkers/guided/guides.hpp"
#include "checkers/models/locks.hpp"
#include "checkers/models/models.hpp"

namespace faultline::models {
namespace {
namespace reentrant_mutex_model {

Value held(const Value& owner, std::int64_t times) {
  return times == 0 ? Value(Value::List()) : Value(Value::List{owner, times});
}

Result<Value> parse_initial(std::string_view text) {
  const auto owner = parse_owner(text);
  if (!owner) return owner.error();
  return held(*owner, owner->is_nothing() ? 0 : 1);
}

Call prepare(Call call, const ModelOptions&) {
  return as_update(prepare_lock_call(std::move(call)));
}

std::optional<Value> step(const Value& state, const Call& call) {
  if (call.f == guided::kAfterOthers) return guided::step_after_releases(state, call, step);
  const Value::List holder = state.items();
  const bool is_free = holder.empty();
  const bool by_holder = !is_free && holder[0] == call.argument;
  if (found_held(call)) return is_free || by_holder ? std::nullopt : std::optional(state);
  if (acquires(call)) {
    if (is_free) return held(call.argument, 1);
    return by_holder ? std::optional(held(call.argument, holder[1].integer() + 1)) : std::nullopt;
  }
  return by_holder ? std::optional(held(call.argument, holder[1].integer() - 1)) : std::nullopt;
}

std::string show_state(const Value& state) {
  const Value::List holder = state.items();
  if (holder.empty()) return "free";
  const std::string times = holder[1] == Value(1) ? "" : ", " + holder[1].to_string() + " times";
  return show_owner(holder[0]) + times;
}

}  // namespace reentrant_mutex_model
}  // namespace

Model reentrant_mutex() {
  using namespace reentrant_mutex_model;
  return {.name = "reentrant-mutex",
          .doc =
              "a lock that its holder (the value, or else the process) may take again, and has to "
              "release as often: acquire, release, try-acquire",
          .object = "mutex",
          .default_initial = "free",
          .by_process = true,
          .functions = functions_of_locks(),
          .parse_initial = parse_initial,
          .prepare = prepare,
          .step = step,
          .pure = found_held,
          .show_state = show_state,
          .describe = describe_lock_call,
          .loosen = guided::loosen_owned_lock};
}

}  // namespace faultline::models
