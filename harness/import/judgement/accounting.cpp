// The rule that a verdict accounts for everything in the file; see open_questions.hpp.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/models/models.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/conventions/jepsen_values.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/open_questions.hpp"
#include "harness/import/judgement/other_readings.hpp"
#include "harness/import/operations/outcomes.hpp"

namespace faultline {
namespace {

// Returns the kind of a value, and of a text also its kinds of characters, as bits.
unsigned shape_of(const Value& value) {
  if (value.is_integer()) {
    return value < 0 ? 16 : formats::outcome_in(value) == formats::Outcome::info ? 32 : 64;
  }
  if (!value.is_text()) return 128;
  unsigned signs = formats::outcome_in(value) == formats::Outcome::other ? 0 : 256;
  for (const char c : value.text()) {
    signs |= c >= '0' && c <= '9' ? 1 : c >= 'a' && c <= 'z' ? 2 : c >= 'A' && c <= 'Z' ? 4 : 8;
  }
  return (signs & 1) == 0 ? signs | 512 : signs;
}

// Returns the reads whose answer is unlike all written values, such as "?" or [7 1] among numbers.
std::vector<std::size_t> odd_reads(const History& ops, std::string_view model) {
  const auto written = written_values(ops);
  std::set<unsigned> shapes;
  boost::unordered_flat_set<Value> parts;  // a write of ["a","NX"] may have written "a"
  for (const Value& value : written) {
    shapes.insert(shape_of(value) | (value.is_list() || value.is_pair() ? 0 : 64));
    if (value.is_list()) parts.insert(value.list().begin(), value.list().end());
  }
  const auto is_odd = [&](const Value& answer) {
    if (answer.is_nothing() || written.contains(answer)) return false;
    const auto covers = [&](unsigned shape) { return (shape_of(answer) & ~shape) == 0; };
    return parts.contains(answer) || std::ranges::none_of(shapes, covers);
  };
  const bool appends = std::ranges::count(ops, Symbol::of("append"), &Op::f) > 0;
  std::vector<std::size_t> odd;
  for (std::size_t i = 0; i < ops.size() && !written.empty() && model != "counter"; ++i) {
    const Value& answer = ops[i].value;
    if (!is_reported_result(ops[i]) || (answer == "" && model == "kv-append") ||
        (appends && shape_of(answer) < 256 && answer.is_text()))
      continue;
    if (model == "set" ? std::ranges::any_of(
                             answer.items(),
                             [&](const Value& item) { return !item.is_integer() && is_odd(item); })
                       : is_odd(answer))
      odd.push_back(i);
  }
  return odd;
}

// Returns the writes that returned false, unless that only says what a map's put says: the first
// one to each key replaced nothing, or the others created nothing. A read must have seen one, too.
std::vector<std::size_t> writes_that_may_be_refused(const History& ops) {
  constexpr unsigned kAsked = formats::kOnlyReturns | formats::kMayRefuse;
  if (std::ranges::count(ops, kReturnedFalse, &Op::error) == 0) return {};
  std::vector<std::size_t> refused;
  boost::unordered_flat_set<Value> keys;
  boost::unordered_flat_set<Value> values;
  std::set<bool> patterns;  // whether a write returned false exactly if it was the first
  bool are_all = true;
  for_each_completion(ops, [&](std::size_t from, std::size_t at) {
    const Op& op = ops[at];
    const bool is_false =
        op.error == kReturnedFalse && (formats::traits_of(op.f.name()) & kAsked) == 0;
    if (is_false) refused.push_back(at);
    if (op.type == OpType::ok && op.f.name() == "delete") keys.erase(op.key);
    if (op.type != OpType::ok || !leaves_values(op.f)) return;
    if (is_false) values.insert(ops[from].value);
    patterns.insert(keys.insert(op.key).second == is_false);
    are_all = are_all && is_false;
  });
  const auto sees_one = [&](const Op& op) {
    return is_reported_result(op) && values.contains(op.value);
  };
  if ((are_all || patterns.size() == 1) && std::ranges::any_of(ops, sees_one)) refused.clear();
  return refused;
}

// Returns, for each op, whether it completes an operation that stands on one of the lines.
std::vector<bool> completions_on(const boost::unordered_flat_set<std::uint32_t>& lines,
                                 const RecordedHistory& history) {
  std::vector<bool> are_on;
  for (const std::uint32_t line : history.lines) are_on.push_back(lines.contains(line));
  for_each_completion(history.ops, [&](std::size_t from, std::size_t at) {
    are_on[at] = are_on[at] || are_on[from];
    are_on[from] = false;
  });
  return are_on;
}

// Returns a question about the unused fields for which `matters` is true, or an empty text.
std::string question_on_fields(const RecordedHistory& history, const HowToJudge& how,
                               bool (*matters)(const UnusedField&)) {
  Schema settled;
  std::vector<std::string> names;
  for (const auto& [name, role] : history.schema.fields) {
    const auto known = history.unused_fields.find(name);
    const bool may_group = known != history.unused_fields.end() && names_transactions(name) &&
                           known->second.reach != FieldReach::none;
    if (known == history.unused_fields.end() ? role != Role::unknown
                                             : !matters(known->second) && !may_group)
      continue;
    if (!names_transactions(name)) {
      names.push_back(printable(name));
      settled.fields.push_back({name, role == Role::unknown ? Role::ignored : role});
    } else if (!how.model) {
      return fmt::format(
          "if operations with the same \"{}\" are parts of a transaction, record it as one "
          "operation, a txn whose value lists what it read and wrote; if they are independent, use "
          "{}",
          printable(name), typed_options({.fields = {{name, Role::ignored}}}));
    }
  }
  if (names.empty()) return "";
  return fmt::format(
      "the meaning of \"{}\" is not known, and a condition, an expiry or a result could change the "
      "verdict: give a role with --field ROLE=NAME, or, if it changes nothing, use {}",
      fmt::join(names, "\" and \""), typed_options(settled));
}

// Marks what a condition or an expiry of the changes that are `meant` could explain. A write may
// have done nothing, unless its value was read, and a read may have found nothing or a mixed value.
// The state of any object other than a register is unknown after such a change.
void open_effects(const History& ops, const std::vector<bool>& meant, std::vector<bool>& is_open) {
  const auto writes = [](const Op& op) { return is_one_of(op.f.name(), {"write", "put"}); };
  std::map<Value, std::size_t> expiring;  // by key: the first such invocation
  std::map<Value, std::size_t> unknown;
  std::map<std::pair<Value, Value>, std::size_t> writers;  // by key and value
  boost::unordered_flat_set<std::pair<Value, Value>> seen;
  std::vector<bool> is_marked = meant;
  for_each_completion(ops, [&](std::size_t from, std::size_t at) { is_marked[from] = meant[at]; });
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.type == OpType::invoke && !op.value.items().empty())
      ++writers[{op.key, op.f == f::kCas ? op.value.items().back() : op.value}];
    if (is_reported_result(op)) seen.emplace(op.key, op.value);
    const bool is_of_register =
        writes(op) || is_one_of(op.f.name(), {"cas", "delete", "get", "read"});
    if (is_marked[i]) (is_of_register ? expiring : unknown).emplace(op.key, i);
    if (unknown.contains(op.key)) is_open[i] = true;
  }
  for_each_completion(ops, [&](std::size_t from, std::size_t at) {
    const Op& op = ops[at];
    const bool follows = expiring.contains(op.key) && expiring.at(op.key) < at;
    const std::pair state(op.key, writes(op) ? ops[from].value : op.value);
    const std::size_t count = writers.contains(state) ? writers.at(state) : 0;
    const bool is_explained = writes(op)
                                  ? meant[at] && (count != 1 || !seen.contains(state))
                                  : meant[at] || (follows && (count == 0 || !returns_values(op.f)));
    is_open[at] = is_open[at] || is_explained;
  });
}

std::vector<std::size_t> odd_reads_unless_told(const History& ops, const HowToJudge& how,
                                               std::string_view model) {
  if (how.model || find_model(model) == nullptr) return {};
  return odd_reads(ops, model);
}

std::string question_on_violation(const std::string& file, const RecordedHistory& history,
                                  const HowToJudge& how, std::string_view model) {
  std::string question = question_on_fields(history, how, [](const UnusedField&) { return false; });
  if (!question.empty()) return question;  // nothing is known of where such a field stands
  question = question_on_fields(history, how,
                                [](const UnusedField& field) { return !field.lines.empty(); });
  const std::vector<std::size_t> refused = writes_that_may_be_refused(history.ops);
  if (!refused.empty())
    question =
        "if a write that returned false was refused, the history is valid: give it the type "
        "\"info\" in that case, or \"ok\" if false is only what it returns";
  const auto odd = odd_reads_unless_told(history.ops, how, model);
  if (!odd.empty()) {
    question = fmt::format(
        "if {} says how a read ended, and not what it returned, the history is valid: record it as "
        "the \"type\" or \"error\" instead; if it is a value in another form, record arguments and "
        "results in the same form; if it is a wrong value, use --model {}",
        history.ops[odd[0]].value.to_string(), model);
  }
  return question.empty() || violation_stands(file, history, how, model) ? "" : question;
}

// --unclear-ends info must leave something to judge.
std::string question_on_unclear_ends(const History& ops, const HowToJudge& how) {
  if (how.given.unclear_ends != UnclearEnds::info) return "";
  for (const bool reads : {false, true}) {
    const auto count = [&](OpType type) {
      return std::ranges::count_if(ops, [&](const Op& op) {
        return op.type == type && !op.is_nemesis() && returns_values(op.f) == reads;
      });
    };
    if (count(OpType::info) < 2 || count(OpType::ok) > 0) continue;
    return fmt::format(
        R"(with --unclear-ends info no {} has succeeded: give those that did the type "ok")",
        reads ? "read" : "change");
  }
  return "";
}

// A valid history must stay so if the changes with unknown results were refused.
std::string question_on_refusals(const std::string& file, const RecordedHistory& history,
                                 const HowToJudge& how) {
  if (history.possible_refusals.empty()) return "";
  boost::unordered_flat_set<std::uint32_t> lines;
  for (const auto& [word, of_word] : history.possible_refusals)
    lines.insert(of_word.begin(), of_word.end());
  const std::vector<bool> is_refused = completions_on(lines, history);
  RecordedHistory strictest = history;
  for (std::size_t i = 0; i < is_refused.size(); ++i) {
    if (is_refused[i] && !returns_values(history.ops[i].f)) strictest.ops[i].type = OpType::fail;
  }
  if (verdict_on(file, strictest, how) == Verdict::valid) return "";
  const auto& [word, of_word] = *history.possible_refusals.begin();
  return fmt::format(
      "if {} on line {} means that the operation was refused, the history may have a violation: "
      "give it the type \"fail\" in that case; if not, use --unclear-ends info or answer",
      printable(word), of_word[0]);
}

}  // namespace

// All unclear operations are left open at once, since a false alarm may have several causes.
bool violation_stands(const std::string& file, const RecordedHistory& history,
                      const HowToJudge& how, std::string_view model) {
  boost::unordered_flat_set<std::uint32_t> ends;
  boost::unordered_flat_set<std::uint32_t> effects;
  for (const auto& [name, field] : history.unused_fields) {
    if (field.reach != FieldReach::effect) ends.insert(field.lines.begin(), field.lines.end());
    if (field.reach >= FieldReach::effect) effects.insert(field.lines.begin(), field.lines.end());
  }
  for (const auto& [word, of_word] : history.unclear_ends)
    ends.insert(of_word.begin(), of_word.end());
  std::vector<bool> is_open = completions_on(ends, history);
  if (!effects.empty()) open_effects(history.ops, completions_on(effects, history), is_open);
  for (const std::size_t i : writes_that_may_be_refused(history.ops)) is_open[i] = true;
  for (const std::size_t i : odd_reads_unless_told(history.ops, how, model)) is_open[i] = true;
  if (std::ranges::count(is_open, true) == 0) return true;
  RecordedHistory weakest = history;
  forget_endings(weakest.ops, [&](std::size_t i) { return is_open[i]; });
  return verdict_on(file, weakest, how) == Verdict::invalid;
}

void account_for_everything(const std::string& file, RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement) {
  const Report& report = judgement.report;
  if (report.verdict == Verdict::unknown) return;
  const bool is_valid = report.verdict == Verdict::valid;
  const auto may_hide = [](const UnusedField& field) { return field.may_hide_violation; };
  std::string question = is_valid ? question_on_fields(history, how, may_hide)
                                  : question_on_violation(file, history, how, judgement.model);
  if (is_valid && question.empty()) question = question_on_refusals(file, history, how);
  if (is_valid && question.empty()) question = question_on_unclear_ends(history.ops, how);
  if (question.empty()) {
    std::vector<std::string> names;
    for (const auto& [name, field] : history.unused_fields) {
      if (field.reach != FieldReach::none) names.push_back(name);
    }
    if (names.empty()) return;
    history.notes.push_back(
        fmt::format("the meaning of \"{}\" is not known, but no likely one changes the verdict",
                    fmt::join(names, "\" and \"")));
    return;
  }
  judgement.doubt_reading(
      fmt::format("{} ({})", question, is_valid ? "otherwise it is valid" : report.reason));
}

}  // namespace faultline
