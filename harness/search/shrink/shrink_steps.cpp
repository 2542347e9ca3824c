#include "harness/search/shrink/shrink_steps.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "harness/planning/assembly.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/search/shrink/call_edits.hpp"
#include "harness/search/shrink/draft_choice.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

constexpr int kStepsOfRun = 160;  // A long candidate gets fewer than kTurns, to play about these.
constexpr int kMaxEffort = 8;  // the largest factor for turns and steps, if nothing fails otherwise
constexpr std::size_t kShort = 6;      // the size up to which a draft gets no extra effort
constexpr std::size_t kMaxParts = 16;  // see drop_parts()
constexpr std::size_t kMaxNear = 24;   // A longer draft may not get short in time.

class StepShrinker {
 public:
  StepShrinker(const StepSearch& search, OtherFailures& others)
      : search_(search), trials_(search.wanted, others, [this] {
          search_.progress(trials_.runs(), chain_.empty() ? 0 : best().size());
        }) {}

  StepResult shrink() {
    bool is_minimal = false;
    with_runner(75, search_.start_seed, [&] {
      const bool has_stand_ins = !search_.stand_ins.empty();
      trials_.stop_if([&] {
        if (chain_.empty()) return is_past(has_stand_ins ? 30 : 50);
        return ((has_stand_ins && best().size() > kMaxNear) || is_long_and_rare()) && is_past(40);
      });
      find_beginning(search_.drafts);
      if (!chain_.empty() && search_.reduces) reduce();
      const bool is_stuck = chain_.empty() || trials_.is_stopped();
      trials_.stop_if({});
      if (is_stuck && has_stand_ins && (chain_.empty() || best().size() > kMaxNear))
        turn_to_stand_ins();
      // Fresh seeds hardly ever hit a rare failure. Its own seed repeats the run up to the first
      // step that is left out.
      keeps_seed_ = !chain_.empty() && is_long_and_rare();
      if (keeps_seed_) reduce();
      is_minimal = search_.reduces && !trials_.is_stopped();
    });
    if (chain_.empty()) return {std::nullopt, trials_.runs()};
    MeasuredDraft result{&chain_.back()};
    with_runner(100, std::nullopt,
                [&] { result = choose_draft(chain_, trials_, search_.reduces); });
    if (result.candidate == nullptr) return {std::nullopt, trials_.runs()};
    is_minimal &= result.candidate->draft.size() == best().size();
    const std::string cause = is_minimal && !is_stand_in_ ? cause_of(result.candidate->draft) : "";
    return {ShrunkSteps{result.tally.shortest.value_or(result.candidate->run), result.tally.rate,
                        cause, is_minimal, is_stand_in_},
            trials_.runs()};
  }

 private:
  const Draft& best() const { return chain_.back().draft; }
  Trust trust() const { return chain_.back().trust; }
  bool is_long_and_rare() const {
    return search_.reduces && trust() == Trust::none && best().size() > kMaxParts &&
           best().options.is_in_virtual_time();
  }

  std::chrono::steady_clock::time_point after(int percent) const {
    return begin_ + (*search_.runner.end - begin_) / 100 * percent;
  }
  bool is_past(int percent) const { return std::chrono::steady_clock::now() > after(percent); }

  // The work ends when that share of the whole time has passed.
  void with_runner(int percent, std::optional<std::uint64_t> start,
                   const std::function<void()>& work) {
    RunnerOptions options = search_.runner;
    options.end = after(percent);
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
  std::optional<FailedDraft> next_failing(
      std::size_t& next, std::size_t end, std::size_t seeds,
      const std::function<std::optional<Draft>(std::size_t)>& at,
      std::optional<std::uint64_t> seed = {}) {
    const auto draft_at = [&](std::size_t number) {
      const std::optional<Draft> draft = at(number / seeds);
      const bool is_due = draft && (draft->turns == 0 || number % seeds == 0);
      return is_due ? std::optional(with_turns(*draft)) : std::nullopt;
    };
    auto found = trials_.first_failing(next * seeds, end * seeds, draft_at, seed);
    next = found ? found->first / seeds + 1 : end;
    if (!found) return std::nullopt;
    FailedDraft candidate{*draft_at(found->first), std::move(found->second)};
    candidate.trust = trust_in(candidate, static_cast<int>(seeds));
    return candidate;
  }

  Trust trust_in(const FailedDraft& candidate, int seeds) {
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

  void find_beginning(const std::vector<Draft>& drafts) {
    const auto draft_at = [&drafts](std::size_t i) { return drafts[i]; };
    const int most = drafts.front().options.is_in_virtual_time() ? kMaxEffort / 2 : 2;
    for (effort_ = 1; effort_ <= most && !trials_.is_stopped(); effort_ *= 2) {
      for (std::size_t next = 0; next < drafts.size();) {
        std::optional<FailedDraft> found =
            next_failing(next, drafts.size(), static_cast<std::size_t>(effort_), draft_at);
        if (found && (chain_.empty() || found->trust > trust())) chain_ = {std::move(*found)};
        if (found && (trust() > Trust::none || best().turns > 0)) return;
      }
      if (!chain_.empty()) return;
    }
  }

  void turn_to_stand_ins() {
    std::vector<FailedDraft> own = std::exchange(chain_, {});
    find_beginning(search_.stand_ins);
    effort_ = 1;
    is_stand_in_ = !chain_.empty();
    if (!is_stand_in_) chain_ = std::move(own);
    if (!chain_.empty()) reduce();
  }

  // Takes the first of these drafts that counts, and returns its number, or `end` if none does.
  std::size_t accept_first(std::size_t next, std::size_t end,
                           const std::function<std::optional<Draft>(std::size_t)>& draft_at) {
    std::optional<std::uint64_t> seed;
    if (keeps_seed_ && trust() == Trust::none) seed = chain_.back().run.plan.seed;
    const auto seeds = static_cast<std::size_t>(seed ? 1 : effort_);
    while (auto found = next_failing(next, end, seeds, draft_at, seed)) {
      // Without a wait, the next step may wait for a whole minute in each turn.
      const Duration longest = 2 * chain_.back().run.time_of_turn() + 10 * kSecond;
      if (found->trust < trust() || found->run.time_of_turn() > longest) continue;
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

  std::optional<Draft> without_kinds(std::span<const std::string> kinds) const {
    const std::vector<const scenario::Step*> all = all_steps(best().scenario.steps);
    return keeping([&](std::size_t position) {
      return std::ranges::count(kinds, kind_of_step(*all[position])) == 0;
    });
  }

  // A failure mostly needs few kinds of calls, which lie all over the run.
  void drop_kinds_of_calls() {
    std::vector<std::string> kinds;
    for (const scenario::Step* step : all_steps(best().scenario.steps)) {
      const std::string kind = kind_of_step(*step);
      if (step->verb == scenario::Verb::call && std::ranges::count(kinds, kind) == 0)
        kinds.push_back(kind);
    }
    for (std::size_t size = kinds.size() / 2; size > 0; size /= 2) {
      const auto without_part = [&](std::size_t part) {
        const auto rest = std::span(kinds).subspan(part * size);
        return without_kinds(rest.first(std::min(size, rest.size())));
      };
      const std::size_t parts = (kinds.size() + size - 1) / size;
      for (std::size_t at = 0; at < parts; ++at) at = accept_first(at, parts, without_part);
    }
  }

  // The loads, reads and pauses of a walk lie between the steps that matter, so no part is free of
  // those.
  void drop_frequent_kinds() {
    if (best().size() <= kMaxParts) return;
    const std::vector<std::string> kinds = frequent_kinds(best().scenario.steps);
    const auto without = [&](std::size_t i) { return without_kinds({&kinds[i], 1}); };
    for (std::size_t at = 0; at < kinds.size(); ++at) at = accept_first(at, kinds.size(), without);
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
      drop_frequent_kinds();
      if (before == best().size() && before > kMaxParts) drop_parts(before);
    }
  }

  // Fewer clients and nodes make each later run cheaper, but fewer steps gain more.
  void reduce() {
    drop_beginning();
    drop_frequent_kinds();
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

  const StepSearch& search_;
  const std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  DraftTrials trials_;
  std::vector<FailedDraft> chain_;  // the accepted candidates, the best one last
  int effort_ = 1;
  bool is_stand_in_ = false;
  bool keeps_seed_ = false;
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
