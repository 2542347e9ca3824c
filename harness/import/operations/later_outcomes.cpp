#include "harness/import/operations/later_outcomes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/returned.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/other_names.hpp"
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

// Returns whether the text looks like a revision or a hash, unlike "E101" and "redirect:n2".
bool is_stamp(std::string_view text) {
  return text.find_first_not_of("0123456789abcdefrv-.\"") == std::string_view::npos;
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
  if (!has_field) function.gaps.push_back(operation);
}

std::vector<LaterOutcomes::Operation> LaterOutcomes::Gaps::all() const {
  std::vector<Operation> gaps;
  for (const Function& f : functions_) {
    if (f.has_field) gaps.insert(gaps.end(), f.gaps.begin(), f.gaps.end());
  }
  std::ranges::sort(gaps, {}, &Operation::completion);
  return gaps;
}

void LaterOutcomes::see_read(Operation operation, unsigned traits, const Op& completed) {
  if (!tells_trouble(completed.value)) return;
  errors_.push_back({operation, (traits & kChanges) != 0, completed.value.text()});
}

// The results of one function are accounted for if they say "done", or all are data of one shape,
// such as revisions. Any other may be a refusal: "not leader", null beside "OK", 0 beside 1.
// Returns whether there is any.
bool LaterOutcomes::doubt_odd_results(const std::vector<Reply>& replies, Symbol f,
                                      const boost::unordered_flat_set<Value>& written) {
  enum class Shape : std::uint8_t { done, nothing, zero, datum, words };
  const auto any = [&](const auto& holds) {
    return std::ranges::any_of(replies, holds, &Reply::result);
  };
  const auto is_total = [](const Value& r) { return r.is_integer() && r > 1; };
  const bool adds = is_one_of(Beside::amounts, f.name());
  const bool grants = (traits_of(f.name()) & kGrants) != 0;
  const bool counts =
      adds ? any(is_total) : (traits_of(f.name()) & (kDeletes | kGrants | kReturnsMore)) != 0;
  const bool has_previous =
      !adds && any([&](const Value& r) { return r != 0 && r != 1 && written.contains(r); });
  const bool are_codes =
      !has_previous && !any([](const Value& r) { return r.is_integer() && (r < 200 || r >= 600); });
  const auto shape_of = [&](const Value& result) {
    if (result == "" || result.items().empty()) return has_previous ? Shape::datum : Shape::nothing;
    if (result.is_integer()) {
      if (are_codes) return result < 300 ? Shape::datum : Shape::words;
      if (result == 0 && !counts && !has_previous) return Shape::zero;
      return result < 0 && !written.contains(result) ? Shape::words : Shape::datum;
    }
    if (result == "false" || outcome_in(result) == Outcome::ok) return Shape::done;
    const std::string_view text = result.is_text() ? result.text() : std::string_view();
    if (letters_of(text) == "ack") return Shape::done;
    const bool is_datum = result.is_pair() || written.contains(result) ||
                          returned::in(result, "token") != nullptr ||
                          (!has_previous && is_token(text) && (grants || is_stamp(text)));
    return is_datum ? Shape::datum : Shape::words;
  };
  std::set<std::pair<Shape, std::uint16_t>> shapes;
  for (const auto& [operation, tag, result] : replies) {
    if (const Shape shape = shape_of(result); shape != Shape::words)
      shapes.emplace(shape, tag.id());
  }
  const bool has_done = !shapes.empty() && shapes.begin()->first == Shape::done;
  returns_outcomes_ = returns_outcomes_ || has_done;
  // The type "ok" stands, unless other results show what success looks like.
  const bool type_stands = shapes.empty() || any([](const Value& r) { return r == "false"; });
  bool has_odd = false;
  for (const auto& [operation, tag, result] : replies) {
    const Shape shape = shape_of(result);
    if (shape == Shape::done || (shape != Shape::words && shapes.size() == 1)) continue;
    if (operation.otherwise == OpType::ok && type_stands) continue;
    const std::string said = (shape == Shape::words ? "" : "the result ") + result.to_string();
    doubt(operation, said);
    has_odd = true;
    if (has_done || (shape == Shape::words && !shapes.empty() && !counts))
      see_possible_refusal(operation, said);
  }
  return has_odd;
}

void LaterOutcomes::note_doubts(std::optional<UnclearEnds> meaning, History& ops,
                                RecordedHistory& history) {
  boost::unordered_flat_set<Value> written;
  for (const Op& op : ops) {
    if (returned_.empty() && absent_.empty()) break;
    if (op.type != OpType::invoke || op.value.items().empty()) continue;
    written.insert(op.f == f::kCas ? op.value.items().back() : op.value);
  }
  for (auto& [f, replies] : returned_) {
    std::erase_if(replies, [&](const Reply& reply) {
      return ops[reply.operation.completion].type != OpType::ok;
    });
    if (replies.empty()) continue;
    const Symbol function = ops[replies[0].operation.completion].f;
    history.results.are_some_missing |= doubt_odd_results(replies, function, written);
  }
  for (const Operation& read : absent_) {
    Value& answer = ops[read.completion].value;
    if (!returns_outcomes_ || !answer.is_text() || answer == "true" || written.contains(answer))
      continue;
    // An object may have held a word such as "empty" or "done" before the test.
    if (!tells_of_absence(answer.text()) || answer == "empty" || answer == "none")
      doubt(read, answer.to_string());
    answer = Value();
  }
  for (const auto& [word, operations] : meaning ? OperationsByWord() : refusals_) {
    for (const Operation& operation : operations)
      history.possible_refusals[word].push_back(operation.line);
  }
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
  for (const Operation& gap : flags.all()) {
    doubt(gap, "a missing outcome");
    if ((traits_of(ops[gap.completion].f.name()) & (kOnlyReturns | kSwaps | kGrants)) == 0)
      see_possible_refusal(gap, "a missing outcome");
  }
  for (const Operation& gap : results.all()) {
    const unsigned traits = traits_of(ops[gap.completion].f.name());
    if ((traits & kSwaps) != 0) nothing_.push_back(gap);  // Go leaves out what is false
    if ((traits & (kOnlyReturns | kSwaps | kGrants)) != 0) {
      doubt(gap, "a missing result");
    } else {
      see_result(gap, ops[gap.completion].f, {});
      history.results.are_some_missing = true;
    }
  }
  if (schema.unclear_ends != UnclearEnds::answer) {
    for (const Operation& gap : answers.all()) history.reads_without_value.push_back(gap.line);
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
