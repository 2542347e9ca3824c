#include "harness/cli/test_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/erase.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "harness/cli/judgement_output.hpp"
#include "harness/cli/run_series.hpp"
#include "harness/cli/schedule_folder.hpp"
#include "harness/cli/test_output.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/plan/draw.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/search/sources/seed_search.hpp"
#include "harness/search/sources/series.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/second_run.hpp"
#include "harness/session/single_run.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline::cli {
namespace {

// Each run keeps its own schedule, but only that of the first has the first seed.
std::string repeat(const ScheduledTest& wanted, const TestOptions& options,
                   const RunDirectory& run) {
  std::string arguments;
  if (options.schedule) {
    arguments = schedule_arguments(*options.schedule, options.request.values.versions);
  } else {
    const Request request = settled(options.request).with(&TestPlan::seed, wanted.plan.seed);
    arguments = faultline::arguments(request) + options.search.arguments();
    arguments.erase(0, std::string_view("test ").size());
  }
  if (options.known_failures)
    arguments += " --known-failures " + shell_word(*options.known_failures);
  return test_command(arguments, run);
}

// A schedule says itself what clients do and when faults strike.
bool is_drawn(const TestPlan& plan, const TestOptions& options) {
  return plan.swarm && !options.schedule;
}

// The heading of a swarm has them already.
void print_drawn_settings(const TestPlan& plan, const TestOptions& options) {
  if (plan.swarm || options.schedule) return;
  const std::vector<std::string>& given = options.request.values.settings;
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
  TestRuns(ScheduledTest wanted, const TestOptions& options, const SeedsToTry& seeds,
           const ResultFiles& files)
      : wanted_(std::move(wanted)),
        options_(options),
        files_(files),
        accepted_(options.known_failures),
        seeds_(seeds),
        count_(static_cast<int>(seeds.count)),
        series_(seed_at(0), seeds.time ? 0 : count_),
        search_(std::bind_front(plan_of_seed, options.request),
                {.seed_at = [this](std::size_t position) { return seed_at(position); },
                 .runs_per_start = options.search.block_size(),
                 .steers = (options.known_failures || options.series.keep_going) &&
                           !options.scenario && may_steer(options.request),
                 .wants_all_failures = options.known_failures.has_value()}),
        runner_(runner_with_progress()) {
    if (options.known_failures) wanted_.plan.fail_fast = false;  // a run may show several
  }

  RunTally run() {
    if (!options_.json && is_varied_series()) {
      fmt::print("{} ({}); options that are not given are random, by the seed\n",
                 wanted_.plan.target, wanted_.plan.environment);
    } else if (!options_.json) {
      print_heading(wanted_.plan, is_drawn(wanted_.plan, options_), count_ == 1,
                    !options_.schedule && draws_nemeses(options_.request, wanted_.plan));
      if (count_ == 1) print_drawn_settings(wanted_.plan, options_);
    }
    if (!options_.json && is_varied_series()) print_why_no_walks(options_.request, wanted_.plan);
    flush_output();  // before what is told meanwhile
    if (runner_.jobs() > 0) watch_signals();
    const bool keep_all = options_.keep_all || options_.json;  // each line of JSON names its run
    SeriesRunner(runner_, options_.results, keep_all)
        .run({static_cast<std::size_t>(count_), std::bind_front(&TestRuns::test_at, this),
              std::bind_front(&TestRuns::learn, this), std::bind_front(&TestRuns::see, this)});
    progress_.clear();
    is_over_ |= is_time_up_ && !runner_.is_stopped();
    if (!is_over_) series_.cut_short();
    if ((count_ > 1 || !last_ || (!is_over_ && options_.known_failures)) && !options_.json)
      print_summary();
    flush_output();
    if (!is_over_) runner_.require_space(series_.tally().verdict());
    conclude();
    return series_.tally();
  }

 private:
  bool is_varied_series() const {
    return count_ > 1 && !options_.schedule &&
           (wanted_.plan.is_walk() || varies_dimensions(options_.request, wanted_.plan));
  }

  RunnerOptions runner_with_progress() {
    const auto runs = static_cast<std::size_t>(count_) * static_cast<std::size_t>(wanted_.runs);
    RunnerOptions runner = runner_options(
        options_, options_.schedule ? std::vector<TestPlan>() : std::vector{wanted_.plan}, runs,
        wanted_.plan.is_in_virtual_time());
    runner.tick = [this, runs] {
      progress_.show([&] {
        return fmt::format("{}{} runs after {:.0f} s, {} at a time", runner_.cost().runs,
                           seeds_.time ? "" : fmt::format(" of {}", runs), progress_.seconds(),
                           runner_.jobs());
      });
    };
    return runner;
  }

  std::uint64_t seed_at(std::size_t position) const {
    return seeds_.at(position, wanted_.plan.seed, wanted_.runs);
  }

  std::optional<ScheduledTest> test_at(std::size_t position) {
    is_time_up_ = position > 0 && !seeds_.leaves_time(begin_ + runner_.time_of_installing());
    if (is_time_up_ || !search_.is_ready()) return std::nullopt;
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

  // The command of the first run has --seed, which cannot go with --seeds.
  std::string command_of_series() const {
    std::string command = repeat(wanted_, options_, *last_);
    if (options_.series.keep_going) command += " --keep-going";
    if (!seeds_.listed) return fmt::format("{} --test-count {}", command, series_.size());
    boost::algorithm::erase_first(command, fmt::format(" --seed {}", wanted_.plan.seed));
    return command + " --seeds " + seeds_.listed->text();
  }

  void print_summary() {
    if (const PointCoverage all = search_.points(); all.runs > 0) {
      fmt::print("\npoints: {}\n", all.summary());
    }
    print_steerings(search_.steerings());
    fmt::print("{}", rules_.paragraph());
    print_costs(runner_);
    print_avoided(wanted_.plan);
    series_.print_verdict();
    if (last_) series_.print_places(*last_, command_of_series());
  }

  // `replay` needs the rate to say that a bug is gone. A user may have picked the first seed
  // because it fails, so a failure of that one does not count.
  void record_rate(const ScheduleRuns& test, const RunFailures& failures) {
    const bool is_picked = seeds_.listed
                               ? seeds_.listed->size() == 1
                               : options_.schedule || options_.request.has(&TestPlan::seed);
    tried_ += test.done;
    if (failures.all.empty() || (is_picked && tried_ == 1)) return;
    store_failure_rate(test.decisive.run, {++failed_[failures.all.front().line], tried_});
  }

  // Returns whether the next run may follow.
  bool see(const ScheduleRuns& test) {
    const Judgement& judgement = test.decisive.judgement;
    const Verdict verdict = judgement.report.verdict;
    const RunFailures failures = failures_of(test.plan, judgement.report);
    const bool is_known =
        accepted_.accept(subject_of(test.plan.target, test.plan.workload), verdict, failures);
    record_rate(test, failures);
    const bool has_failed = verdict == Verdict::invalid && !is_known;
    if (has_failed && !has_shown_violation_) add_messages_to_report(test.decisive, test.plan);
    rules_.add(rule_coverage_of(judgement.report));
    series_.add(test.plan.seed, judgement, is_known);
    if (files_.wanted()) {
      runs_.push_back(result_of_all(test));
      runs_.back().is_known_failure = is_known;
    }
    if (options_.json) {
      fmt::print("{}\n", dump_line(results_json(judgement, test.plan, test.decisive.run)));
    } else {
      if (is_varied_series()) print_varied_run(test.plan);
      print_run(test, is_drawn(test.plan, options_), count_ == 1, has_shown_violation_);
    }
    has_shown_violation_ |= has_failed;
    flush_output();
    accepted_.print_run(failures, options_.json ? stderr : stdout);
    last_ = test.decisive.run;
    if (!judgement.unsaved.empty()) throw SystemError(judgement.unsaved);
    whole_ += test.is_whole() && !(is_known && test.was_cut_short) ? 1 : 0;
    const bool stops = has_failed && !options_.series.keep_going;
    is_over_ = stops || whole_ == count_;
    return !is_over_;
  }

  void conclude() {
    // The reason of a single run says more than a summary.
    const bool alone = runs_.size() == 1 && runs_.front().verdict == series_.tally().verdict();
    const std::string reason = alone ? runs_.front().reason : series_.reason();
    if (files_.wanted()) files_.write({"", series_.tally().verdict(), reason, std::move(runs_)});
    if (!options_.json) files_.print_places();
    accepted_.print_absent(options_.json ? stderr : stdout);
  }

  ScheduledTest wanted_;
  const TestOptions& options_;
  const ResultFiles& files_;
  AcceptedFailures accepted_;
  const SeedsToTry seeds_;
  const int count_;
  const std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  RunSeries series_;
  RuleCoverage rules_;
  SeedSearch search_;
  LiveLine progress_;
  Runner runner_;
  std::optional<RunDirectory> last_;
  int whole_ = 0;         // So many tests had all of their runs.
  bool is_over_ = false;  // No further run is needed.
  int tried_ = 0;         // the number of runs
  std::map<std::string, int> failed_;  // the number of runs with each failure
  bool is_time_up_ = false;
  bool has_shown_violation_ = false;
  std::vector<RunResult> runs_;  // for the files
};

}  // namespace

// In real time, runs that share cores would slow each other down, so the default is one job. A
// single job runs in this process, where it can show its progress.
RunnerOptions runner_options(const TestOptions& options, const std::vector<TestPlan>& tests,
                             std::size_t runs, bool is_virtual) {
  RunnerOptions runner = options.search.runner_options(tests, runs);
  runner.jobs = std::min(options.search.jobs_or(is_virtual ? usable_cores() : 1), runs);
  if (runner.jobs == 1) runner.jobs = 0;
  runner.patience_after_signal = std::chrono::seconds(10);
  runner.installs_apart = options.series.time.has_value();
  if (runs > 1) runner.results = options.results;
  return runner;
}

RunTally run_test(const ScheduledTest& test, const TestOptions& options, const SeedsToTry& seeds,
                  const ResultFiles& files) {
  TestRuns runs(test, options, seeds, files);
  if (!traits_of(test.plan.environment).runs_programs) watch_signals();
  return runs.run();
}

}  // namespace faultline::cli
