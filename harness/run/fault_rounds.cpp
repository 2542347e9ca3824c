#include "harness/run/fault_rounds.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/core/fault_chains.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/quiet_comparison.hpp"
#include "harness/core/ready_op.hpp"
#include "harness/core/slow_disk_op.hpp"
#include "harness/generators/generators.hpp"
#include "harness/run/branching.hpp"
#include "harness/run/comparison.hpp"
#include "harness/run/environment_traits.hpp"
#include "harness/run/event_wait.hpp"

namespace faultline {
namespace {

// A change of members takes hardly longer, if nothing comes in between.
constexpr Duration kLongestChange = 50 * kMillisecond;
// Something that has been broken for so many mean intervals is healed next.
constexpr int kLong = 4;
// So many operations a second fill the log of a real program within seconds.
constexpr int kHighRate = 100;
// This is the pause before each step towards a failover, and between two looks at its progress.
constexpr Duration kFailoverStep = 250 * kMillisecond;

bool may_be_proposed(Symbol f) {
  return f != kHandOver && f != kCompare;
}

// Returns how long a fault waits for the cluster.
Duration patience_of(const TestPlan& plan) {
  return std::min(plan.recovery_bound, plan.time_limit / 4);
}

}  // namespace

void FaultRounds::see_first_start(Duration took) {
  Environment& environment = *parts_.environment;
  failovers_ = Failovers(plan_, parts_.nemesis->functions(), environment.clock().now());
  std::vector<NodeId> victims = parts_.target->layout(environment.size()).victims;
  if (plan_.sequences > 0 && !victims.empty())
    sequences_.emplace(*parts_.nemesis, std::move(victims));
  const auto readiness = parts_.target->readiness(environment);
  if (readiness == nullptr) return;
  const int nodes = parts_.target->layout(environment.size()).nodes_with_clients;
  slow_starts_.emplace(SlowStarts::Cluster{nodes, took, readiness->start_timeout()},
                       rng_for(plan_, "slow starts"));
}

void FaultRounds::see(const Op& op) {
  if (slow_starts_) slow_starts_->see(op);
  if (op.type == OpType::ok) served_ = op.time;
  progress_.see(op);
  if (!op.is_nemesis()) return;
  if (is_about_holds(op.f)) {
    has_holds_ = op.f != kStopHolds;
    return;
  }
  if (sequence_end_ && op.type != OpType::invoke) {
    sequences_->see(op);
    // A slow disk shows little by itself, so the sequence gets two more moves.
    if (op.f == kSlowDisk) *sequence_end_ += 2;
  }
  failovers_.see(op);
  if (op.type != OpType::invoke && is_fault_or_cure(op)) disturbed_ = op.time;
  change_is_under_way_ = op.f == kBeginChange && op.error.empty();
  if (op.type == OpType::invoke) {
    if (parts_.nemesis->healing().empty()) well_until_ = op.time;
  } else if (traits_of(plan_.environment).runs_programs) {
    see_aftermath(op);
  }
}

void FaultRounds::see_leader(const Leader& leader) {
  if (sequences_) sequences_->see_leader(leader.node);
  failovers_.see_leader(leader, parts_.environment->clock().now());
}

void FaultRounds::see_aftermath(const Op& done) {
  const bool is_broken = !parts_.nemesis->healing().empty();
  const bool has_lasted = done.time - well_until_ >= kLong * plan_.nemesis_interval;
  const bool is_passing =
      !is_broken && aftermath_ != Aftermath::broken && is_fault_or_cure(done) && done.error.empty();
  aftermath_ = is_broken ? Aftermath::broken : Aftermath::healthy;
  if (is_passing) aftermath_ = Aftermath::passing;
  if (is_broken && has_lasted) aftermath_ = Aftermath::lasted;
}

Gen FaultRounds::generator() const {
  if (!std::ranges::any_of(parts_.nemesis->functions(), may_be_proposed)) return nullptr;
  const bool waits = waits_for_events(*parts_.nemesis);
  const auto each = [this, waits](const Context& context, std::int64_t i) {
    if (failovers_.is_awaited(context.time)) return after_failover(i, waits);
    return any_round(context, i, waits);
  };
  Gen rounds = gen::sequence({gen::sleep(plan_.nemesis_interval), gen::numbered(each)});
  if (!has(kStartHolds)) return rounds;
  return gen::sequence(
      {gen::once(invocation(kStartHolds)), plan_.nemeses.size() > 1 ? std::move(rounds) : nullptr});
}

Gen FaultRounds::healing() const {
  gen::Gens ops;
  if (has_holds_) ops.push_back(gen::once(invocation(kStopHolds)));
  for (Op& op : parts_.nemesis->healing()) ops.push_back(gen::once(std::move(op)));
  return gen::sequence(std::move(ops));
}

Gen FaultRounds::with_rests(Gen ops) const {
  return checks_progress() ? progress_.held_while_comparing(std::move(ops)) : ops;
}

Gen FaultRounds::any_round(const Context& context, std::int64_t i, bool waits) const {
  constexpr std::int64_t kMaxHeals = 4;
  const bool is_failover_due = !change_is_under_way_ && failovers_.is_due(context.time);
  if (i == sequence_begin_) sequence_end_.reset();  // This round is asked for again.
  const bool is_healed = sequence_end_ && parts_.nemesis->healing().empty();
  if (sequence_end_ && !is_failover_due && i < *sequence_end_ + (is_healed ? 0 : kMaxHeals)) {
    return sequence_round(i);
  }
  sequence_end_.reset();
  if (parts_.chains != nullptr && parts_.chains->is_in_chain()) return chain_round(i);
  if (is_failover_due) return failover_round(i);
  if (is_turn_of_sequence(i)) {
    sequences_->begin(rng_of_round(nullptr, i).split("habits"));
    sequence_begin_ = i;
    sequence_end_ = i + rng_of_round(nullptr, i).split("length").between(3, 10);
    return gen::sequence({checks_before(i), sequence_round(i)});
  }
  Gen next = is_turn_of_chains(i) ? chain_round(i) : round(context, i, waits);
  Gen checks = checks_before(i);
  return checks ? gen::sequence({std::move(checks), std::move(next)}) : next;
}

// Only where faults are dense does a cluster never get the time to show that it is stuck.
bool FaultRounds::checks_progress() const {
  const bool has_chains = parts_.chains != nullptr && plan_.nodes > 1;
  return traits_of(plan_.environment).emulates_kernel && (has_chains || sequences_) &&
         plan_.time_limit > plan_.recovery_bound && !has_holds_;
}

// A node that has ended by itself may stay down until the end, and the cluster need not serve then.
Gen FaultRounds::checks_before(std::int64_t i) const {
  const bool is_starved = disturbed_ - served_ > kLong * plan_.nemesis_interval;
  const bool is_due = checks_progress() && !has_seen_death_ && i > 0 && !change_is_under_way_ &&
                      parts_.nemesis->healing().empty() &&
                      (is_starved || rng_of_round(nullptr, i).split("progress").chance(3, 4));
  if (!is_due) return may_compare_before(i) ? gen::once(compare_now()) : nullptr;
  return gen::sequence({progress_.until_written(1, 3 * plan_.recovery_bound),
                        has(kCompare) ? gen::once(quiet_comparison()) : nullptr});
}

bool FaultRounds::is_turn_of_sequence(std::int64_t i) const {
  if (!sequences_ || !sequences_->are_possible() || !parts_.nemesis->healing().empty())
    return false;
  Rng rng = rng_of_round(branch_of(plan_.branches, i - 1), i).split("sequence");
  return rng.chance(static_cast<std::uint32_t>(plan_.sequences), 100);
}

// Waits for the cluster last as long as it needs, so they fit slow systems and quick ones.
Gen FaultRounds::wait_of(const Sequences::Move& move, Rng& rng) const {
  using enum Sequences::When;
  const Sequences::When when = move.when;
  const Duration patience = patience_of(plan_);
  if (when == after_writes) {
    Gen writes = progress_.until_written(move.writes, patience);
    const bool must_serve = parts_.needs_only_majority && checks_progress() && !has_seen_death_ &&
                            sequences_->is_only_minority_down() && !has(kBeginChange);
    // A cluster that is stuck must stay so for long enough to be judged.
    Gen longer = must_serve ? progress_.until_written(1, 2 * plan_.recovery_bound) : nullptr;
    // The next move may aim at the node that has just taken over.
    const auto knows_leader = [this] {
      return sequences_->has_leader() || !parts_.target->has_leader();
    };
    return gen::sequence({std::move(writes), std::move(longer), wait_for(knows_leader, kSecond)});
  }
  if (when == after_election)
    return wait_for([this] { return sequences_->has_leader(); }, patience);
  if (when == later) return gen::sleep(rng.between(1, 3 * plan_.nemesis_interval));
  // Nobody knows how long a node takes to catch up, so each order of magnitude is as likely.
  return gen::sleep(when == soon ? rng.between(1, kSecond >> rng.between(0, 7)) : 1);
}

// The majority that the last move has left gets some writes before the others come back.
Gen FaultRounds::sequence_round(std::int64_t i) const {
  const Branch* const branch = branch_of(plan_.branches, i);
  Rng rng = rng_of_round(branch, i);
  Sequences::Move move = sequences_->draw_move(rng);
  const bool heals = i >= *sequence_end_ && sequences_->has_majority();
  if (i >= *sequence_end_) {
    move = {Sequences::What::bring_back,
            heals ? Sequences::When::after_writes : Sequences::When::at_once, move.writes};
  }
  const bool begins = branch != nullptr && branch->after == i;
  Gen wait = begins ? wait_for_branch(plan_, *branch) : wait_of(move, rng);
  // A later snapshot or restart would hide what the moves so far have done to a node.
  if (!begins && i > sequence_begin_ && move.when == Sequences::When::after_writes &&
      checks_progress())
    wait = gen::sequence({checks_before(i), std::move(wait)});
  const auto next = [this, heals, move, stream = rng](const Context& context) -> std::optional<Op> {
    Rng copy = stream;
    // If the cluster has not served since the last move, a further fault would only waste time.
    const std::vector<Op> cures = parts_.nemesis->healing();
    const bool is_stalled = move.when == Sequences::When::after_writes && served_ <= disturbed_;
    if (!heals && (!is_stalled || cures.empty())) {
      const Op op = sequences_->draw_op(move.what, copy);
      const bool is_put_off = slow_starts_ && slow_starts_->puts_off(op, context.time);
      return is_put_off ? invocation(kAwaitReady) : op;
    }
    return cures.empty() ? std::nullopt : std::optional(cures.front());
  };
  return gen::sequence({std::move(wait), gen::limit(1, gen::each(next))});
}

// Other faults are healed first, since they may keep the other nodes from taking over.
Gen FaultRounds::failover_round(std::int64_t i) const {
  const Branch* const branch = branch_of(plan_.branches, i);
  const bool begins = branch != nullptr && branch->after == i;
  const auto next = [this, stream = rng_of_round(branch, i)](const Context& context) {
    const std::vector<Op> cures = parts_.nemesis->healing();
    if (!cures.empty()) return cures.front();
    Rng rng = stream;
    const Op fault = failovers_.draw_fault(rng);
    const bool is_put_off = slow_starts_ && slow_starts_->puts_off(fault, context.time);
    return is_put_off ? invocation(kAwaitReady) : fault;
  };
  return gen::sequence({begins ? wait_for_branch(plan_, *branch) : gen::sleep(kFailoverStep),
                        gen::limit(1, gen::each(next))});
}

// The usual pause of the round follows, in which clients work with the new leader.
Gen FaultRounds::after_failover(std::int64_t i, bool waits) const {
  const auto wait = [this, end = first_departure(plan_, i)](const Context& context) -> Gen {
    const bool goes_on = failovers_.is_awaited(context.time) && context.time < end;
    return goes_on ? gen::sleep(kFailoverStep) : nullptr;
  };
  const auto then = [this, i, waits](const Context& context, std::int64_t made) -> Gen {
    return made == 0 ? any_round(context, i, waits) : nullptr;
  };
  return gen::sequence({gen::each(wait), gen::numbered(then)});
}

bool FaultRounds::has(Symbol f) const {
  return std::ranges::count(parts_.nemesis->functions(), f) > 0;
}

// When all is well, nodes may be asked what they hold: whoever is killed next forgets what it held
// earlier. Not always, since some faults must follow soon after a heal.
bool FaultRounds::may_compare_before(std::int64_t i) const {
  if (i == 0 || change_is_under_way_ || !has(kCompare)) return false;
  Rng rng = rng_for(plan_, "comparisons").split(static_cast<std::uint64_t>(i));
  return rng.chance(1, 3) && parts_.nemesis->healing().empty();
}

// No election is due before the first fault. Waiting for one in vain must not leave a short run
// without any fault.
bool FaultRounds::is_election_worth_a_wait(std::int64_t i, Duration pause) const {
  if (!parts_.target->has_leader()) return false;
  if (i > 0) return true;
  const bool leaves_time = plan_.nemesis_interval + pause + kProgramElection < plan_.time_limit;
  // The simulator keeps the histories of its usual clusters.
  const bool is_usual_simulation =
      !traits_of(plan_.environment).runs_programs && parts_.environment->size() >= 3;
  return leaves_time || is_usual_simulation;
}

// Where a branch begins, all is as it would be without it until its time has come.
Gen FaultRounds::round(const Context& context, std::int64_t i, bool waits) const {
  const Branch* const branch = branch_of(plan_.branches, i);
  const bool begins = branch != nullptr && branch->after == i;
  Rng rng = rng_of_round(begins ? branch_of(plan_.branches, i - 1) : branch, i);
  const bool hears = waits && parts_.environment->hears_logs();
  std::optional<Duration> unusual;
  if (traits_of(plan_.environment).runs_programs) {
    unusual = draw_unusual_gap(rng, plan_.nemesis_interval, aftermath_);
  }
  gen::Gens steps;
  if (change_is_under_way_ && !begins) {
    if (hears && rng.chance(3, 4)) {
      steps.push_back(gen::once(draw_next_event_wait(rng)));
    } else {
      steps.push_back(gen::sleep(rng.between(1, kLongestChange)));
    }
  } else if (unusual) {
    steps.push_back(gen::sleep(*unusual));
    bursts_.expect_fault(context.time + *unusual);
  } else if (hears && rng.chance(1, 3)) {  // no longer than a pause, whether it happens or not
    steps.push_back(gen::once(draw_event_wait(rng)));
  } else if (const Duration pause = draw_gap(rng, plan_.nemesis_interval);
             !begins || context.time + pause < first_departure(plan_, i)) {
    steps.push_back(gen::sleep(pause));
    bursts_.expect_fault(context.time + pause);
    if (waits && rng.chance(1, hears ? 2 : 3)) {
      Op wait = draw_election_wait(rng);
      if (is_election_worth_a_wait(i, pause)) steps.push_back(gen::once(std::move(wait)));
    }
  }
  if (begins) {
    steps.push_back(wait_for_branch(plan_, *branch));
    rng = rng_of_round(branch, i);
  }
  steps.push_back(gen::limit(
      1, gen::each([this, rng](const Context& then) { return propose(rng, then.time); })));
  return gen::sequence(std::move(steps));
}

// Other faults are healed after their usual time, and begin now and then between two chains.
bool FaultRounds::is_turn_of_chains(std::int64_t i) const {
  if (parts_.chains == nullptr) return false;
  Rng rng = rng_of_round(branch_of(plan_.branches, i - 1), i).split("turn");
  if (change_is_under_way_ || !parts_.nemesis->propose(rng)) return true;
  const bool has_missed = i > 0 && disturbed_ == 0;  // The program may have no points.
  if (has_missed || aftermath_ == Aftermath::lasted) return false;
  // A run of a real cluster has time for only a few chains.
  const bool has_few = traits_of(plan_.environment).runs_programs && plan_.nodes > 1;
  return parts_.nemesis->healing().empty() ? rng.chance(has_few ? 5 : 7, 8) : rng.chance(1, 4);
}

// A chain begins as soon as the cluster serves again, so that little time goes into steady load.
Gen FaultRounds::chain_round(std::int64_t i) const {
  const Branch* const branch = branch_of(plan_.branches, i);
  Rng rng = rng_of_round(branch, i);
  const bool is_under_load = traits_of(plan_.environment).runs_programs && plan_.rate >= kHighRate;
  const FaultChains::Step step = parts_.chains->next_step(rng, is_under_load);
  gen::Gens steps;
  if (branch != nullptr && branch->after == i) steps.push_back(wait_for_branch(plan_, *branch));
  if (step.writes > 0) steps.push_back(progress_.until_written(step.writes, patience_of(plan_)));
  if (parts_.chains->is_in_chain() || change_is_under_way_) {
    steps.insert(steps.end(), {gen::sleep(step.gap), gen::once(step.op)});
    return gen::sequence(std::move(steps));
  }
  const Duration interval = plan_.nemesis_interval;
  const auto until_served = [this, interval](const Context& context) -> Gen {
    const bool waits = served_ <= disturbed_ && context.time < disturbed_ + kLong * interval;
    return waits ? gen::sleep(std::max(kMillisecond, interval / 20)) : nullptr;
  };
  const auto first = [this, op = step.op](const Context& context) {
    const bool is_put_off = slow_starts_ && slow_starts_->puts_off(op, context.time);
    return is_put_off ? invocation(kAwaitReady) : op;
  };
  steps.insert(steps.end(), {gen::each(until_served), gen::sleep(rng.between(1, interval / 4 + 1)),
                             gen::limit(1, gen::each(first))});
  return gen::sequence(std::move(steps));
}

// It takes a copy of the stream, so that whoever asks twice gets the same op.
std::optional<Op> FaultRounds::propose(Rng rng, Time now) const {
  const std::vector<Op> cures = parts_.nemesis->healing();
  if (aftermath_ == Aftermath::lasted && !cures.empty()) return cures.front();
  std::optional<Op> op = parts_.nemesis->propose(rng);
  if (!op || !slow_starts_ || !slow_starts_->puts_off(*op, now)) return op;
  // A node that is paused or cut off may not become ready, so other faults are healed first.
  return cures.empty() ? invocation(kAwaitReady) : cures.front();
}

Rng FaultRounds::rng_of_round(const Branch* branch, std::int64_t i) const {
  const Rng rng = branch == nullptr ? rng_for(plan_, "faults") : Rng(branch->seed);
  return rng.split(static_cast<std::uint64_t>(i));
}

}  // namespace faultline
