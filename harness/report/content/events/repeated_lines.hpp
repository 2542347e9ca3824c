// Finds what the nodes of a stuck cluster log over and over. Such a cluster often retries something
// in a loop, and these lines lead to its code. They are shown as evidence, and decide nothing.
#pragma once

#include <string>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/report/content/event_log.hpp"

namespace faultline {

// Returns the most frequent kinds of line of each node, each with its last example: "n1, 312 times:
// ...". Lines that differ only in their numbers are of one kind. Kinds that fewer nodes repeat come
// first, since the others are mostly routine.
std::vector<std::string> repeated_lines(const std::vector<RunEvent>& lines, int nodes);

// Adds those lines to the evidence if a node or the cluster stays behind or does not recover.
// It adds nothing in real time, where the times of lines are not known.
void add_repeated_lines(const RunDirectory& run, int nodes, const History& history, Report& report);

}  // namespace faultline
