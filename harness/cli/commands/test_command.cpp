// faultline test: runs a test, or several with seeds in a row, and judges each.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/outcome.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/run_line.hpp"
#include "harness/cli/run_series.hpp"
#include "harness/cli/schedule_folder.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/cli/test_output.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/failures/checked_known_bugs.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/search/seeds/seed_search.hpp"
#include "harness/search/seeds/series.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::cli {
namespace {

struct TestOptions {
  PlanOptions plan;
  std::vector<const Option*> plan_flags;
  std::optional<std::string> schedule;   // a file
  std::optional<std::string> schedules;  // a folder of such files
  std::optional<std::string> scenario;   // a file, a folder, a name, or "all"
  std::string count = "1";
  SearchOptions search;
  bool keep_all = false;
  bool json = false;
  std::string results = kResultsRoot;
  ResultFileOptions files;
  std::optional<std::string> known_failures;
};

constexpr std::uint64_t kMostRuns = 1'000'000;

int parse_count(const TestOptions& options, const ScheduledTest& test) {
  const std::uint64_t count = parse_whole("--test-count", options.count, 1, kMostRuns);
  const std::uint64_t more = count * static_cast<std::uint64_t>(test.runs) - 1;
  if (test.plan.seed > UINT64_MAX - more) {
    refuse("--seed", std::to_string(test.plan.seed),
           fmt::format("a seed that leaves room for {} more", more));
  }
  return static_cast<int>(count);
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
  if (options.schedule && has_yaml_name(*options.schedule))
    std::swap(options.schedule, options.scenario);
  if (options.scenario) {
    const ScenarioTest opened = open_scenario(*options.scenario, options.plan);
    options.plan = opened.options;
    return opened.test;
  }
  if (!options.schedule) {
    ScheduledTest from_flags{options.plan.plan(), {}};
    from_flags.random = true;
    check_names(from_flags.plan);
    options.plan.refuse_idle_options(from_flags.plan);
    // Options that do not fit together are reported before anything is printed or stored.
    require<UsageError>(assemble(from_flags.plan));
    return from_flags;
  }
  refuse_plan_flags(options, "--schedule");
  const Source file = require<UsageError>(Source::open(*options.schedule));
  return require<UsageError>(read_schedule(file, options.plan.given_versions()));
}

// Each run keeps its own schedule, but only that of the first has the first seed.
std::string repeat(const ScheduledTest& wanted, const TestOptions& options,
                   const RunDirectory& run) {
  std::string arguments;
  if (options.schedule) {
    arguments = schedule_arguments(*options.schedule, options.plan.given_versions());
  } else {
    arguments = options.plan.arguments_from(wanted.plan) + options.search.arguments();
    arguments.erase(0, std::string_view("test ").size());
  }
  if (options.known_failures)
    arguments += " --known-failures " + shell_word(*options.known_failures);
  return test_command(arguments, run);
}

// In real time, runs that share cores would slow each other down, so the default is one job. A
// single job runs in this process, where it can show its progress.
RunnerOptions runner_options(const TestOptions& options, const std::vector<TestPlan>& tests,
                             std::size_t runs, bool is_virtual) {
  RunnerOptions runner = options.search.runner_options(tests, runs);
  runner.jobs = std::min(options.search.jobs_or(is_virtual ? usable_cores() : 1), runs);
  if (runner.jobs == 1) runner.jobs = 0;
  runner.patience_after_signal = std::chrono::seconds(10);
  if (runs > 1) runner.results = options.results;
  return runner;
}

// A schedule says itself what clients do and when faults strike.
bool is_drawn(const TestPlan& plan, const TestOptions& options) {
  return plan.swarm && !options.schedule;
}

// The heading of a swarm has them already.
void print_drawn_settings(const TestPlan& plan, const TestOptions& options) {
  if (plan.swarm || options.schedule) return;
  const std::vector<std::string> given = options.plan.with_given_settings(plan).settings;
  std::vector<std::string> drawn = plan.settings;
  std::erase_if(drawn, [&](const std::string& one) { return std::ranges::count(given, one) > 0; });
  if (!drawn.empty()) fmt::print("random, by the seed: {}\n", fmt::join(drawn, ", "));
}

RunResult result_of_all(const ScheduleRuns& runs) {
  RunResult result =
      result_of(runs.decisive.judgement, runs.plan, runs.decisive.run, runs.wall_seconds);
  if (runs.planned > 1) result.facts.emplace_back("runs", runs_text(runs));
  return result;
}

class TestRuns {
 public:
  TestRuns(const ScheduledTest& wanted, const TestOptions& options, int count,
           const ResultFiles& files)
      : wanted_(wanted),
        options_(options),
        files_(files),
        accepted_(options.known_failures),
        count_(count),
        series_(wanted.plan.seed, count),
        search_([this](std::uint64_t seed,
                       const auto& avoided) { return options_.plan.plan(seed, avoided); },
                {.seed_at = [this](std::size_t position) { return seed_at(position); },
                 .runs_per_start = options.search.block_size(),
                 .steers =
                     options.known_failures && !options.scenario && may_steer(options.plan.given()),
                 .wants_all_failures = options.known_failures.has_value()}),
        runner_(runner_with_progress()) {
    if (options.known_failures) wanted_.plan.fail_fast = false;  // a run may show several
  }

  Outcome run() {
    if (!options_.json && is_varied_series()) {
      fmt::print("{} ({}); options that are not given are random, by the seed\n",
                 wanted_.plan.target, wanted_.plan.environment);
    } else if (!options_.json) {
      print_heading(wanted_.plan, is_drawn(wanted_.plan, options_), count_ == 1,
                    !options_.schedule && draws_nemeses(wanted_.plan, options_.plan.given()));
      if (count_ == 1) print_drawn_settings(wanted_.plan, options_);
    }
    flush_output();  // before what is told meanwhile
    if (runner_.jobs() > 0) watch_signals();
    const bool keep_all = options_.keep_all || options_.json;  // each line of JSON names its run
    SeriesRunner(runner_, options_.results, keep_all)
        .run({static_cast<std::size_t>(count_), std::bind_front(&TestRuns::test_at, this),
              std::bind_front(&TestRuns::learn, this), std::bind_front(&TestRuns::see, this)});
    progress_.clear();
    if (!is_over_) series_.cut_short();
    if ((count_ > 1 || !last_ || (!is_over_ && options_.known_failures)) && !options_.json)
      print_summary();
    flush_output();
    if (!is_over_) runner_.require_space(series_.outcome().verdict);
    conclude();
    return series_.outcome();
  }

 private:
  bool is_varied_series() const {
    return count_ > 1 && !options_.schedule &&
           (wanted_.plan.walk > 0 || varies_dimensions(wanted_.plan, options_.plan.given()));
  }

  RunnerOptions runner_with_progress() {
    const auto runs = static_cast<std::size_t>(count_) * static_cast<std::size_t>(wanted_.runs);
    RunnerOptions runner = runner_options(
        options_, options_.schedule ? std::vector<TestPlan>() : std::vector{wanted_.plan}, runs,
        wanted_.plan.is_in_virtual_time());
    runner.tick = [this, runs] {
      progress_.show([&] {
        return fmt::format("{} of {} runs after {:.0f} s, {} at a time", runner_.cost().runs, runs,
                           progress_.seconds(), runner_.jobs());
      });
    };
    return runner;
  }

  std::uint64_t seed_at(std::size_t position) const {
    return wanted_.plan.seed + position * static_cast<std::uint64_t>(wanted_.runs);
  }

  std::optional<ScheduledTest> test_at(std::size_t position) {
    if (!search_.is_ready()) return std::nullopt;
    ScheduledTest test = wanted_;
    if (!options_.schedule) test.plan = search_.begin(position);
    test.plan.seed = seed_at(position);
    return test;
  }

  void learn(std::size_t position, const FinishedTrial& run) {
    progress_.clear();
    fmt::print(stderr, "{}", run.outcome.output);
    print_notes(runner_, search_);
    if (!options_.schedule) search_.end(position, run.trial.test.plan, run.outcome);
  }

  void print_summary() {
    if (const PointCoverage all = search_.points(); all.runs > 0) {
      fmt::print("\npoints: {}\n", all.summary());
    }
    print_steerings(search_.steerings());
    print_costs(runner_);
    series_.print_verdict();
    if (last_) series_.print_places(*last_, repeat(wanted_, options_, *last_));
  }

  // Returns whether the next run may follow.
  bool see(const ScheduleRuns& test) {
    const Judgement& judgement = test.decisive.judgement;
    const Verdict verdict = judgement.report.verdict;
    const RunFailures failures = failures_of(test.plan, judgement.report);
    const bool is_known =
        accepted_.accept(subject_of(test.plan.target, test.plan.workload), verdict, failures);
    const Outcome outcome{is_known ? Verdict::valid : verdict, judgement.meets_requirements()};
    series_.add(test.plan.seed, outcome, is_known);
    if (files_.wanted()) {
      runs_.push_back(result_of_all(test));
      runs_.back().is_known_failure = is_known;
    }
    if (options_.json) {
      fmt::print("{}\n", dump_line(results_json(judgement, test.plan, test.decisive.run)));
    } else {
      if (is_varied_series()) print_varied_run(test.plan);
      print_run(test, is_drawn(test.plan, options_), count_ == 1);
    }
    flush_output();
    accepted_.print_run(failures, options_.json ? stderr : stdout);
    last_ = test.decisive.run;
    if (!judgement.unsaved.empty()) throw SystemError(judgement.unsaved);
    whole_ += test.is_whole() && !(is_known && test.was_cut_short) ? 1 : 0;
    is_over_ = outcome.verdict == Verdict::invalid || whole_ == count_;
    return !is_over_;
  }

  void conclude() {
    // The reason of a single run says more than a summary.
    const bool alone = runs_.size() == 1 && runs_.front().verdict == series_.outcome().verdict;
    const std::string reason = alone ? runs_.front().reason : series_.reason();
    if (files_.wanted()) files_.write({"", series_.outcome().verdict, reason, std::move(runs_)});
    if (!options_.json) files_.print_places();
    accepted_.print_absent(options_.json ? stderr : stdout);
  }

  ScheduledTest wanted_;
  const TestOptions& options_;
  const ResultFiles& files_;
  AcceptedFailures accepted_;
  const int count_;
  RunSeries series_;
  SeedSearch search_;
  LiveLine progress_;
  Runner runner_;
  std::optional<RunDirectory> last_;
  int whole_ = 0;                // So many tests had all of their runs.
  bool is_over_ = false;         // No further run is needed.
  std::vector<RunResult> runs_;  // for the files
};

bool names_several_tests(const TestOptions& options) {
  std::error_code ignored;
  return options.schedules || options.scenario == "all" ||
         (options.scenario && std::filesystem::is_directory(*options.scenario, ignored));
}

Outcome test_folder(const TestOptions& options, const ResultFiles& files) {
  if (options.schedule) throw UsageError("--schedules: it cannot be given with --schedule");
  const auto count = static_cast<int>(parse_whole("--test-count", options.count, 1, kMostRuns));
  return test_schedules({.folder = options.schedules ? *options.schedules : *options.scenario,
                         .is_of_scenarios = options.scenario.has_value(),
                         .plan = options.plan,
                         .refuse_plan_flags = [&] { refuse_plan_flags(options, "--schedules"); },
                         .count = count,
                         .keep_all = options.keep_all,
                         .json = options.json,
                         .results = options.results,
                         .known_failures = options.known_failures,
                         .runner = std::bind_front(runner_options, std::cref(options))},
                        files);
}

Outcome test(TestOptions options) {
  const ResultFiles files("faultline test", options.files);
  try {
    return files.watch([&] {
      if (options.scenario && (options.schedule || options.schedules))
        throw UsageError("--scenario: it cannot be given with --schedule or --schedules");
      if (names_several_tests(options)) return test_folder(options, files);
      const ScheduledTest test = wanted(options);
      require<UsageError>(checked_known_bugs(test.plan.target));
      const int count = parse_count(options, test);
      TestRuns runs(test, options, count, files);
      if (!traits_of(test.plan.environment).runs_programs) watch_signals();
      return runs.run();
    });
  } catch (const EnvironmentLost& lost) {
    throw SystemError(lost.what());
  }
}

// Makes --help begin with the dozen options that most people need.
void put_common_options_first(Command& command) {
  constexpr std::array<std::string_view, 12> kCommon = {
      "--target", "--workload", "--nemesis", "--bug",      "--seed",      "--time-limit",
      "--env",    "--set",      "--nodes",   "--scenario", "--schedules", "--test-count"};
  for (Option& option : command.options) {
    if (std::ranges::find(kCommon, std::string_view(option.name)) != kCommon.end()) {
      option.group = kMainOptions;
    } else if (std::string_view(option.group) == kMainOptions) {
      option.group = "Schedules and series of runs";
    }
  }
}

}  // namespace

void add_test_command(Command& program) {
  auto options = std::make_shared<TestOptions>();
  Command& command = program.add_command("test", "Test a system and judge what its clients saw");
  command.examples = {
      {"test --bug stale-read", "find a known bug in the built-in Raft"},
      {"test --target etcd --scenario all", "play the catalogue of scenarios"},
      {"test --test-count 20 --seed random", "20 runs, each with other faults and another load"},
      {"test --target etcd --nemesis kill,partition", "test a real system with chosen faults"}};
  add_plan_options(options->plan, command);
  for (const Option& flag : command.options) options->plan_flags.push_back(&flag);
  command.add_value("--scenario", options->scenario, "FILE",
                    "scenarios to play: a file, a folder, a name from the catalogue, or all for "
                    "the whole catalogue; see: list scenarios");
  command.add_value("--schedule", options->schedule, "FILE",
                    "run the test in this file, as written by shrink or by hand");
  command.add_value("--schedules", options->schedules, "DIR",
                    "run every test (*.jsonl, *.yaml) in this folder, as regression tests");
  command.add_value(
      "--test-count", options->count, "N",
      "number of runs, each with the next seed; stops at the first invalid one (to go on: "
      "campaign --keep-going)");
  options->search.add_to(command);
  command.add_flag("--keep-all", options->keep_all,
                   "store every valid run of a series, not only the newest (implied by --json)");
  command.add_value("--results", options->results, "DIR", "where runs are stored").group =
      kOutputOptions;
  command.add_flag("--json", options->json, "print one line of JSON per run").group =
      kOutputOptions;
  options->files.add_to(command);
  add_known_failures_option(options->known_failures, command);
  put_common_options_first(command);
  command.run = [options] { return test(*options).exit_code(); };
}

}  // namespace faultline::cli
