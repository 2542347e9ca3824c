#include "harness/search/explain/explain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/search/explain/curve_search.hpp"
#include "harness/search/explain/passing_run.hpp"
#include "harness/search/explain/story.hpp"
#include "harness/session/traced_run.hpp"

namespace faultline::explain {
namespace {

using Clock = Laboratory::Clock;

// Returns the time at which that part of the time until `end` has passed.
Clock::time_point after_percent(int percent, Clock::time_point end) {
  const Clock::time_point now = Clock::now();
  return now + (end - now) / 100 * percent;
}

TestPlan plan_of_experiments(TestPlan plan) {
  plan.trace = false;
  plan.keep_data = false;
  // In the simulator the look-out for a violation would take much of the time.
  if (!traits_of(plan.environment).runs_programs) plan.fail_fast = false;
  return plan;
}

void refuse_if_stopped(const FailedRun& failed, const Runner& runner) {
  if (!runner.is_stopped()) return;
  throw UsageError(
      fmt::format("{}: stopped before the run was repeated; it needs more time (--time-limit)",
                  failed.recorded.run.path().string()));
}

// Gives the run a trace if it has none.
std::vector<RunEvent> events_of(const FailedRun& failed, const Runner& runner) {
  try {
    ensure_trace(failed.recorded, failed.history);
  } catch (const SystemError&) {
    refuse_if_stopped(failed, runner);
    throw;
  }
  EventLog log = require<UsageError>(read_event_log(failed.recorded.run, failed.history));
  date_faults_by_their_start(failed.history, log.events);
  return std::move(log.events);
}

// Finds a schedule that repeats the run. Faults that name what they hit come first, since they stay
// the same when something before them is changed.
void find_schedule(const FailedRun& failed, Laboratory& laboratory, Original& original) {
  const std::string fingerprint = fingerprint_of(failed.history);
  for (const Aims aims : {Aims::as_hit, Aims::as_given}) {
    original.aims = aims;
    original.test = {plan_of_experiments(failed.recorded.plan), schedule_of(failed.history, aims)};
    const Time fork = std::min(original.visible, original.test.schedule.main.end);
    const Outcome outcome = laboratory.run({{original.test, fork, true}}).front();
    // A history that breaks off has another end when it is repeated.
    const bool is_same = fingerprint_of(outcome.history) == fingerprint ||
                         (aims == Aims::as_given && !is_whole(failed.history));
    if (outcome.kind == Outcome::Kind::same_failure && is_same) return;
  }
  refuse_if_stopped(failed, laboratory.runner());
  throw UsageError(fmt::format(
      "{}: the run does not fail in the same way when it is repeated, so experiments cannot "
      "explain it; {}",
      failed.recorded.run.path().string(),
      laboratory.trouble().empty() ? "`replay` shows whether its programs have changed"
                                   : printable(laboratory.trouble())));
}

struct Findings {
  std::vector<TriedEvent> tried;
  std::optional<Change> change;
};

// Runs all experiments, and gives the explanation its curves.
Findings experiment(const Original& original, const Rarity& rarity, Laboratory& laboratory,
                    Clock::time_point end, Explanation& explanation) {
  CurveSearch search(original, laboratory);
  laboratory.begin("when the failure became likely", after_percent(45, end));
  search.locate();
  laboratory.begin("how sure that moment is", after_percent(20, end));
  search.confirm();
  explanation.curve = search.curve();
  const std::optional<Rise> first = turns_of(explanation.curve, {}).first;
  if (!first) return {};

  CurveSearch blackouts(original, laboratory, first->to);
  laboratory.begin("when the damage was done", after_percent(35, end));
  blackouts.locate();
  laboratory.begin("how sure that moment is", after_percent(15, end));
  blackouts.confirm();
  explanation.blackout_curve = blackouts.curve();
  const Turns turns = turns_of(explanation.curve, explanation.blackout_curve);
  const Rise rise = turns.main().value_or(*first);

  Findings findings;
  laboratory.begin("which events the failure needs", after_percent(75, end));
  findings.tried =
      try_suspects(original, laboratory, suspects_of(original, rarity, rise, turns.all()), rise.to);
  laboratory.begin("the nearest run that passes", end);
  findings.change = find_passing_change(original, laboratory, findings.tried, *first, rise.to);
  return findings;
}

bool has_better_explanation(const RunDirectory& run, const Explanation& fresh) {
  const Result<std::optional<Explanation>> stored = read_explanation(run);
  return !fresh.is_complete && stored && stored->value_or(Explanation()).runs > fresh.runs;
}

}  // namespace

Explanation explain_run(const FailedRun& failed, Budget budget,
                        const Laboratory::Watcher& watcher) {
  const RecordedRun& recorded = failed.recorded;
  if (!may_have_checkpoints(plan_of_experiments(recorded.plan))) budget.checkpoint_bytes = 0;
  Laboratory laboratory(failed.failure, budget, watcher);
  Runner& runner = laboratory.runner();
  const FoundFailure found = failed.failure.find_in(failed.report);
  Explanation explanation;
  explanation.finding = printable(failed.failure.name.check + ": " + found.finding().reason);
  watcher("the run's messages", 0);
  const std::vector<RunEvent> events = events_of(failed, runner);
  const Rarity rarity(events);
  Original original{failed.history, events, {}};
  note_finding(found, original);

  const Clock::time_point begin = Clock::now();
  laboratory.begin("whether the run repeats", budget.end);
  find_schedule(failed, laboratory, original);
  // The passing run takes about as long as that one, and longer with its trace and its report.
  const Clock::time_point end =
      std::max(budget.end - 2 * (Clock::now() - begin) - std::chrono::seconds(1),
               after_percent(60, budget.end));
  const Findings findings = experiment(original, rarity, laboratory, end, explanation);
  std::optional<Race> race;
  if (std::ranges::count(findings.tried, Need::needed, &TriedEvent::need) == 0) {
    laboratory.begin("which threads race", end);
    race = find_race(original, laboratory);
  }
  runner.checkpoints().print_notes();
  explanation.runs = laboratory.runs();
  explanation.is_complete = !laboratory.was_cut_short() && !runner.is_stopped();
  if (!laboratory.trouble().empty()) {
    explanation.notes.push_back("Some experiments could not be run, and do not count: " +
                                printable(laboratory.trouble()));
  }
  tell_story(original, rarity, findings.tried, explanation);
  if (race) tell_race(*race, explanation);
  if (has_better_explanation(recorded.run, explanation)) {
    explanation.notes.emplace_back(
        "The search was cut short, so the report keeps the earlier one, which had more runs.");
    return explanation;
  }
  if (findings.change && !runner.is_stopped()) {
    explanation.passing = store_passing_run(original, recorded.run, *findings.change, runner);
  }
  if (!explanation.passing) explanation.notes.emplace_back("No passing run was found.");
  if (runner.is_stopped()) explanation.is_complete = false;
  if (!explanation.is_complete) {
    explanation.notes.emplace_back(
        "The search was cut short; with a larger --time-limit it may find out more.");
  }
  require(recorded.run.write_json(kExplanationFile, to_json(explanation)));
  return explanation;
}

}  // namespace faultline::explain
