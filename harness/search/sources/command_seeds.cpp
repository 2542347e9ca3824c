#include "harness/search/sources/command_seeds.hpp"

#include <algorithm>
#include <utility>

#include "harness/core/tools/interruption.hpp"
#include "harness/planning/command_plans.hpp"

namespace faultline {

// A test that hangs while its servers keep ticking would cost minutes until the usual limit. The
// least limit lets the time-out of `go test` come first, which names the test.
Duration CommandSeeds::time_limit() const {
  constexpr Duration kMinLimit = kSecond * 11 * 60;
  if (options_.time_limit || !longest_pass_)
    return options_.time_limit.value_or(kUsualCommandLimit);
  return std::clamp(*longest_pass_ / kSecond * kSecond * 20, kMinLimit, kUsualCommandLimit);
}

std::optional<Trial> CommandSeeds::propose() {
  if (begun_ == options_.seeds.count) return std::nullopt;
  const std::uint64_t seed = options_.seeds.at(begun_, options_.first_seed);
  return Trial{
      .test = {plan_of_command(options_.command, seed, time_limit(), options_.may_hold), {}, true},
      .id = begun_++,
      .keep = Trial::Keep::failures,
      .results = options_.results,
      .wants_history = true};
}

bool CommandSeeds::see(FinishedTrial finished) {
  TrialOutcome& outcome = finished.outcome;
  if (outcome.passes())
    longest_pass_ = std::max(longest_pass_.value_or(0), outcome.history.back().time);
  const bool is_cut_short =
      (outcome.was_cut_short || interrupted()) && outcome.verdict() == Verdict::unknown;
  if (is_cut_short || outcome.trouble != TrialOutcome::Trouble::none) outcome.discard();
  if (is_cut_short) return true;
  outcome.rethrow();
  return read_(std::move(finished));
}

}  // namespace faultline
