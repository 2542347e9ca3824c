// The rule that a verdict accounts for everything in the file; see open_questions.hpp.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <string>
#include <vector>

#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/open_questions.hpp"
#include "harness/import/judgement/other_readings.hpp"
#include "harness/import/judgement/weakest_reading.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline {
namespace {

// Says how a model can get the fields of `unused`, if one can.
std::string advice_on_models(const Schema& used, const Schema& unused, const HowToJudge& how) {
  Schema joined;
  bool has_version = false;
  for (const std::string& name : used.names(Role::value)) joined = joined.with(name, Role::value);
  for (const Field& field : unused.fields) {
    joined = joined.with(field.name, Role::value);
    has_version = has_version || formats::letters_of(field.name) == "version";
  }
  if (used.operations == Operations::literal)
    return "; to make it a part of the value that your model gets, use " + typed_options(joined);
  return has_version && !how.level
             ? "; if a put names the version that it expects, use --model versioned-kv"
             : "";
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
      "verdict: give a role with --field ROLE=NAME, or, if it changes nothing, use {}{}",
      fmt::join(names, "\" and \""), typed_options(settled),
      advice_on_models(history.schema, settled, how));
}

std::string question_on_retries(const RecordedHistory& history) {
  for (const auto& [name, lines] : history.retries) {
    if (lines.empty()) continue;
    return fmt::format(
        "if the calls with the same \"{}\" as on line {} are one request that was sent again, the "
        "history is valid: record it once, from its first call to its answer; if they are "
        "independent, use {}",
        printable(name), lines.begin()->first, typed_options({.fields = {{name, Role::ignored}}}));
  }
  return "";
}

std::vector<std::uint32_t> blamed_lines(const Report& report, const RecordedHistory& history) {
  std::vector<std::uint32_t> lines;
  for (const std::size_t event : blamed_events(report)) {
    if (event < history.lines.size()) lines.push_back(history.lines[event]);
  }
  return lines;
}

// Returns the question that the violation depends on, if there is one. Otherwise it makes the
// judgement show a violation that no unclear operation explains.
std::string account_for_violation(const std::string& file, RecordedHistory& history,
                                  const HowToJudge& how, RecordedJudgement& judgement) {
  std::string question = question_on_fields(history, how, [](const UnusedField&) { return false; });
  if (!question.empty()) return question;  // nothing is known of where such a field stands
  std::optional<Weakest> weakest = judge_weakest(file, history, how, judgement.model);
  if (!weakest) return "";
  if (weakest->judgement.report.verdict != Verdict::invalid) {
    if (!weakest->question.empty()) return weakest->question;
    question = question_on_fields(history, how,
                                  [](const UnusedField& field) { return !field.lines.empty(); });
    return question.empty() ? question_on_retries(history) : question;
  }
  if (blamed_lines(weakest->judgement.report, weakest->history) ==
      blamed_lines(judgement.report, history))
    return "";
  history.notes.push_back(fmt::format(
      "the violation that is shown remains whatever is unclear in the file{}; there may be others",
      weakest->initial ? ", and with --initial " + shell_word(*weakest->initial) : ""));
  for (Report& part : judgement.report.parts) {
    if (part.evidence) weakest->judgement.evidence_as_read = std::move(part.evidence);
  }
  judgement = std::move(weakest->judgement);
  history.ops = std::move(weakest->history.ops);
  history.lines = std::move(weakest->history.lines);
  return "";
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

bool violation_stands(const std::string& file, const RecordedHistory& history,
                      const HowToJudge& how, std::string_view model) {
  const std::optional<Weakest> weakest = judge_weakest(file, history, how, model);
  return !weakest || weakest->judgement.report.verdict == Verdict::invalid;
}

void account_for_everything(const std::string& file, RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement) {
  const Report& report = judgement.report;
  if (report.verdict == Verdict::unknown) return;
  const bool is_valid = report.verdict == Verdict::valid;
  const auto may_hide = [](const UnusedField& field) { return field.may_hide_violation; };
  std::string question = is_valid ? question_on_fields(history, how, may_hide)
                                  : account_for_violation(file, history, how, judgement);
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
