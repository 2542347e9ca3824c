// faultline shrink: finds the smallest schedule that still makes a stored run fail.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/flag_values.hpp"
#include "harness/cli/shrink_output.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/registry/registry.hpp"
#include "harness/run/environment_traits.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/recorded_run.hpp"
#include "harness/session/regression_search.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/shrink_beginnings.hpp"
#include "harness/session/shrink_oracle.hpp"
#include "harness/session/single_run.hpp"
#include "harness/session/standard_output.hpp"
#include "harness/store/atomic_file.hpp"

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
  bool json = false;
};

// The live line on a terminal, a line now and then elsewhere.
class ShrinkProgress {
 public:
  ~ShrinkProgress() { clear(); }

  void show(std::string_view what, const ScheduledTest& best, int runs) {
    using namespace std::chrono_literals;
    const auto now = SteadyClock::now();
    if (now < next_) return;
    next_ = now + (terminal_ ? SteadyClock::duration(100ms) : SteadyClock::duration(5s));
    const double spent = std::chrono::duration<double>(now - begin_).count();
    const std::string line = fmt::format("shrinking: {:.0f} s, {}; {} left; now: {}", spent,
                                         counted(static_cast<std::size_t>(runs), "run"),
                                         extent_text(extent_of(best)), what);
    if (terminal_) {
      fmt::print(stderr, "\r\x1b[K{:.110}", line);
      std::fflush(stderr);
    } else {
      fmt::print(stderr, "{}\n", line);
    }
  }
  void clear() const {
    if (terminal_) fmt::print(stderr, "\r\x1b[K");
  }

 private:
  bool terminal_ = ::isatty(STDERR_FILENO) != 0;
  SteadyClock::time_point begin_ = SteadyClock::now();
  SteadyClock::time_point next_ = begin_ + std::chrono::seconds(terminal_ ? 0 : 5);
};

// Returns the check that gives the run's reason. Throws UsageError if the run is not invalid.
Report failing_part(const RecordedRun& recorded, const History& history) {
  const Report report =
      require<UsageError>(check_run(recorded.plan, history, &recorded.run, Watch())).report;
  for (const Report& part : report.parts) {
    if (report.verdict != Verdict::invalid) break;
    if (!part.findings.empty() && part.findings.front() == report.findings.front()) return part;
  }
  throw UsageError(
      fmt::format("{}: expected a run that is invalid; it is {}, so there is nothing "
                  "to shrink",
                  recorded.run.path().string(), to_string(report.verdict)));
}

// The recorded run as schedules, the one that is easiest to shrink first: faults that name what
// they hit, and a final phase that adapts; else what was recorded, exactly.
std::vector<ScheduledTest> all_of(const RecordedRun& recorded, const History& history) {
  const TestPlan& plan = recorded.plan;
  std::vector<ScheduledTest> tests{{plan, schedule_of(history, Aims::as_hit)},
                                   {plan, schedule_of(history, Aims::as_given)}};
  for (ScheduledTest& test : tests) test.schedule.last.reset();
  if (recorded.schedule) tests.insert(tests.begin(), {plan, *recorded.schedule});
  tests.push_back({plan, schedule_of(history, Aims::as_given)});
  return tests;
}

// The nemeses whose ops are left, and the time that they take: what a reader is told.
TestPlan tidied(const ScheduledTest& test) {
  TestPlan plan = test.plan;
  plan.nemeses.clear();
  plan.branches.clear();  // the schedule has what came of them
  plan.preferred.clear();
  std::set<std::string> left;
  for (const Op& op : test.schedule.main.ops) {
    if (op.is_nemesis()) left.insert(op.f.name());
  }
  for (const std::string& name : test.plan.nemeses) {
    TestPlan alone = test.plan;
    alone.nemeses = {name};
    const Parts parts = require<UsageError>(assemble(alone));
    for (const Symbol f : parts.nemesis->functions()) {
      if (left.contains(f.name()) && (plan.nemeses.empty() || plan.nemeses.back() != name)) {
        plan.nemeses.push_back(name);
      }
    }
  }
  if (plan.nemeses.empty()) plan.nemeses = {"none"};
  plan.time_limit = (test.schedule.main.end / kSecond + 1) * kSecond;
  return plan;
}

std::string reason_of(const std::string& checker, const Judgement& judgement) {
  std::string reason;
  for (const Report& part : judgement.report.parts) {
    if (part.checker == checker) reason = part.reason;
  }
  return fmt::format("{}: {}", checker, reason);
}

std::vector<std::string> comments(const RecordedRun& recorded, const std::string& checker,
                                  const Shrunk& shrunk, const Judgement& judgement) {
  return {fmt::format("What faultline shrink left of {}: {}.", recorded.run.path().string(),
                      extent_text(extent_of(shrunk.test))),
          reason_of(checker, judgement),
          "faultline test --schedule THIS-FILE exits with 1 as long as that is so."};
}

void write_file(const std::string& path, const std::string& text) {
  AtomicFile file = require(AtomicFile::create(path, AtomicFile::Existing::replace));
  require(file.write(text));
  require(file.commit());
}

// Runs the result once more, to be kept. Throws UsageError if what fails in virtual time does not
// fail again: there is no use in a schedule of that.
StoredRun run_once_more(const RecordedRun& recorded, const ShrinkOptions& options,
                        const SameFailure& failure, int most_runs, const ScheduledTest& test) {
  StoredRun last = run_stored(test.plan, options.results, &test.schedule);
  // A smaller test may fail less often than the recorded run did.
  constexpr int kPatience = 10;
  const int attempts = most_runs == 1 ? 1 : std::max(most_runs, kPatience);
  for (int i = 1; i < attempts && !failure.is_in(last.judgement.report); ++i) {
    if (interrupted()) break;
    last = run_stored(test.plan, options.results, &test.schedule);
  }
  if (!failure.is_in(last.judgement.report) && most_runs == 1 && !interrupted()) {
    throw UsageError(fmt::format(
        "{}: what was left in the end ({}) does not fail when it is run once more, so "
        "there is no schedule: the programs do not do the same in every run, or the "
        "time was up before a smaller test had failed; that run is in {}",
        recorded.run.path().string(), extent_text(extent_of(test)), last.run.path().string()));
  }
  return last;
}

// Writes the regression test that comes of the result, if there is one.
ShrinkEnd::Test write_regression_test(const RecordedRun& recorded, const ShrinkOptions& options,
                                      const std::string& checker, const StoredRun& last,
                                      const std::optional<RegressionTest>& found) {
  if (!found) return {};
  const std::string text =
      schedule_text(found->test, {fmt::format("A regression test that faultline shrink made of {}.",
                                              recorded.run.path().string()),
                                  reason_of(checker, last.judgement),
                                  fmt::format("With that bug it failed with {} of {} other seeds.",
                                              found->failed, found->tried)});
  require(last.run.write_text(kRegressionFile, text));
  const std::string file = options.test.value_or(last.run.file(kRegressionFile).string());
  if (options.test) write_file(file, text);
  return {file, own_command("test --schedule " + shell_word(file)), found->test.runs, found->failed,
          found->tried};
}

struct ShrunkRun {
  const RecordedRun& recorded;
  const History& history;
  const Shrunk& shrunk;
  int runs_to_fail;  // at most
};

// Stores the result and the regression test that comes of it, and prints what came of it all.
Verdict conclude(const ShrunkRun& result, const ShrinkOptions& options,
                 const std::function<bool()>& time_is_up, ShrinkEnd end) {
  const bool stopped = interrupted();
  if (stopped) fmt::print(stderr, "stopped: what is left is run once more, to be kept\n");
  forget_interruption();
  const auto& [recorded, history, shrunk, runs_to_fail] = result;
  const ScheduledTest& test = shrunk.test;
  const StoredRun last = run_once_more(recorded, options, end.failure, runs_to_fail, test);
  const Report& report = last.judgement.report;
  end.verdict =
      end.failure.is_in(report) ? Verdict::invalid : worst(Verdict::unknown, report.verdict);
  end.recorded = recorded.run.path().string();
  const std::string text =
      schedule_text(test, comments(recorded, end.failure.check, shrunk, last.judgement));
  require(last.run.write_text(kScheduleFile, text));
  end.schedule = options.output.value_or(last.run.file(kScheduleFile).string());
  if (options.output) write_file(end.schedule, text);
  const std::string often = runs_to_fail == 1 ? "" : fmt::format(" --test-count {}", runs_to_fail);
  end.command = own_command("test --schedule " + shell_word(end.schedule) + often);
  if (!stopped && end.verdict == Verdict::invalid) {
    const auto found =
        find_regression_test({test, recorded.plan, history, end.failure.check}, time_is_up);
    end.test = write_regression_test(recorded, options, end.failure.check, last, found);
  }
  if (end.verdict != Verdict::invalid) {
    end.why_no_test = "in the last run the failure did not come back";
  } else if (stopped || time_is_up()) {
    end.why_no_test = "the time was up before one was found";
  } else {
    end.why_no_test =
        "the failure needs exactly these latencies and times; with other seeds it hardly ever "
        "comes back";
  }
  (options.json ? print_json : print_text)(end, shrunk, last);
  return end.verdict;
}

std::unique_ptr<ShrinkOracle> oracle_for(const ShrinkOptions& options,
                                         const ScheduledTest& recorded, const SameFailure& failure,
                                         Duration limit) {
  constexpr std::uint64_t kMostAttempts = 1000;
  const bool is_slow = traits_of(recorded.plan.environment).emulates_kernel;
  const std::string usual = is_slow ? "4" : "20";
  const auto attempts = static_cast<int>(
      parse_whole("--attempts", options.attempts.value_or(usual), 1, kMostAttempts));
  if (!recorded.plan.is_in_virtual_time()) {
    return make_sampling_oracle(failure, recorded, attempts, limit);
  }
  const std::size_t jobs = std::max(1U, std::thread::hardware_concurrency());
  return make_exact_oracle(failure, attempts, is_slow ? jobs : 0);
}

struct Beginning {
  ScheduledTest test;
  std::optional<Effort> effort;  // nothing: it is known to fail
};

// Returns the tests with which shrinking may begin, the most promising one first.
std::vector<Beginning> beginnings_of(const RecordedRun& recorded, const History& history,
                                     const Report& failing) {
  const std::vector<ScheduledTest> recordings = all_of(recorded, history);
  if (!recorded.plan.is_in_virtual_time()) return {{recordings.front(), std::nullopt}};
  std::vector<Beginning> all;
  for (ScheduledTest& test : beginnings(recorded.plan, history, failing)) {
    all.push_back({std::move(test), Effort::seeds});
  }
  if (!all.empty()) all.back().effort = Effort::own_seed;  // the same run, up to its end
  for (const ScheduledTest& test : recordings) all.push_back({test, Effort::own_seed});
  return all;
}

// Shrinks the first of these that fails; nothing if none does, or it was interrupted before.
std::optional<Shrunk> shrink_first(const std::vector<Beginning>& tests, ShrinkOracle& oracle) {
  ShrinkProgress progress;
  std::string_view trying = "a beginning";
  const ScheduledTest* best = &tests.back().test;
  oracle.on_run = [&] { progress.show(trying, *best, oracle.runs()); };
  ShrinkHooks hooks;
  hooks.fails = [&](const ScheduledTest& test, Effort effort) {
    return oracle.fails(test, effort);
  };
  hooks.should_stop = [&] { return oracle.should_stop(); };
  hooks.progress = [&](std::string_view what, const ScheduledTest& so_far) {
    trying = what;
    best = &so_far;
  };
  std::optional<Shrunk> shrunk;
  oracle.answer([&] {
    shrunk.reset();
    for (const auto& [test, effort] : tests) {
      const auto seed = effort ? oracle.fails(test, *effort) : test.plan.seed;
      if (!seed) continue;
      ScheduledTest first = test;
      first.plan.seed = *seed;
      shrunk = shrink(std::move(first), hooks);
      best = &tests.back().test;
      ScheduledTest tidy{tidied(shrunk->test), shrunk->test.schedule};
      if (!effort || oracle.fails(tidy, Effort::own_seed)) shrunk->test = std::move(tidy);
      return true;
    }
    return false;
  });
  oracle.on_run = [] {};
  if (shrunk && oracle.time_is_up()) shrunk->minimal = false;
  return shrunk;
}

Verdict shrink_run(const ShrinkOptions& options) {
  const Duration limit = parse_seconds("--time-limit", options.time_limit);
  const RecordedRun recorded = open_recorded("shrink", options.results, options.run);
  require_target(recorded);
  const History history = history_of(recorded).ops;
  watch_signals();
  const Report failing = failing_part(recorded, history);
  const Finding& finding = failing.findings.front();
  const SameFailure failure{failing.checker, finding.kind, finding.identity};
  const std::vector<Beginning> tests = beginnings_of(recorded, history, failing);
  const ScheduledTest as_recorded = all_of(recorded, history).front();
  const bool virtual_time = recorded.plan.is_in_virtual_time();
  if (!virtual_time && !options.json) {
    fmt::print("{}: first it is run again, to see how often it fails\n",
               recorded.run.path().string());
    flush_output();
  }
  const Extent before = extent_of(as_recorded);
  const Duration for_shrinking = limit / 4 * 3;  // the rest is for the regression test
  const auto oracle = oracle_for(options, as_recorded, failure, for_shrinking);
  if (!options.json) {
    fmt::print("shrinking {}: {}; a smaller test counts if {} still finds {}; {}\n",
               recorded.run.path().string(), extent_text(before), failure.check, failure.kind,
               oracle->rule());
  }
  flush_output();
  const auto begin = SteadyClock::now();
  oracle->time_is_up = [&] {
    return interrupted() || SteadyClock::now() - begin > std::chrono::nanoseconds(for_shrinking);
  };
  std::optional<Shrunk> shrunk = shrink_first(tests, *oracle);
  if (!shrunk && oracle->time_is_up()) shrunk = Shrunk{as_recorded, false};
  if (!shrunk) {
    throw UsageError(fmt::format("{}: the violation does not come back when the run is repeated",
                                 recorded.run.path().string()));
  }
  ShrinkEnd end;
  end.seconds = std::chrono::duration<double>(SteadyClock::now() - begin).count();
  end.runs = oracle->runs();
  end.before = before;
  end.failure = failure;
  if (!options.json) {
    fmt::print("{} in {:.1f} s\n", counted(static_cast<std::size_t>(end.runs), "run"), end.seconds);
  }
  const auto time_is_up = [&] {
    return interrupted() || SteadyClock::now() - begin > std::chrono::nanoseconds(limit);
  };
  return conclude({recorded, history, *shrunk, oracle->runs_to_fail()}, options, time_is_up,
                  std::move(end));
}

}  // namespace

void add_shrink_command(Command& program) {
  auto options = std::make_shared<ShrinkOptions>();
  Command& command = program.add_command(
      "shrink", "Reduce a failing run to the fewest operations and faults that still fail");
  command.examples = {{"shrink", "shrink the latest run"},
                      {"shrink --time-limit 60 --output bug.jsonl", "for a minute, into a file"}};
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value(
      "--output", options->output, "FILE",
      "the schedule to write (default: schedule.jsonl in the directory of the smallest run)");
  command.add_value("--test", options->test, "FILE",
                    "the regression test to write (default: regression.jsonl in that directory)");
  command.add_value(
      "--attempts", options->attempts, "N",
      "how often to try each smaller test: in virtual time with other seeds, else with the same "
      "(default: 20; with --env virtual 4)");
  command.add_value("--time-limit", options->time_limit, "SECONDS",
                    "stop then, with the smallest found so far");
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  command.run = [options] {
    try {
      return faultline::exit_code(shrink_run(*options));
    } catch (const EnvironmentLost& lost) {
      throw SystemError(lost.what());
    }
  };
}

}  // namespace faultline::cli
