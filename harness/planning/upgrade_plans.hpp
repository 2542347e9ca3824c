// The rules for plans with --versions, --data or --keep-data: what they fit, and their defaults.
#pragma once

#include <string>
#include <vector>

#include "harness/registry/registry.hpp"

namespace faultline {

// Kept data need this: where reads may be stale for any time, a node that has lost all would pass.
bool forbids_stale_reads(const TestPlan& plan);

// Returns an error that names the option which does not fit the rest of the plan.
Result<void> check_upgrade_plan(const TestPlan& plan, const TargetEntry& target);

// Returns an error if random faults would both change the members and upgrade them.
Result<void> check_random_upgrades(const TestPlan& plan);

// Returns the versions of a plan that names none: all of the target's, if the plan has the nemesis
// `upgrade` or a bug that needs it.
std::vector<std::string> default_versions(const TestPlan& plan, const TargetEntry& target);

// Unpacks or builds the plan's versions, and checks their programs, once in a process. Returns
// what they say of themselves, "3.4.23, 3.5.16", or an empty text.
Result<std::string> prepare_versions(const TestPlan& plan);

// Returns whether a seed may choose the nemesis for this plan.
bool may_be_drawn(const NemesisEntry& nemesis, const TestPlan& plan);

}  // namespace faultline
