// Traps: waits for the strikes that come beside the nemesis's other work, and records them. One
// comes from the operation kSetTrap, and one from the plan's `first_strike`. Such a strike may fall
// into another operation of the nemesis. On the run's event loop.
#pragma once

#include <exception>
#include <functional>
#include <optional>

#include "harness/core/point_power.hpp"
#include "harness/run/controller.hpp"

namespace faultline {

// Reads "kill-after n1 2 rename wal.tmp": a kill, a node, a count and a point.
Result<Strike> parse_first_strike(const std::string& text, int nodes);

class Traps {
 public:
  // The plan and the parts must outlive it. `record` takes the invocation and the completion of
  // each strike, and `fail` takes what a wait has thrown.
  Traps(const TestPlan& plan, Parts& parts, std::function<void(const Op&)> record,
        std::function<void(std::exception_ptr)> fail);

  // Starts the target. If the plan has a first strike, that kills a node and starts it again. A
  // start that fails because that node does not come up counts as done, so that the node is judged.
  Task<Result<void>> start_target();
  // Takes every event of the nemesis.
  void see(const Op& op);
  // Removes a trap that has not snapped.
  void remove();
  bool has_struck() const { return has_struck_; }

 private:
  Task<> guard(Task<> wait);
  Task<> strike_at_start(Strike asked);
  Task<> strike_beside();
  void write(Symbol f, const Value& value);

  const TestPlan& plan_;
  Parts& parts_;
  PointPower* const power_;
  const std::function<void(const Op&)> record_;
  const std::function<void(std::exception_ptr)> fail_;
  asio::any_io_executor executor_;
  bool is_waiting_ = false;
  bool has_struck_ = false;
};

}  // namespace faultline
