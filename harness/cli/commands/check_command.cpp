// faultline check: judges histories that somebody else recorded.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <new>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "checkers/models/models.hpp"
#include "checkers/transactions/levels.hpp"
#include "harness/cli/check_output.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/model_option.hpp"
#include "harness/cli/reading_options.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/open_questions.hpp"
#include "harness/import/judgement/recorded_judgement.hpp"
#include "harness/import/judgement/transaction_judgement.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/results.hpp"
#include "harness/session/check_workloads.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/progress.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/evidence_file.hpp"

namespace faultline::cli {
namespace {

struct CheckOptions {
  // The names as they were typed.
  std::vector<std::string> files;
  std::optional<std::string> model;
  std::optional<std::string> initial;
  Promised promised;
  std::optional<std::string> settle;
  std::optional<std::string> negative_balances;
  std::optional<std::string> evidence;
  std::optional<std::string> html;
  bool independent = false;
  bool all_keys = false;
  bool json = false;
  bool details = false;
  std::string time_limit = "60";
  std::string memory_limit = "2048";
  ResultFileOptions result_files;
  ReadingOptions reading;
  Schema given;  // what `reading` means

  Limits limits;               // what the two limits mean
  std::string_view isolation;  // the level of transactions; empty: the strictest
  std::optional<WorkloadChecker> own_model;
};

void refuse_run_directory(const std::string& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(std::filesystem::path(file) / kTestFile, ignored)) return;
  throw UsageError(fmt::format("{}: it is the directory of a run; judge it with: {}", file,
                               own_command("analyze " + shell_word(file))));
}

// Returns a Watch that shows the progress of one check, until it is destroyed.
Watch watch_with_progress() {
  const auto progress = std::make_shared<CheckProgress>();
  Watch watch = progress->watch();
  watch.progress = [progress, show = watch.progress](double done) { show(done); };
  return watch;
}

Checked check_file(const std::string& file, const CheckOptions& options) {
  refuse_run_directory(file);
  keep_input(file);
  // A report shows the ops themselves.
  auto read = read_history(file, {.independent = options.independent,
                                  .given = options.given,
                                  .transactions = !options.html && !options.promised.workload});
  if (!read) throw UsageError(read.error().message);
  watch_signals();  // from here on the first ends the check in order
  const std::size_t events = read->events();
  auto functions = count_ends(*read);
  HowToJudge how{options.model,     options.initial,     options.limits, std::nullopt,
                 options.isolation, options.independent, options.given,  watch_with_progress};
  const WorkloadChoice choice(file, *read, options.promised, how);
  if (options.own_model) how.level = options.own_model;
  RecordedJudgement judgement = judge_file(file, *read, how);
  choice.cast_doubts(*read, how, judgement);
  const auto has_evidence = [](const Report& part) { return part.evidence.has_value(); };
  if (options.evidence && how.level && !options.own_model &&
      std::ranges::none_of(judgement.report.parts, has_evidence)) {
    throw UsageError(fmt::format("--evidence: it cannot be given with {}, which has no model",
                                 choice.options()));
  }
  std::string promise = how.level && !options.own_model
                            ? choice.options()
                            : "--model " + shell_word(std::string(judgement.model));
  if (!how.isolation.empty()) promise += fmt::format(" --consistency {}", how.isolation);
  return {std::move(judgement), std::move(*read), events, std::move(promise), std::move(functions)};
}

// Nothing but older evidence is overwritten.
void refuse_to_overwrite(const std::string& out) {
  std::error_code ignored;
  if (!std::filesystem::exists(out, ignored) || is_evidence(out)) return;
  throw UsageError(fmt::format(
      "--evidence {}: it exists and is not an evidence file; name another file", printable(out)));
}

// Its history is named as seen from the folder that it is in.
void save_evidence(const std::string& file, const CheckOptions& options, const Checked& checked) {
  namespace fs = std::filesystem;
  for (const Report& part : checked.report.parts) {
    if (!part.evidence) continue;
    const fs::path out(*options.evidence);
    std::error_code error;
    const fs::path history =
        fs::proximate(file, out.parent_path().empty() ? "." : out.parent_path(), error);
    Schema given = options.given;
    given.returned = checked.history.schema.returned;
    const auto written =
        write_evidence(out, {error ? file : history.string(), options.independent, checked.events,
                             checked.evidence_as_read.value_or(*part.evidence), part.checker,
                             checked.report.verdict, checked.report.reason, given});
    if (!written) throw SystemError(written.error().message);
  }
}

std::string check_again(const std::string& file, const CheckOptions& options,
                        const Checked& checked) {
  std::string command = own_command("check " + checked.promise);
  if (options.initial) command += " --initial " + shell_word(*options.initial);
  if (options.independent) command += " --independent";
  if (options.given != Schema()) command += " " + typed_options(options.given);
  return command + " " + shell_word(file);
}

void save_report(const std::string& file, const CheckOptions& options, const Checked& checked) {
  require(
      replace_file(*options.html, report_of({file, checked.history, checked.model, checked.report,
                                             check_again(file, options, checked)})));
}

void print_failure(const std::string& file, const CheckOptions& options, const char* what) {
  if (options.json) {
    fmt::print("{}\n", dump_line(Json{{"file", file}, {"error", what}}));
    flush_output();
  }
  fmt::print(stderr, "faultline: {}\n", printable(what));
}

RunResult as_result(const std::string& file, const CheckOptions& options, const Checked& checked) {
  RunResult result = faultline::result_of(file, checked.report);
  result.facts = {{"events", std::to_string(checked.events)},
                  {"format", std::string(checked.history.format)},
                  {"model", std::string(checked.model)}};
  const Schema& schema = checked.history.schema;
  if (!schema.is_plain()) result.facts.emplace_back("note", "read as: " + description_of(schema));
  for (const std::string& note : checked.history.notes) result.facts.emplace_back("note", note);
  result.repeat = check_again(file, options, checked);
  return result;
}

// Sums up the verdicts on all files: the worst one counts. A file that cannot be read decides the
// exit code unless another one is invalid; the others are judged all the same.
class Outcome {
 public:
  explicit Outcome(const CheckOptions& options) : options_(options) {}

  void judged(const std::string& file, const Checked& checked) {
    verdict_ = worst(verdict_, checked.report.verdict);
    results_.push_back(as_result(file, options_, checked));
  }
  void not_judged(const std::string& file, const char* why) {
    verdict_ = worst(verdict_, Verdict::unknown);
    RunResult& result = results_.emplace_back();
    result.name = file;
    result.reason = why;
    print_failure(file, options_, why);
  }
  void bad_input(const std::string& file, const char* why) {
    not_judged(file, why);
    bad_input_ = true;
  }
  int exit_code() const {
    if (bad_input_ && verdict_ != Verdict::invalid) return kExitUsage;
    return faultline::exit_code(verdict_);
  }
  // Returns the results for the files that the user asked for. The reason is that of the first file
  // with the worst verdict.
  Results results() const {
    const auto decisive = std::ranges::find(results_, verdict_, &RunResult::verdict);
    const std::string reason = decisive == results_.end() ? "" : decisive->reason;
    const bool alone = results_.size() == 1 || reason.empty();
    return {"", verdict_, alone ? reason : decisive->name + ": " + reason, results_};
  }

 private:
  const CheckOptions& options_;
  Verdict verdict_ = Verdict::valid;
  bool bad_input_ = false;
  std::vector<RunResult> results_;
};

void check_one(const std::string& file, const CheckOptions& options, Outcome& outcome) {
  try {
    const Checked checked = check_file(file, options);
    if (options.evidence) save_evidence(file, options, checked);
    if (options.html) save_report(file, options, checked);
    outcome.judged(file, checked);
    if (options.json) {
      print_json(file, checked);
    } else {
      print_text(printable(file), checked, options.files.size() == 1, options.details);
      if (options.html) fmt::print("  report   {}\n", printable(*options.html));
    }
  } catch (const UsageError& e) {
    outcome.bad_input(file, e.what());
  } catch (const std::bad_alloc&) {
    outcome.not_judged(file, (file + ": out of memory, so there is no verdict").c_str());
  }
  flush_output();
}

int check_all(const CheckOptions& options, const ResultFiles& files) {
  Outcome outcome(options);
  for (const std::string& file : options.files) {
    // Files that were not looked at may be invalid.
    if (interrupted()) {
      outcome.not_judged(file, (file + ": interrupted before it was judged").c_str());
    } else {
      check_one(file, options, outcome);
    }
  }
  if (files.wanted()) files.write(outcome.results());
  if (!options.json) files.print_places();
  return outcome.exit_code();
}

// A weaker consistency level replaces the model, so both cannot be given.
void settle_level(CheckOptions& options) {
  Promised& promised = options.promised;
  // The output calls the checker of a workload a model, too.
  const bool is_model = options.model && (find_model(*options.model) != nullptr ||
                                          is_transaction_model(*options.model));
  if (options.model && !is_model && !promised.workload && is_workload(*options.model)) {
    promised.workload = std::exchange(options.model, std::nullopt);
  }
  require_known(promised);
  if (options.settle) {
    promised.settle = *options.settle == "0" ? 0 : parse_seconds("--settle", *options.settle);
  }
  if (const auto& word = options.negative_balances) {
    if (word != "allowed" && word != "forbidden")
      refuse("--negative-balances", *word, "allowed or forbidden");
    promised.may_be_negative = word == "allowed";
  }
  if (options.model && promised.workload) {
    throw UsageError("--model: it cannot be given with --workload, which has its own checker");
  }
  if (promised.consistency == TestPlan().consistency) return;
  if (const auto* level = transactions::find_level(promised.consistency)) {
    options.isolation = level->name;
  } else if (options.model) {
    throw UsageError(
        fmt::format("--model: it cannot be given with --consistency {}, which has no model",
                    promised.consistency));
  }
}

// Refuses what is wrong whatever the files are.
void settle(CheckOptions& options) {
  constexpr std::uint64_t kMostMib = 1 << 20;
  if (options.files.empty()) throw UsageError("check needs at least one history file");
  options.given = options.reading.given();
  options.files = histories_named(options.files, options.given);
  settle_level(options);
  if (options.evidence && options.files.size() > 1) {
    throw UsageError("--evidence writes one file, so it needs exactly one history");
  }
  if (options.evidence) refuse_to_overwrite(*options.evidence);
  if (options.html && options.files.size() > 1) {
    throw UsageError("--html writes one file, so it needs exactly one history");
  }
  if (options.html) require_place_of_report(*options.html);
  if (options.initial && options.initial->empty()) {
    refuse("--initial", "", "the first state of the model, such as nil or 0");
  }
  options.limits.time = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::nanoseconds(parse_seconds("--time-limit", options.time_limit, kMillisecond)));
  options.limits.memory_bytes = parse_whole("--memory-limit", options.memory_limit, 1, kMostMib)
                                << 20;
  options.limits.stop_at_violation = !options.all_keys;
  if (options.model == "versioned-kv") options.given.operations = Operations::versioned;
  if (!options.model || find_model(*options.model) != nullptr ||
      is_transaction_model(*options.model))
    return;
  options.given.operations = Operations::literal;
  options.own_model = checker_of_program(
      *options.model, options.initial,
      {.limits = options.limits,
       .has_independent_keys = options.independent || options.given.keys == Keys::in_values,
       .keeps_answers = options.evidence || options.html});
}

}  // namespace

void add_check_command(Command& program) {
  auto options = std::make_shared<CheckOptions>();
  Command& command =
      program.add_command("check", "Judge whether recorded histories are consistent");
  command.examples = {
      {"check history.edn", "judge a history recorded by Jepsen"},
      {"check --model kv --html report.html operations.jsonl", "choose the model, write a report"}};
  command.add_value("files", options->files, "FILE",
                    "histories to judge; their format is detected");
  command.add_value("--model", options->model, "NAME",
                    "the model to check against: one of `list models`, or your own program "
                    "(default: chosen by the functions in the history)");
  command.add_value("--workload", options->promised.workload, "NAME",
                    "check the history with this workload's checker; see: list workloads");
  command.add_value("--initial", options->initial, "STATE",
                    "initial state of the object, or the total of a bank (default: the model's)");
  command.add_value(
      "--consistency", options->promised.consistency, "LEVEL",
      "the consistency level for transactions, registers, sets or counters; see: list consistency");
  command.add_value(
      "--settle", options->settle, "SECONDS",
      "time that eventually consistent replicas have to agree (default: the workload's, 5 or 10)");
  command.add_value("--negative-balances", options->negative_balances, "WORD",
                    "whether a bank's balances may be negative: allowed or forbidden");
  command.add_value("--evidence", options->evidence, "OUT",
                    "write the evidence for the verdict, for faultline verify");
  command.add_value("--html", options->html, "OUT",
                    "write an HTML report with the counterexample, the history and latencies");
  command.add_flag("--independent", options->independent,
                   "values are [key value] pairs of independent keys");
  command.add_flag("--all-keys", options->all_keys, "judge every key, even after a violation");
  command.add_value("--time-limit", options->time_limit, "SECONDS", "time limit for each file");
  command.add_value("--memory-limit", options->memory_limit, "MIB", "memory limit for each file");
  command.add_flag(
      "--details", options->details,
      "show more of a violation: the operations around it, and the longest linearization");
  command.add_flag("--json", options->json, "print one line of JSON per file").group =
      kOutputOptions;
  options->reading.add_to(command);
  options->result_files.add_to(command);
  command.common = {"--model",    "--workload",    "--initial",  "--consistency", "--html",
                    "--evidence", "--independent", "--all-keys", "--time-limit",  "--json"};
  command.run = [options] {
    const ResultFiles files("faultline check", options->result_files);
    return files.watch([&] {
      settle(*options);
      return check_all(*options, files);
    });
  };
}

}  // namespace faultline::cli
