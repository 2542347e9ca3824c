#include "harness/search/shrink/draft_choice.hpp"

#include <algorithm>
#include <bit>
#include <climits>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace {

class DraftChoice {
 public:
  DraftChoice(const std::vector<FailedDraft>& chain, DraftTrials& trials, bool may_loop)
      : chain_(chain), trials_(trials), may_loop_(may_loop) {}

  MeasuredDraft choose() {
    constexpr std::size_t kMaxReadable = 17;
    MeasuredDraft result;
    for (std::size_t back = 1; back < 3 * chain_.size() && !result.is_reliable(); back *= 3) {
      const FailedDraft& candidate = chain_[chain_.size() - std::min(back, chain_.size())];
      if (result.tally.rate.failed > 0 &&
          candidate.draft.size() > std::max(kMaxReadable, chain_.back().draft.size()))
        break;
      MeasuredDraft measured{
          &candidate,
          with_best_turns(candidate, candidate.trust == Trust::sure && back < chain_.size())};
      const bool is_better = result.candidate == nullptr || measured.share() > result.share();
      if (is_better && holds_without_bugs(measured.tally)) result = std::move(measured);
      if (trials_.is_stopped()) break;
    }
    return result;
  }

 private:
  // A step that never happens would make the test unknown once the bug is fixed.
  Draft settled(Draft draft, int turns) {
    draft.turns = std::min(turns, kTurns / 2);
    draft.scenario.is_lenient |= turns > 1;
    draft.scenario.steps = with_optional_steps(draft.scenario.steps, trials_.unplayed_steps(draft));
    draft.turns = turns;
    // A single node has no other to be compared with, so once fixed it needs the last restart.
    const auto compares_alone = [](const scenario::Step& step) {
      return step.verb == scenario::Verb::compare &&
             step.get("across", "nodes") != Value("nodes") &&
             step.get("across") != Value(kErrorsOccasion);
    };
    if (tests_api(draft.options) && draft.options.is_in_virtual_time() && draft.options.nodes == 1)
      draft.options.all_lead |= std::ranges::none_of(draft.scenario.steps, compares_alone);
    return draft;
  }

  // It gives up after more than `max_missed` runs without the failure.
  DraftTally measure(const Draft& draft, int max_missed = INT_MAX) {
    const bool is_real = !draft.options.is_in_virtual_time();
    const int usual = is_real ? 4 : draft.turns > 1 ? 10 : 12;
    const int most = is_real                                              ? 6
                     : draft.turns > 1                                    ? 20
                     : traits_of(draft.options.environment).runs_programs ? 40
                                                                          : 200;
    return trials_.measure(draft, most, [=](const DraftTally& tally) {
      return tally.missed <= max_missed && (tally.rate.tried < usual || tally.rate.failed < 4);
    });
  }

  // A run that ends at its failure costs no more with many turns, and is the same run with any
  // number that reaches its failure. So the loop then gets four times the turns that any run has
  // needed, since an edit of the program may make the bug rarer. Other runs cost all of their
  // turns.
  DraftTally measure_loop(const FailedDraft& candidate) {
    constexpr int kMaxSteps = 2000;
    const int most = std::max(2, kMaxSteps / static_cast<int>(candidate.draft.size() + 2));
    const bool ends_early = stop_reason(candidate.run.history) == kViolation;
    Draft draft = settled(candidate.draft, std::min((ends_early ? 8 : 2) * kTurns, most));
    const bool may_grow = !ends_early && candidate.draft.turns > 0;
    DraftTally tally = measure(draft, ends_early ? INT_MAX : may_grow ? 0 : 1);
    if (may_grow && tally.missed > 0) {
      draft.turns = std::min(4 * draft.turns, most);
      if (DraftTally more = measure(draft); more.rate.failed >= tally.rate.failed)
        tally = std::move(more);
    }
    if (!tally.shortest || stop_reason(tally.shortest->history) != kViolation) return tally;
    TestPlan& plan = tally.shortest->plan;
    const int needed = tally.missed > 0 ? draft.turns : std::max(tally.most_turns, kTurns / 2);
    draft.turns =
        std::min(4 * static_cast<int>(std::bit_ceil(static_cast<unsigned>(needed))), most);
    plan = draft.plan(plan.seed).value_or(plan);
    return tally;
  }

  // A test without a loop is easier to read, if it fails every time. The form in which the
  // candidate has failed is measured first, since time may run out.
  DraftTally with_best_turns(const FailedDraft& candidate, bool may_go_back) {
    const Draft& draft = candidate.draft;
    if (!can_loop(draft.scenario.steps) || !may_loop_) return measure(settled(draft, draft.turns));
    if (draft.turns > 0) {
      DraftTally looped = measure_loop(candidate);
      if (looped.missed > 0) return looped;
      DraftTally plain = measure(settled(draft, 1), 0);
      return plain.missed > 0 || trials_.is_stopped() ? looped : plain;
    }
    DraftTally plain = measure(settled(draft, 0), may_go_back ? 0 : 2);
    if (plain.missed == 0 || may_go_back) return plain;
    DraftTally looped = measure_loop(candidate);
    const bool is_better =
        looped.rate.failed * plain.rate.tried > plain.rate.failed * looped.rate.tried;
    if (is_better) return looped;
    return plain.missed > 2 && !trials_.is_stopped() ? measure(settled(draft, 0)) : plain;
  }

  // The bugs of a built-in target can be switched off, to see that the test passes without them.
  bool holds_without_bugs(const DraftTally& tally) {
    if (!tally.shortest || tally.shortest->plan.bugs.empty()) return true;
    Draft sound{tally.shortest->plan, options_of_scenario(),
                *scenario::steps_of(tally.shortest->plan)};
    sound.given |= option_set(&TestPlan::swarm, &TestPlan::failed_in);
    sound.options.bugs.clear();
    sound.options.failed_in = kSureFailure;
    const auto has_passed = [](const DraftTally& all) { return all.passed == all.rate.tried; };
    const int runs = tally.rate.runs_to_rule_out().value_or(1);
    return trials_.measure(sound, runs, has_passed).passed == runs;
  }

  const std::vector<FailedDraft>& chain_;
  DraftTrials& trials_;
  const bool may_loop_;
};

}  // namespace

MeasuredDraft choose_draft(const std::vector<FailedDraft>& chain, DraftTrials& trials,
                           bool may_loop) {
  return DraftChoice(chain, trials, may_loop).choose();
}

}  // namespace faultline
