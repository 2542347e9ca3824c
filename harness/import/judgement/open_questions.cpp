#include "harness/import/judgement/open_questions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/kinds.hpp"
#include "checkers/models/models.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/model_choice.hpp"
#include "harness/import/judgement/other_readings.hpp"
#include "harness/import/judgement/transaction_judgement.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

struct Question {
  Schema stated;      // the options that say yes
  std::string if_so;  // "if \"shop\" names the object"
  std::string then;   // how to answer
};

// Calls judge(history, how) for each meaning that the results of changes may have, and returns the
// mildest judgement. `history` becomes the reading that it is about.
RecordedJudgement judge_with_results(const std::string& file, RecordedHistory& history,
                                     const HowToJudge& how, const auto& judge) {
  // The weaker levels promise nothing about results.
  if (history.results.meanings.empty() || how.level) return judge(history, how);
  std::optional<std::pair<RecordedHistory, RecordedJudgement>> best;
  for (const Returned meaning : history.results.meanings) {
    HowToJudge how_then = how;
    how_then.given.returned = meaning;
    if (how.model == "register") how_then.model = "cas-register";
    if (how.model == "kv-append") how_then.model = "kv";
    RecordedHistory again = require<UsageError>(read_again(file, how_then));
    // A violation that rests on uncertain results is doubted below, with the better question.
    if (history.results.are_some_missing) again.unclear_ends.clear();
    try {
      RecordedJudgement judgement = judge(again, how_then);
      if (best && best->second.report.verdict <= judgement.report.verdict) continue;
      best.emplace(std::move(again), std::move(judgement));
    } catch (const UsageError&) {
      return judge(history, how);  // the model has no use for results
    }
    if (best->second.report.verdict == Verdict::valid) break;
  }
  auto& [reading, judgement] = best.value();
  if (judgement.report.verdict != Verdict::valid) {
    RecordedJudgement without = judge(history, how);
    if (without.report.verdict == Verdict::invalid) return without;
  }
  if (judgement.report.verdict == Verdict::invalid && !history.results.are_certain) {
    judgement.doubt_reading(fmt::format(
        "if changes return the state, the history has a violation: use --returned before{}; if "
        "they do not, --returned ignored ({})",
        history.results.meanings.size() > 1 ? " or after" : "", judgement.report.reason));
  } else if (judgement.report.verdict == Verdict::invalid && history.results.meanings.size() > 1) {
    reading.notes.emplace_back("the results match neither the old totals nor the new ones");
  }
  history = std::move(reading);
  return std::move(judgement);
}

// Returns the report by the options `stated`, or nullopt if the file cannot be read or judged so.
std::optional<Report> report_if(const std::string& file, const Schema& stated, HowToJudge how,
                                bool seeks_excuse) {
  for (const Field& field : stated.fields) how.given = how.given.with(field.name, field.role);
  if (stated.unclear_ends) how.given.unclear_ends = stated.unclear_ends;
  if (stated.written_value) how.given.written_value = stated.written_value;
  if (stated.nil_reads) how.given.nil_reads = stated.nil_reads;
  Result<RecordedHistory> again = read_again(file, how);
  if (!again) return std::nullopt;
  // A field that looks like the state is worth a question, even if it may be something else.
  if (stated.has(Role::result)) again->results.are_certain = again->results.are_likely;
  const auto judge = [&](RecordedHistory& history, const HowToJudge& how_then) {
    RecordedJudgement judgement = judge_but_cut_end(file, history, how_then);
    // Another key may explain one part of a violation, and an unclear result the rest.
    if (seeks_excuse && judgement.report.verdict == Verdict::invalid && stated.has(Role::key) &&
        !violation_stands(file, history, how_then, judgement.model))
      judgement.doubt_reading("");
    return judgement;
  };
  try {
    return judge_with_results(file, *again, how, judge).report;
  } catch (const UsageError&) {
    return std::nullopt;
  }
}

std::string_view meaning_of(Role role, std::string_view model) {
  switch (role) {
    case Role::key: return "names the object";
    case Role::process: return "names the client";
    case Role::result: return "is the result";
    case Role::time: return "is the time of an event";
    case Role::value: return model == "counter" ? "is how much was added" : "is the argument";
    default: return "says how an operation ended";
  }
}

// The fields join those that have the role already.
Question about_fields(const std::vector<std::string>& names, Role role, const Schema& used,
                      std::string_view model) {
  Question question;
  Schema ignored;
  for (const std::string& name : used.names(role)) question.stated.fields.push_back({name, role});
  for (const std::string& name : names) {
    question.stated.fields.push_back({name, role});
    ignored.fields.push_back({name, Role::ignored});
  }
  if (role == Role::outcome || role == Role::error)
    question.stated.unclear_ends = UnclearEnds::info;
  const std::vector<std::string> all = role == Role::key ? question.stated.names(role) : names;
  question.if_so =
      fmt::format("if \"{}\" {}", printable(fmt::to_string(fmt::join(all, "\" and \""))),
                  all.size() > 1 ? "together name the object" : meaning_of(role, model));
  question.then = fmt::format("use {} in that case; if not, {}", typed_options(question.stated),
                              typed_options(ignored));
  return question;
}

// Adds the questions whether an unused field has a role. `may_be_excused` says that the violation
// rests on operations which such fields mark.
void add_questions_on_fields(const RecordedHistory& history, const RecordedJudgement& judgement,
                             bool may_be_excused, std::vector<Question>& all) {
  constexpr std::size_t kManyEvents = 60;
  const bool is_valid = judgement.report.verdict == Verdict::valid;
  // Several objects do not pass for one by chance, unless the history is very short.
  const bool may_have_other_keys =
      !is_transaction_model(judgement.model) && history.schema.keys != Keys::in_values &&
      (!is_valid || (!history.schema.has(Role::key) && history.ops.size() < kManyEvents));
  std::vector<std::string> keys;
  for (const auto& [name, role] : history.possible_roles) {
    const UnusedField& field = history.unused_fields.at(name);
    const bool is_of_ends = role == Role::outcome || role == Role::error;
    if (names_transactions(name) || (role == Role::key && !may_have_other_keys)) continue;
    if (is_of_ends && (is_valid ? field.is_flag && !field.may_hide_violation
                                : !may_be_excused || field.lines.empty()))
      continue;
    if (role == Role::key && is_valid && field.reach == FieldReach::none) continue;
    if (role == Role::key) keys.push_back(name);
    all.push_back(about_fields({name}, role, history.schema, judgement.model));
    if (!is_of_ends || !field.is_flag) continue;
    const auto as = [&, flag = name](Role other) {
      return typed_options(about_fields({flag}, other, history.schema, "").stated);
    };
    all.back().then = fmt::format(
        "use {} if true means success, or {} if it means trouble; if neither, {}",
        as(Role::outcome), as(Role::error), typed_options({.fields = {{name, Role::ignored}}}));
  }
  if (keys.size() > 1) all.push_back(about_fields(keys, Role::key, history.schema, ""));
}

// The option settles all unclear words at once, so the question names them.
Question about_unclear_ends(const RecordedHistory& history) {
  constexpr std::size_t kMaxNamed = 4;
  std::set<std::pair<std::uint32_t, std::string>> words;
  for (const auto& [word, lines] : history.unclear_ends) words.emplace(lines[0], word);
  std::vector<std::string> named;
  for (const auto& [line, word] : words) {
    if (named.size() < kMaxNamed)
      named.push_back(fmt::format("{} on line {}", printable(word), line));
  }
  Question question{
      {.unclear_ends = UnclearEnds::info},
      fmt::format("if {} means that the outcome of the operation is unknown", named[0]),
      "use --unclear-ends info in that case; if it is an answer, --unclear-ends answer"};
  if (named.size() > 1) {
    question.then += fmt::format("; the same must hold for {}{}",
                                 fmt::join(named.begin() + 1, named.end(), ", "),
                                 words.size() > kMaxNamed ? " and others" : "");
  }
  return question;
}

// Returns the questions whose answer may turn the verdict.
std::vector<Question> questions_on(const std::string& file, const RecordedHistory& history,
                                   const HowToJudge& how, const RecordedJudgement& judgement) {
  const bool is_invalid = judgement.report.verdict == Verdict::invalid;
  std::vector<Question> all;
  // Each machine has a steady clock of its own, so that theirs tell no order.
  if (history.has_two_clocks && (is_invalid || !history.has_one_steady_clock)) {
    Schema steady;
    Schema ignored;
    for (const Field& field : history.schema.fields) {
      if (field.role != Role::call && field.role != Role::end && field.role != Role::time) continue;
      steady.fields.push_back(field);
      ignored.fields.push_back({field.name, Role::ignored});
    }
    all.push_back({ignored, "by the time of day, which the file also records",
                   fmt::format("if clients ran on several machines, use {}; if on one, {}",
                               typed_options(ignored), typed_options(steady))});
  }
  if (is_invalid && !history.unclear_ends.empty()) all.push_back(about_unclear_ends(history));
  if (!is_invalid && history.may_be_jepsens && !is_transaction_model(judgement.model) &&
      (how.level || has_late_nil_read(history))) {
    all.push_back({{.nil_reads = NilReads::absent},
                   "if a read of nil means that the key was absent",
                   "use --nil-reads absent; if it carries no information, as in Jepsen, "
                   "--nil-reads ignored"});
  }
  if (history.may_return_other_values) {
    all.push_back({{.written_value = WrittenValue::invoked},
                   "if a write returned something other than it wrote",
                   "say which value it wrote, with --written-value invoked or completed"});
  }
  for (const auto& [role, when] : {std::pair(Role::call, "began"), {Role::end, "ended"}}) {
    if (!is_invalid || history.unclear_time.empty()) break;
    const Schema stated{.fields = {{history.unclear_time, role}}};
    all.push_back(
        {stated,
         fmt::format("if \"{}\" is when an operation {}", printable(history.unclear_time), when),
         fmt::format("use {} in that case", typed_options(stated))});
  }
  for (const std::string& flag : history.flags_of_trouble) {
    if (is_invalid) break;
    all.push_back(about_fields({flag}, Role::error, history.schema, ""));
    all.back().if_so = fmt::format(R"(if "{}":true means trouble)", printable(flag));
    all.back().then = fmt::format(R"(use {} in that case; if it means success, name it "ok")",
                                  typed_options(all.back().stated));
  }
  const bool may_be_excused = is_invalid && !history.possible_roles.empty() &&
                              !violation_stands(file, history, how, judgement.model);
  add_questions_on_fields(history, judgement, may_be_excused, all);
  return all;
}

// Makes the verdict unknown if other options for reading the file give another one.
void ask_open_questions(const std::string& file, const RecordedHistory& history,
                        const HowToJudge& how, RecordedJudgement& judgement) {
  const Verdict verdict = judgement.report.verdict;
  for (const auto& [path, field] : history.unused_fields) {
    if (field.reach != FieldReach::own_answer || history.results.has_answers || field.is_flag)
      continue;
    const std::string object = path.substr(0, path.find('.'));
    const std::string& name = history.unused_fields.contains(object) ? object : path;
    return judgement.doubt_reading(
        fmt::format("no read has a value; if \"{}\" is what they returned, {}", printable(name),
                    about_fields({name}, Role::result, history.schema, "").then));
  }
  if (verdict == Verdict::unknown) return;
  HowToJudge how_then = how;
  // Another name for a field does not change who recorded the file.
  if (!is_transaction_model(judgement.model)) {
    how_then.given.nil_reads =
        history.nil_read_unconstrained ? NilReads::ignored : NilReads::absent;
  }
  const bool is_invalid = verdict == Verdict::invalid;
  for (const Question& question : questions_on(file, history, how, judgement)) {
    if (how.make_watch().should_stop()) {
      return cast_doubt(
          {DoubtKind::incomplete, "the check was interrupted before all readings were tried"},
          judgement.report);
    }
    const std::optional<Report> other = report_if(file, question.stated, how_then, is_invalid);
    if (!other || other->verdict == verdict) continue;
    // Beside the value of a read stand versions and the like, which nobody wrote.
    const bool is_unwritten =
        !other->findings.empty() && other->findings[0].kind == kinds::kUnwrittenValue;
    if (is_unwritten && question.stated.has(Role::result) && history.results.has_answers) continue;
    // If nobody knows how operations ended, too little may be left for a verdict.
    const bool is_lost = other->verdict == Verdict::unknown;
    const bool is_late =
        std::ranges::count(other->doubts, DoubtKind::limit_reached, &Doubt::kind) > 0;
    const bool is_of_ends =
        question.stated.has(Role::key)
            ? std::ranges::count(other->doubts, DoubtKind::ambiguous_input, &Doubt::kind) > 0
            : question.stated.unclear_ends.has_value();
    if (is_lost && !is_late && !(is_invalid && is_of_ends)) continue;
    const char* const all =
        question.stated.has(Role::key) ? "each is valid" : "the history is valid";
    return judgement.doubt_reading(
        fmt::format("{}, {}: {}{}", question.if_so,
                    is_lost      ? "there is no verdict"
                    : is_invalid ? all
                                 : "the history has a violation",
                    question.then, is_invalid ? " (" + judgement.report.reason + ")" : ""));
  }
}

// Checks whether reads and writes use two notations for the same value, such as b'5' and 5. A
// system may return one value that nobody wrote, but not in every read.
void check_notation(const History& history, RecordedJudgement& judgement) {
  constexpr std::size_t kSeveral = 3;
  const auto written = written_values(history);
  const auto is_written = [&](const Value& part) { return written.contains(part); };
  std::set<Value> answers;
  for (const Op& op : history) {
    if (!is_reported_result(op) || op.value.is_nothing()) continue;
    if (path_to_written(op.value, written) || std::ranges::any_of(op.value.items(), is_written))
      return;
    answers.insert(op.value);
  }
  if (written.empty() || answers.size() < kSeveral) return;
  judgement.doubt_reading(fmt::format(
      "no read returned anything that was written, such as {}: is a client's file missing, or is "
      "one value recorded in two forms? Record arguments and results in the same form ({})",
      answers.begin()->to_string(), judgement.report.reason));
}

// Makes the verdict unknown if one of the `readings`, in which values mean something else, gives
// the verdict `another`.
void check_meaning_of_values(const std::string& file, const RecordedHistory& history,
                             const HowToJudge& how, const std::vector<MakeReading>& readings,
                             Verdict another, RecordedJudgement& judgement) {
  for (const MakeReading make : readings) {
    std::optional<OtherReading> reading = make(history, judgement.model);
    if (!reading) continue;
    HowToJudge how_then = how;
    if (reading->model) how_then.model = reading->model;
    if (verdict_on(file, reading->history, how_then) != another) continue;
    const bool is_excuse = another == Verdict::valid;
    judgement.doubt_reading(
        fmt::format("{}, {}: {}{}", reading->if_so,
                    is_excuse ? "the history is valid" : "the history has a violation",
                    reading->then, is_excuse ? fmt::format(" ({})", judgement.report.reason) : ""));
    return;
  }
}

// A counter is judged by its totals alone, so a valid verdict says nothing if none came back.
void check_unread_counter(const History& history, RecordedJudgement& judgement) {
  const auto tells = [](const Op& op) {
    const bool has_answer = returns_values(op.f) ? !op.value.is_nothing() : op.value.is_list();
    return !op.is_nemesis() && op.type == OpType::ok && has_answer;
  };
  if (judgement.report.verdict != Verdict::valid || judgement.model != "counter" ||
      std::ranges::any_of(history, tells)) {
    return;
  }
  cast_doubt({DoubtKind::too_little_tested, "no read has a value, so nothing was judged"},
             judgement.report);
}

void check_guesses(const std::string& file, const RecordedHistory& history, HowToJudge how,
                   RecordedJudgement& judgement) {
  constexpr int kShares = 8;  // of the time limit, one for each other reading
  const auto is = [&](Verdict verdict) { return judgement.report.verdict == verdict; };
  const bool has_model = find_model(judgement.model) != nullptr;
  if (is(Verdict::invalid)) {
    check_meaning_of_values(file, history, how, excuses_of_any_model(), Verdict::valid, judgement);
  }
  ask_open_questions(file, history, how, judgement);
  if (!has_model) return;
  how.limits.time /= kShares;
  check_unread_counter(history.ops, judgement);
  if (is(Verdict::valid)) {
    check_meaning_of_values(file, history, how, {absence_as_failure}, Verdict::invalid, judgement);
  }
  if (!is(Verdict::invalid) || how.model) return;
  if (judgement.model != "counter" && judgement.model != "kv-append") {
    check_notation(history.ops, judgement);
  }
  if (is(Verdict::invalid)) {
    check_meaning_of_values(file, history, how, excuses(), Verdict::valid, judgement);
  }
}

}  // namespace

Result<RecordedHistory> read_again(const std::string& file, const HowToJudge& how) {
  std::error_code ignored;
  if (std::filesystem::is_fifo(file, ignored)) {
    throw UsageError(file + ": this pipe would have to be read twice; give it as standard input");
  }
  return read_history(file, {.independent = how.independent, .given = how.given});
}

RecordedJudgement judge_file(const std::string& file, RecordedHistory& history,
                             const HowToJudge& how) {
  const auto judge = [&](RecordedHistory& reading, const HowToJudge& how_then) {
    RecordedJudgement judgement = judge_but_cut_end(file, reading, how_then);
    check_guesses(file, reading, how_then, judgement);
    account_for_everything(file, reading, how_then, judgement);
    return judgement;
  };
  HowToJudge settled = how;
  if (!how.model && !how.level && is_of_versioned_puts(history)) settled.model = "versioned-kv";
  return judge_with_results(file, history, settled, judge);
}

}  // namespace faultline
