// Load: draws the workload's own operations for a scenario, for single steps and in the background.
// All of them come from one generator, so values stay unique. On the run's event loop.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "harness/run/controller.hpp"
#include "harness/scenario/player/cast.hpp"

namespace faultline::scenario {

class Load {
 public:
  Load(const TestPlan& plan, const Parts& parts);

  // These two are for stateful(). The first gives the operations in the background, and never ends.
  Next in_background(const Context& context);
  void see(const Context& context, const Op& event);
  bool is_on() const { return is_on_; }
  void set_background(bool is_on) { is_on_ = is_on; }

  // Returns the workload's next operation for a client of one of the nodes, or nullopt if it has
  // none now. That operation must be invoked. Reads may be skipped if the caller `wants_change`.
  std::optional<Op> draw(const Context& context, const NodeSet& nodes, bool wants_change);
  // Returns `op` with a free process of one of the nodes, or nullopt if none is free.
  std::optional<Op> place(Op op, const Context& context, const NodeSet& nodes) const;

  bool has(Symbol function) const;
  bool has_keys() const { return has_keys_; }
  // In a workload that changes nothing, every operation counts as a change.
  bool is_change(const Op& op) const;
  // Returns the keys that drawn operations have changed last.
  const std::vector<Value>& recent_keys() const { return recent_keys_; }
  const ClusterLayout& layout() const { return layout_; }

 private:
  Context only_at(const Context& context, const NodeSet& nodes) const;

  const Workload& workload_;
  const ClusterLayout layout_;
  const Duration interval_;         // between two operations in the background
  const bool has_fresh_registers_;  // Any client may write, and can go on to another key.
  Gen ops_;
  bool has_keys_ = false;
  bool is_on_ = false;
  Time due_ = 0;
  std::set<Process> open_;  // These carry out an operation that was drawn.
  std::vector<Value> recent_keys_;
  // The latest fault may have lost the values of these keys, and another write would hide that.
  std::vector<Value> spared_keys_;
};

}  // namespace faultline::scenario
