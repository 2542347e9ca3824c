// RunAssertions: collects what the programs of a run assert about themselves, and what the target
// asserts about the contents of its nodes. On the event loop; environment and target must outlive
// it.
#pragma once

#include <memory>
#include <vector>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/target.hpp"
#include "harness/run/assertion_log.hpp"

namespace faultline {

class AssertionWatch;
class InvariantPower;

class RunAssertions {
 public:
  // `is_virtual`: the environment is `virtual`.
  RunAssertions(Environment& environment, Target& target, bool is_virtual);
  ~RunAssertions();
  RunAssertions(const RunAssertions&) = delete;
  RunAssertions& operator=(const RunAssertions&) = delete;

  // Is to be called before the nodes are started.
  Task<> begin();
  // Checks the target's invariant again and again until finish(). Returns at once without one.
  Task<> watch_contents();
  // Returns each outcome of an assertion once, though several nodes may have had it.
  Task<std::vector<AssertionMark>> finish();

 private:
  Task<> check_contents();
  Task<> ask(NodeId node);

  Environment& environment_;
  Target& target_;
  const bool is_virtual_;
  AssertionLog log_;
  std::unique_ptr<AssertionWatch> watch_;
  std::unique_ptr<ContentsPower> contents_;
  InvariantPower* invariant_ = nullptr;  // it is contents_
  bool sees_nodes_ = false;              // the watch has their directories, too
  bool is_checking_ = false;
  bool has_checked_ = false;
  bool is_finished_ = false;
};

}  // namespace faultline
