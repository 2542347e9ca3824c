// faultline analyze: judges a stored run again, as its test would have.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/cli/commands.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/restored_run.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/registry/template_target.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/search/engine/run_tally.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/progress.hpp"

namespace faultline::cli {
namespace {

struct AnalyzeOptions {
  std::optional<std::string> run;
  std::string results = kResultsRoot;
  bool json = false;
  ResultFileOptions files;
};

Judgement judge_again(const TestPlan& plan, const RunDirectory& run) {
  watch_signals();
  CheckProgress progress;
  auto history = require<UsageError>(read_history(run.file(kHistoryFile)));
  auto judgement = judge(plan, run, history, progress.watch());
  progress.clear();
  return require<UsageError>(std::move(judgement));
}

RunTally analyze(const AnalyzeOptions& options, const ResultFiles& files) {
  if (options.run && options.run->empty()) {
    refuse("analyze", "", "a run's directory, or its name below " + options.results);
  }
  const auto run = RunDirectory::open(options.results, options.run.value_or(""));
  if (!run) throw UsageError(run.error().message);
  const auto stored = run->read_json(kTestFile);
  if (!stored) throw UsageError(stored.error().message);
  const auto plan = plan_from_json(*stored);
  if (!plan) {
    throw UsageError(fmt::format("{}: {}", run->file(kTestFile).string(), plan.error().message));
  }
  // A target's folder comes first, since its check may have been changed.
  if (is_compose_file_name(plan->target) || !find_target(plan->target)) {
    use_stored_services(*plan, folder_with_bundle(*run));
  }
  const Judgement judgement = judge_again(*plan, *run);
  const Report& report = judgement.report;
  if (files.wanted()) {
    files.write({"", report.verdict, report.reason, {result_of(judgement, *plan, *run, 0)}});
  }
  if (options.json) {
    fmt::print("{}\n", dump_line(results_json(judgement, *plan, *run)));
  } else {
    fmt::print("{}: {}\n", run->path().string(), counted(judgement.events, "event"));
    print_judgement(judgement, *plan, *run);
    files.print_places();
  }
  if (!judgement.unsaved.empty()) {
    flush_output();
    fmt::print(stderr, "faultline: warning: {}\n", judgement.unsaved);
  }
  RunTally tally;
  tally.add(report.verdict, judgement.meets_requirements());
  return tally;
}

}  // namespace

void add_analyze_command(Command& program) {
  auto options = std::make_shared<AnalyzeOptions>();
  Command& command =
      program.add_command("analyze", "Judge a stored run again, from its recorded history");
  command.examples = {{"analyze", "judge the latest run again"},
                      {"analyze raft-register", "the latest run of that name"}};
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the results as JSON, on one line").group =
      kOutputOptions;
  add_verbose_option(command);
  options->files.add_to(command);
  command.run = [options] {
    const ResultFiles files("faultline analyze", options->files);
    return files.watch([&] { return analyze(*options, files); }).exit_code();
  };
}

}  // namespace faultline::cli
