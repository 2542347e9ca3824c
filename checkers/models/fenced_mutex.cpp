// fenced-mutex: a lock that hands out a fencing token with every acquire, greater than all before
// (Kleppmann, How to do distributed locking, 2016). An integer that an acquire returned is its
// token, unless it was called with it. The owner is the op's value, or without one its process. A
// state is the list [owner token]: nothing for a free lock, and the last token known.
#include "checkers/guided/guides.hpp"
#include "checkers/models/locks.hpp"
#include "checkers/models/models.hpp"

namespace faultline::models {
namespace {
namespace fenced_mutex_model {

Result<Value> parse_initial(std::string_view text) {
  const auto owner = parse_owner(text);
  if (!owner) return owner.error();
  return Value(Value::List{*owner, Value()});
}

// It may be told in a map, as {:client "a", :fence 3}.
Value token_in(const Call& call) {
  if (call.outcome != Outcome::ok) return {};
  if (call.result.is_integer()) return call.result;
  for (const Value& entry : call.result.items()) {
    const Value::List parts = entry.items();
    if (parts.size() != 2 || !parts[1].is_integer()) continue;
    if (parts[0] == Value("fence") || parts[0] == Value("token")) return parts[1];
  }
  return {};
}

Call prepare(Call call, const ModelOptions&) {
  const Value token = token_in(call);
  call = as_update(prepare_lock_call(std::move(call)));
  if (acquires(call)) call.result = token;
  if (found_held(call)) call.argument = Value();  // by whomever
  return call;
}

std::optional<Value> step(const Value& state, const Call& call) {
  if (call.f == guided::kAfterOthers) return guided::step_after_releases(state, call, step);
  const Value::List parts = state.items();
  const Value& owner = parts[0];
  const Value& last = parts[1];
  if (found_held(call)) return owner.is_nothing() ? std::nullopt : std::optional(state);
  if (!acquires(call)) {
    if (owner.is_nothing() || owner != call.argument) return std::nullopt;
    return Value(Value::List{Value(), last});
  }
  const Value& token = call.result;
  if (!owner.is_nothing() || (!token.is_nothing() && token <= last)) return std::nullopt;
  return Value(Value::List{call.argument, token.is_nothing() ? last : token});
}

std::string show_state(const Value& state) {
  const Value::List parts = state.items();
  const std::string token = parts[1].is_nothing() ? "" : " after the token " + parts[1].to_string();
  return show_owner(parts[0]) + token;
}

Description describe(const Call& call) {
  if (!acquires(call) || call.result.is_nothing()) return describe_lock_call(call);
  Description description = describe_query(call);
  description.claim = "returned the token " + call.result.to_string();
  return description;
}

}  // namespace fenced_mutex_model
}  // namespace

Model fenced_mutex() {
  using namespace fenced_mutex_model;
  return {.name = "fenced-mutex",
          .doc =
              "a lock that only its holder (the value, or else the process) may release, and whose "
              "acquire returns a greater token every time: acquire, release, try-acquire",
          .object = "mutex",
          .default_initial = "free",
          .by_process = true,
          .functions = functions_of_locks(),
          .parse_initial = parse_initial,
          .prepare = prepare,
          .step = step,
          .pure = found_held,
          .show_state = show_state,
          .describe = describe,
          .guide = guided::guide_tokens,
          .loosen = guided::loosen_owned_lock};
}

}  // namespace faultline::models
