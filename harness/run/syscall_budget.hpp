// SyscallBudget: says when a part of a run has used up --syscall-limit. In virtual time, a run's
// CPU time is about proportional to its system calls. Unlike that time, their number is the same in
// each repetition, so a run that is cut by it can be replayed. On the run's event loop.
#pragma once

#include <algorithm>
#include <cstdint>

#include "harness/core/environment.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/syscall_power.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// Returns the value of the kMissedStep with which a budget ends a scenario.
inline Value steps_beyond_budget() {
  return Value::List{"the last steps", "--syscall-limit was reached"};
}

class SyscallBudget {
 public:
  // A run that is cut has at least so many faults, since a single one may use up the budget.
  static constexpr int kMinFaults = 2;

  // It counts from now. Both must outlive it.
  SyscallBudget(const TestPlan& plan, Environment& environment)
      : plan_(plan),
        power_(dynamic_cast<const SyscallPower*>(environment.powers().processes)),
        before_(power_ != nullptr ? power_->count_syscalls() : 0) {}

  bool is_spent() const { return has_made(plan_.syscall_limit); }
  // A system that starts slowly also pays much for each restart, and for the last checks. So the
  // faults of a run may cost as much as its start has, if the budget was made right after that.
  bool is_spent_by_faults(int percent = 100) const {
    return has_made(std::max<std::int64_t>(plan_.syscall_limit, before_) * percent / 100);
  }
  // A single fault may cost more than all others, as when the nodes flood each other, so even one
  // under way is broken off. A run that only holds threads has no first fault to wait for.
  bool must_break_off(bool has_had_fault) const {
    const bool only_holds = plan_.nemeses.size() == 1 && plan_.nemeses.front() == kHoldNemesis;
    return (has_had_fault || only_holds) && is_spent_by_faults(200);
  }

 private:
  bool has_made(std::int64_t calls) const {
    return plan_.syscall_limit > 0 && power_ != nullptr &&
           power_->count_syscalls() - before_ >= calls;
  }

  const TestPlan& plan_;
  const SyscallPower* const power_;
  const std::int64_t before_;
};

}  // namespace faultline
