// Comparing: an op of the controller that asks every node what it holds. A client sees what one
// node answers, mostly the leader; a replica that holds something else shows only when it is asked
// itself.
#pragma once

#include <string>
#include <vector>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/target.hpp"
#include "harness/run/own_ops/own_ops.hpp"

namespace faultline {

// kCompare in the midst of a run, while clients change what nodes hold: asks once, and finds only
// what two held at one position.
Op compare_now();
// The form of kCompare that waits in the middle of a run until all nodes have caught up. Clients
// rest meanwhile. Its completion lists what the nodes hold only if they still differ.
inline Op quiet_comparison() {
  return invocation(kCompare, Value("quiet"));
}
inline bool is_quiet_comparison(const Op& op) {
  return op.f == kCompare && op.type == OpType::invoke && op.value == quiet_comparison().value;
}

// Adds kCompare, if the target can be asked (Target::contents). It asks all voters until they hold
// the same, or two of them held different data at one position, or `bound` has passed. Its
// completion says what they hold (ContentsMark), and its error why that proves nothing. The
// environment and the target must outlive the table.
void add_comparison(OwnOps& ops, Environment& environment, Target& target, Duration bound);

// Shortens texts for people, such that equal ones stay equal and different ones different: of long
// dumps the first line in which two differ is left, and a hash of all.
void shorten(std::vector<ContentsMark>& marks);

}  // namespace faultline
