// SingleFaults: draws one round of the nemesis: a pause, and then a fault or a heal. Each round has
// a random stream of its own, so that clients do not change what it draws. On the run's event loop.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/run/controller.hpp"
#include "harness/scenario/random/bursts.hpp"
#include "harness/scenario/random/fault_timing.hpp"
#include "harness/scenario/random/slow_starts.hpp"

namespace faultline::scenario {

// Something that has been broken for so many mean intervals is healed next.
inline constexpr int kIntervalsOfLongFault = 4;

class SingleFaults {
 public:
  // The arguments must outlive it, and it must outlive its generators.
  SingleFaults(const DirectorSetup& setup, Bursts& bursts);

  // Takes every event of clients and of the nemesis, in order.
  void see(const Op& op);
  // Returns the round of the fault that has `i` others before it.
  Gen round(const Context& context, std::int64_t i) const;
  // Returns the stream of that round, as it is until a branch begins there.
  Rng rng_before(std::int64_t i) const;

  // Returns whether the nodes are asked what they hold before that round.
  bool compares_before(std::int64_t i) const;
  bool has_lasted() const { return aftermath_ == Aftermath::lasted; }
  bool is_change_under_way() const { return is_change_under_way_; }
  // Returns whether the fault must wait for nodes that are still starting.
  bool puts_off(const Op& fault, Time now) const;

 private:
  const Branch* branch_of(std::int64_t i) const;
  Gen wait_for(const Branch& branch) const;
  bool is_election_worth_a_wait(std::int64_t i, Duration pause) const;
  std::optional<Op> propose(Rng rng, Time now) const;

  const TestPlan& plan_;
  Parts& parts_;
  Bursts& bursts_;
  const bool waits_for_events_;
  const bool compares_;
  Time well_until_ = 0;                       // Nothing was broken before.
  bool is_change_under_way_ = false;          // The latest operation of the nemesis began one.
  Aftermath aftermath_ = Aftermath::healthy;  // of that operation, where programs are real
  std::optional<SlowStarts> slow_starts_;     // if nodes can be asked whether they are ready
};

}  // namespace faultline::scenario
