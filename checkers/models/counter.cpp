// counter: a number that is added to. It wraps around, as 64-bit integers do. An addition may tell
// the total before or after it (harness/core/returned.hpp).
#include <fmt/format.h>

#include "checkers/guided/guides.hpp"
#include "checkers/models/models.hpp"
#include "harness/core/returned.hpp"

namespace faultline::models {
namespace {
namespace counter_model {

const Symbol kAdd = Symbol::of("add");
const Symbol kDecrement = Symbol::of("decrement");

Result<Value> parse_initial(std::string_view text) {
  auto value = parse_plain_value(text, "the initial state of a counter");
  if (value && !value->is_integer()) {
    return Error{"the initial state of a counter: expected an integer, not " + std::string(text)};
  }
  return value;
}

std::optional<std::string> validate(const Call& call) {
  const bool crashed = call.outcome == Outcome::unknown;
  if (call.f == f::kRead) {
    if (crashed || call.result.is_integer() || call.result.is_nothing()) return std::nullopt;
    return "a read must return an integer, not " + shorten(call.result.to_string(), 40);
  }
  if (call.argument.is_integer() || (call.f != kAdd && call.argument.is_nothing())) {
    return std::nullopt;
  }
  return fmt::format("{} {} must have an integer as its value, not {}",
                     call.f == kDecrement ? "a" : "an", call.f.name(),
                     shorten(call.argument.to_string(), 40));
}

// An increment or decrement without an amount is by one.
Value change_by(const Call& call) {
  const std::int64_t amount = call.argument.is_integer() ? call.argument.integer() : 1;
  if (call.f != kDecrement) return Value(amount);
  return Value(static_cast<std::int64_t>(-static_cast<std::uint64_t>(amount)));
}

Call prepare(Call call, const ModelOptions&) {
  // There is no counter of nil: such a read says nothing.
  if (call.f == f::kRead) return as_read(std::move(call), {.nil_read_unconstrained = true});
  // The total that an addition returned is kept, and nothing else.
  const bool has_total = returned::in(call.result, returned::kBefore) != nullptr ||
                         returned::in(call.result, returned::kAfter) != nullptr;
  if (!has_total) call = as_update(std::move(call));
  call.argument = change_by(call);
  call.f = kAdd;
  return call;
}

// Only histories with numbers that cannot wrap around are loosened; see guided/guides.hpp.
std::optional<Value> step_after_others(const Value& state, const Call& call) {
  const Value::List& parts = call.argument.list();
  const Value gap = call.result.integer() - state.integer();
  if (gap < parts[0] || gap > parts[1]) return std::nullopt;
  return Value(call.result.integer() + parts[2].integer());
}

std::optional<Value> step(const Value& state, const Call& call) {
  if (call.f == guided::kAfterOthers) return step_after_others(state, call);
  if (call.f == f::kRead) {
    if (call.outcome == Outcome::unknown || call.result == state) return state;
    return std::nullopt;
  }
  const auto sum = static_cast<std::uint64_t>(state.integer()) +
                   static_cast<std::uint64_t>(call.argument.integer());
  const Value total(static_cast<std::int64_t>(sum));
  if (call.result.is_nothing()) return total;
  const Value* const before = returned::in(call.result, returned::kBefore);
  const bool fits =
      before != nullptr ? *before == state : *returned::in(call.result, returned::kAfter) == total;
  return fits ? std::optional(total) : std::nullopt;
}

bool pure(const Call& call) {
  return call.f == f::kRead || call.argument == Value(0);
}

Description describe(const Call& call) {
  if (call.f == guided::kAfterOthers) {
    const Value::List& parts = call.argument.list();
    return {"read", "read",
            fmt::format("found {}, to which those can have added only {} to {}",
                        call.result.integer(), parts[0].integer(), parts[1].integer())};
  }
  if (call.f != kAdd) return describe_query(call);
  Description description = describe_update(call);
  for (const std::string_view when : {returned::kBefore, returned::kAfter}) {
    const Value* const total = returned::in(call.result, when);
    if (total == nullptr) continue;
    description.label += fmt::format(", {} {}", total->to_string(), when);
    description.claim = fmt::format("returned {} as the total {} it", total->to_string(), when);
  }
  return description;
}

}  // namespace counter_model
}  // namespace

Model counter() {
  using namespace counter_model;
  return {.name = "counter",
          .doc =
              "a number, as Jepsen's: add delta, read; also increment, decrement (by one, or by "
              "their value)",
          .object = "counter",
          .default_initial = "0",
          .functions = {"add", "read", "increment", "decrement"},
          .parse_initial = parse_initial,
          .validate = validate,
          .prepare = prepare,
          .step = step,
          .pure = pure,
          .describe = describe,
          .guide = guided::guide_counter,
          .loosen = guided::loosen_counter};
}

}  // namespace faultline::models
