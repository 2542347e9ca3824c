#include "harness/environments/sim/points.hpp"

#include <cassert>
#include <utility>

namespace faultline::sim {

std::optional<Strike> Points::reach(NodeId node, const std::string& point) {
  std::optional<Strike> strike = table_.reach(node, point, clock_.now());
  if (strike) end_wait(strike);
  return strike;
}

Task<std::optional<Strike>> Points::await_trap(Trap trap, Time deadline) {
  assert(!waiter_);
  std::erase_if(trap.snares,
                [](const Trap::Snare& snare) { return is_disk_error(snare.fault.effect); });
  table_.set_trap(std::move(trap));
  auto start = [this, deadline](Waiter resume) {
    waiter_ = std::move(resume);
    clock_.call_at(deadline, [this, wait = ++waits_] {
      if (waiter_ && wait == waits_) end_wait(std::nullopt);
    });
  };
  std::optional<Strike> strike = co_await suspend<std::optional<Strike>>(std::move(start));
  co_return strike;
}

// The coroutine may kill the node, so it must not run inside of that node's call.
void Points::end_wait(std::optional<Strike> strike) {
  table_.remove_trap();
  clock_.call_at(clock_.now(), [resume = std::exchange(waiter_, nullptr),
                                strike = std::move(strike)] { resume(strike); });
}

}  // namespace faultline::sim
