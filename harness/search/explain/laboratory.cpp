#include "harness/search/explain/laboratory.hpp"

#include <set>
#include <utility>

#include "harness/search/explain/original.hpp"

namespace faultline::explain {
namespace {

// Experiments share a checkpoint only if they choose the same moment, so moments are round.
std::vector<Time> saves_before(Time fork) {
  constexpr int kMaxParts = 16;
  constexpr Duration kFinest = 250 * kMillisecond;
  const Time last = just_before(just_before(fork));
  Duration part = 4 * kSecond;
  while (last / part > kMaxParts) part *= 2;
  std::set<Time> moments{last / kSecond * kSecond, last / kFinest * kFinest};
  for (Time time = part; time < last; time += part) moments.insert(time);
  moments.erase(Checkpoints::kStart);
  return {moments.begin(), moments.end()};
}

}  // namespace

Laboratory::Laboratory(SameFailure failure, const Budget& budget, const Watcher& watcher)
    : failure_(std::move(failure)),
      runner_({.jobs = budget.jobs,
               .checkpoint_bytes = budget.checkpoint_bytes,
               .end = budget.end,
               .tick = [this, watcher] { watcher(what_, runs_); }}) {}

Outcome Laboratory::outcome_of(const TrialOutcome& run) const {
  using enum Outcome::Kind;
  if (run.was_cut_short || run.trouble != TrialOutcome::Trouble::none) return {};
  Outcome::Kind kind = run.verdict() == Verdict::invalid ? known_failure : no_failure;
  if (!failure_.others_in(run.report()).empty()) kind = new_failure;
  if (failure_.is_in(run.report())) kind = same_failure;
  return {kind, run.history};
}

std::vector<Outcome> Laboratory::run(const std::vector<Experiment>& experiments) {
  std::vector<Outcome> outcomes(experiments.size());
  std::size_t next = 0;
  const auto propose = [&]() -> std::optional<Trial> {
    if (next == experiments.size()) return std::nullopt;
    const Experiment& experiment = experiments[next];
    return Trial{.test = experiment.test,
                 .id = next++,
                 .saves = saves_before(experiment.fork),
                 .wants_history = experiment.wants_history};
  };
  runner_.run(propose, [&](const FinishedTrial& finished) {
    const TrialOutcome& run = finished.outcome;
    ++runs_;
    outcomes[finished.trial.id] = outcome_of(run);
    if (run.trouble != TrialOutcome::Trouble::none && !run.was_cut_short)
      trouble_ = run.report().reason;
  });
  return outcomes;
}

Futures Laboratory::try_futures(const ScheduledTest& test, Time fork, int first, int count,
                                Counting counting) {
  std::vector<Experiment> experiments;
  for (int i = first; i < first + count; ++i)
    experiments.push_back({future_of(test, fork, i), fork});
  Futures futures;
  for (const Outcome& outcome : run(experiments)) {
    if (outcome.kind != Outcome::Kind::none) ++futures.tried;
    const bool counts_as_new =
        outcome.kind == Outcome::Kind::new_failure && counting == Counting::same_or_new_failure;
    if (outcome.kind == Outcome::Kind::same_failure || counts_as_new) ++futures.failed;
  }
  return futures;
}

void Laboratory::begin(std::string what, Clock::time_point end) {
  what_ = std::move(what);
  end_ = end;
}

bool Laboratory::is_time_up() {
  const bool is_up = runner_.is_stopped() || Clock::now() >= end_;
  was_cut_short_ = was_cut_short_ || is_up;
  return is_up;
}

}  // namespace faultline::explain
