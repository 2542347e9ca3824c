#include "harness/cli/schedule_folder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "harness/cli/accepted_failures.hpp"
#include "harness/cli/flag_values.hpp"
#include "harness/cli/run_line.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/seeds/series.hpp"
#include "harness/session/interruption.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/report_json.hpp"
#include "harness/session/schedule_file.hpp"
#include "harness/session/standard_output.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

struct ScheduleTest {
  std::string file;
  ScheduledTest test;
};

std::vector<std::string> schedules_in(const std::string& folder) {
  std::error_code error;
  std::vector<std::string> files;
  for (fs::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().extension() == ".jsonl") files.push_back(entry->path().string());
  }
  if (error) {
    throw UsageError(fmt::format("--schedules {}: {}", printable(folder), error.message()));
  }
  if (files.empty()) refuse("--schedules", folder, "a folder with schedules, named *.jsonl");
  std::ranges::sort(files);
  return files;
}

std::vector<ScheduleTest> read_all(const ScheduleFolderOptions& options) {
  std::vector<ScheduleTest> tests;
  std::vector<std::string> mistakes;
  for (const std::string& file : schedules_in(options.folder)) {
    const Result<Source> source = Source::open(file);
    Result<ScheduledTest> test = source ? read_schedule(*source, options.versions) : source.error();
    if (!test) {
      mistakes.push_back(test.error().message);
    } else if (const auto parts = assemble(test->plan); !parts) {
      mistakes.push_back(fmt::format("{}: {}", printable(file), parts.error().message));
    } else {
      tests.push_back({file, std::move(*test)});
    }
  }
  if (!mistakes.empty()) throw UsageError(fmt::format("{}", fmt::join(mistakes, "\n")));
  return tests;
}

class ScheduleFolder {
 public:
  explicit ScheduleFolder(const ScheduleFolderOptions& options)
      : options_(options),
        tests_(read_all(options)),
        accepted_(options.known_failures),
        runner_(runner_options()),
        series_(runner_, options.results, options.keep_all || options.json) {}

  Results run() {
    if (!options_.json) {
      fmt::print("{} in {}\n", counted(tests_.size(), "schedule"), printable(options_.folder));
    }
    flush_output();
    watch_signals();
    for (const ScheduleTest& test : tests_) {
      if (runner_.is_stopped()) break;
      run(test);
    }
    if (done_ < tests_.size()) runner_.require_space(verdict_);
    const std::string reason = conclude();
    accepted_.print_absent(options_.json ? stderr : stdout);
    return {"", verdict_, reason, std::move(runs_)};
  }

 private:
  RunnerOptions runner_options() const {
    int runs = 1;
    bool is_virtual = true;
    for (const auto& [file, test] : tests_) {
      runs = std::max(runs, test.runs);
      is_virtual = is_virtual && test.plan.is_in_virtual_time();
    }
    return options_.runner(
        static_cast<std::size_t>(runs) * static_cast<std::size_t>(options_.count), is_virtual);
  }

  // Stops at the first violation of this schedule.
  void run(const ScheduleTest& test) {
    Verdict verdict = Verdict::valid;
    int whole = 0;
    const auto test_at = [&](std::size_t position) {
      ScheduledTest next = test.test;
      if (options_.known_failures) next.plan.fail_fast = false;  // a run may show several
      next.plan.seed += position * static_cast<std::uint64_t>(next.runs);
      return next;
    };
    const auto see = [](std::size_t, const FinishedTrial& run) {
      fmt::print(stderr, "{}", run.outcome.output);
    };
    const auto read = [&](const ScheduleRuns& runs) {
      verdict = worst(verdict, verdict_of(test, runs));
      whole += runs.is_whole() && !(runs.was_cut_short && verdict == Verdict::valid) ? 1 : 0;
      return verdict != Verdict::invalid;
    };
    run_as(test.file, {static_cast<std::size_t>(options_.count), test_at, see, read});
    if (verdict != Verdict::invalid && whole < options_.count) return;  // it is not done
    ++done_;
    if (verdict != Verdict::valid) failed_.emplace_back(verdict, test.file);
    verdict_ = worst(verdict_, verdict);
  }

  // Reports what came of the test with one seed, or several in a row.
  Verdict verdict_of(const ScheduleTest& test, const ScheduleRuns& runs) {
    const auto& [plan, done, count, planned, seconds, was_cut_short] = runs;
    const Verdict verdict = done.judgement.report.verdict;
    RunResult result = result_of(done.judgement, plan, done.run, seconds);
    result.name = printable(test.file);
    if (options_.count > 1) result.name += fmt::format(" seed {}", plan.seed);
    const std::string often = runs_text(runs);
    if (!often.empty()) result.facts.emplace_back("runs", often);
    result.repeat = test_command(schedule_arguments(test.file, options_.versions), done.run);
    if (options_.json) {
      fmt::print("{}\n", dump_line(results_json(done.judgement, plan, done.run)));
    } else {
      fmt::print("{}: {}{}: {}\n", result.name,
                 often.empty() ? "" : often + ", the last: ", run_line(done), to_string(verdict));
      if (verdict != Verdict::valid || !done.judgement.meets_requirements()) {
        print_judgement(done.judgement, plan, done.run);
      }
    }
    flush_output();
    const RunFailures failures = failures_of(plan, done.judgement.report);
    const bool is_known =
        accepted_.accept(subject_of(plan.target, plan.workload), verdict, failures);
    accepted_.print_run(failures, options_.json ? stderr : stdout);
    result.is_known_failure = is_known;
    runs_.push_back(std::move(result));
    if (!done.judgement.unsaved.empty()) throw SystemError(done.judgement.unsaved);
    return is_known ? Verdict::valid : verdict;
  }

  // Every exception that it throws names the file.
  void run_as(const std::string& file, const SeriesOfTests& tests) {
    const auto named = [&](const std::exception& e) {
      return fmt::format("{}: {}", printable(file), e.what());
    };
    try {
      series_.run(tests);
    } catch (const UsageError& e) {
      throw UsageError(named(e));
    } catch (const SystemError& e) {
      throw SystemError(named(e));
    }
  }

  // Prints what came of them all, unless it is JSON, and returns the reason.
  std::string conclude() {
    constexpr std::size_t kMost = 5;
    std::string reason = (done_ == 1 ? "" : "all ") + counted(done_, "schedule");
    if (!failed_.empty()) {
      std::vector<std::string> names;
      for (const auto& [verdict, file] : failed_) {
        if (verdict == verdict_) names.push_back(printable(file));
      }
      const std::size_t count = names.size();
      if (count > kMost) names.resize(kMost), names.emplace_back("...");
      reason = fmt::format("{} of {} ({})", count, counted(tests_.size(), "schedule"),
                           fmt::join(names, ", "));
    }
    if (done_ < tests_.size()) {
      verdict_ = worst(verdict_, Verdict::unknown);
      reason = fmt::format("{}{} of {} did not take place", failed_.empty() ? "" : reason + "; ",
                           tests_.size() - done_, counted(tests_.size(), "schedule"));
    }
    if (!options_.json) fmt::print("\n{}\n", verdict_line(verdict_, reason));
    return reason;
  }

  const ScheduleFolderOptions& options_;
  const std::vector<ScheduleTest> tests_;
  std::size_t done_ = 0;  // schedules
  Verdict verdict_ = Verdict::valid;
  std::vector<std::pair<Verdict, std::string>> failed_;  // files
  std::vector<RunResult> runs_;
  AcceptedFailures accepted_;
  Runner runner_;
  SeriesRunner series_;
};

}  // namespace

std::string schedule_arguments(const std::string& file, const std::vector<std::string>& versions) {
  std::string arguments = "--schedule " + shell_word(file);
  for (const std::string& version : versions) arguments += " --versions " + shell_word(version);
  return arguments;
}

Outcome test_schedules(const ScheduleFolderOptions& options, const ResultFiles& files) {
  Results results = ScheduleFolder(options).run();
  const Verdict verdict = results.verdict;
  const auto broken = std::ranges::count_if(results.runs, [](const RunResult& run) {
    return !std::ranges::all_of(run.requirements, &RequirementResult::is_met);
  });
  if (broken > 0 && !options.json) {
    fmt::print("REQUIREMENT NOT MET: in {} of {}\n", broken, counted(results.runs.size(), "test"));
  }
  if (files.wanted()) files.write(std::move(results));
  if (!options.json) files.print_places();
  return {verdict, broken == 0};
}

}  // namespace faultline::cli
