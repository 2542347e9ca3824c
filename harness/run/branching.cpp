#include "harness/run/branching.hpp"

#include <algorithm>

#include "harness/core/rng.hpp"
#include "harness/generators/generators.hpp"
#include "harness/run/environment_traits.hpp"
#include "harness/run/fault_timing.hpp"

namespace faultline {

const Branch* branch_of(const std::vector<Branch>& branches, std::int64_t i) {
  const Branch* last = nullptr;
  for (const Branch& branch : branches) {
    if (branch.after <= i) last = &branch;
  }
  return last;
}

Time first_departure(const TestPlan& plan, std::int64_t i) {
  const auto first = std::ranges::find(plan.branches, i, &Branch::after);
  return first == plan.branches.end() ? kNever : first->time;
}

Gen wait_for_branch(const TestPlan& plan, const Branch& branch) {
  Time time = branch.time;
  Rng rng = Rng(branch.seed).split("first fault");
  if (traits_of(plan.environment).emulates_kernel && rng.chance(3, 4)) {
    time += draw_gap(rng, plan.nemesis_interval);
  }
  return gen::each([time](const Context& context) {
    return context.time < time ? gen::sleep(time - context.time) : nullptr;
  });
}

void branch_operations(const TestPlan& plan, Clock& clock, Interpreter& interpreter) {
  if (!traits_of(plan.environment).emulates_kernel) return;
  for (const Branch& branch : plan.branches) {
    clock.call_at(branch.time, [&interpreter, seed = branch.seed] {
      interpreter.draw_from(Rng(seed).split("ops"));
    });
  }
}

}  // namespace faultline
