#include "harness/cli/shrink/shrink_job.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "harness/cli/judgement_output.hpp"
#include "harness/cli/shrink/shrink_files.hpp"
#include "harness/cli/shrink/shrink_time.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/failures/failure_signs.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/shrink/first_drafts.hpp"
#include "harness/search/shrink/retelling.hpp"
#include "harness/search/shrink/shrink_steps.hpp"
#include "harness/session/installed_before.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/second_run.hpp"
#include "harness/verdict/earlier_failure.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline::cli {
namespace {

using SteadyClock = std::chrono::steady_clock;

[[noreturn]] void refuse_for_time(const RecordedRun& recorded) {
  throw UsageError(fmt::format(
      "{}: the time was up before any test had failed, so there is no schedule; raise --for",
      recorded.run.path().string()));
}

// Throws UsageError if the run is not invalid.
FailedRun open_failed(RecordedRun recorded, const std::string& finding, const ShrinkTime& time) {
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
  const auto wanted = std::ranges::find_if(failure.known, [&finding](const FailureName& name) {
    return finding_name(name.check, name.kind, name.identity) == finding;
  });
  if (wanted != failure.known.end()) failure.name = *wanted;
  return failed_run(std::move(recorded), std::move(history), std::move(report), std::move(failure));
}

class ShrinkJob {
 public:
  ShrinkJob(RecordedRun recorded, const ShrinkOptions& options)
      : options_(options),
        time_(options.limit, !options.is_of_search),
        failed_(open_failed(std::move(recorded), options.finding, time_)) {
    end_.recorded = failed_.recorded.run.path().string();
    end_.before = extent_of(failed_.as_test());
    end_.failure = end_.seen = failed_.failure;
  }

  Verdict run() {
    attempts();  // A wrong value is refused before the work begins.
    // A run that goes on after its first finding may have several bugs.
    find_steps(drafts_of_run(failed_),
               plan().fail_fast ? with_earlier_findings(failed_.failure, failed_.report)
                                : std::vector{failed_.failure},
               time_.end_of_steps(), stand_ins_for(failed_));
    is_stand_in_ = steps_ && steps_->is_stand_in;
    // After Ctrl-C the steps may have no rate only because nobody has measured it.
    if (is_stand_in_ || !steps_ || (!steps_->rate.runs_to_rule_out() && !has_seen_signal()))
      lower_stored_rate();
    return conclude(steps_ ? schedule_of_steps() : search_schedule(failed_));
  }

 private:
  const TestPlan& plan() const { return failed_.recorded.plan; }
  bool is_of_expectation() const { return end_.failure.name.kind == run_kind::kUnmetExpectation; }

  // A run of real programs in virtual time takes so long that it is worth a process of its own.
  RunnerOptions runner_options(SteadyClock::time_point end) const {
    const bool has_kernel = traits_of(plan().environment).emulates_kernel;
    const std::size_t jobs = options_.jobs.value_or(has_kernel ? usable_cores() : 1);
    return {.jobs = has_kernel || (jobs > 1 && plan().is_in_virtual_time()) ? jobs : 0,
            .checkpoint_bytes = can_reseed(plan()) ? options_.checkpoints.max_bytes() : 0,
            .end = end};
  }

  int attempts() const {
    constexpr std::uint64_t kMostAttempts = 1000;
    const std::string usual = traits_of(plan().environment).emulates_kernel ? "4" : "20";
    return static_cast<int>(
        parse_whole("--attempts", options_.attempts.value_or(usual), 1, kMostAttempts));
  }

  // The run's own steps have hardly failed again, so it was luckier than it looked.
  void lower_stored_rate() const {
    FailureRate rate = stored_failure_rate(failed_.recorded.run);
    rate.tried += end_.runs;
    if (rate.failed > 0) store_failure_rate(failed_.recorded.run, rate);
  }

  void say(const std::string& line) const {
    if (options_.prints_text()) fmt::print("{}\n", line);
    flush_output();
  }

  void find_steps(std::vector<Draft> drafts, std::vector<SameFailure> wanted,
                  SteadyClock::time_point end, std::vector<Draft> stand_ins = {}) {
    if (drafts.empty()) return;
    const bool are_calls = tests_api(plan());
    say(fmt::format("shrinking the {} of {}", are_calls ? "calls" : "steps", end_.recorded));
    LiveLine line;
    StepSearch search{std::move(drafts), std::move(wanted), runner_options(end),
                      plan().start_seed.value_or(plan().seed), std::move(stand_ins)};
    // A read fails its expectation as well if the write before it is left out.
    search.reduces = !is_of_expectation() && (plan().is_in_virtual_time() || are_calls);
    const FoundFailure seen = failed_.failure.find_in(failed_.report);
    search.keeps_look = seen && std::ranges::any_of(seen.finding().events, [&](std::size_t event) {
                          return event < failed_.history.size() &&
                                 (are_calls || !failed_.history[event].is_nemesis());
                        });
    search.progress = [&line](int runs, std::size_t steps) {
      line.show([&] {
        return fmt::format("shrinking: {:.0f} s, {}; {}", line.seconds(),
                           counted(static_cast<std::size_t>(runs), "run"),
                           steps > 0 ? counted(steps, "step") + " left" : "none has failed yet");
      });
    };
    StepResult result = shrink_steps(search, others_);
    line.clear();
    steps_ = std::move(result.found);
    end_.runs += result.runs;
    end_.seconds = to_seconds(time_.spent());
    say(fmt::format("{} in {:.1f} s{}", counted(static_cast<std::size_t>(result.runs), "run"),
                    line.seconds(), steps_ ? "" : "; no scenario had the failure on a fresh seed"));
  }

  // The calls of an API say all that its schedule could. Other steps leave open which of their
  // operations matter, so their shortest run is shrunk further.
  ShrinkResult schedule_of_steps() {
    const DraftFailure& run = steps_->run;
    end_.failure = run.failure;
    time_.expect_last_run(run.real_time);
    const ScheduledTest whole{.plan = run.plan, .random = true};
    if (is_of_expectation() || options_.is_of_search) return {{whole}};
    TestPlan plan = run.plan;
    plan.scenario = {};
    plan.scenario_name.clear();
    ShrinkResult exact{
        {{plan, schedule_of(run.history, Aims::as_given)}, tests_api(plan) && steps_->is_minimal},
        plan.is_in_virtual_time() ? 1 : 3};
    if (tests_api(plan) || has_seen_signal() || !time_.has_time_for_schedule()) return exact;
    time_.begin_after_steps();
    const ScratchFolder folder("shrink");
    Runner runner({.end = time_.end_of_search()});
    TrialOutcome outcome = runner.run_one(
        {.test = whole, .keep = Trial::Keep::all, .results = folder.path(), .wants_history = true});
    if (!run.failure.is_in(outcome.report()) || runner.is_stopped()) return exact;
    SameFailure failure = SameFailure::of(outcome.report());
    failure.name = run.failure.name;
    History history = std::move(outcome.history);
    StoredRun stored = std::move(outcome).stored();
    const FailedRun shortest = failed_run({stored.run, run.plan, {}}, std::move(history),
                                          std::move(stored.judgement.report), std::move(failure));
    std::optional<ShrinkResult> shrunk = try_schedules(shortest);
    return shrunk ? std::move(*shrunk) : exact;
  }

  ShrinkResult search_schedule(const FailedRun& failed) {
    if (is_of_expectation()) return {{whole_test()}};
    if (std::optional<ShrinkResult> found = try_schedules(failed)) return std::move(*found);
    if (SteadyClock::now() >= time_.end_of_search()) refuse_for_time(failed.recorded);
    if (has_seen_signal() || time_.spent() > time_.for_search(longest_run_))
      return {{failed.as_test(), false}};
    throw UsageError(fmt::format("{}: the violation does not come back when the run is repeated",
                                 end_.recorded));
  }

  // In real time it runs the recorded test first, to see how often that fails.
  std::unique_ptr<ShrinkOracle> oracle_for(const FailedRun& failed, Runner& runner) {
    ShrinkJudge judge = make_shrink_judge(failed.failure, others_);
    if (plan().is_in_virtual_time())
      return make_exact_oracle(runner, std::move(judge), attempts(), can_reseed(plan()));
    say(end_.recorded + ": repeating the run first, to see how often it fails");
    try {
      return make_sampling_oracle(runner, std::move(judge), failed.as_test(), attempts(),
                                  time_.for_search() - time_.spent());
    } catch (const UsageError&) {
      if (SteadyClock::now() >= time_.end_of_search()) refuse_for_time(failed.recorded);
      throw;
    }
  }

  // The checkpoints end with the search, so the last run does without them.
  std::optional<ShrinkResult> try_schedules(const FailedRun& failed) {
    Runner runner(runner_options(time_.end_of_search()));
    const auto oracle = oracle_for(failed, runner);
    const std::string rule =
        fmt::format("; a smaller test counts if {} still finds {}; {}", failed.failure.name.check,
                    failure_text(failed.failure.name), oracle->rule());
    say(fmt::format("shrinking {}: {}{}",
                    steps_ ? "the operations of one run of those steps" : end_.recorded,
                    extent_text(extent_of(failed.as_test())), is_verbose() ? rule : ""));
    oracle->time_is_up = [&] {
      return runner.is_stopped() || time_.spent() > time_.for_search(oracle->longest_run());
    };
    LiveLine line;
    std::optional<Shrunk> shrunk =
        search_smallest(failed, *oracle, [&](std::string_view what, const Extent& best) {
          line.show([&] {
            return fmt::format("shrinking: {:.0f} s, {}; the shortest has {}{}", line.seconds(),
                               counted(static_cast<std::size_t>(oracle->runs()), "run"),
                               extent_text(best),
                               is_verbose() ? fmt::format("; now: {}", what) : "");
          });
        });
    line.clear();
    runner.checkpoints().print_notes();
    longest_run_ = oracle->longest_run();
    end_.seconds = to_seconds(time_.spent());
    end_.runs += oracle->runs();
    if (!shrunk) return std::nullopt;
    const std::string shared = is_verbose() ? runner.checkpoints().summary() : "";
    say(fmt::format("{} in {:.1f} s{}", counted(static_cast<std::size_t>(oracle->runs()), "run"),
                    line.seconds(), shared.empty() ? "" : "; " + shared));
    return ShrinkResult{std::move(*shrunk), oracle->runs_to_fail()};
  }

  // Runs the result from its start, to be kept. Throws UsageError if what fails in virtual time
  // does not fail again: there is no use in a schedule of that.
  StoredRun run_once_more(const ShrinkResult& search) const {
    const ScheduledTest& test = search.shrunk.test;
    Runner runner({.end = time_.end_of_last_run()});
    const Trial trial{.test = test, .keep = Trial::Keep::all, .results = options_.results};
    StoredRun last = runner.run_one(trial).stored();
    const auto goes_on = [&] {
      return !end_.failure.is_in(last.judgement.report) && !runner.is_stopped();
    };
    // A smaller test may fail less often than the recorded run did.
    constexpr int kPatience = 10;
    const bool is_exact = test.plan.is_in_virtual_time();
    for (int i = 1; !is_exact && i < std::max(search.runs_to_fail, kPatience) && goes_on(); ++i)
      last = runner.run_one(trial).stored();
    if (!is_exact || steps_ || !goes_on()) return last;
    throw UsageError(fmt::format(
        "{}: the smallest test ({}) does not fail when it is run once more, so there is no "
        "schedule: the programs do not behave the same in every run, or the time was up before a "
        "smaller test had failed; that run is in {}",
        end_.recorded, extent_text(extent_of(test)), last.run.path().string()));
  }

  ScheduledTest whole_test() const {
    ScheduledTest test{.plan = plan(), .random = true};
    test.plan.scenario = failed_.scenario;
    test.plan.scenario_name = "regression";
    return test;
  }

  // A schedule may be short enough to be retold as a scenario, even if its run was not.
  void retell(const ScheduledTest& least, const StoredRun& last) {
    History history = read_history(last.run).ops;
    if (!traits_of(plan().environment).runs_programs) {
      history =
          Runner({}).run_one({.test = with_looks_for_leader(least), .wants_history = true}).history;
    }
    find_steps(drafts_of_schedule(failed_, least.plan.nodes, history), {end_.failure},
               time_.end_of_retelling());
  }

  RegressionTest regression_test(const ShrinkResult& search, const StoredRun& last, bool may_run) {
    const ScheduledTest& least = search.shrunk.test;
    may_run &= !is_of_expectation();
    if (!steps_ && may_run) retell(least, last);
    std::optional<RegressionTest> found;
    if (may_run && (!steps_ || !steps_->rate.runs_to_rule_out())) {
      Runner runner(runner_options(time_.end()));
      found = find_regression_test({least, plan(), failed_.history, end_.failure}, runner);
    }
    if (found) {
      steps_.reset();
      return std::move(*found);
    }
    if (steps_) {
      constexpr int kRunsOfRareFailure = 20;
      const FailureRate rate = steps_->rate;
      const int runs = rate.runs_to_rule_out().value_or(kRunsOfRareFailure);
      return {
          {.plan = steps_->run.plan, .random = true, .runs = runs}, rate.failed, rate.tried, rate};
    }
    // The steps of a scenario say more than their times do, but nobody can read a whole walk.
    const bool has_steps = !failed_.scenario.empty() && !failed_.recorded.schedule;
    RegressionTest exact{has_steps && !plan().is_walk() ? whole_test() : least};
    exact.test.schedule.ending = Schedule::Ending::whole;  // or it could never be valid
    exact.test.runs = search.runs_to_fail;
    return exact;
  }

  void note_in_runs(const StoredRun& last) const {
    const FailureName& seen = end_.seen.name;
    const ShrinkEnd::Test& test = end_.test;
    ShortTest made{last.run.path(),
                   test.scenario.empty() ? test.file : test.scenario,
                   finding_name(seen.check, seen.kind, seen.identity),
                   steps_ ? steps_->cause : "",
                   steps_ ? steps_->run.plan.scenario.text() : "",
                   test.rate};
    for (const FailureSign& sign : signs_of(failures_of(plan(), last.judgement.report))) {
      const RunFailure& its = sign.failure;
      if (!made.cause.empty())
        made.findings.push_back(finding_name(its.check, its.kind, its.identity));
    }
    store_short_test(last.run, made);
    made.is_stand_in = is_stand_in_;
    const auto worth = [](const ShortTest& one) {
      return one.rate.runs_to_rule_out() ? (one.is_stand_in ? 1 : 2) : 0;
    };
    const std::optional<ShortTest> earlier = stored_short_test(failed_.recorded.run.path());
    if (!earlier || worth(made) >= worth(*earlier)) store_short_test(failed_.recorded.run, made);
  }

  // Stores the result and the regression test that comes of it, and prints what came of it all.
  Verdict conclude(const ShrinkResult& search) {
    const bool stopped = has_seen_signal();
    if (stopped && options_.is_of_search) return Verdict::unknown;
    if (stopped) fmt::print(stderr, "stopped: running the smallest test once more to store it\n");
    forget_interruption();
    const StoredRun last = run_once_more(search);
    add_messages_to_report(last, search.shrunk.test.plan);
    end_.verdict = end_.failure.is_in(last.judgement.report) ? Verdict::invalid : Verdict::unknown;
    write_schedules(search, others_.all(), last, options_, end_);
    if (options_.prints_text()) print_schedule(end_, search.shrunk, last);
    flush_output();
    const bool is_reproduced = end_.verdict == Verdict::invalid;
    write_regression_test(regression_test(search, last, !stopped && is_reproduced), last, options_,
                          end_);
    note_in_runs(last);
    if (!is_reproduced) (void)failed_.recorded.run.make_latest_of(options_.results);
    if (stopped || has_seen_signal() || SteadyClock::now() >= time_.end()) {
      end_.why_exact = "the time was up before a better one was found";
    } else if (!is_reproduced) {
      end_.why_exact = "in the last run the failure did not come back";
    } else {
      end_.why_exact =
          "the failure needs exactly these latencies and times; with other seeds it hardly ever "
          "comes back";
    }
    if (options_.json) print_json(end_, search.shrunk, last);
    if (options_.prints_text()) print_rest(end_);
    return end_.verdict;
  }

  const ShrinkOptions& options_;
  ShrinkTime time_;
  const FailedRun failed_;
  OtherFailures others_;
  std::optional<ShrunkSteps> steps_;
  bool is_stand_in_ = false;  // The schedule and the test were made of another scenario.
  Duration longest_run_ = 0;  // of a schedule
  ShrinkEnd end_;
};

}  // namespace

Verdict shrink_run(RecordedRun recorded, const ShrinkOptions& options) {
  restore_secrets(recorded);
  require_target(recorded);
  installed_before(recorded.plan);
  return ShrinkJob(std::move(recorded), options).run();
}

}  // namespace faultline::cli
