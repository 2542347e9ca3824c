#include "harness/cli/fix_replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/core/tools/standard_output.hpp"
#include "harness/search/regression/fix_check.hpp"
#include "harness/session/progress.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline::cli {

Schedule schedule_to_follow(const RecordedRun& recorded, const History& history) {
  Schedule schedule = recorded.schedule ? *recorded.schedule : schedule_of(history, Aims::as_hit);
  if (!recorded.schedule) schedule.last.reset();  // how long recovery takes now is not known
  return schedule;
}

Verdict ask_whether_fixed(const FixReplay& replay, ReplayOutput& output) {
  FixCheck check(replay.recorded, replay.history, replay.report);
  std::optional<std::pair<StoredRun, TestPlan>> shown;  // the first run of the worst verdict
  const auto keep = [&](const StoredRun& run, const TestPlan& plan) {
    const Verdict verdict = run.judgement.report.verdict;
    output.add(run, &plan);
    if (!shown || verdict > shown->first.judgement.report.verdict) shown.emplace(run, plan);
  };
  const auto add_repetition = [&](const StoredRun& run) {
    check.add_repetition(run);
    // A shrunk schedule ends early, so it is never valid.
    if (run.judgement.report.verdict != Verdict::unknown) keep(run, replay.recorded.plan);
  };
  add_repetition(replay.repetition);
  // A failure that needs exact times comes back sooner with those than with any seed.
  if (!replay.recorded.schedule && replay.repetition.judgement.report.verdict != Verdict::invalid) {
    const Schedule schedule = schedule_to_follow(replay.recorded, replay.history);
    TestPlan plan = replay.recorded.plan;
    plan.scenario = {};  // Its expectations were not made for other times.
    plan.scenario_name.clear();
    if (std::ranges::count(replay.report.findings, run_kind::kUnmetExpectation, &Finding::kind) ==
        0)
      add_repetition(run_stored(plan, replay.results, &schedule));
  }
  output.say(fmt::format("trying {} fresh seeds with {}", check.planned(), check.describe()));
  flush_output();
  {
    Runner runner(
        {.jobs = replay.jobs,
         .end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(replay.limit)});
    LiveLine line;
    int done = 0;
    check.run(runner, replay.results, [&](const FinishedTrial& finished) {
      ++done;
      line.show([&] { return fmt::format("{} of {} runs done", done, check.planned()); });
      TrialOutcome outcome = finished.outcome;
      if (!outcome.directory.empty() && outcome.trouble == TrialOutcome::Trouble::none)
        keep(std::move(outcome).stored(), finished.trial.test.plan);
    });
  }
  (void)replay.recorded.run.make_latest_of(replay.results);
  const FixCheck::Answer answer = check.answer();
  if (shown && answer.verdict != Verdict::valid &&
      shown->first.judgement.report.verdict == answer.verdict)
    output.show(shown->first, &shown->second);
  output.say("\n" + answer.sentence);
  const Json more{{"done", check.tried()}, {"answer", answer.name}};
  return output.conclude(answer.verdict, answer.sentence, static_cast<std::size_t>(check.planned()),
                         &more);
}

}  // namespace faultline::cli
