// Comparing: an op of the nemesis that asks every node what it holds. A client sees what one node
// answers, mostly the leader; a replica that holds something else shows only when it is asked
// itself.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/core/nemesis.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/target.hpp"

namespace faultline {

// kCompare in the midst of a run, while clients change what nodes hold: asks once, and finds only
// what two held at one position.
Op compare_now();

// `nemesis`, which carries out kCompare, too, and proposes no such op: it asks all who belong to
// the cluster (learners do not) until they hold the same, or two of them held different data at one
// position, or `bound` has passed. Its completion says what they hold (ContentsMark), and its error
// why that says nothing. Without a target that can be asked (Target::contents) it is `nemesis`
// itself. Environment and target must outlive it.
std::unique_ptr<Nemesis> with_comparisons(std::unique_ptr<Nemesis> nemesis,
                                          Environment& environment, Target& target, Duration bound);

// Shortens texts for people, such that equal ones stay equal and different ones different: of long
// dumps the first line in which two differ is left, and a hash of all.
void shorten(std::vector<ContentsMark>& marks);

}  // namespace faultline
