#include "harness/import/operations/endings.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "harness/core/returned.hpp"
#include "harness/import/conventions/results.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/answers.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

std::string may_mean_either(std::string_view said) {
  return fmt::format(
      R"(the "type" "fail" if the operation certainly did not happen, "info" if nobody knows, )"
      R"("ok" if it did: {} may mean either)",
      said);
}

constexpr std::string_view kIfNobodyKnows = "; if nobody knows, use --unclear-ends info";

bool has_error(const Parts& parts) {
  return parts[Role::error] != nullptr && !is_no_error(parts[Role::error]->value());
}

// Returns whether a read may have had an answer, although its outcome tells of a failure. Go's
// v, ok := Get(k) says so that nothing was there, and a "state" may be that of a node.
bool may_have_answered(const Parts& parts, unsigned traits) {
  if (has_error(parts)) return false;
  const bool says_no = parts.outcome == Outcome::no && is_blank(parts.said);
  if (shows_answer(parts, traits))
    return says_no || letters_of(parts.outcome_field->name) == "state";
  const bool may_miss =
      (traits & kOnlyReturns) != 0 ? is_blank(parts[Role::value]) : traits == kReturnsMore;
  return says_no && may_miss && is_blank(parts[Role::result]);
}

bool is_told(const Parts& parts) {
  return parts[Role::type] != nullptr || parts.outcome_field != nullptr;
}

}  // namespace

Endings::Endings(const Schema& schema, PartFinder& finder, const Records& records)
    : schema_(schema), finder_(finder), habits_(records, schema) {
  for (const Member& member : records.members()) {
    has_documents_ |= member.value == "{" && schema.is_name_of(Role::value, member.name);
  }
}

bool Endings::fail(std::string expected) {
  expected_ = std::move(expected);
  return false;
}

bool Endings::decide(Parts& parts, unsigned traits, Operation operation, Op& completed) {
  finder_.take_flags(habits_, completed.f, traits, parts);
  const Edn* const result = parts[Role::result];
  const bool is_state = result != nullptr && is_state_of_swap(*result, parts, traits);
  const bool is_bare = result != nullptr && !result->is_map() && !is_state;
  omitted_ = is_bare ? std::string_view() : habits_.omitted_flag(parts, completed.f);
  if (is_state && (parts.is_flagged || parts.outcome_field != nullptr || !omitted_.empty()))
    drop_state_of_swap(parts, operation, completed);
  if (decide_strictly(parts, traits, operation, completed)) return true;
  if (schema_.unclear_ends != UnclearEnds::info) return false;
  completed.type = OpType::info;
  return true;
}

// A flag says whether the cas swapped, so its result is not needed. But "ok":true may only say that
// an answer came, and any value other than the expected one may be what the cas found instead.
void Endings::drop_state_of_swap(Parts& parts, Operation operation, const Op& completed) {
  const Value state = parts[Role::result]->value();
  const Value::List values = completed.value.items();
  if (parts.outcome == Outcome::ok && !parts.has_flag_of_swap && omitted_.empty() &&
      (values.empty() || values.front() != state)) {
    doubt(operation, "the result " + state.to_string());
    // The new value is also what many stores return after a swap.
    if (std::ranges::count(values, state) == 0)
      later_.see_possible_refusal(operation, "the result " + state.to_string());
  }
  if (note_on_ignored_.empty())
    note_on_ignored_ =
        fmt::format("the results of cas are not judged, such as {}", state.to_string());
  parts.set(Role::result, nullptr);
}

bool Endings::decide_strictly(const Parts& parts, unsigned traits, Operation operation,
                              Op& completed) {
  has_documents_ |=
      traits == kChanges && parts[Role::value] != nullptr && parts[Role::value]->is_map();
  const bool has_returned = completed.type == OpType::ok;
  if (parts[Role::type] != nullptr) operation.otherwise = OpType::ok;  // see doubt_odd_results()
  if (!take_type(parts, traits, operation, completed)) return false;
  const bool has_result = parts[Role::result] != nullptr;
  if (completed.type == OpType::ok && has_result &&
      !take_result(parts, traits, operation, completed)) {
    return false;
  }
  if ((traits & kOnlyReturns) != 0) {
    const bool is_refused = parts.outcome == Outcome::no && parts[Role::type] == nullptr &&
                            (completed.type != OpType::ok || !shows_answer(parts, traits));
    const bool found_nothing = parts.is_absent || parts.outcome == Outcome::absent || is_refused ||
                               (parts.is_given && !has_result);
    const Value& value = completed.value;
    if (found_nothing || (value.is_text() && value.text() == "(nil)")) completed.value = Value();
  }
  if (has_returned && !take_error(parts, traits, completed)) return false;
  // Java's remove(key, value) deletes the key only if it has that value.
  if ((traits & kDeletes) != 0 && parts.names(Role::call) && !is_blank(parts[Role::value]) &&
      parts[Role::value]->kind != Edn::Kind::boolean)
    doubt(operation, "the value of a delete");
  if (completed.type == OpType::ok && !omitted_.empty())
    take_omitted_flag(parts, traits, operation, completed);
  if (completed.type == OpType::ok) see_for_later(parts, traits, operation, completed);
  return true;
}

bool Endings::take_type(const Parts& parts, unsigned traits, Operation operation, Op& completed) {
  const Edn* const word = parts[Role::type];
  Outcome outcome = parts.outcome;
  if (word != nullptr) {
    const std::optional<OpType> known = type_in(*word);
    if (known && *known != OpType::invoke) {
      // The call went through, and the cas says that it did not swap.
      const bool is_refused =
          *known == OpType::ok && (traits & kSwaps) != 0 && outcome == Outcome::no;
      completed.type = *known;
      const bool says_no = outcome == Outcome::no || (parts[Role::result] != nullptr &&
                                                      parts[Role::result]->source == "false");
      if (*known == OpType::fail && (traits & kSwaps) != 0 && says_no && !has_error(parts)) {
        completed.error = kMismatch;
        later_.doubt(operation, "false", OpType::fail);
      }
      if (!is_refused) return true;
      parts.outcome_field->role = Role::outcome;
      completed.type = OpType::fail;
      take_mismatch(parts, operation, completed);
      return true;
    }
    outcome = outcome_in(Value(word_of(*word)));
    if (outcome == Outcome::other)
      return fail(R"(the "type" "ok", "fail" or "info")" + found(word));
  } else if (parts.outcome_field == nullptr) {
    return true;
  }
  const auto said = [&] {
    return word != nullptr ? as_field("type", *word)
                           : as_field(parts.outcome_field->name, *parts.said);
  };
  if (word == nullptr) parts.outcome_field->role = Role::outcome;
  const auto type = type_of(outcome, traits);
  // "ok":false says no more than that something went wrong, and the error says what.
  const Edn* const error = parts[Role::error];
  if (type != OpType::ok && outcome != Outcome::fail && (traits & kChanges) != 0 &&
      error != nullptr && type_of_error(error->value(), traits) == OpType::info) {
    completed.type = OpType::info;
    return true;
  }
  if (word == nullptr && type != OpType::ok && may_have_answered(parts, traits)) {
    if (traits == kReturnsMore) completed.value = "false";
    later_.doubt(operation, said());
    return true;
  }
  // A word that is not known may also mean success.
  if (!type)
    return fail(may_mean_either(said()).append(outcome == Outcome::other ? "" : kIfNobodyKnows));
  completed.type = *type;
  if (*type != OpType::fail || (traits & kChanges) == 0) return true;
  if ((traits & kDeletes) != 0 &&
      (outcome == Outcome::absent || (outcome == Outcome::no && !has_error(parts)))) {
    completed.value = returned::as(kUnexplained, "false");  // it may have found nothing
  }
  if ((traits & kSwaps) != 0 && word == nullptr && !has_error(parts)) {
    take_mismatch(parts, operation, completed);
  } else if (outcome == Outcome::no) {
    later_.doubt(operation, said());
  }
  return true;
}

// A cas that was refused saw another value. Only some words leave no doubt about that.
void Endings::take_mismatch(const Parts& parts, Operation operation, Op& completed) {
  const std::string_view word = parts.said->spelling();
  if (letters_of(word) == "fail") return;  // as a type, it only says that nothing happened
  completed.error = kMismatch;
  if (letters_of(parts.outcome_field->name) == "swapped" || letters_of(word) == "mismatch") return;
  later_.doubt(operation, as_field(parts.outcome_field->name, *parts.said),
               parts.outcome == Outcome::no ? OpType::info : OpType::fail);
}

bool Endings::take_result(const Parts& parts, unsigned traits, Operation operation, Op& completed) {
  const Edn& form = *parts[Role::result];
  const bool is_of_read = (traits & kOnlyReturns) != 0;
  Answer answer = completed.f.name() == "echo" && find_keyword(form, "echo") != nullptr
                      ? Answer{form.value()}
                      : answer_in(form, {completed.f, traits, schema_, habits_, has_documents_});
  answer_ = std::move(answer.value);
  if ((traits & kDeletes) != 0 && answer.trouble.value_or(outcome_in(answer_)) == Outcome::absent &&
      !answer_.is_integer()) {
    answer_ = "false";
  } else if (answer.trouble) {
    completed.type = type_of(*answer.trouble, traits).value_or(OpType::info);
    if (completed.type == OpType::ok) completed.value = Value();  // it found nothing
    if (completed.type == OpType::fail && completed.error.empty()) completed.error = answer.tag;
    // A "rejected" promise of JavaScript, for instance, may have timed out.
    if (completed.type == OpType::fail && !answer.unused.empty()) doubt(operation, form.quoted());
    return true;
  }
  if (const std::string_view flag = answer.doubtful_flag; !flag.empty())
    doubt(operation, fmt::format("\"{}\":{}", flag, trouble_named(flag).has_value()));
  if (answer.unused.size() > UnusedFields::kMaxParts) {
    finder_.add_unused("result.others", form);
    answer.unused.clear();
  }
  for (const Edn* const name : answer.unused)
    finder_.add_unused(fmt::format("result.{}", name->spelling()), name[1]);
  if (is_of_read) {
    if (answer.is_unclear) doubt(operation, form.quoted());
    take_answer_of_read(parts, operation, completed);
    return true;
  }
  if (!omitted_.empty() && !answer.is_unclear &&
      ((traits & (kSwaps | kGrants)) != 0 || (traits == kReturnsMore && answer_.is_nothing())))
    return true;
  const bool has_steps = is_one_of(completed.f.name(), {"echo", "txn", "send"}) &&
                         is_judged(completed.f, traits, answer_);
  if (answer.is_unclear) {
    later_.see_result(operation, completed.f, form.value());
    if (answer_.is_nothing() || answer_ == form.value()) return true;
  } else {
    static const Value kDone("ok");
    later_.see_result(operation, completed.f, has_steps ? kDone : answer_, answer.tag);
  }
  return take_answer_of_change(parts, traits, operation, completed);
}

void Endings::take_answer_of_read(const Parts& parts, Operation operation, Op& completed) {
  const bool is_word = answer_.is_text() && !is_token(answer_.text());
  if (is_word && parts[Role::value] != nullptr && answer_ != completed.value) {
    if (answer_ != "true" && outcome_in(answer_) == Outcome::ok) return later_.see_done();
    if (!is_blank(parts[Role::value]) && !parts.is_given) doubt(operation, answer_.to_string());
  }
  if (is_word && (tells_of_absence(answer_.text()) || outcome_in(answer_) == Outcome::ok))
    later_.see_absent(operation);
  completed.value = answer_;
}

bool Endings::take_answer_of_change(const Parts& parts, unsigned traits, Operation operation,
                                    Op& completed) {
  const Edn& form = *parts[Role::result];
  const Value& result = answer_;
  const Outcome outcome = result.is_integer() ? Outcome::other : outcome_in(result);
  const bool is_token = (traits & kReturnsToken) != 0 && outcome == Outcome::other;
  if (is_judged(completed.f, traits, result) || is_token) {
    // Formats that have no result of its own repeat the owner there.
    const bool is_as_owner = is_token && result.is_integer() && result == completed.value;
    completed.value = is_as_owner ? Value(Value::List{Value::List{"token", result}}) : result;
  } else if ((traits & kSwaps) != 0 && (result == Value(0) || result == Value(1))) {
    // Scripts of Redis and rows of SQL count the swaps, but 0 may also be a code for success.
    if (result == Value(0)) completed.type = OpType::fail;
    if (result == Value(0) && !has_error(parts)) completed.error = kMismatch;
    later_.doubt(operation, "the result " + result.to_string());
  } else if (outcome == Outcome::other && result != "" && !result.items().empty()) {
    if ((traits & kSwaps) != 0)
      return fail(R"(true or false as the "result" of a cas)" + found(&form) +
                  "; if another field says whether it swapped, use --field outcome=NAME");
    completed.value = returned::as(kUnexplained, result);
    results_.are_there = true;
    if (schema_.returned && schema_.returned != Returned::ignored) return true;
    if (!note_on_ignored_.empty()) return true;
    note_on_ignored_ = fmt::format("the results of {} are not judged, such as {}",
                                   excerpt(completed.f.name()), result.to_string());
  } else if (result == Value("false") && !form.is_map() && (traits & kMayRefuse) == 0) {
    if (parts[Role::type] != nullptr) return true;
    if (completed.error.empty()) completed.error = kReturnedFalse;
    later_.see_false(operation);
  } else if (outcome != Outcome::other) {
    // A write that was refused may have been carried out by some of the servers.
    completed.type = type_of(outcome, traits).value_or(OpType::info);
    const bool is_flag = result == Value("true") || result == Value("false");
    if ((traits & kDeletes) != 0 && is_flag) {
      completed.value = returned::as(kUnexplained, result);
      results_.are_there = true;
    } else if ((traits & kSwaps) != 0 && completed.type == OpType::fail && !has_error(parts)) {
      completed.error = kMismatch;
      const bool is_certain = is_flag || result == Value("mismatch");
      if (!is_certain) later_.doubt(operation, result.to_string(), OpType::fail);
    } else if ((traits & kMayRefuse) == 0 && is_flag) {
      results_.is_true_done = true;
    }
  }
  return true;
}

// Go leaves out a flag that is false.
void Endings::take_omitted_flag(const Parts& parts, unsigned traits, Operation operation,
                                Op& completed) {
  if ((traits & kOnlyReturns) != 0) {
    if (completed.value == "" || completed.value == 0) completed.value = Value();
    if (says_found(omitted_) || is_told(parts) || !completed.value.is_nothing()) return;
  } else if (traits == kReturnsMore) {
    if (completed.value != "true") completed.value = "false";
    if (says_found(omitted_)) return;
  } else if (says_found(omitted_)) {
    return;
  } else if ((traits & (kSwaps | kGrants)) != 0 && outcome_in("false", omitted_) == Outcome::no) {
    completed.type = OpType::fail;
    if ((traits & kSwaps) != 0 && !has_error(parts)) completed.error = kMismatch;
  } else if (parts[Role::type] == nullptr) {
    later_.see_possible_refusal(operation, "a missing outcome");
  }
  doubt(operation, "a missing outcome");
}

bool Endings::take_error(const Parts& parts, unsigned traits, Op& completed) {
  if (!has_error(parts)) return true;
  const Value error = parts[Role::error]->value();
  // A status may only say that an answer came, if the user has named a flag for trouble.
  if (error == "true" && completed.type == OpType::ok && schema_.unclear_ends == UnclearEnds::info)
    return false;
  if (is_told(parts)) return true;
  const bool has_parts = parts[Role::error]->is_map();  // {"code":"ETIMEDOUT"}
  const auto type = type_of_error(has_parts ? Value(parts[Role::error]->source) : error, traits);
  if (!type) {
    const bool is_read = (traits & kOnlyReturns) != 0;
    return fail(fmt::format(
        R"(a "type" beside the "error": {}"fail" if the operation certainly did not happen, )"
        R"("info" if nobody knows{}{})",
        is_read ? R"("ok" with the value null if it says that nothing was there, )" : "",
        is_read ? "" : R"(, "ok" if it did)", is_read ? "" : kIfNobodyKnows));
  }
  completed.type = *type;
  if (*type == OpType::ok) completed.value = Value();  // it found nothing
  return true;
}

void Endings::see_fields(const Parts& parts, unsigned traits, Operation operation, const Op& op) {
  if (op.type != OpType::ok && op.type != OpType::fail) return;
  const bool is_read = (traits & kOnlyReturns) != 0;
  const bool is_ok = op.type == OpType::ok;
  results_.has_answers = results_.has_answers || (is_read && is_ok && !op.value.is_nothing());
  const bool has_result = parts.names(Role::result) || (is_read && parts.names(Role::value));
  // Other fields may say what it found, or that it was done.
  const bool says_more = parts[Role::error] != nullptr || parts.is_absent ||
                         parts.outcome != Outcome::ok || (!is_read && is_told(parts));
  const bool is_said_ok = is_read && (is_told(parts) || parts.names(Role::error));
  if (is_said_ok && !has_result) {
    if (is_ok && !says_more && habits_.omitted_flag(parts, op.f).empty())
      later_.answers.see(operation, op.f, false);
  } else if (has_result || (is_ok && !says_more)) {
    later_.results.see(operation, op.f, has_result);
  }
  if (is_read && has_result) later_.answers.see(operation, op.f, true);
  // Habits know only the flags of the first records.
  const bool may_lack_flag = is_read ? op.value.is_nothing() && !is_told(parts)
                                     : !is_told(parts) || (traits & (kSwaps | kGrants)) != 0;
  if (parts.is_flagged || (is_ok && may_lack_flag))
    later_.flags.see(operation, op.f, parts.is_flagged);
}

// Notes what tells how an operation ended only beside the answers that others had.
void Endings::see_for_later(const Parts& parts, unsigned traits, Operation operation,
                            const Op& completed) {
  if (parts.names(Role::result) && parts[Role::result] == nullptr && (traits & kOnlyReturns) == 0)
    later_.see_result(operation, completed.f, {});
  if (parts[Role::type] == nullptr && parts.outcome == Outcome::zero)
    later_.see_zero_code(operation);
  if (!parts.doubtful_flag.empty() && parts[Role::type] == nullptr)
    doubt(operation, as_field(parts.doubtful_flag, field_of(*parts.record, parts.doubtful_flag)));
  if (is_told(parts)) return;
  if (!parts.null_outcome.empty()) {
    later_.doubt(operation, fmt::format("\"{}\":null", excerpt(parts.null_outcome)));
  }
  if ((traits & kOnlyReturns) != 0) later_.see_read(operation, traits, completed);
  if ((traits & (kReturnsToken | kSwaps)) == 0 || !parts.names(Role::result)) return;
  later_.see_answer(operation, parts[Role::result] == nullptr ? Value() : answer_);
}

Result<void> Endings::settle(const Source& source, History& ops, RecordedHistory& history) {
  if (const std::string said = finder_.unclear_word(); !said.empty()) {
    return Error{fmt::format("{}: expected {}", source.name(), may_mean_either(said))};
  }
  history.results = results_;
  history.flags_of_trouble = habits_.rare_flags();
  if (const auto fault = later_.decide(finder_.has_http_codes(), schema_, ops, history)) {
    return Error{fmt::format("{}:{}: {}", source.name(), fault->line, fault->what)};
  }
  if (!note_on_ignored_.empty()) history.notes.push_back(note_on_ignored_);
  return {};
}

}  // namespace faultline::formats
