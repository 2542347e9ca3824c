// The part of the Player that sets a trap, and goes on after its strike.
#include <fmt/format.h>

#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/scenario/player/fault_steps.hpp"
#include "harness/scenario/player/player.hpp"

namespace faultline::scenario {

// A trap asks no node and uses up no random number. So until it snaps, the run is the same as one
// without it, in which a sweep has seen the point.
Task<Player::Outcome> Player::set_trap(const Step& step) {
  ends_with_trap_ = !step.steps.empty() || step.get("afterwards") == Value("any");
  Rng rng = rng_;
  const Result<Roles> roles = cast_.assign(step, rng);
  Outcome outcome;
  if (roles) {
    const Op op = ops_of(step, *roles, cast_, setup_.parts, rng).front();
    const Op done = co_await stage_.inject(op);
    outcome = {done.error.empty(), done.error.name()};
  } else {
    outcome = {false, roles.error().message};
  }
  co_return outcome;
}

void Player::note(const std::string& event) const {
  setup_.note(fmt::format("{:8.3f} s      {}", to_seconds(stage_.now()), event));
}

void Player::see_strike(const Op& done) {
  const Strike strike = *Strike::of(done);
  note(strike.sentence());
  cast_.name_struck(*node_named(strike.node));
  see(done);
  is_struck_ = true;
  is_judged_ = !ends_with_trap_;
  if (!is_judged_) patience_ = std::min(patience_, setup_.plan.recovery_bound);
}

// The step may have failed only because the struck node is still away.
Task<Player::Outcome> Player::retry_after_strike(const Step& step, Outcome first) {
  if (is_literal(step, *load_) && !may_repeat(function_of(step, *load_))) co_return first;
  const Step recovery{Verb::recover, {{"nodes", "struck"}}};
  const Outcome recovered = co_await perform(recovery);
  if (!recovered.has_happened) co_return first;
  note(printable(fmt::format("{} is tried again after '{}', since {}", label_of(step),
                             recovered.text, first.text)));
  const Outcome second = co_await perform(step);
  co_return second;
}

Task<> Player::await_strike(const Step& trap) {
  const std::function<bool()> is_struck = [this] { return is_struck_; };
  const bool has_snapped = co_await stage_.until(is_struck, setup_.plan.recovery_bound);
  if (has_snapped) co_return;
  Outcome outcome{trap.get("expect") == Value("any"), "no node got there"};
  if (trap.get("count", 1) != Value(1)) outcome.text += " often enough";
  number_ = trap_number_;
  co_await end_step(trap, outcome);
}

Task<> Player::play_sequel(const Step& trap, const Player& before) {
  cast_ = before.cast_;
  rng_ = before.rng_;
  number_ = before.trap_number_;
  former_ = cast_.leader();
  needs_ = before.needs_;
  if (needs_.counts_messages) take_messages();
  messages_.forget();
  co_await stage_.sleep(kMoment);
  co_await play_group(trap);
}

}  // namespace faultline::scenario
