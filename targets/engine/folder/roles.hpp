// Says which role each node of a cluster has. Nodes are numbered role by role. Pure functions.
#pragma once

#include <vector>

#include "harness/core/target.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline::folder {

// Returns an error if a cluster of that size would leave a role without a node.
Result<void> check_size(const TargetDescription& target, int size);

// Returns the role of each node. The result points into `target`.
std::vector<const Role*> roles_of_nodes(const TargetDescription& target, int size);

// If no role has faults with these settings, the layout has no victims.
ClusterLayout layout_of(const TargetDescription& target, const Settings& settings, int size);

// Returns whether the target or any of its roles has a 'setup'.
bool has_setup(const TargetDescription& target);

// Returns whether the nodes of any role can be asked this question.
bool asks_for(const TargetDescription& target, Question NodeDescription::*question);

}  // namespace faultline::folder
