// faultline explain: finds out by experiments why a stored run failed.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/cli/checkpoint_options.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/explain_output.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/search/explain/explain.hpp"
#include "harness/session/installed_before.hpp"
#include "harness/session/run_check.hpp"

namespace faultline::cli {
namespace {

struct ExplainOptions {
  std::optional<std::string> run;
  std::optional<std::string> time_limit;
  std::optional<std::string> jobs;
  std::string results = kResultsRoot;
  CheckpointOptions checkpoints;
  bool json = false;
};

// Throws UsageError if the run was in real time, or is not invalid.
FailedRun open_to_explain(const ExplainOptions& options) {
  RecordedRun recorded = open_recorded("explain", options.results, options.run);
  const std::string path = recorded.run.path().string();
  if (!recorded.plan.is_in_virtual_time()) {
    throw UsageError(
        fmt::format("{}: experiments need a run that repeats exactly, and this one was in real "
                    "time (--env {}); "
                    "find the failure with --env virtual, or make it smaller with shrink",
                    path, recorded.plan.environment));
  }
  restore_secrets(recorded);
  require_target(recorded);
  History history = history_of(recorded).ops;
  Report report =
      require<UsageError>(check_run(recorded.plan, history, &recorded.run, Watch())).report;
  if (report.verdict != Verdict::invalid || history.empty()) {
    throw UsageError(
        fmt::format("{}: expected a run that is invalid; it is {}, so there is nothing to explain",
                    path, to_string(report.verdict)));
  }
  SameFailure failure = SameFailure::of(report);
  return {std::move(recorded), std::move(history), std::move(report), std::move(failure)};
}

void print_story_and_places(const Explanation& explanation, const RunDirectory& run) {
  fmt::print("{}\n", stored_story(run.path()));
  fmt::print("  report   {}\n", run.file(kReportFile).string());
  if (const auto& passing = explanation.passing) {
    fmt::print("  passing  {}\n  repeat   {}\n", passing->directory, passing->command);
  }
}

void explain_stored_run(const ExplainOptions& options) {
  constexpr std::uint64_t kMaxJobs = 256;
  auto begin = std::chrono::steady_clock::now();
  explain::Budget budget;
  budget.jobs = options.jobs ? parse_whole("--jobs", *options.jobs, 1, kMaxJobs)
                             : std::min<std::size_t>(usable_cores(), 4);
  budget.checkpoint_bytes = options.checkpoints.max_bytes();
  Duration limit = options.time_limit ? parse_seconds("--for", *options.time_limit) : 0;
  const FailedRun failed = open_to_explain(options);
  const RunDirectory& run = failed.recorded.run;
  if (limit == 0) {
    limit = (traits_of(failed.recorded.plan.environment).runs_programs ? 180 : 30) * kSecond;
  }
  const auto opened = std::chrono::steady_clock::now();
  installed_before(failed.recorded.plan);
  begin += std::chrono::steady_clock::now() - opened;
  budget.end = begin + std::chrono::nanoseconds(limit);
  watch_signals();
  if (!options.json) fmt::print("explaining {}\n", run.path().string());
  flush_output();

  LiveLine progress;
  const auto show = [&](std::string_view what, std::int64_t runs) {
    progress.show([&] {
      return fmt::format("explaining: {:.0f} of {:.0f} s, {}; now: {}", progress.seconds(),
                         to_seconds(limit), counted(static_cast<std::size_t>(runs), "run"), what);
    });
  };
  const Explanation explanation = explain::explain_run(failed, budget, show);
  progress.clear();
  forget_interruption();
  if (options.json) {
    Json json = to_json(explanation);
    json["run"] = run.path().string();
    fmt::print("{}\n", json.dump(-1, ' ', false, Json::error_handler_t::replace));
  } else {
    fmt::print("{} in {:.1f} s\n\n{}\n", counted(static_cast<std::size_t>(explanation.runs), "run"),
               progress.seconds(), explanation_text(explanation));
  }
  flush_output();
  write_report(failed.recorded, failed.history);
  if (!options.json) print_story_and_places(explanation, run);
}

}  // namespace

void add_explain_command(Command& program) {
  auto options = std::make_shared<ExplainOptions>();
  Command& command = program.add_command(
      "explain", "Find out by experiments when and why a run failed (sim, virtual)");
  command.examples = {{"explain", "explain the latest run"},
                      {"explain --for 10m", "give a slow system more time"}};
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value("--for", options->time_limit, "TIME",
                    "stop after this time, with what is known so far (default: 30; "
                    "with --env virtual 180)");
  command.add_value("--jobs", options->jobs, "N",
                    "experiments at a time (default: one for each processor, at most 4)");
  options->checkpoints.add_to(command);
  add_images_option(command);
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  command.add_former_name("--time-limit", "--for");
  command.run = [options] {
    explain_stored_run(*options);
    return 0;
  };
}

}  // namespace faultline::cli
