#include "targets/kv/translation.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/op_error.hpp"
#include "targets/kv/function.hpp"
#include "targets/kv/objects/transaction.hpp"

namespace faultline::kv {
namespace {

using Object = Command::Object;
using Kind = Command::Kind;

const Symbol kNothingThere = Symbol::of("empty");
const Symbol kTaken = Symbol::of("taken");
const Symbol kNotHeld = Symbol::of("not-held");
const Symbol kTooLittle = Symbol::of("insufficient");
const Symbol kAborted = Symbol::of("aborted");
const Symbol kNoSense = malformed_answer();

struct StepName {
  std::string_view name;
  Kind kind;
};
constexpr std::array kSteps{StepName{"r", Kind::read}, StepName{"w", Kind::write},
                            StepName{"append", Kind::append}};

// An integer, or a list of integers.
std::optional<Numbers> numbers_of(const Value& value) {
  Numbers numbers;
  for (const Value& item : value.items()) {
    if (!item.is_integer()) return std::nullopt;
    numbers.push_back(item.integer());
  }
  return numbers;
}

// Of one step: ["r", 1, nil], ["w", 1, 5].
std::optional<Numbers> numbers_of_step(const Value& step) {
  const Value::List parts = step.items();
  if (parts.size() != 3 || !parts[0].is_text() || !parts[1].is_integer()) return std::nullopt;
  const auto named = std::ranges::find(kSteps, parts[0].text(), &StepName::name);
  if (named == kSteps.end()) return std::nullopt;
  const bool reads = named->kind == Kind::read;
  if (!reads && !parts[2].is_integer()) return std::nullopt;
  return Numbers{static_cast<std::int64_t>(named->kind), parts[1].integer(),
                 reads ? 0 : parts[2].integer()};
}

std::optional<Numbers> numbers_of_transaction(const Value& transaction) {
  if (!transaction.is_list()) return std::nullopt;
  Numbers numbers;
  for (const Value& step : transaction.list()) {
    const std::optional<Numbers> three = numbers_of_step(step);
    if (!three) return std::nullopt;
    numbers.insert(numbers.end(), three->begin(), three->end());
  }
  return numbers;
}

Value list_of(std::span<const std::int64_t> numbers) {
  return Value::List(numbers.begin(), numbers.end());
}

// [revision key value] of each change that a watch tells of.
Value changes_of(std::span<const std::int64_t> numbers) {
  Value::List changes;
  for (; numbers.size() >= 3; numbers = numbers.subspan(3)) {
    changes.push_back(list_of(numbers.first(3)));
  }
  return changes;
}

// What a key of a transaction holds.
Value value_held(const Numbers& held) {
  if (held.size() < 2) return {};
  return held[0] == kInteger ? Value(held[1]) : list_of(std::span(held).subspan(1));
}

// The transaction with what its reads saw. Nothing: the answer does not fit it.
std::optional<Value> filled_in(const Value& transaction, const Response& response) {
  const std::optional<std::vector<Numbers>> reads = reads_of(response);
  if (!reads) return std::nullopt;
  auto next = reads->begin();
  Value::List steps = transaction.list();
  for (Value& step : steps) {
    Value::List parts = step.list();
    if (parts[0] != Value("r")) continue;
    if (next == reads->end()) return std::nullopt;
    parts[2] = value_held(*next++);
    step = Value(std::move(parts));
  }
  if (next != reads->end()) return std::nullopt;
  return Value(std::move(steps));
}

// Of an answer that is a refusal; else none.
Symbol refusal(Response::Kind kind) {
  switch (kind) {
    case Response::Kind::mismatch: return kMismatch;
    case Response::Kind::empty: return kNothingThere;
    case Response::Kind::taken: return kTaken;
    case Response::Kind::not_held: return kNotHeld;
    case Response::Kind::insufficient: return kTooLittle;
    case Response::Kind::aborted: return kAborted;
    default: return {};
  }
}

}  // namespace

std::optional<Command> command_of(std::string_view object, const Op& op) {
  const Function* function = find_function(object, op.f.name());
  if (function == nullptr) return std::nullopt;
  if (!op.key.is_integer() && !op.key.is_nothing()) return std::nullopt;
  Command command;
  command.object = function->object;
  command.kind = function->kind;
  command.key = op.key.is_integer() ? op.key.integer() : 0;
  if (function->arguments == 0) return command;
  const bool transacts = function->kind == Kind::transact;
  auto arguments = transacts ? numbers_of_transaction(op.value) : numbers_of(op.value);
  if (!arguments) return std::nullopt;
  if (!transacts && arguments->size() != function->arguments) return std::nullopt;
  command.arguments = std::move(*arguments);
  return command;
}

Op completed(const Op& op, const Command& command, const Response& response) {
  const Symbol refused = refusal(response.kind);
  if (!refused.empty()) return completion(op, OpType::fail, refused);
  Op done = completion(op, OpType::ok);
  const bool reads_many = command.object == Object::sets || command.object == Object::bank;
  if (command.kind == Kind::transact) {
    const std::optional<Value> value = filled_in(op.value, response);
    if (!value) return completion(op, OpType::info, kNoSense);
    done.value = *value;
  } else if (command.kind == Kind::read && reads_many) {
    done.value = list_of(response.numbers);
  } else if (command.kind == Kind::watch) {
    done.value = changes_of(response.numbers);
  } else if (command.arguments.empty()) {
    done.value = response.value() ? Value(*response.value()) : Value();
  }
  return done;
}

}  // namespace faultline::kv
