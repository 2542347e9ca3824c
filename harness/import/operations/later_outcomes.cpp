#include "harness/import/operations/later_outcomes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/lost_answer.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/source.hpp"

namespace faultline::formats {
namespace {

bool is_plain_word(const Value& value) {
  return value.is_text() && value.text().find_first_of("0123456789") == std::string::npos;
}

// A value with a digit in it is seldom one, and there are many.
bool tells_trouble(const Value& value) {
  if (!is_plain_word(value)) return false;
  const Outcome outcome = outcome_in(value);
  return outcome == Outcome::info || outcome == Outcome::broken || outcome == Outcome::fail ||
         (outcome == Outcome::no && value.text() != "false");
}

// Makes an operation that was read as ok one that did not happen, or of which nobody knows.
void end_as(History& ops, LaterOutcomes::Operation operation, OpType type) {
  Op& completed = ops[operation.completion];
  const auto invoked = std::find_if(ops.rend() - operation.completion, ops.rend(),
                                    [&](const Op& op) { return op.process == completed.process; });
  completed.type = type;
  if (completed.error == kMismatch) completed.error = {};
  completed.value = invoked == ops.rend() ? Value() : invoked->value;
}

}  // namespace

void LaterOutcomes::Gaps::see(Operation operation, Symbol f, bool has_field) {
  if (f.id() >= functions_.size()) functions_.resize(f.id() + 1U);
  Function& function = functions_[f.id()];
  function.has_field = function.has_field || has_field;
  if (has_field) return;
  if (function.first_gap == 0) function.first_gap = operation.line;
  if (operation.completion >= lacks_.size())
    lacks_.resize(2 * (operation.completion + std::size_t{1}));
  lacks_[operation.completion] = true;
}

std::vector<LaterOutcomes::Operation> LaterOutcomes::Gaps::in(const History& ops) const {
  const auto has_gaps = [](const Function& f) { return f.has_field && f.first_gap != 0; };
  std::vector<Operation> gaps;
  if (std::ranges::none_of(functions_, has_gaps)) return gaps;
  for (std::uint32_t i = 0; i < std::min(lacks_.size(), ops.size()); ++i) {
    if (!lacks_[i] || !functions_[ops[i].f.id()].has_field) continue;
    gaps.push_back({i, functions_[ops[i].f.id()].first_gap});
  }
  return gaps;
}

void LaterOutcomes::see_read(Operation operation, unsigned traits, const Op& completed) {
  if (!tells_trouble(completed.value)) return;
  errors_.push_back({operation, (traits & kChanges) != 0, completed.value.text()});
}

void LaterOutcomes::see_ignored(Operation operation, const Value& result) {
  const bool is_status = result.is_integer() && is_status_without_answer(result.integer());
  returns_numbers_ = returns_numbers_ || (result.is_integer() && !is_status);
  if (is_status) statuses_[result.to_string()].push_back(operation);
  if (result.is_text()) words_[result.to_string()].push_back(operation);
}

// Errors are few words, and what was there before is many.
void LaterOutcomes::note_doubts(std::optional<UnclearEnds> meaning, History& ops,
                                RecordedHistory& history) {
  constexpr std::size_t kMostWords = 3;
  if (!returns_numbers_) unclear_.merge(statuses_);
  if (words_.size() <= kMostWords) unclear_.merge(words_);
  for (const auto& [word, operations] : unclear_) {
    for (const Operation& operation : operations) {
      if (!meaning) history.unclear_ends[word].push_back(operation.line);
      if (meaning != UnclearEnds::info || ops[operation.completion].type == OpType::info) continue;
      end_as(ops, operation, operation.otherwise);
    }
  }
}

// Unless somebody wrote words, so that these may be values, or had them in a list, as a cas has
// what it expects.
void LaterOutcomes::fail_reads(History& ops, RecordedHistory& history) {
  if (errors_.empty()) return;
  std::set<Value> parts;
  for (const Op& op : ops) {
    if (op.type != OpType::invoke || op.is_nemesis()) continue;
    const Value& value = op.value;
    if (is_plain_word(value)) return;
    if (value.is_list()) parts.insert(value.list().begin(), value.list().end());
  }
  std::erase_if(errors_, [&](const ReadError& error) { return parts.contains(error.said); });
  if (errors_.empty()) return;
  for (const ReadError& error : errors_) {
    end_as(ops, error.operation, error.may_have_changed ? OpType::info : OpType::fail);
    ops[error.operation.completion].error = Symbol::of(error.said);
    history.words_for_errors.insert(error.said);
  }
  history.notes.push_back(
      fmt::format("reads returned an error instead of a value, such as \"{}\" on line {}: {}; if "
                  "it is a value, give the operation the \"type\" \"ok\"",
                  excerpt(errors_.front().said), errors_.front().operation.line, errors_.size()));
}

void LaterOutcomes::see_answer(Operation operation, const Value& answer) {
  const bool is_first = !std::exchange(has_any_, true);
  if (answer.is_nothing()) {
    nothing_.push_back(operation);
  } else if (answer == Value(0)) {
    first_is_zero_ = is_first;
    zero_.push_back(operation);
  } else if (answer.is_integer()) {
    (answer == Value(1) ? has_one_ : has_number_) = true;
  } else if (answer.is_list() && answer.list().empty()) {
    empty_.push_back(operation);  // Go leaves out what is false
  } else if (answer.is_text() && letters_of(answer.text()) == "locked") {
    locked_.push_back(operation);
  } else {
    has_done_ = has_done_ || !answer.is_text() || outcome_in(answer) == Outcome::ok ||
                outcome_in(answer) == Outcome::other;
  }
}

std::optional<LaterOutcomes::Fault> LaterOutcomes::decide(bool has_http_codes, const Schema& schema,
                                                          History& ops, RecordedHistory& history) {
  if (!false_.empty()) {
    history.notes.push_back(fmt::format(
        "a result that is false was read as the return value of a write, not as a refusal: {}, the "
        "first is line {}; one that was refused needs the \"type\" \"fail\" or \"info\"",
        false_.size(), false_.front()));
  }
  fail_reads(ops, history);
  for (const Operation& gap : flags.in(ops)) doubt(gap, "a missing outcome");
  for (const Operation& gap : results.in(ops)) {
    const unsigned traits = traits_of(ops[gap.completion].f.name());
    if ((traits & kSwaps) != 0) nothing_.push_back(gap);  // Go leaves out what is false
    if ((traits & (kOnlyReturns | kSwaps | kGrants)) != 0) {
      doubt(gap, "a missing result");
    } else {
      history.results.are_some_missing = true;
    }
  }
  if (has_http_codes) {
    for (const Operation& operation : zero_codes_) end_as(ops, operation, OpType::info);
  }
  std::optional<Fault> fault = take_refusals(ops, history);
  note_doubts(schema.unclear_ends, ops, history);
  return fault;
}

std::optional<LaterOutcomes::Fault> LaterOutcomes::take_refusals(History& ops,
                                                                 RecordedHistory& history) {
  const auto refuse = [&](const std::vector<Operation>& operations, const char* answer) {
    if (operations.empty()) return;
    for (const Operation& operation : operations) {
      end_as(ops, operation, OpType::fail);
      Op& completed = ops[operation.completion];
      if ((traits_of(completed.f.name()) & kSwaps) == 0) continue;
      completed.error = kMismatch;
      doubt(operation, fmt::format("a result that is {}", answer), OpType::fail);
    }
    history.notes.push_back(fmt::format(
        "a result that is {}, among other results, was read as a refusal: {}, the first is line {}",
        answer, operations.size(), operations.front().line));
  };
  const bool has_success = has_one_ || has_number_ || has_done_;
  // Tokens may begin with 0.
  const bool is_token = has_number_ && first_is_zero_ && zero_.size() == 1;
  if (!zero_.empty() && has_number_ && !is_token) {
    return Fault{zero_.front().line,
                 R"(expected true or false as the "result" of an acquire, or its token: 0 may )"
                 "mean that it was refused, or be a token"};
  }
  if (!locked_.empty() && !has_success && !nothing_.empty()) {
    return Fault{locked_.front().line,
                 R"(expected true or false as the "result" of an acquire: "locked" may mean )"
                 "that it has the lock, or that another has it"};
  }
  if (!has_success) return std::nullopt;
  refuse(nothing_, "null");
  refuse(empty_, "empty");
  if (!is_token) refuse(zero_, "0");
  refuse(locked_, "\"locked\"");
  return std::nullopt;
}

}  // namespace faultline::formats
