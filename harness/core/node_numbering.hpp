// The number in the name of the first node. It is 1, except in a test whose nodes call themselves
// n0, n1, ..., as Maelstrom's do: node_name() then gives those names. A process works on one test
// at a time, so the number is the process's; harness/plan/node_naming.hpp sets it. Any thread.
#pragma once

#include <optional>
#include <string_view>

#include "harness/core/node.hpp"

namespace faultline {

int first_node_number();
void set_first_node_number(int number);

// The inverse of node_name(). Returns nullopt if no node of any cluster has that name.
std::optional<NodeId> node_named(std::string_view name);

}  // namespace faultline
