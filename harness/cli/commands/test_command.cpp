// faultline test: runs a test, or several with seeds in a row, and judges each.
#include <fmt/format.h>

#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/schedule_folder.hpp"
#include "harness/cli/test_runs.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/checked_known_bugs.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/engine/run_tally.hpp"

namespace faultline::cli {
namespace {

constexpr std::uint64_t kMostRuns = 1'000'000;

void check_room_for_seeds(const SeedsToTry& seeds, const ScheduledTest& test) {
  const std::uint64_t more = seeds.count * static_cast<std::uint64_t>(test.runs) - 1;
  if (!seeds.listed && test.plan.seed > UINT64_MAX - more) {
    refuse("--seed", std::to_string(test.plan.seed),
           fmt::format("a seed that leaves room for {} more", more));
  }
}

// Puts a single test into the option that runs its kind. Several stay where they are.
void sort_tests(TestOptions& options) {
  if (options.scenario && (options.schedule || options.schedules))
    throw UsageError("--scenario: it cannot be given with --schedule or --schedules");
  if (options.schedule && options.schedules)
    throw UsageError("--schedules: it cannot be given with --schedule");
  if (!options.tests.empty() && (options.scenario || options.schedule || options.schedules)) {
    throw UsageError(fmt::format("{}: name all tests without --scenario, --schedule or --schedules",
                                 printable(options.tests.front())));
  }
  for (std::string& test : options.tests) test = test_file_of(test);
  if (options.tests.size() == 1) {
    std::error_code ignored;
    const std::string test = std::exchange(options.tests, {}).front();
    const bool is_folder = test != "all" && std::filesystem::is_directory(test, ignored);
    (is_folder ? options.schedules : options.scenario) = test;
  }
  if (options.schedule ? has_yaml_name(*options.schedule)
                       : options.scenario && has_schedule_name(*options.scenario))
    std::swap(options.schedule, options.scenario);
}

void refuse_plan_flags(const TestOptions& options, std::string_view with) {
  for (const Option* flag : options.plan_flags) {
    if (flag->count == 0 || flag->name == "--images" || flag->name == "--versions") continue;
    throw UsageError(
        fmt::format("{}: with {} the plan comes from the file: change it there", flag->name, with));
  }
}

// A schedule brings its plan along; without one all but the plan is random.
// The options of a scenario's file are added to `options`.
ScheduledTest wanted(TestOptions& options) {
  if (options.scenario) {
    const ScenarioTest opened = open_scenario(*options.scenario, options.request);
    options.request = options.series.is_given() ? opened.request : for_single_run(opened.request);
    return opened.test;
  }
  if (!options.schedule) {
    if (!options.series.is_given()) options.request = for_single_run(options.request);
    ScheduledTest from_flags{plan_for(options.request), {}};
    from_flags.random = true;
    check_names(from_flags.plan);
    refuse_idle_options(options.request, from_flags.plan);
    // Options that do not fit together are reported before anything is printed or stored.
    require<UsageError>(assemble(from_flags.plan));
    return from_flags;
  }
  refuse_plan_flags(options, "--schedule");
  const Source file = require<UsageError>(Source::open(*options.schedule));
  return require<UsageError>(read_schedule(file, options.request.values.versions));
}

bool names_several_tests(const TestOptions& options) {
  std::error_code ignored;
  return !options.tests.empty() || options.schedules || options.scenario == "all" ||
         (options.scenario && std::filesystem::is_directory(*options.scenario, ignored));
}

RunTally test_several(const TestOptions& options, const SeedsToTry& seeds,
                      const ResultFiles& files) {
  std::vector<std::string> names = options.tests;
  if (names.empty()) names = {options.schedules ? *options.schedules : *options.scenario};
  const char* const with = options.schedules ? "--schedules" : "a schedule";
  return test_schedules({.names = std::move(names),
                         .is_of_scenarios = options.scenario.has_value(),
                         .request = options.request,
                         .refuse_plan_flags = [&] { refuse_plan_flags(options, with); },
                         .seeds = seeds,
                         .keep_going = options.series.keep_going,
                         .keep_all = options.keep_all,
                         .json = options.json,
                         .results = options.results,
                         .known_failures = options.known_failures,
                         .runner = std::bind_front(runner_options, std::cref(options))},
                        files);
}

RunTally run_wanted(TestOptions& options, const ResultFiles& files) {
  sort_tests(options);
  Request& request = options.request = options.flags.request();
  const SeedsToTry seeds = options.series.read(request.has(&TestPlan::seed), kMostRuns);
  if (names_several_tests(options)) return test_several(options, seeds, files);
  if (seeds.listed && !options.schedule) request.set(&TestPlan::seed, seeds.listed->at(0));
  ScheduledTest test = wanted(options);
  if (seeds.listed) test.runs = 1;
  require<UsageError>(checked_known_bugs(test.plan.target));
  require_measurable(test.plan);
  check_room_for_seeds(seeds, test);
  return run_test(test, options, seeds, files);
}

RunTally test(TestOptions options) {
  const ResultFiles files("faultline test", options.files);
  try {
    return files.watch([&] {
      const CodeCoverage coverage(options.coverage);
      const RunTally tally = run_wanted(options, files);
      coverage.conclude(files, options.json ? stderr : stdout);
      return tally;
    });
  } catch (const EnvironmentLost& lost) {
    throw SystemError(lost.what());
  }
}

}  // namespace

void add_test_command(Command& program) {
  auto options = std::make_shared<TestOptions>();
  Command& command = program.add_command("test", "Test a system and judge what its clients saw");
  command.examples = {{"test --bug stale-read", "find a known bug in the built-in Raft"},
                      {"test all --target etcd", "play the catalogue of scenarios"},
                      {"test --seeds 1-20", "20 runs with random faults"}};
  command.common = {"--target", "--env",  "--set",   "--nodes", "--workload",   "--nemesis",
                    "--bug",    "--seed", "--seeds", "--for",   "--keep-going", "--junit"};
  options->flags.add_to(command);
  for (const Option& flag : command.options) options->plan_flags.push_back(&flag);
  command.add_value("tests", options->tests, "TEST",
                    "files or folders of tests, names from the catalogue of scenarios, or all of "
                    "it; without any, the seed chooses the faults");
  options->series.add_to(command, "go on after a seed has failed");
  command.add_value("--scenario", options->scenario, "FILE", "the same as naming the scenario");
  command.add_value("--schedule", options->schedule, "FILE", "the same as naming the schedule");
  command.add_value("--schedules", options->schedules, "DIR", "the same as naming the folder");
  options->search.add_to(command);
  command.add_flag("--keep-all", options->keep_all,
                   "store every valid run of a series, not only the newest (implied by --json)");
  command.add_value("--results", options->results, "DIR", "where runs are stored").group =
      kOutputOptions;
  command.add_flag("--json", options->json, "print one line of JSON per run").group =
      kOutputOptions;
  add_verbose_option(command);
  options->files.add_to(command);
  options->coverage.add_to(command);
  add_known_failures_option(options->known_failures, command);
  command.run = [options] { return test(*options).exit_code(); };
}

}  // namespace faultline::cli
