#include "harness/run/crossroads.hpp"

#include <algorithm>

#include "harness/core/node_numbering.hpp"
#include "harness/plan/environment_traits.hpp"

namespace faultline {

Crossroads::Crossroads(const TestPlan& plan, Environment& environment, const RunHooks& hooks,
                       const Schedule* schedule)
    : plan_(plan),
      environment_(environment),
      clock_(environment.clock()),
      hooks_(hooks),
      power_(dynamic_cast<CheckpointPower*>(environment.powers().processes)) {
  follow(schedule);
}

void Crossroads::follow(const Schedule* schedule) {
  schedule_ = schedule;
  if (schedule != nullptr) main_phase_ = std::make_shared<const ScheduledPhase>(schedule->main);
}

// A run that begins at the start adopts its own plan here, so that it does exactly what one from a
// checkpoint does.
void Crossroads::pass_start() {
  if (power_ == nullptr) return;
  if (hooks_.adopt) {
    next_checkpoint_ = power_->offer_checkpoint().next;
    follow(hooks_.adopt(true));
  }
  if (plan_.start_seed.value_or(plan_.seed) != plan_.seed) environment_.reseed(plan_.seed);
}

void Crossroads::begin_main_phase(Interpreter& interpreter) {
  interpreter_ = &interpreter;
  is_in_main_phase_ = true;
  // A branch changes the faults. Real programs also get other operations from then on, since their
  // goals depend on those as much.
  for (const Branch& branch : plan_.branches) {
    if (!traits_of(plan_.environment).emulates_kernel) break;
    clock_.call_at(branch.time, [&interpreter, seed = branch.seed] {
      interpreter.draw_from(Rng(seed).split("ops"));
    });
  }
  await_turns();
  await_checkpoint();
}

void Crossroads::await_checkpoint() {
  if (next_checkpoint_ == kNever) return;
  clock_.call_at(next_checkpoint_, [this] {
    if (!is_in_main_phase_) return;
    const CheckpointPower::Crossing crossing = power_->offer_checkpoint();
    next_checkpoint_ = crossing.next;
    if (crossing.is_other_run) {
      follow(hooks_.adopt(false));
      await_turns();
      if (schedule_ != nullptr) interpreter_->wake();
    }
    await_checkpoint();
  });
}

void Crossroads::await_turns() {
  for (const Reseed& reseed : plan_.reseeds) await_turn(reseed.time);
  for (const LostMessage& message : plan_.lost_messages) await_turn(message.time);
}

// A timer cannot be taken back, so it looks into the plan of the run in which it rings.
void Crossroads::await_turn(Time time) {
  if (std::ranges::count(awaited_, time) > 0) return;
  awaited_.push_back(time);
  clock_.call_at(time, [this, time] {
    for (const Reseed& reseed : plan_.reseeds) {
      if (reseed.time != time) continue;
      environment_.reseed(reseed.seed);
      interpreter_->draw_from(Rng(reseed.seed).split("ops"));
    }
    for (const LostMessage& message : plan_.lost_messages) {
      if (message.time != time) continue;
      const auto from = node_named(message.from);
      const auto to = node_named(message.to);
      if (from && to) environment_.powers().network->lose_next(*from, *to);
      if (message.from == kAllEnds) black_out(time + kBlackout);
    }
  });
}

// The nemesis `packet` ends the blackout when it heals its own fault, so it is renewed often.
void Crossroads::black_out(Time end) {
  constexpr Duration kRenewal = 20 * kMillisecond;
  NetworkPower& network = *environment_.powers().network;
  if (clock_.now() >= end) return network.impair({}, {});
  Links links;
  for (NodeId from = kClients; from < environment_.size(); ++from) {
    for (NodeId to = kClients; to < environment_.size(); ++to) {
      if (from != to) links.emplace_back(from, to);
    }
  }
  network.impair(links, {.loss_chance = 10'000});
  clock_.call_at(clock_.now() + kRenewal, [this, end] { black_out(end); });
}

}  // namespace faultline
