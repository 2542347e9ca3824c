// faultline run: runs a command, such as a project's own tests, in virtual time.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>

#include "harness/cli/code_coverage.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/run/seed_groups.hpp"
#include "harness/cli/run/users_command.hpp"
#include "harness/cli/series_options.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/environments/images/digest.hpp"
#include "harness/environments/virtual/command/command_streams.hpp"
#include "harness/environments/virtual/loading/image.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/recordings/version.hpp"
#include "harness/search/sources/command_seeds.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline::cli {
namespace {

constexpr std::uint64_t kMaxSeeds = 10'000'000;

struct CommandOptions {
  TestedCommand given;
  std::optional<std::string> seed;
  SeriesOptions series;
  std::optional<std::string> jobs;
  std::optional<std::string> time_limit;
  std::optional<std::string> results;
  ResultFileOptions files;
  CoverageOptions coverage;
  bool has_no_holds = false;
  bool fails_fast = false;
  bool json = false;
};

// Tests may run in a folder that cannot be written, such as Go's cache of modules.
TestedCommand with_results(const CommandOptions& options) {
  TestedCommand command = options.given;
  command.results =
      options.results.value_or(::access(".", W_OK) == 0 ? std::string(kResultsRoot)
                                                        : (user_cache() / kResultsRoot).string());
  return command;
}

// CTest and nextest also list the tests through their launcher, and parse what that prints. With a
// summary of seeds in its place they would find no test. These are the options of GoogleTest,
// Catch2, doctest, Boost.Test, Go, pytest and Rust.
bool only_lists_tests(const std::vector<std::string>& argv) {
  constexpr std::array kOptions{"--gtest_list_tests",
                                "--list-tests",
                                "--list-test-names-only",
                                "--list-reporters",
                                "--list-test-cases",
                                "--list-test-suites",
                                "--list_content",
                                "-test.list",
                                "--list-tags",
                                "--collect-only",
                                "--co"};
  const auto has = [&argv](std::string_view option) {
    return std::ranges::any_of(
        argv, [option](std::string_view word) { return word.substr(0, word.find('=')) == option; });
  };
  const bool is_of_cargo =
      has("terse") || std::filesystem::path(argv.front()).parent_path().filename() == "deps";
  return std::ranges::any_of(kOptions, has) || (has("--list") && is_of_cargo);
}

// A command that has not ended gets the exit code of an unknown verdict.
CommandEnd end_of_command(const TrialOutcome& outcome) {
  for (const Op& op : outcome.history) {
    if (const std::optional<CommandEnd> end = CommandEnd::of(op)) return *end;
  }
  return {CommandEnd::kExit, exit_code(Verdict::unknown)};
}

// This is the same for all seeds, whose workers inherit it.
void prepare_for_workers() {
  (void)build_of_program();
  (void)images::digest_of("");  // OpenSSL sets itself up.
  virtual_time::search_code_ahead();
}

class CommandRuns {
 public:
  explicit CommandRuns(const CommandOptions& options)
      : options_(options),
        seeds_(options.series.read(options.seed.has_value(), kMaxSeeds)),
        first_seed_(parse_seed(options.seed.value_or("1"))),
        time_limit_(options.time_limit
                        ? std::optional(parse_seconds("--time-limit", *options.time_limit))
                        : std::nullopt),
        command_(with_results(options)) {}

  // A list is no test, so nothing is stored. Catch2 2 exits with the number of its tests.
  int list_tests(const ResultFiles& files) {
    files.write({"", Verdict::unknown, "the command only lists its tests", {}});
    const std::optional<FinishedTrial> run = run_with_our_streams();
    return run ? end_of_command(run->outcome).status : 128 + SIGINT;
  }

  // Our own lines go to standard error, and only if the command has failed.
  int run_once(const ResultFiles& files) {
    std::optional<FinishedTrial> ended = run_with_our_streams();
    if (!ended) return 128 + SIGINT;
    FinishedTrial& run = *ended;
    const CommandEnd end = end_of_command(run.outcome);
    if (!run.outcome.passes()) {
      command_.keep(run);
      fmt::print(stderr, "faultline: seed {}: {}\n{}{}", first_seed_, run.outcome.report().reason,
                 end.how != CommandEnd::kExit ? end.text : "", next_steps_of(run));
    }
    const bool has_hidden_failure = end.status == 0 && run.outcome.verdict() == Verdict::invalid;
    SeedGroups groups;
    groups.add(std::move(run));
    files.write(groups.results());
    return has_hidden_failure ? exit_code(Verdict::invalid) : end.status;
  }

  int run_seeds(const ResultFiles& files) {
    SeedGroups groups;
    LiveLine progress;
    RunnerOptions wanted = runner_options();
    wanted.tick = [&] {
      progress.show([&] {
        return fmt::format("{} of {} failed after {:.0f} s", groups.tally().invalid,
                           counted(groups.tally().runs(), "seed"), progress.seconds());
      });
    };
    prepare_for_workers();
    Runner runner(wanted);
    std::string no_tests;  // The command's warning that it has none is passed on.
    CommandSeeds source(source_options(seeds_), [&](FinishedTrial run) {
      if (run.outcome.passes()) no_tests = end_of_command(run.outcome).text;
      groups.add(std::move(run));
      return groups.tally().invalid == 0 || !options_.fails_fast;
    });
    search(runner, source, options_.fails_fast ? Outcomes::in_order : Outcomes::as_they_end);
    progress.clear();
    if (has_seen_signal()) {
      fmt::print(stderr, "faultline: the search was interrupted\n");
      groups.interrupt();
    }
    fmt::print(stderr, "{}", groups.notes());
    if (!no_tests.empty()) fmt::print(stderr, "{}\n", no_tests);
    for (FinishedTrial* const example : groups.examples()) command_.keep(*example);
    options_.json ? groups.print_json() : groups.print();
    runner.require_space(groups.tally().verdict());
    files.write(groups.results());
    return groups.tally().exit_code();
  }

 private:
  // Returns nullopt if a signal has ended the run.
  std::optional<FinishedTrial> run_with_our_streams() const {
    virtual_time::pass_streams_through();
    hide_progress();
    std::optional<FinishedTrial> ended;
    CommandSeeds source(source_options({seeds_.listed}), [&ended](FinishedTrial run) {
      ended = std::move(run);
      return false;
    });
    Runner runner({});
    search(runner, source, Outcomes::as_they_end);
    return ended;
  }

  CommandSeeds::Options source_options(const SeedsToTry& seeds) const {
    return {command_.command(),     seeds,          first_seed_, time_limit_,
            !options_.has_no_holds, scratch_.path()};
  }

  RunnerOptions runner_options() const {
    constexpr std::uint64_t kMaxJobs = 1000;
    RunnerOptions wanted{.jobs = usable_cores()};
    if (options_.jobs) wanted.jobs = parse_whole("--jobs", *options_.jobs, 1, kMaxJobs);
    if (seeds_.time)
      wanted.end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(*seeds_.time);
    return wanted;
  }

  const CommandOptions& options_;
  const SeedsToTry seeds_;
  const std::uint64_t first_seed_;
  const std::optional<Duration> time_limit_;
  const UsersCommand command_;
  const ScratchFolder scratch_{"seeds"};  // Only the runs that are kept touch the user's folder.
};

int run_users_command(const CommandOptions& options) {
  const ResultFiles files("faultline run", options.files);
  return files.watch([&] {
    if (options.fails_fast && options.series.keep_going)
      throw UsageError("--fail-fast: it cannot be given with --keep-going");
    CommandRuns runs(options);
    watch_signals();
    if (only_lists_tests(options.given.argv)) return runs.list_tests(files);
    const CodeCoverage coverage(options.coverage);
    const bool has_seeds = options.series.is_given() || options.json;
    const int status = has_seeds ? runs.run_seeds(files) : runs.run_once(files);
    coverage.conclude(files, has_seeds && !options.json ? stdout : stderr);
    return status;
  });
}

}  // namespace

void add_run_command(Command& program) {
  auto options = std::make_shared<CommandOptions>();
  Command& command =
      program.add_command("run", "Run a command, such as your own tests, in virtual time");
  command.examples = {{"run -- sleep 3600", "waiting takes no real time"},
                      {"run --seeds 1-100 -- pytest", "look for tests that depend on timing"}};
  command.footer =
      "Exit codes: that of the command, 124 if it hangs, or 1 if only a sanitizer reports an "
      "error.\n"
      "With several seeds or --json: 0 all seeds passed, 1 some failed, 2 unknown.\n"
      "Always: 254 bad usage, 255 internal error.";
  command
      .add_value("command", options->given.argv, "WORD", "the program and its arguments, after --")
      .required = true;
  command.add_value("--seed", options->seed, "N",
                    "the first seed, or random; seed 1 delays nothing (default: 1)");
  options->series.add_to(command, "try all seeds, and group their failures (the default here)");
  command.add_flag("--fail-fast", options->fails_fast, "stop at the first seed that fails");
  command.add_value("--jobs", options->jobs, "N",
                    "seeds at a time (default: one per core); with --share it is always one");
  command.add_value("--time-limit", options->time_limit, "TIME",
                    "a command fails if it takes more virtual time (default: 6h; once seeds have "
                    "passed, 20 times the longest of them, but at least 11m)");
  command.add_value("--share", options->given.shared, "DIR",
                    "the command changes your real files in this folder, such as reports");
  command.add_value("--reports", options->given.reports, "FILE",
                    "a file or folder with JUnit XML that names the command's failed tests");
  command
      .add_value("--results", options->results, "DIR",
                 "where failed runs are stored (default: results)")
      .group = kOutputOptions;
  command
      .add_flag("--json", options->json, "print a summary as JSON instead of the command's output")
      .group = kOutputOptions;
  command.add_flag("--no-holds", options->has_no_holds,
                   "hold and switch no threads, so that the code gets no breakpoints");
  options->files.add_to(command);
  options->coverage.add_to(command);
  command.run = [options] { return run_users_command(*options); };
}

}  // namespace faultline::cli
