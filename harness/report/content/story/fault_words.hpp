// Puts one operation of the nemesis into the words of a scenario. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/op.hpp"
#include "harness/report/content/story/timeline.hpp"

namespace faultline::storytelling {

struct FaultWords {
  std::string text;  // It may have "{}" in the place of the nodes: "kill {}".
  std::string label;
  Names nodes = {};                       // Of a partition these are the smaller side.
  std::string detail = {};
};

// `done` is the completion of a fault or a heal, and `nodes` are all nodes of the run.
FaultWords fault_words(const Op& done, const Names& nodes);

// Returns the nodes that are an end of most links. A story shows the fault at those.
NodeSet most_linked(const LinkSet& links);

// Returns "n1, n2 and n3".
std::string listed(const Names& names);
// Returns the printable text, or its first words and " ..." if it has more than `max` bytes.
std::string abridged(std::string_view text, std::size_t max);
// Returns "in `sync` (log.go:12)" for the stack of a strike or a hold, or "" for an empty one.
std::string innermost_call(std::string_view stack);

}  // namespace faultline::storytelling
