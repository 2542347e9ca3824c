// faultline shrink: finds the smallest schedule that still makes a stored run fail.
#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/cli/checkpoint_options.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/shrink_output.hpp"
#include "harness/cli/shrink_time.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/regression/regression_search.hpp"
#include "harness/search/shrink/shrink_calls.hpp"
#include "harness/search/shrink/shrink_search.hpp"
#include "harness/session/installed_before.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/single_run.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline::cli {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::string_view kRegressionFile = "regression.jsonl";  // in a run directory

struct ShrinkOptions {
  std::optional<std::string> run;
  std::optional<std::string> output;
  std::optional<std::string> test;
  std::optional<std::string> attempts;
  std::string time_limit = "600";
  std::string results = kResultsRoot;
  CheckpointOptions checkpoints;
  bool json = false;
};

// A run of real programs in virtual time takes so long that it is worth a process of its own.
RunnerOptions runner_options(const TestPlan& plan, SteadyClock::time_point end) {
  return {.jobs = traits_of(plan.environment).emulates_kernel ? usable_cores() : 0, .end = end};
}

[[noreturn]] void refuse_for_time(const RecordedRun& recorded) {
  throw UsageError(fmt::format(
      "{}: the time was up before any test had failed, so there is no schedule; raise --for",
      recorded.run.path().string()));
}

// Throws UsageError if the run is not invalid.
FailedRun open_failed(RecordedRun recorded, const ShrinkTime& time) {
  recorded.plan.requirements.clear();  // The few operations that remain could not meet them.
  History history = history_of(recorded).ops;
  watch_signals();
  const Watch watch{.should_stop = [&] { return SteadyClock::now() >= time.end_of_search(); }};
  Report report =
      require<UsageError>(check_run(recorded.plan, history, &recorded.run, watch)).report;
  if (watch.should_stop()) refuse_for_time(recorded);
  if (report.verdict != Verdict::invalid) {
    throw UsageError(
        fmt::format("{}: expected a run that is invalid; it is {}, so there is nothing to shrink",
                    recorded.run.path().string(), to_string(report.verdict)));
  }
  SameFailure failure = SameFailure::of(report);
  std::string steps = recorded.plan.scenario.text();
  if (failure.name.kind != run_kind::kUnmetExpectation) {
    recorded.plan.scenario = {};
    recorded.plan.scenario_name.clear();
  }
  return {std::move(recorded), std::move(history), std::move(report), std::move(failure),
          std::move(steps)};
}

std::string reason_of(const SameFailure& failure, const StoredRun& last) {
  const FoundFailure found = failure.find_in(last.judgement.report);
  return fmt::format("{}: {}", failure.name.check,
                     found ? found.finding().reason : "the last run did not have the failure");
}

void write_file(const std::string& path, const std::string& text) {
  AtomicFile file = require(AtomicFile::create(path, AtomicFile::Existing::replace));
  require(file.write(text));
  require(file.commit());
}

// Runs the result from its start, to be kept. Throws UsageError if what fails in virtual time does
// not fail again: there is no use in a schedule of that.
StoredRun run_once_more(const FailedRun& failed, const ShrinkOptions& options, int most_runs,
                        const ScheduledTest& test, const ShrinkTime& time) {
  const RecordedRun& recorded = failed.recorded;
  const SameFailure& failure = failed.failure;
  Runner runner({.end = time.end_of_last_run()});
  const Trial trial{.test = test, .keep = Trial::Keep::all, .results = options.results};
  StoredRun last = runner.run_one(trial).stored();
  // A smaller test may fail less often than the recorded run did.
  constexpr int kPatience = 10;
  const int attempts = most_runs == 1 ? 1 : std::max(most_runs, kPatience);
  for (int i = 1; i < attempts && !failure.is_in(last.judgement.report); ++i) {
    if (runner.is_stopped()) break;
    last = runner.run_one(trial).stored();
  }
  if (!failure.is_in(last.judgement.report) && most_runs == 1 && !runner.is_stopped()) {
    throw UsageError(fmt::format(
        "{}: the smallest test ({}) does not fail when it is run once more, so there is no "
        "schedule: the programs do not behave the same in every run, or the time was up before a "
        "smaller test had failed; that run is in {}",
        recorded.run.path().string(), extent_text(extent_of(test)), last.run.path().string()));
  }
  return last;
}

// Every test is written as a schedule's file, which holds a scenario in its plan. A scenario is
// also written in its own form.
ShrinkEnd::Test write_regression_test(const ShrinkOptions& options, const ShrinkEnd& end,
                                      const StoredRun& last, const RegressionTest& found) {
  const std::vector<std::string> comments{
      fmt::format("A regression test that faultline shrink made of {}.", printable(end.recorded)),
      printable(reason_of(end.failure, last)),
      found.tried == 0 ? "It repeats one run, so a change of the program may hide the bug."
                       : fmt::format("With that bug it failed with {} of {} other seeds.",
                                     found.failed, found.tried)};
  const auto store = [&](std::string_view name, const std::string& text, const std::string& copy) {
    require(last.run.write_text(name, text));
    if (!copy.empty()) write_file(copy, text);
    return copy.empty() ? last.run.file(name).string() : copy;
  };
  const bool is_scenario = found.test.random && found.test.plan.has_steps();
  std::filesystem::path copy = options.test.value_or("");
  if (!is_scenario && has_yaml_name(copy)) copy.replace_extension(".jsonl");
  const bool wants_yaml = has_yaml_name(copy);
  ShrinkEnd::Test test{.runs = found.test.runs, .failed = found.failed, .tried = found.tried};
  test.file = store(kRegressionFile, schedule_text(found.test, comments), wants_yaml ? "" : copy);
  test.command = own_command("test --schedule " + shell_word(test.file));
  if (!is_scenario) return test;
  test.steps = scenario_text(found.test.plan, test.runs);
  test.scenario =
      store("regression.yaml", fmt::format("# {}\n{}", fmt::join(comments, "\n# "), test.steps),
            wants_yaml ? copy : "");
  if (wants_yaml || copy.empty())
    test.command = own_command("test --scenario " + shell_word(test.scenario));
  return test;
}

struct ShrinkResult {
  Shrunk shrunk;
  int runs_to_fail = 1;  // at most
  std::vector<OtherFailure> others;
};

// Writes the schedule of the result, and those of other failures, into the last run's directory.
void write_schedules(const ShrinkResult& search, const StoredRun& last,
                     const ShrinkOptions& options, ShrinkEnd& end) {
  constexpr std::size_t kMaxOthers = 10;
  const auto command_for = [runs = search.runs_to_fail](const std::string& file) {
    return own_command("test --schedule " + shell_word(file) +
                       (runs == 1 ? "" : fmt::format(" --test-count {}", runs)));
  };
  const ScheduledTest& test = search.shrunk.test;
  const std::string text = schedule_text(
      test, {fmt::format("What faultline shrink left of {}: {}.", end.recorded,
                         extent_text(extent_of(test))),
             reason_of(end.failure, last),
             "faultline test --schedule THIS-FILE exits with 1 as long as that is so."});
  require(last.run.write_text(kScheduleFile, text));
  end.schedule = options.output.value_or(last.run.file(kScheduleFile).string());
  if (options.output) write_file(end.schedule, text);
  end.command = command_for(end.schedule);
  for (std::size_t i = 0; i < std::min(search.others.size(), kMaxOthers); ++i) {
    const std::string file = last.run.file(fmt::format("other-failure-{}.jsonl", i + 1)).string();
    write_file(file, search.others[i].schedule);
    end.others.push_back({search.others[i], file, command_for(file)});
  }
}

// Stores the result and the regression test that comes of it, and prints what came of it all.
Verdict conclude(const FailedRun& failed, const ShrinkResult& search, const ShrinkOptions& options,
                 const ShrinkTime& time, ShrinkEnd end) {
  const bool stopped = interrupted();
  if (stopped) fmt::print(stderr, "stopped: running the smallest test once more to store it\n");
  forget_interruption();
  const ScheduledTest& test = search.shrunk.test;
  const StoredRun last = run_once_more(failed, options, search.runs_to_fail, test, time);
  end.verdict = end.failure.is_in(last.judgement.report) ? Verdict::invalid : Verdict::unknown;
  write_schedules(search, last, options, end);
  if (!options.json) print_schedule(end, search.shrunk, last);
  flush_output();
  Runner runner(runner_options(test.plan, time.end()));
  std::optional<RegressionTest> found;
  if (!stopped && end.verdict == Verdict::invalid) {
    found = find_regression_test({test, failed.recorded.plan, failed.history, end.failure,
                                  read_history(last.run).ops, failed.scenario},
                                 runner);
  }
  if (!found) {
    found = {test};
    found->test.schedule.ending = Schedule::Ending::whole;  // or it could never be valid
    if (!failed.scenario.empty()) {  // Its steps say more than their times do.
      found->test = {.plan = failed.recorded.plan, .random = true};
      found->test.plan.scenario = failed.scenario;
    }
    found->test.runs = search.runs_to_fail;
  }
  end.test = write_regression_test(options, end, last, *found);
  if (stopped || runner.is_stopped()) {
    end.why_exact = "the time was up before a better one was found";
  } else if (end.verdict != Verdict::invalid) {
    end.why_exact = "in the last run the failure did not come back";
  } else {
    end.why_exact =
        "the failure needs exactly these latencies and times; with other seeds it hardly ever "
        "comes back";
  }
  options.json ? print_json(end, search.shrunk, last) : print_rest(end);
  return end.verdict;
}

int attempts_for(const ShrinkOptions& options, const TestPlan& plan) {
  constexpr std::uint64_t kMostAttempts = 1000;
  const std::string usual = traits_of(plan.environment).emulates_kernel ? "4" : "20";
  return static_cast<int>(
      parse_whole("--attempts", options.attempts.value_or(usual), 1, kMostAttempts));
}

// In real time it runs the recorded test first, to see how often that fails.
std::unique_ptr<ShrinkOracle> sampling_oracle(const FailedRun& failed, ShrinkJudge judge,
                                              const ShrinkOptions& options, const ShrinkTime& time,
                                              Runner& runner) {
  const int attempts = attempts_for(options, failed.recorded.plan);
  if (!options.json) {
    fmt::print("{}: repeating the run first, to see how often it fails\n",
               failed.recorded.run.path().string());
    flush_output();
  }
  try {
    return make_sampling_oracle(runner, std::move(judge), failed.as_test(), attempts,
                                time.for_search() - time.spent());
  } catch (const UsageError&) {
    if (SteadyClock::now() >= time.end_of_search()) refuse_for_time(failed.recorded);
    throw;
  }
}

// The checkpoints end with the search, so the last run does without them.
ShrinkResult run_search(const FailedRun& failed, const ShrinkOptions& options,
                        const ShrinkTime& time, ShrinkEnd& end) {
  const TestPlan& plan = failed.recorded.plan;
  RunnerOptions wanted = runner_options(plan, time.end_of_search());
  wanted.checkpoint_bytes = options.checkpoints.max_bytes();
  if (!can_reseed(plan)) wanted.checkpoint_bytes = 0;
  Runner runner(wanted);
  OtherFailures others;
  ShrinkJudge judge = make_shrink_judge(failed.failure, others);
  const auto oracle = plan.is_in_virtual_time()
                          ? make_exact_oracle(runner, std::move(judge), attempts_for(options, plan),
                                              can_reseed(plan))
                          : sampling_oracle(failed, std::move(judge), options, time, runner);
  if (!options.json) {
    fmt::print("shrinking {}: {}; a smaller test counts if {} still finds {}; {}\n", end.recorded,
               extent_text(end.before), failed.failure.name.check,
               failure_text(failed.failure.name), oracle->rule());
  }
  flush_output();
  oracle->time_is_up = [&] {
    return runner.is_stopped() || time.spent() > time.for_search(oracle->longest_run());
  };
  LiveLine line;
  std::optional<Shrunk> shrunk =
      search_smallest(failed, *oracle, [&](std::string_view what, const Extent& best) {
        line.show([&] {
          return fmt::format("shrinking: {:.0f} s, {}; {} left; now: {}", line.seconds(),
                             counted(static_cast<std::size_t>(oracle->runs()), "run"),
                             extent_text(best), what);
        });
      });
  line.clear();
  runner.checkpoints().print_notes();
  if (!shrunk && SteadyClock::now() >= time.end_of_search()) refuse_for_time(failed.recorded);
  if (!shrunk && oracle->time_is_up()) shrunk = Shrunk{failed.as_test(), false};
  if (!shrunk) {
    throw UsageError(
        fmt::format("{}: the violation does not come back when the run is repeated", end.recorded));
  }
  end.seconds = to_seconds(time.spent());
  end.runs = oracle->runs();
  if (!options.json) {
    const std::string shared = runner.checkpoints().summary();
    fmt::print("{} in {:.1f} s{}\n", counted(static_cast<std::size_t>(end.runs), "run"),
               end.seconds, shared.empty() ? "" : "; " + shared);
  }
  return {std::move(*shrunk), oracle->runs_to_fail(), others.all()};
}

// If this succeeds, `failed` has the plan and the steps of the result.
std::optional<ShrinkResult> search_calls(FailedRun& failed, const ShrinkOptions& options,
                                         const ShrinkTime& time, ShrinkEnd& end) {
  RunnerOptions wanted = runner_options(failed.recorded.plan, time.end_of_search());
  if (can_reseed(failed.recorded.plan)) wanted.checkpoint_bytes = options.checkpoints.max_bytes();
  Runner runner(wanted);
  if (!options.json)
    fmt::print("shrinking the calls of {}: {}\n", end.recorded, extent_text(end.before));
  flush_output();
  std::optional<ShrunkCalls> calls = shrink_calls(failed, runner);
  if (!calls) return std::nullopt;
  end.seconds = to_seconds(time.spent());
  end.runs = calls->runs;
  failed.scenario = std::exchange(calls->plan.scenario, {}).text();
  failed.recorded.plan = calls->plan;
  calls->plan.scenario_name.clear();
  const ScheduledTest test{calls->plan, schedule_of(calls->history, Aims::as_given)};
  return ShrinkResult{{test, !runner.is_stopped()}, test.plan.is_in_virtual_time() ? 1 : 3};
}

Verdict shrink_run(const ShrinkOptions& options) {
  const Duration limit = parse_seconds("--for", options.time_limit);
  RecordedRun recorded = open_recorded("shrink", options.results, options.run);
  restore_secrets(recorded);
  require_target(recorded);
  installed_before(recorded.plan);
  const ShrinkTime time(limit);
  FailedRun failed = open_failed(std::move(recorded), time);
  ShrinkEnd end;
  end.recorded = failed.recorded.run.path().string();
  end.before = extent_of(failed.as_test());
  end.failure = failed.failure;
  // A read fails its expectation as well if the write before it is left out. So such a run stays
  // whole.
  const bool is_kept = failed.failure.name.kind == run_kind::kUnmetExpectation;
  const ScheduledTest whole{.plan = failed.recorded.plan, .random = true};
  std::optional<ShrinkResult> found;
  if (is_kept) found = ShrinkResult{{whole}};
  if (!found && tests_api(whole.plan)) found = search_calls(failed, options, time, end);
  if (!found) found = run_search(failed, options, time, end);
  return conclude(failed, *found, options, time, std::move(end));
}

}  // namespace

void add_shrink_command(Command& program) {
  auto options = std::make_shared<ShrinkOptions>();
  Command& command = program.add_command(
      "shrink", "Reduce a failing run to the fewest operations and faults that still fail");
  command.examples = {{"shrink", "shrink the latest run"},
                      {"shrink --for 60 --output bug.jsonl", "for a minute, into a file"}};
  command.add_value("run", options->run, "RUN",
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
      "how often to try each smaller test: in virtual time with other seeds, else with the same "
      "(default: 20; with --env virtual 4)");
  command.add_value("--for", options->time_limit, "TIME",
                    "stop after this time, with the smallest test found so far");
  options->checkpoints.add_to(command);
  add_images_option(command);
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  command.add_former_name("--time-limit", "--for");
  command.run = [options] { return faultline::exit_code(shrink_run(*options)); };
}

}  // namespace faultline::cli
