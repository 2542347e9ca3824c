#include "harness/cli/schedule_folder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "harness/cli/code_coverage.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/run_line.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/sources/series.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/second_run.hpp"
#include "harness/verdict/protocol.hpp"
#include "harness/verdict/steps.hpp"

namespace faultline::cli {
namespace {

std::vector<TestFile> files_of(const ScheduleFolderOptions& options) {
  std::vector<TestFile> all;
  for (const std::string& name : options.names) {
    std::error_code ignored;
    const bool is_alone = options.names.size() == 1;
    if (name == "all" && !is_alone) throw UsageError("all: it cannot be given with other tests");
    if (!is_alone && !std::filesystem::is_directory(name, ignored)) {
      all.push_back({name, !has_schedule_name(name)});
      continue;
    }
    const std::vector<TestFile> files = test_files_in(name, options.is_of_scenarios);
    if (files.empty()) {
      refuse(options.is_of_scenarios ? "--scenario" : "--schedules", name,
             "a folder with schedules, named *.jsonl, or scenarios, named *.yaml");
    }
    all.insert(all.end(), files.begin(), files.end());
  }
  return all;
}

std::vector<NamedTest> read_all(const ScheduleFolderOptions& options) {
  std::vector<NamedTest> tests;
  std::vector<std::string> mistakes;
  const std::vector<TestFile> files = files_of(options);
  if (std::ranges::none_of(files, &TestFile::is_scenario)) options.refuse_plan_flags();
  const std::vector<std::string> flags =
      flags_of(options.request, ~option_set(&TestPlan::versions));
  if (!flags.empty() && !std::ranges::all_of(files, &TestFile::is_scenario))
    fmt::print(stderr, "note: only the scenarios take {}; a schedule has its own plan\n",
               fmt::join(flags, ", "));
  for (const auto& [file, is_scenario] : files) {
    if (is_scenario) {
      try {
        tests.push_back(named_test(file, open_scenario(file, options.request)));
      } catch (const UsageError& mistake) {
        mistakes.emplace_back(mistake.what());
      }
      continue;
    }
    const Result<Source> source = Source::open(file);
    Result<ScheduledTest> test =
        source ? read_schedule(*source, options.request.values.versions) : source.error();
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
        is_catalogue_(options.is_of_scenarios && options.names.front() == "all"),
        tests_(is_catalogue_ ? catalogue_tests(options.request) : read_all(options)),
        skipped_(take_skipped()),
        accepted_(options.known_failures),
        runner_(runner_options()),
        series_(runner_, options.results, options.keep_all || options.json) {}

  RunTally run(const ResultFiles& files) {
    for (const NamedTest& test : tests_) require_measurable(test.test.plan);
    if (is_catalogue_ && !options_.json) {
      const TestPlan& plan = tests_.front().test.plan;
      fmt::print("{} ({}), workload {}, {} for each scenario\n\n", plan.target, plan.environment,
                 plan.workload_and_level(),
                 options_.seeds.time ? "an even share of the time"
                                     : counted(options_.seeds.count, "seed"));
    } else if (!options_.json) {
      fmt::print("{} in {}\n", counted(tests_.size(), noun()),
                 printable(fmt::format("{}", fmt::join(options_.names, ", "))));
    }
    flush_output();
    watch_signals();
    for (const NamedTest& test : tests_) {
      if (runner_.is_stopped()) break;
      run(test);
    }
    print_skipped();
    print_failures();
    if (tally_.runs() < tests_.size()) runner_.require_space(tally_.verdict());
    tally_.missing = tests_.size() - tally_.runs();
    const std::string reason = conclude();
    accepted_.print_absent(options_.json ? stderr : stdout);
    if (tally_.broken > 0 && !options_.json)
      fmt::print("REQUIREMENT NOT MET: in {} of {}\n", tally_.broken,
                 counted(runs_.size(), "test"));
    if (files.wanted()) files.write({"", tally_.verdict(), reason, std::move(runs_)});
    if (!options_.json) files.print_places();
    return tally_;
  }

 private:
  std::vector<NamedTest> take_skipped() {
    const auto first = std::stable_partition(
        tests_.begin(), tests_.end(), [](const auto& one) { return one.why_skipped.empty(); });
    if (first == tests_.begin()) {
      throw UsageError(fmt::format("--scenario all: none can be played; for example {}: {}",
                                   first->name, first->why_skipped));
    }
    std::vector<NamedTest> skipped(first, tests_.end());
    tests_.erase(first, tests_.end());
    return skipped;
  }

  void print_skipped() const {
    constexpr std::size_t kMaxRows = 3;
    if (is_verbose() || skipped_.size() <= kMaxRows) {
      for (const NamedTest& test : skipped_) print_row(test.name, "skipped", test.why_skipped);
      return;
    }
    print_row(fmt::format("{} others", skipped_.size()), "skipped",
              "the target or the options lack what they need; --verbose says what");
  }

  // Each row of the catalogue has its reason, so only the first violation is told in full.
  void print_failures() {
    for (const auto& [plan, done, count, planned, seconds, was_cut_short] : failures_) {
      const Judgement& judgement = done.judgement;
      const bool is_invalid = judgement.report.verdict == Verdict::invalid;
      const bool is_first = is_invalid && !std::exchange(has_shown_violation_, true);
      const bool is_shown =
          tally_.verdict() != Verdict::invalid && &done == &failures_.front().decisive;
      if (!is_first && !is_shown && judgement.meets_requirements()) continue;
      fmt::print("\n{}, seed {}:\n", plan.scenario_name, plan.seed);
      is_first ? print_story(judgement, plan, done.run)
               : print_judgement(judgement, plan, done.run);
    }
  }

  const char* noun() const {
    const auto scenarios =
        std::ranges::count_if(tests_, [](const auto& one) { return one.plan_of != nullptr; });
    return scenarios == 0 ? "schedule" : scenarios == std::ssize(tests_) ? "scenario" : "test";
  }

  void print_row(std::string_view name, std::string_view verdict, std::string_view text) const {
    fmt::print(options_.json ? stderr : stdout, "  {:<24} {:<8} {}\n", name, verdict, text);
    flush_output();
  }

  // Scenarios of one seed share the start of the cluster.
  RunnerOptions runner_options() const {
    std::size_t runs = 1;
    bool is_virtual = true;
    std::vector<TestPlan> scenarios;
    for (const NamedTest& one : tests_) {
      runs = std::max(runs, static_cast<std::size_t>(one.test.runs));
      is_virtual = is_virtual && one.test.plan.is_in_virtual_time();
      if (one.plan_of) scenarios.push_back(one.test.plan);
    }
    runs *= options_.seeds.count;
    return options_.runner(scenarios, std::max(runs, scenarios.size()), is_virtual);
  }

  // Stops at the first violation of this test, unless it is to keep going.
  void run(const NamedTest& test) {
    Verdict verdict = Verdict::valid;
    std::size_t whole = 0;
    SeedsToTry seeds = options_.seeds;
    if (seeds.time) *seeds.time /= std::ssize(tests_);
    const auto begin = std::chrono::steady_clock::now() - runner_.time_of_installing();
    std::optional<ScheduleRuns> shown;  // the first of the worst
    const auto test_at = [&](std::size_t position) -> std::optional<ScheduledTest> {
      if (position > 0 && !seeds.leaves_time(begin + runner_.time_of_installing()))
        seeds.count = position;
      if (position == seeds.count) return std::nullopt;
      ScheduledTest next = test.test;
      if (seeds.listed) next.runs = 1;
      next.plan.seed = seeds.at(position, next.plan.seed, next.runs);
      if (test.plan_of && (seeds.listed || options_.seeds.count > 1))
        next.plan = test.plan_of(next.plan.seed);
      if (options_.known_failures) next.plan.fail_fast = false;  // a run may show several
      return next;
    };
    const auto see = [](std::size_t, const FinishedTrial& run) {
      fmt::print(stderr, "{}", run.outcome.output);
    };
    const auto read = [&](const ScheduleRuns& runs) {
      const Verdict before = std::exchange(verdict, worst(verdict, verdict_of(test, runs)));
      const bool is_too_slow =
          verdict == Verdict::valid && !runs.decisive.judgement.meets_requirements();
      const bool is_closer = shown && verdict == Verdict::valid &&
                             shown->decisive.judgement.meets_requirements() &&
                             !text_of_unreached(shown->decisive.judgement.report).empty();
      if (!shown || verdict != before || is_too_slow || is_closer) shown = runs;
      whole += runs.is_whole() && !(runs.was_cut_short && verdict == Verdict::valid) ? 1 : 0;
      return verdict != Verdict::invalid || options_.keep_going;
    };
    run_as(test.name, {seeds.count, test_at, see, read});
    if (verdict != Verdict::invalid && whole < seeds.count) return;  // it is not done
    tally_.add(verdict);
    if (is_catalogue_ && !options_.json) {
      const Judgement& judgement = shown->decisive.judgement;
      const bool is_valid = verdict == Verdict::valid;
      print_row(test.name, to_string(verdict),
                !is_valid      ? judgement.report.reason
                : is_verbose() ? run_line(shown->decisive)
                               : scenario::steps_of(test.test.plan).value().about);
      if (const std::string unreached = text_of_unreached(judgement.report); !unreached.empty())
        print_row("", "", "but " + unreached);
      if (!is_valid || !judgement.meets_requirements()) failures_.push_back(*shown);
    }
    if (verdict != Verdict::valid) failed_.emplace_back(verdict, test.name);
  }

  // Reports what came of the test with one seed, or several in a row.
  Verdict verdict_of(const NamedTest& test, const ScheduleRuns& runs) {
    const auto& [plan, done, count, planned, seconds, was_cut_short] = runs;
    const Verdict verdict = done.judgement.report.verdict;
    tally_.broken += done.judgement.meets_requirements() ? 0 : 1;
    rules_.add(rule_coverage_of(done.judgement.report));
    for (const auto& [name, is_reached] : situations_of(done.judgement.report))
      situations_[name] |= is_reached;
    RunResult result = result_of(done.judgement, plan, done.run, seconds);
    result.name = printable(test.name);
    if (options_.seeds.count > 1) result.name += fmt::format(" seed {}", plan.seed);
    const std::string often = runs_text(runs);
    if (!often.empty()) result.facts.emplace_back("runs", often);
    if (!test.plan_of)
      result.repeat =
          test_command(schedule_arguments(test.name, options_.request.values.versions), done.run);
    const RunFailures failures = failures_of(plan, done.judgement.report);
    const bool is_known =
        accepted_.accept(subject_of(plan.target, plan.workload), verdict, failures);
    if (verdict == Verdict::invalid && !is_known && !std::exchange(has_traced_, true))
      add_messages_to_report(done, plan);
    if (options_.json) {
      fmt::print("{}\n", dump_line(results_json(done.judgement, plan, done.run)));
    } else if (!is_catalogue_) {
      fmt::print("{}: {}{}: {}\n", result.name, last_of_runs(runs), run_line(done),
                 to_string(verdict));
      if (const std::string text = text_of_unreached(done.judgement.report); !text.empty())
        fmt::print("  but {}\n", text);
      if (verdict != Verdict::valid || !done.judgement.meets_requirements()) {
        has_shown_violation_ ? print_briefly(done.judgement, done.run)
                             : print_judgement(done.judgement, plan, done.run);
        has_shown_violation_ |= verdict == Verdict::invalid && !is_known;
      } else {
        print_warnings(done.run);
      }
    }
    flush_output();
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
    std::string reason = (tally_.runs() == 1 ? "" : "all ") + counted(tally_.runs(), noun());
    if (!failed_.empty()) {
      std::vector<std::string> names;
      for (const auto& [verdict, file] : failed_) {
        if (verdict == tally_.verdict()) names.push_back(printable(file));
      }
      const std::size_t count = names.size();
      if (count > kMost) names.resize(kMost), names.emplace_back("...");
      reason = fmt::format("{} of {} ({})", count, counted(tests_.size(), noun()),
                           fmt::join(names, ", "));
    }
    if (tally_.missing > 0) {
      reason = fmt::format("{}{} of {} did not take place", failed_.empty() ? "" : reason + "; ",
                           tally_.missing, counted(tests_.size(), noun()));
    }
    if (!skipped_.empty()) reason += fmt::format("; {} more skipped", skipped_.size());
    if (options_.json) return reason;
    if (is_catalogue_) print_situations();
    print_avoided(options_.request.values);
    fmt::print("{}\n{}\n", rules_.paragraph(), verdict_line(tally_.verdict(), reason));
    return reason;
  }

  void print_situations() const {
    if (situations_.empty()) return;
    std::vector<std::string> missed;
    for (const auto& [name, is_reached] : situations_) {
      if (!is_reached) missed.push_back(printable(name));
    }
    fmt::print("\nsituations of the protocol: {} of {} were reached\n",
               situations_.size() - missed.size(), situations_.size());
    if (!missed.empty() && is_verbose())
      fmt::print("  never reached: {}\n", fmt::join(missed, ", "));
  }

  const ScheduleFolderOptions& options_;
  const bool is_catalogue_;
  std::vector<NamedTest> tests_;
  const std::vector<NamedTest> skipped_;
  std::vector<ScheduleRuns> failures_;  // These are printed below the table of the catalogue.
  bool has_shown_violation_ = false;
  bool has_traced_ = false;  // Only the first violation is repeated for its messages.
  RunTally tally_;           // It counts whole tests, except that `broken` counts single runs.
  std::vector<std::pair<Verdict, std::string>> failed_;  // files
  std::vector<RunResult> runs_;
  RuleCoverage rules_;
  std::map<std::string, bool> situations_;  // This says whether any run has reached each.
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

RunTally test_schedules(const ScheduleFolderOptions& options, const ResultFiles& files) {
  return ScheduleFolder(options).run(files);
}

}  // namespace faultline::cli
