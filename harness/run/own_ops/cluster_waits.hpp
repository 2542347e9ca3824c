// The operation kAwait. Questions to real programs change their run, so the player asks only
// through this operation, which a schedule repeats. On the run's event loop.
#pragma once

#include <optional>
#include <string>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/target.hpp"
#include "harness/run/own_ops/own_ops.hpp"

namespace faultline {

// A longer wait takes several operations, so that a run can end or be interrupted in between.
inline constexpr Duration kMaxClusterWait = kSecond;

// The value of kAwait, as in ["leader", "n2 n3", 1000, 20, ["n1", 4]]. Its times are milliseconds.
struct ClusterWait {
  // "leader": one of the nodes leads, but not the LeaderMark in `other`.
  // "ready": all of them are ready.
  // "caught-up": they hold all that the nodes named in `other` held.
  std::string what;
  NodeSet nodes;
  Duration patience = 0;             // With 0 the nodes are asked once.
  Duration interval = kMillisecond;  // between two questions
  Value other = {};
  // The completion has this as a sixth part if the wait succeeded: a LeaderMark, or the nodes.
  Value found = {};

  Value value() const;
  static std::optional<ClusterWait> of(const Value& value);
  std::optional<Leader> leader() const;  // Returns the one that was found.
};

// The controller looks for the leader only now and then. A wait or a hand-over often knows it
// sooner. This returns the leader that such a completion or a mark names, and else nullopt.
std::optional<LeaderMark> leader_seen_by(const Op& done);

// Adds the operations of harness/core/scenario_op.hpp. The environment and the target must outlive
// the table.
void add_scenario_ops(OwnOps& ops, Environment& environment, Target& target);

}  // namespace faultline
