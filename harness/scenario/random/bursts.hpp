// Bursts: puts the load where the faults are. Most of the CPU time of a run in virtual time goes
// into operations, and those between two faults seldom show anything. So clients work at their full
// rate just before a fault, and for a few operations after each fault, heal and outage. Otherwise
// they send five operations a second, and after some heals none for a while. On the run's event
// loop.
#pragma once

#include <algorithm>

#include "harness/core/generator.hpp"
#include "harness/core/rng.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

class Bursts {
 public:
  explicit Bursts(const TestPlan& plan);

  // Takes every event of clients and of the nemesis, in order.
  void see(const Op& op);
  // Notes that a fault or heal is due at that time, so that it meets operations that are under way.
  void expect_fault(Time due) { due_ = due; }
  // Keeps clients at their full rate for the next few operations.
  void keep_up() { left_ = std::max(left_, 4); }

  // Gives the operations of `ops`, unchanged if the plan has no bursts. This must outlive them.
  Gen pace(Gen ops) const;
  // Returns the time at which an operation may begin that is due at `wanted`.
  Time earliest(Time wanted) const;

 private:
  void begin_burst();

  int size_;
  int clients_;
  Duration lead_;
  Rng rng_;
  int left_;         // The burst has so many more operations.
  Time latest_ = 0;  // The latest operation began then,
  Time served_ = 0;  // and one succeeded then.
  Time due_ = 0;
  Time silent_until_ = 0;
  Duration max_silence_ = 0;  // A longer silence could be taken for an outage.
};

}  // namespace faultline
