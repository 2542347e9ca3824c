// EarlyEnd: decides which phases of a run a request to stop cuts short. The main phase ends at
// once, and faults are healed in any case. The final phase ends early only if the run is in real
// time and was interrupted, and the cluster does not serve. On the run's event loop.
#pragma once

#include "harness/core/clock.hpp"
#include "harness/core/op.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/controller.hpp"

namespace faultline {

class EarlyEnd {
 public:
  // `hooks` and `clock` outlive it.
  EarlyEnd(const TestPlan& plan, const RunHooks& hooks, const Clock& clock)
      : hooks_(hooks), clock_(clock), is_in_real_time_(!plan.is_in_virtual_time()) {}

  // Returns how often should_stop() is to be asked at least.
  Duration longest_wait() const { return is_in_real_time_ ? 200 * kMillisecond : kNever; }

  // Returns whether the current phase is to end.
  bool should_stop() {
    constexpr Duration kPatience = kSecond;
    if (!is_past_main_phase_) return !hooks_.should_stop().empty();
    if (clock_.now() - unserved_since_ < kPatience || !is_in_a_hurry()) return false;
    reason_ = kInterrupted;
    return true;
  }

  // Returns whether a wait is to end that only a complete run needs.
  bool stops_at_once() {
    if (is_in_a_hurry()) reason_ = kInterrupted;
    return reason_ == kInterrupted;
  }

  void end_main_phase() {
    reason_ = hooks_.should_stop();
    is_past_main_phase_ = true;
  }
  void cut_short() {
    if (reason_ != kInterrupted) reason_ = kCutShort;
  }
  void begin_final_phase() { unserved_since_ = clock_.now(); }
  void see(const Op& op) {
    if (op.type == OpType::ok) unserved_since_ = kNever;
  }

  bool is_past_main_phase() const { return is_past_main_phase_; }
  bool is_in_a_hurry() const { return is_in_real_time_ && hooks_.should_stop() == kInterrupted; }
  Symbol reason() const { return reason_; }  // empty if no phase was cut short

 private:
  const RunHooks& hooks_;
  const Clock& clock_;
  const bool is_in_real_time_;
  bool is_past_main_phase_ = false;
  Symbol reason_;
  Time unserved_since_ = kNever;  // the heal, until an op succeeds after it
};

}  // namespace faultline
