// OwnOps: the table of the operations that the controller carries out itself, such as waits and
// comparisons. They break nothing. Histories and schedules have them under the process of the
// nemesis, in their order among the faults. On the run's event loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/core/nemesis.hpp"

namespace faultline {

struct OwnOp {
  Symbol f;
  std::function<Task<Op>(Op op)> carry_out;
  // Returns why it could never carry out the op, or an empty text. If it is null, any op will do.
  std::function<std::string(const Op& op)> objection = nullptr;
  bool notifies_after_fault = false;  // `after_fault` sees it, too.
};

// Each method takes the nemesis, which gets the operations that no row has.
struct OwnOps {
  std::vector<OwnOp> rows;
  // Takes each completion of the nemesis, and whether nothing was broken before and after it. It
  // may be null.
  std::function<void(const Op& done, bool is_all_well)> after_fault = nullptr;
  // It is called when the controller begins to move the leadership, or to restart nodes, for its
  // last checks. It may be null.
  std::function<void()> before_last_checks = nullptr;
  // Returns the functions and values of the marks to write at the end of the run. It may be null.
  std::function<std::vector<Op>()> at_end = nullptr;

  std::vector<Symbol> functions(const Nemesis& nemesis) const;
  std::string objection(const Nemesis& nemesis, const Op& op) const;
  // Throws std::runtime_error if there is an objection. The table must outlive the task.
  Task<Op> invoke(Nemesis& nemesis, Op op) const;
  // Does the same for an operation of a schedule, which may have been written by hand. So an error
  // becomes a UsageError that names the operation.
  Task<Op> invoke_scheduled(Nemesis& nemesis, Op op) const;
};

}  // namespace faultline
