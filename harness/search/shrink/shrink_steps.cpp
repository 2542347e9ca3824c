#include "harness/search/shrink/shrink_steps.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <climits>
#include <utility>

#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/shrink/call_edits.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

constexpr int kTurns = 8;              // of a short candidate, at first
constexpr int kStepsOfRun = 160;       // A long candidate gets fewer turns, to play about these.
constexpr int kMaxEffort = 8;          // the largest factor for both, if nothing fails otherwise
constexpr std::size_t kShort = 6;      // the size up to which a draft gets no extra effort
constexpr std::size_t kMaxParts = 16;  // see drop_parts()

// The evidence that a candidate fails reliably. A shorter candidate needs at least as much.
enum class Trust : std::uint8_t {
  none,
  likely,  // It has failed early in its loop, or once more with another seed.
  sure     // It has no loop, and has failed with every seed so far.
};

struct Candidate {
  Draft draft;
  DraftFailure run;
  Trust trust = Trust::none;
};

struct MeasuredDraft {
  const Candidate* candidate = nullptr;
  DraftTally tally = {};

  double share() const { return tally.rate.failed / (tally.rate.tried + 1.0); }
  bool is_reliable() const {
    return tally.rate.failed > 0 && 10 * tally.missed <= tally.rate.tried;
  }
};

class StepShrinker {
 public:
  StepShrinker(const StepSearch& search, OtherFailures& others)
      : search_(search), trials_(search.wanted, others, [this] {
          search_.progress(trials_.runs(), chain_.empty() ? 0 : best().size());
        }) {}

  StepResult shrink() {
    with_runner(50, search_.start_seed, [this] { find_beginning(); });
    if (chain_.empty()) return {std::nullopt, trials_.runs()};
    bool is_minimal = false;
    with_runner(75, search_.start_seed, [&] {
      if (search_.reduces) reduce();
      is_minimal = search_.reduces && !trials_.is_stopped();
    });
    MeasuredDraft result{&chain_.back()};
    with_runner(100, std::nullopt, [&] { result = choose(); });
    if (result.candidate == nullptr) return {std::nullopt, trials_.runs()};
    is_minimal &= result.candidate->draft.size() == best().size();
    return {ShrunkSteps{result.tally.shortest.value_or(result.candidate->run), result.tally.rate,
                        is_minimal ? cause_of(result.candidate->draft) : "", is_minimal},
            trials_.runs()};
  }

 private:
  const Draft& best() const { return chain_.back().draft; }
  Trust trust() const { return chain_.back().trust; }
  EnvironmentTraits traits() const { return traits_of(search_.drafts.front().options.environment); }

  // The work ends when that share of the whole time has passed.
  void with_runner(int percent, std::optional<std::uint64_t> start,
                   const std::function<void()>& work) {
    RunnerOptions options = search_.runner;
    options.end = begin_ + (*options.end - begin_) / 100 * percent;
    if (!start) options.checkpoint_bytes = 0;
    Runner runner(options);
    trials_.use(runner, start);
    if (!runner.is_stopped()) work();
  }

  Draft with_turns(Draft draft) const {
    const int affordable = kStepsOfRun * effort_ / std::max(static_cast<int>(draft.size()), 1);
    if (draft.turns > 0) draft.turns = std::clamp(affordable, 1, kTurns * effort_);
    return draft;
  }

  // Returns the first of the drafts from `next` on that fails, and moves `next` past it. A draft
  // without a loop gets more seeds instead of more turns.
  std::optional<Candidate> next_failing(
      std::size_t& next, std::size_t end, std::size_t seeds,
      const std::function<std::optional<Draft>(std::size_t)>& at) {
    const auto draft_at = [&](std::size_t number) {
      const std::optional<Draft> draft = at(number / seeds);
      const bool is_due = draft && (draft->turns == 0 || number % seeds == 0);
      return is_due ? std::optional(with_turns(*draft)) : std::nullopt;
    };
    auto found = trials_.first_failing(next * seeds, end * seeds, draft_at);
    next = found ? found->first / seeds + 1 : end;
    if (!found) return std::nullopt;
    Candidate candidate{*draft_at(found->first), std::move(found->second)};
    candidate.trust = trust_in(candidate, static_cast<int>(seeds));
    return candidate;
  }

  Trust trust_in(const Candidate& candidate, int seeds) {
    const Draft& draft = candidate.draft;
    // A long draft has few turns, and gets more as it shrinks.
    if (draft.turns > 0 && (draft.turns < kTurns || 4 * candidate.run.turns <= 3 * draft.turns))
      return Trust::likely;
    const bool may_be_sure = draft.turns == 0 && (chain_.empty() || trust() == Trust::sure);
    const int streak = !may_be_sure ? 0 : draft.size() > kMaxParts ? 1 : 3;
    const int tries = std::max(streak, 2 * (draft.turns == 0 ? seeds : 1));
    const DraftTally tally = trials_.measure(draft, tries, [&](const DraftTally& so_far) {
      if (so_far.missed == 0) return so_far.rate.tried < streak;
      return so_far.rate.failed == 0 && (chain_.empty() || trust() != Trust::sure);
    });
    if (may_be_sure && tally.missed == 0 && tally.rate.tried >= streak) return Trust::sure;
    return tally.rate.failed > 0 ? Trust::likely : Trust::none;
  }

  void find_beginning() {
    const auto draft_at = [this](std::size_t i) { return search_.drafts[i]; };
    const int most = search_.drafts.front().options.is_in_virtual_time() ? kMaxEffort / 2 : 2;
    for (; chain_.empty() && effort_ <= most && !trials_.is_stopped(); effort_ *= 2) {
      for (std::size_t next = 0; next < search_.drafts.size();) {
        std::optional<Candidate> found =
            next_failing(next, search_.drafts.size(), static_cast<std::size_t>(effort_), draft_at);
        if (found && (chain_.empty() || found->trust > trust())) chain_ = {std::move(*found)};
        if (found && (trust() > Trust::none || best().turns > 0)) return;
      }
      if (!chain_.empty()) return;
    }
  }

  // Takes the first of these drafts that counts, and returns its number, or `end` if none does.
  std::size_t accept_first(std::size_t next, std::size_t end,
                           const std::function<std::optional<Draft>(std::size_t)>& draft_at) {
    while (auto found = next_failing(next, end, static_cast<std::size_t>(effort_), draft_at)) {
      if (found->trust < trust()) continue;

      chain_.push_back(std::move(*found));
      return next - 1;
    }
    return end;
  }

  std::optional<Draft> keeping(const std::function<bool(std::size_t)>& keeps) const {
    const StepList& steps = best().scenario.steps;
    const Draft fewer = best().with_steps(kept_steps(steps, keeps));
    if (search_.keeps_look && has_look(steps) && !has_look(fewer.scenario.steps)) return {};
    const bool is_fit = best().turns > 0 || is_fair(fewer.scenario.steps, steps);
    return fewer.size() < best().size() && is_fit ? std::optional(fewer) : std::nullopt;
  }

  // `edits` returns the drafts that differ from the best one in one way. After a success it goes on
  // where it was, since the drafts before have just passed.
  void take_edits(const std::function<std::vector<Draft>()>& edits) {
    for (std::size_t at = 0; !trials_.is_stopped();) {
      const std::vector<Draft> drafts = edits();
      if (at >= drafts.size()) return;
      at = accept_first(at, drafts.size(), [&drafts](std::size_t i) { return drafts[i]; });
      if (at == drafts.size()) return;
    }
  }

  // A failure mostly needs few kinds of calls, which lie all over the run.
  void drop_kinds_of_calls() {
    std::vector<std::string> kinds;
    for (const scenario::Step* step : all_steps(best().scenario.steps)) {
      const std::string kind = kind_of_step(*step);
      if (step->verb == "call" && std::ranges::count(kinds, kind) == 0) kinds.push_back(kind);
    }
    for (std::size_t size = kinds.size() / 2; size > 0; size /= 2) {
      const auto without_part = [&](std::size_t part) {
        const std::vector<const scenario::Step*> all = all_steps(best().scenario.steps);
        return keeping([&](std::size_t position) {
          const auto kind = std::ranges::find(kinds, kind_of_step(*all[position]));
          return kind == kinds.end() ||
                 static_cast<std::size_t>(kind - kinds.begin()) / size != part;
        });
      };
      const std::size_t parts = (kinds.size() + size - 1) / size;
      for (std::size_t at = 0; at < parts; ++at) at = accept_first(at, parts, without_part);
    }
  }

  // Leaves out ever smaller parts. Many tries with small parts of a long draft would gain little,
  // so the caller begins again with large ones, whose chances are better after each success.
  void drop_parts(std::size_t max_parts) {
    for (std::size_t size = (best().size() + 1) / 2; size > 0 && !trials_.is_stopped();) {
      const auto without_part = [&](std::size_t part) {
        return keeping([=](std::size_t position) { return position / size != part; });
      };
      for (std::size_t at = 0, parts = 1; at < parts;) {
        parts = (best().size() + size - 1) / size;
        at = at < parts ? accept_first(at, parts, without_part) : parts;
      }
      size = std::min(size / 2 + (size == 3 ? 1 : 0), (best().size() + 1) / 2);
      if (size * max_parts < best().size()) return;
    }
  }

  // The steps end at the failure, so its cause is mostly near their end. Few tries gain as much as
  // these, so they are worth a second seed.
  void drop_beginning() {
    constexpr std::array<std::size_t, 7> kPercents{50, 33, 66, 50, 40, 75, 60};
    while (best().turns > 0 && best().size() > kMaxParts) {
      const auto keeping_end = [&](std::size_t i) {
        const std::size_t first = best().size() * (100 - kPercents.at(i)) / 100;
        return keeping([=](std::size_t position) { return position >= first; });
      };
      if (accept_first(0, kPercents.size(), keeping_end) == kPercents.size()) return;
    }
  }

  void drop_steps() {
    for (std::size_t before = 0; before != best().size() && !trials_.is_stopped();) {
      before = best().size();
      drop_parts(kMaxParts);
      if (before == best().size() && before > kMaxParts) drop_parts(before);
    }
  }

  // Fewer clients and nodes make each later run cheaper, but fewer steps gain more.
  void reduce() {
    drop_beginning();
    drop_kinds_of_calls();
    drop_steps();
    take_edits([this] { return with_fewer_references(best(), chain_.back().run.history); });
    take_edits([this] { return with_one_argument_less(best()); });
    if (chain_.back().draft.scenario.steps.size() > 1 && tests_api(best().options)) drop_steps();
    // A step may seem to be needed only because its candidate was unlucky.
    while (best().turns > 0 && best().size() > kShort * static_cast<std::size_t>(effort_) &&
           effort_ < kMaxEffort && !trials_.is_stopped()) {
      effort_ *= 2;
      drop_steps();
    }
    effort_ = std::min(effort_, 2);
    take_edits([this] { return with_one_option_less(best()); });
  }

  // A step that never happens would make the test unknown once the bug is fixed.
  Draft settled(Draft draft, int turns) {
    draft.turns = std::min(turns, kTurns / 2);
    draft.scenario.is_lenient |= turns > 1;
    draft.scenario.steps = with_optional_steps(draft.scenario.steps, trials_.unplayed_steps(draft));
    draft.turns = turns;
    return draft;
  }

  // It gives up after more than `max_missed` runs without the failure.
  DraftTally measure(const Draft& draft, int max_missed = INT_MAX) {
    const bool is_real = !draft.options.is_in_virtual_time();
    const int usual = is_real ? 4 : draft.turns > 1 ? 10 : 12;
    const int most = is_real ? 6 : draft.turns > 1 ? 20 : traits().runs_programs ? 40 : 200;
    return trials_.measure(draft, most, [=](const DraftTally& tally) {
      return tally.missed <= max_missed && (tally.rate.tried < usual || tally.rate.failed < 4);
    });
  }

  // A run that ends at its failure costs no more with many turns, and is the same run with any
  // number that reaches its failure. So the loop then gets four times the turns that any run has
  // needed, since an edit of the program may make the bug rarer. Other runs cost all of their
  // turns.
  DraftTally measure_loop(const Candidate& candidate) {
    constexpr int kMaxSteps = 2000;
    const int most = std::max(2, kMaxSteps / static_cast<int>(candidate.draft.size() + 2));
    const bool ends_early = stop_reason(candidate.run.history) == kViolation;
    Draft draft = settled(candidate.draft, std::min((ends_early ? 8 : 2) * kTurns, most));
    DraftTally tally = measure(draft, ends_early ? INT_MAX : 1);
    if (!ends_early && tally.missed > 1 && candidate.draft.turns > 0) {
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
  DraftTally with_best_turns(const Candidate& candidate, bool may_go_back) {
    const Draft& draft = candidate.draft;
    if (!can_loop(draft.scenario.steps) || !search_.reduces)
      return measure(settled(draft, draft.turns));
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
    sound.given.insert({"--swarm", "--failed-in"});
    sound.options.bugs.clear();
    sound.options.failed_in = kSureFailure;
    const auto has_passed = [](const DraftTally& all) { return all.passed == all.rate.tried; };
    const int runs = tally.rate.runs_to_rule_out().value_or(1);
    return trials_.measure(sound, runs, has_passed).passed == runs;
  }

  // Each accepted candidate may have been lucky, so this goes back if the rate has dropped.
  MeasuredDraft choose() {
    constexpr std::size_t kMaxReadable = 17;
    MeasuredDraft result;
    for (std::size_t back = 1; back < 3 * chain_.size() && !result.is_reliable(); back *= 3) {
      const Candidate& candidate = chain_[chain_.size() - std::min(back, chain_.size())];
      if (result.tally.rate.failed > 0 &&
          candidate.draft.size() > std::max(kMaxReadable, best().size()))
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

  const StepSearch& search_;
  const std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  DraftTrials trials_;
  std::vector<Candidate> chain_;  // the accepted candidates, the best one last
  int effort_ = 1;
};

}  // namespace

StepResult shrink_steps(const StepSearch& search, OtherFailures& others) {
  return search.drafts.empty() ? StepResult() : StepShrinker(search, others).shrink();
}

std::vector<SameFailure> with_earlier_findings(const SameFailure& failure, const Report& run) {
  std::vector<SameFailure> all{failure};
  const FoundFailure own = failure.find_in(run);
  if (!own || failure.name.kind == run_kind::kUnmetExpectation) return all;
  for (const Report& part : run.parts) {
    for (std::size_t i = 0; i < part.findings.size(); ++i) {
      const Finding& finding = part.findings[i];
      const bool is_earlier = finding.time.value_or(kNever) < own.finding().time.value_or(kNever);
      if (is_earlier && finding.kind != run_kind::kUnmetExpectation)
        all.push_back({FailureName::of(part, i), failure.known});
    }
  }
  return all;
}

}  // namespace faultline
