#include "harness/import/conventions/jepsen_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/import/operations/parts.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline {
namespace {

// Maelstrom's nodes answer a cas with precondition-failed.
bool tells_of_mismatch(Symbol error) {
  return contains_any(formats::letters_of(error.name()),
                      {"mismatch", "precondition", "comparefailed", "casfailed"});
}

bool is_list(const Value& value) {
  return value.is_list() || value.is_pair();
}

// What a client returns to say that it is done, not what it has written.
bool is_acknowledgement(const Value& value) {
  if (value.is_list()) return value.list().empty();
  if (!value.is_text()) return value.is_nothing();
  return is_one_of(value.text(), {"true", "false", "ok", "OK"});
}

// The functions that leave the value behind that they have. What others return is something else:
// an add the new total, an enqueue the length, an acquire a token.
bool is_written(Symbol f) {
  return f == f::kWrite || f == f::kCas || f.name() == "put";
}

bool is_restated(const Op& invoked, const Op& completed) {
  const Value& asked = invoked.value;
  const Value& done = completed.value;
  if (asked == done || asked.is_nothing() || !is_written(invoked.f)) return false;
  if (is_acknowledgement(done)) return false;
  // [old new] is not restated by a number. [nil 3], completed with [1 3], is asked of a register
  // with versions, whose model wants to know both.
  const bool is_versioned =
      asked.is_list() && !asked.list().empty() && asked.list()[0].is_nothing();
  return !is_list(asked) || (is_list(done) && !is_versioned);
}

struct Restated {
  std::size_t invocation;
  std::size_t completion;
};

// Every write came back with the same, though not the same was written.
bool are_acknowledgements(const History& ops, const std::vector<Restated>& restated,
                          std::size_t writes) {
  if (restated.size() < writes || writes < 2) return false;
  const auto vary = [&](std::size_t Restated::*event) {
    const Value& first = ops[restated[0].*event].value;
    return std::ranges::any_of(
        restated, [&](auto at) { return ops[at].value != first; }, event);
  };
  return vary(&Restated::invocation) && !vary(&Restated::completion);
}

// [["new" 2] ["old" 1]], as a map is read.
std::optional<Value> cas_of_named_parts(const Value& value) {
  if (!value.is_list() || value.list().size() != 2) return std::nullopt;
  std::vector<std::string_view> names;
  for (const Value& part : value.list()) {
    if (!part.is_list() || part.list().size() != 2 || !part.list()[0].is_text()) return {};
    names.push_back(part.list()[0].text());
  }
  const auto at = formats::parts_of_swap(names);
  if (!at) return std::nullopt;
  return Value::List{value.list()[at->first].list()[1], value.list()[at->second].list()[1]};
}

}  // namespace

bool is_of_keys(const History& ops) {
  return !std::ranges::all_of(ops, &Op::is_nemesis) && std::ranges::all_of(ops, [](const Op& op) {
    return op.is_nemesis() || (!op.key.is_nothing() &&
                               is_one_of(op.f.name(), {"get", "put", "append", "delete", "cas"}));
  });
}

void take_named_cas(History& ops) {
  for (Op& op : ops) {
    if (op.f != f::kCas || op.is_nemesis()) continue;
    if (auto plain = cas_of_named_parts(op.value)) op.value = std::move(*plain);
  }
}

void fail_refused(RecordedHistory& history, std::optional<UnclearEnds> meaning) {
  std::vector<std::string_view> functions;
  std::size_t refused = 0;
  for_each_completion(history.ops, [&](std::size_t from, std::size_t at) {
    Op& invoked = history.ops[from];
    Op& completed = history.ops[at];
    const bool is_of_lock = is_one_of(invoked.f.name(), {"acquire", "release"});
    if (!is_of_lock && invoked.f != f::kCas && invoked.f != f::kEnqueue) return;
    if (completed.type == OpType::fail && invoked.f == f::kCas && completed.error != kMismatch &&
        meaning != UnclearEnds::info && tells_of_mismatch(completed.error)) {
      if (!meaning)
        history.unclear_ends['"' + completed.error.name() + '"'].push_back(history.lines[at]);
      completed.error = kMismatch;
    }
    // Where an operation has but one value, that is what came back.
    const bool is_answer = is_of_lock && (invoked.value == "true" || invoked.value == "false");
    const Value answer = is_answer ? std::exchange(invoked.value, Value()) : completed.value;
    if (completed.type != OpType::ok || answer == invoked.value || answer != "false") return;
    completed.type = OpType::fail;
    completed.value = Value();
    if (invoked.f == f::kCas && completed.error.empty()) completed.error = kMismatch;
    ++refused;
    const std::string_view name = invoked.f.name();
    if (std::ranges::count(functions, name) == 0) functions.push_back(name);
  });
  for (const std::string_view name : functions) {
    history.notes.push_back(
        fmt::format("{} {} that completed with false was refused, and counts as failed{}",
                    name.starts_with('c') || name.starts_with('r') ? "a" : "an", name,
                    functions.size() == 1 ? fmt::format(": {}", refused) : ""));
  }
}

void take_numbers_for_found(History& ops) {
  std::vector<std::size_t> answers;
  bool are_numbers = true;
  bool is_answer = false;  // and not the element once more
  for_each_completion(ops, [&](std::size_t from, std::size_t at) {
    if (ops[from].f.name() != "contains" || ops[at].type != OpType::ok) return;
    answers.push_back(at);
    are_numbers = are_numbers && (ops[at].value == Value(0) || ops[at].value == Value(1));
    is_answer = is_answer || ops[at].value != ops[from].value;
  });
  if (!are_numbers || !is_answer) return;
  for (const std::size_t at : answers) ops[at].value = ops[at].value == 1 ? "true" : "false";
}

void take_completed_values(RecordedHistory& history, bool is_by_jepsen) {
  std::vector<Restated> restated;
  std::size_t writes = 0;
  const std::size_t cut = history.may_be_cut ? history.last_event_in_file() : history.ops.size();
  for_each_completion(history.ops, [&](std::size_t from, std::size_t at) {
    const Op& invoked = history.ops[from];
    const Op& completed = history.ops[at];
    if (completed.type != OpType::ok || !is_written(invoked.f)) return;
    ++writes;
    // Of a value that may have lost its end nobody knows what it was.
    if (at == cut) return;
    if (is_restated(invoked, completed)) restated.push_back({from, at});
  });
  if (restated.empty()) return;
  if (are_acknowledgements(history.ops, restated, writes)) {
    history.notes.push_back(
        fmt::format("all writes completed with {}, whatever they wrote: this is read as a "
                    "response, not as the value written",
                    history.ops[restated[0].completion].value.to_string()));
    return;
  }
  history.schema.written_value = WrittenValue::completed;
  history.may_return_other_values = !is_by_jepsen;
  for (const Restated& op : restated) {
    history.ops[op.invocation].value = history.ops[op.completion].value;
  }
  history.notes.push_back(
      fmt::format("ops that completed with a different value than they were invoked with: {}; the "
                  "completion's value counts, as in Jepsen",
                  restated.size()));
}

}  // namespace faultline
