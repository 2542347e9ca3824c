// The nodes that an op of the nemesis names, wherever in its value: "n1 n3", "n1>n2 n2>n1",
// "clients>n1", "n1=500 n2=2000". Texts, not concepts, so that it holds for every nemesis. Pure
// functions.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/node.hpp"
#include "harness/core/op.hpp"

namespace faultline {

using NodeSet = std::set<NodeId>;
using LinkSet = std::set<std::pair<NodeId, NodeId>>;

// These write and read "n1 n3" and "n1>n2 clients>n1". The readers skip any other word.
std::string names_of(const NodeSet& nodes);
std::string names_of(const LinkSet& links);
NodeSet nodes_of(std::string_view names);
LinkSet links_of(std::string_view names);

NodeSet nodes_named(const Op& op);
// Returns the nodes in a value such as "n1 n2", or "n1=2000 n2=500".
std::set<std::string> nodes_in(const Value& value);

// The op with every node under its new name; what names a node without one (a node in a list, a
// link) is left out. Nothing: the op named nodes, and now names none.
using Renaming = std::function<std::optional<NodeId>(NodeId node)>;
std::optional<Op> renamed(Op op, const Renaming& renaming);

}  // namespace faultline
