// faultline shrink: makes a short test of a stored run that has failed.
#include <memory>

#include "harness/cli/commands.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/cli/shrink/shrink_job.hpp"
#include "harness/plan/flag_values.hpp"

namespace faultline::cli {
namespace {

struct ShrinkFlags {
  ShrinkOptions options;
  std::optional<std::string> run;
  std::optional<std::string> jobs;
  std::string time_limit = "600";
};

Verdict shrink_named_run(ShrinkFlags flags) {
  ShrinkOptions& options = flags.options;
  options.limit = parse_seconds("--for", flags.time_limit);
  if (flags.jobs) options.jobs = SearchOptions{.jobs = flags.jobs}.jobs_or(1);
  return shrink_run(open_recorded("shrink", options.results, flags.run), options);
}

}  // namespace

void add_shrink_command(Command& program) {
  auto flags = std::make_shared<ShrinkFlags>();
  ShrinkOptions* const options = &flags->options;
  Command& command = program.add_command(
      "shrink", "Reduce a failing run to a short test, with the fewest steps that still fail");
  command.examples = {{"shrink", "shrink the latest run"},
                      {"shrink --for 60 --output bug.jsonl", "for a minute, into a file"}};
  command.add_value("run", flags->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value(
      "--output", options->output, "FILE",
      "the schedule to write (default: schedule.jsonl in the directory of the smallest run)");
  command.add_value("--test", options->test, "FILE",
                    "the regression test to write; a scenario if the name ends in .yaml (default: "
                    "regression.yaml or regression.jsonl in that directory)");
  command.add_value(
      "--attempts", options->attempts, "N",
      "how often to try each smaller schedule: in virtual time with other seeds, else with the "
      "same (default: 20; with --env virtual 4)");
  command.add_value("--for", flags->time_limit, "TIME",
                    "stop after this time, with the smallest test found so far");
  command.add_value("--jobs", flags->jobs, "N",
                    "runs at a time (default: one per core with --env virtual, else one)");
  options->checkpoints.add_to(command);
  add_images_option(command);
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  add_verbose_option(command);
  command.add_former_name("--time-limit", "--for");
  command.run = [flags] { return faultline::exit_code(shrink_named_run(*flags)); };
}

}  // namespace faultline::cli
