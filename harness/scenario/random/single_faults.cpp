#include "harness/scenario/random/single_faults.hpp"

#include <algorithm>

#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/generators/generators.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/run/own_ops/event_wait.hpp"

namespace faultline::scenario {

SingleFaults::SingleFaults(const DirectorSetup& setup, Bursts& bursts)
    : plan_(setup.plan),
      parts_(setup.parts),
      bursts_(bursts),
      waits_for_events_(parts_.has(kAwaitElection)),
      compares_(parts_.has(kCompare)) {
  const auto readiness = parts_.target->readiness(*parts_.environment);
  if (readiness == nullptr) return;
  const int nodes = parts_.target->layout(parts_.environment->size()).nodes_with_clients;
  slow_starts_.emplace(SlowStarts::Cluster{nodes, setup.start_took, readiness->start_timeout()},
                       rng_for(plan_, "slow starts"));
}

void SingleFaults::see(const Op& op) {
  if (slow_starts_) slow_starts_->see(op);
  if (!op.is_nemesis() || is_about_holds(op.f)) return;
  is_change_under_way_ = op.f == kBeginChange && op.error.empty();
  const bool is_broken = !parts_.nemesis->healing().empty();
  if (op.type == OpType::invoke && !is_broken) well_until_ = op.time;
  if (op.type == OpType::invoke || !traits_of(plan_.environment).runs_programs) return;
  const bool is_passing =
      !is_broken && aftermath_ != Aftermath::broken && is_fault_or_cure(op) && op.error.empty();
  aftermath_ = is_broken ? Aftermath::broken : Aftermath::healthy;
  if (is_passing) aftermath_ = Aftermath::passing;
  if (is_broken && op.time - well_until_ >= kIntervalsOfLongFault * plan_.nemesis_interval)
    aftermath_ = Aftermath::lasted;
}

// Where a branch begins, all is as it would be without it until its time has come.
Gen SingleFaults::round(const Context& context, std::int64_t i) const {
  // A change of members takes hardly longer, if nothing comes in between.
  constexpr Duration kLongestChange = 50 * kMillisecond;
  const auto first = std::ranges::find(plan_.branches, i, &Branch::after);
  const bool begins = branch_of(i) != nullptr && branch_of(i)->after == i;
  Rng rng = rng_before(i);
  const bool hears = waits_for_events_ && parts_.environment->hears_logs();
  std::optional<Duration> unusual;
  if (traits_of(plan_.environment).runs_programs) {
    unusual = draw_unusual_gap(rng, plan_.nemesis_interval, aftermath_);
  }
  gen::Gens steps;
  if (compares_before(i)) steps.push_back(gen::once(compare_now()));
  if (is_change_under_way_ && !begins) {
    steps.push_back(hears && rng.chance(3, 4) ? gen::once(draw_next_event_wait(rng))
                                              : gen::sleep(rng.between(1, kLongestChange)));
  } else if (unusual) {
    steps.push_back(gen::sleep(*unusual));
    bursts_.expect_fault(context.time + *unusual);
  } else if (hears && rng.chance(1, 3)) {  // no longer than a pause, whether it happens or not
    steps.push_back(gen::once(draw_event_wait(rng)));
  } else if (const Duration pause = draw_gap(rng, plan_.nemesis_interval);
             !begins || context.time + pause < first->time) {
    steps.push_back(gen::sleep(pause));
    bursts_.expect_fault(context.time + pause);
    if (waits_for_events_ && rng.chance(1, hears ? 2 : 3)) {
      Op wait = draw_election_wait(rng);
      if (is_election_worth_a_wait(i, pause)) steps.push_back(gen::once(std::move(wait)));
    }
  }
  if (begins) {
    steps.push_back(wait_for(*branch_of(i)));
    rng = Rng(branch_of(i)->seed).split(static_cast<std::uint64_t>(i));
  }
  steps.push_back(gen::limit(
      1, gen::each([this, rng](const Context& then) { return propose(rng, then.time); })));
  return gen::sequence(std::move(steps));
}

// A node that is killed next forgets what it held earlier. But some faults must follow soon after a
// heal, so nodes are not always asked.
bool SingleFaults::compares_before(std::int64_t i) const {
  if (i == 0 || is_change_under_way_ || !compares_) return false;
  Rng rng = rng_for(plan_, "comparisons").split(static_cast<std::uint64_t>(i));
  return rng.chance(1, 3) && parts_.nemesis->healing().empty();
}

Rng SingleFaults::rng_before(std::int64_t i) const {
  const Branch* const branch = branch_of(i - 1);
  const Rng rng = branch == nullptr ? rng_for(plan_, "faults") : Rng(branch->seed);
  return rng.split(static_cast<std::uint64_t>(i));
}

// Returns the branch that governs fault `i`, or null.
const Branch* SingleFaults::branch_of(std::int64_t i) const {
  const Branch* last = nullptr;
  for (const Branch& branch : plan_.branches) {
    if (branch.after <= i) last = &branch;
  }
  return last;
}

// In virtual time the first fault of a branch mostly comes after a usual pause, since a kill at
// once would undo what the nodes have just reached.
Gen SingleFaults::wait_for(const Branch& branch) const {
  Time time = branch.time;
  Rng rng = Rng(branch.seed).split("first fault");
  if (traits_of(plan_.environment).emulates_kernel && rng.chance(3, 4)) {
    time += draw_gap(rng, plan_.nemesis_interval);
  }
  return gen::each([time](const Context& context) {
    return context.time < time ? gen::sleep(time - context.time) : nullptr;
  });
}

// No election is due before the first fault. Waiting for one in vain must not leave a short run
// without any fault.
bool SingleFaults::is_election_worth_a_wait(std::int64_t i, Duration pause) const {
  if (!parts_.target->has_leader()) return false;
  const bool leaves_time = plan_.nemesis_interval + pause + kProgramElection < plan_.time_limit;
  // The simulator keeps the histories of its usual clusters.
  const bool is_usual_simulation =
      !traits_of(plan_.environment).runs_programs && parts_.environment->size() >= 3;
  return i > 0 || leaves_time || is_usual_simulation;
}

bool SingleFaults::puts_off(const Op& fault, Time now) const {
  return slow_starts_ && slow_starts_->puts_off(fault, now);
}

// It takes a copy of the stream, so that it gives the same operation if it is asked twice.
std::optional<Op> SingleFaults::propose(Rng rng, Time now) const {
  const std::vector<Op> cures = parts_.nemesis->healing();
  if (has_lasted() && !cures.empty()) return cures.front();
  std::optional<Op> op = parts_.nemesis->propose(rng);
  if (!op || !puts_off(*op, now)) return op;
  // A node that is paused or cut off may not become ready, so other faults are healed first.
  return cures.empty() ? invocation(kAwaitReady) : cures.front();
}

}  // namespace faultline::scenario
