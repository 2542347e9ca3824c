#include "harness/search/shrink/shrink_search.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/shrink/shrink_beginnings.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"
#include "harness/session/run_check.hpp"

namespace faultline {
namespace {

// Every virtual second of real programs costs time, even an idle one.
bool is_expensive(const TestPlan& plan) {
  return traits_of(plan.environment).emulates_kernel;
}

// The recorded run as schedules, the one that is easiest to shrink first: faults that name what
// they hit, and a final phase that adapts; else what was recorded, exactly.
std::vector<ScheduledTest> recordings_of(const FailedRun& run) {
  const TestPlan& plan = run.recorded.plan;
  std::vector<ScheduledTest> tests{{plan, schedule_of(run.history, Aims::as_hit)},
                                   {plan, schedule_of(run.history, Aims::as_given)}};
  for (ScheduledTest& test : tests) test.schedule.last.reset();
  if (run.recorded.schedule) tests.insert(tests.begin(), {plan, *run.recorded.schedule});
  tests.push_back({plan, schedule_of(run.history, Aims::as_given)});
  return tests;
}

// Returns the history as a run with that ending could have had it. A run that ends at once would
// have had the ops of the final phase in its main phase.
History with_ending(History history, Schedule::Ending ending) {
  bool is_healed = false;
  bool is_over = false;
  std::erase_if(history, [&](const Op& op) {
    if (!op.is_nemesis()) return is_over;
    if (op.f == f::kFinished || op.f == kAsserted) return false;
    is_healed = is_healed || op.f == f::kHealed;
    if (ending == Schedule::Ending::at_once) return op.f == f::kHealed || op.f == kNodeDown;
    is_over = is_over || (is_healed && (op.f == kCompare || op.f == kCompareAnswers ||
                                        op.f == kHandOver || op.f == kNodeDown));
    return is_over;
  });
  if (is_whole(history)) history.back().error = kCutShort;
  return history;
}

struct Beginning {
  ScheduledTest test;
  std::optional<Effort> effort;  // nothing: it is known to fail
};

// The last of `tests` is the recorded run, up to its end, so other seeds would not help.
void add_beginnings(std::vector<ScheduledTest> tests, std::vector<Beginning>& all) {
  for (ScheduledTest& test : tests) all.push_back({std::move(test), Effort::seeds});
  if (!tests.empty()) all.back().effort = Effort::own_seed;
}

// The checks say which ending the failure needs, without any run.
std::vector<Beginning> cheap_beginnings(const FailedRun& run, const Watch& watch) {
  const TestPlan& plan = run.recorded.plan;
  std::vector<Beginning> all;
  for (const auto ending : {Schedule::Ending::at_once, Schedule::Ending::after_reads}) {
    const History history = with_ending(run.history, ending);
    const Report report =
        require<UsageError>(check_run(plan, history, &run.recorded.run, watch)).report;
    const FoundFailure found = run.failure.find_in(report);
    if (!found) continue;
    if (ending == Schedule::Ending::at_once) {
      for (ScheduledTest& test : moved_to_the_start(plan, history, found)) {
        all.push_back({std::move(test), Effort::seeds});
      }
    }
    add_beginnings(parts_of_run(plan, history, found, ending), all);
  }
  return all;
}

// Returns the tests with which shrinking may begin, the most promising one first.
std::vector<Beginning> beginnings_of(const FailedRun& run, const Watch& watch) {
  const TestPlan& plan = run.recorded.plan;
  if (!plan.is_in_virtual_time()) return {{run.as_test(), std::nullopt}};
  std::vector<Beginning> all;
  if (is_expensive(plan)) all = cheap_beginnings(run, watch);
  if (all.empty()) {
    add_beginnings(beginnings(plan, run.history, *run.failure.find_in(run.report).part), all);
  }
  for (ScheduledTest& test : recordings_of(run)) all.push_back({std::move(test), Effort::own_seed});
  return all;
}

// The nemeses whose ops are left, and the time that they take: what a reader is told.
TestPlan tidied(const ScheduledTest& test) {
  TestPlan plan = test.plan;
  plan.nemeses.clear();
  plan.branches.clear();  // the schedule has what came of them
  plan.preferred.clear();
  plan.avoided.clear();
  plan.burst = 0;
  plan.sequences = 0;
  plan.walk = 0;
  std::set<std::string> left;
  for (const Op& op : test.schedule.main.ops) {
    if (op.is_nemesis() && !is_of_scenario(op.f)) left.insert(op.f.name());
  }
  for (const std::string& name : test.plan.nemeses) {
    TestPlan alone = test.plan;
    alone.nemeses = {name};
    const Parts parts = require<UsageError>(assemble(alone));
    for (const Symbol f : parts.functions()) {
      if (left.contains(f.name()) && (plan.nemeses.empty() || plan.nemeses.back() != name)) {
        plan.nemeses.push_back(name);
      }
    }
  }
  if (plan.nemeses.empty()) plan.nemeses = {"none"};
  plan.time_limit = (test.schedule.main.end / kSecond + 1) * kSecond;
  return plan;
}

std::optional<ShrinkHints> look_for(const SameFailure& failure, const ScheduledTest& test,
                                    const TrialOutcome& run, OtherFailures& others) {
  const FoundFailure found = failure.find_in(run.report());
  if (!found) {
    for (const FoundFailure& other : failure.others_in(run.report())) others.add(other, test);
    return std::nullopt;
  }
  ShrinkHints hints;
  if (!is_expensive(test.plan)) return hints;
  for (ScheduledTest& part : parts_of_run(test.plan, run.history, found, test.schedule.ending)) {
    hints.push_back(std::move(part.schedule));
  }
  return hints;
}

}  // namespace

FailedRun failed_run(RecordedRun recorded, History history, Report report, SameFailure failure) {
  std::string steps = std::exchange(recorded.plan.scenario, {}).text();
  recorded.plan.scenario_name.clear();
  recorded.plan.failed_with.clear();
  recorded.plan.failed_in.clear();
  return {std::move(recorded), std::move(history), std::move(report), std::move(failure),
          std::move(steps)};
}

ScheduledTest FailedRun::as_test() const {
  return recordings_of(*this).front();
}

ShrinkJudge make_shrink_judge(SameFailure failure, OtherFailures& others) {
  return
      [failure = std::move(failure), &others](const ScheduledTest& test, const TrialOutcome& run) {
        return look_for(failure, test, run, others);
      };
}

std::optional<Shrunk> search_smallest(const FailedRun& run, ShrinkOracle& oracle,
                                      const ShrinkWatcher& watcher) {
  const std::vector<Beginning> tests = beginnings_of(run, {.should_stop = oracle.time_is_up});
  std::string_view trying;
  const ScheduledTest* best = nullptr;
  oracle.on_run = [&] { watcher(trying, extent_of(*best)); };
  ShrinkHooks hooks;
  hooks.fails = [&](const ScheduledTest& test, Effort effort) {
    return oracle.fails(test, effort, first_difference(test, *best));
  };
  hooks.should_stop = [&] { return oracle.should_stop(); };
  hooks.progress = [&](std::string_view what, const ScheduledTest& so_far) {
    trying = what;
    best = &so_far;
  };
  if (is_expensive(run.recorded.plan)) hooks.begin = time_of_start(run.history);
  std::optional<Shrunk> shrunk;
  oracle.answer([&] {
    shrunk.reset();
    hooks.progress("a beginning", tests.back().test);
    for (const auto& [test, effort] : tests) {
      const Time first = test.schedule.main.ops.empty() ? 0 : test.schedule.main.ops.front().time;
      auto failing = effort ? oracle.fails(test, *effort, first) : Failing{test.plan};
      if (!failing) continue;
      shrunk = shrink({failing->plan, test.schedule}, hooks, std::move(failing->hints));
      hooks.progress("the plan", shrunk->test);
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

}  // namespace faultline
