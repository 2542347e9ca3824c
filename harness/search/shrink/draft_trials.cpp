#include "harness/search/shrink/draft_trials.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/core/scenario_op.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace {

// It errs on the high side, since a heal that has nothing to do leaves no line.
int turns_of(const TestPlan& plan, const TrialOutcome& outcome) {
  const StepList& steps = scenario::steps_of(plan)->steps;
  if (steps.size() > 1 || steps.front().verb != scenario::Verb::repeat) return 1;
  const auto all = static_cast<int>(scenario::count_in(steps.front().get("times"))->max);
  if (stop_reason(outcome.history) != kViolation) return all;
  const auto lines = std::ranges::count_if(steps.front().steps, [](const scenario::Step& step) {
    return verb_of(step).kind != scenario::VerbForm::Kind::heal;
  });
  return std::min(
      all, static_cast<int>(outcome.played_steps) / std::max(static_cast<int>(lines), 1) + 1);
}

}  // namespace

void DraftTrials::use(Runner& runner, std::optional<std::uint64_t> start_seed) {
  runner_ = &runner;
  start_seed_ = start_seed;
}

std::optional<Trial> DraftTrials::trial_of(const Draft& draft, std::size_t id,
                                           std::optional<std::uint64_t> seed) const {
  std::optional<TestPlan> plan = draft.plan(seed.value_or(next_seed_ + id));
  if (!plan) return std::nullopt;
  if (can_reseed(*plan)) plan->start_seed = start_seed_;
  return Trial{.test = {.plan = std::move(*plan), .random = true}, .id = id, .wants_history = true};
}

std::optional<DraftFailure> DraftTrials::judge(FinishedTrial finished) {
  ++runs_;
  on_run_();
  const Report& report = finished.outcome.report();
  const TestPlan& plan = finished.trial.test.plan;
  const int turns = turns_of(plan, finished.outcome);
  for (const SameFailure& failure : wanted_) {
    if (!failure.is_in(report)) continue;
    return DraftFailure{plan, failure, std::move(finished.outcome.history), turns,
                        static_cast<Duration>(finished.outcome.wall_seconds * kSecond)};
  }
  for (const FoundFailure& other : wanted_.front().others_in(report))
    others_.add(other, finished.trial.test);
  return std::nullopt;
}

std::optional<std::pair<std::size_t, DraftFailure>> DraftTrials::first_failing(
    std::size_t first, std::size_t end,
    const std::function<std::optional<Draft>(std::size_t)>& draft_at,
    std::optional<std::uint64_t> seed) {
  std::optional<std::pair<std::size_t, DraftFailure>> found;
  std::size_t next = first;
  const auto propose = [&] {
    std::optional<Trial> trial;
    for (; !trial && next < end && !is_stopped(); ++next) {
      if (const std::optional<Draft> draft = draft_at(next))
        trial = trial_of(*draft, next - first, seed);
    }
    return trial;
  };
  runner_->run_in_order(propose, [&](FinishedTrial finished) {
    const std::size_t number = first + finished.trial.id;
    if (auto failure = judge(std::move(finished))) found.emplace(number, std::move(*failure));
    return !found;
  });
  next_seed_ += (found ? found->first + 1 : end) - first;
  return found;
}

DraftTally DraftTrials::measure(const Draft& draft, int most,
                                const std::function<bool(const DraftTally&)>& goes_on) {
  DraftTally tally;
  std::size_t begun = 0;
  const auto propose = [&] {
    return std::cmp_less(begun, most) ? trial_of(draft, begun++) : std::nullopt;
  };
  std::map<FailureName, std::pair<int, DraftFailure>> seen;  // how often, and the shortest run
  runner_->run_in_order(propose, [&](FinishedTrial finished) {
    // To count the runs that fail before the time is up, and not the others, would raise the rate.
    if (finished.outcome.was_cut_short) return false;
    ++tally.rate.tried;
    tally.passed += finished.outcome.verdict() == Verdict::valid ? 1 : 0;
    const std::optional<DraftFailure> failure = judge(std::move(finished));
    tally.missed += failure ? 0 : 1;
    if (!failure) return goes_on(tally);
    tally.most_turns = std::max(tally.most_turns, failure->turns);
    auto& [count, shortest] = seen.try_emplace(failure->failure.name, 0, *failure).first->second;
    if (failure->history.size() < shortest.history.size()) shortest = *failure;
    const bool is_most_wanted = failure->failure.name == wanted_.front().name;
    if (++count > tally.rate.failed || (count == tally.rate.failed && is_most_wanted)) {
      tally.rate.failed = count;
      tally.shortest = shortest;
    }
    return goes_on(tally);
  });
  next_seed_ += static_cast<std::uint64_t>(most);
  return tally;
}

std::vector<std::string> DraftTrials::unplayed_steps(Draft draft) {
  draft.options.fail_fast = false;
  draft.options.failed_in = kSureFailure;
  draft.given |= option_set(&TestPlan::fail_fast, &TestPlan::failed_in);
  std::vector<std::string> steps;
  std::optional<Trial> trial = trial_of(draft, 0);
  if (!trial || !draft.scenario.is_lenient) return steps;
  ++runs_;
  ++next_seed_;
  for (const Op& op : runner_->run_one(std::move(*trial)).history) {
    if (op.is_nemesis() && op.f == kMissedStep && op.type == OpType::invoke)
      steps.push_back(scenario::plain_text(op.value.items().front()));
  }
  return steps;
}

}  // namespace faultline
