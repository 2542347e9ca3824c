// Makes the parts that a plan names from the entries of the registries, or says what does not fit
// together.
#pragma once

#include <memory>
#include <string_view>

#include "harness/registry/registry.hpp"

namespace faultline {

// Returns whether it is upkeep, such as a compaction, that an operator has done while clients work.
bool is_upkeep(const NemesisEntry& nemesis);
// Returns whether the kinds of the messages between the nodes are known.
bool has_readable_protocol(const TargetEntry& target, const TestPlan& plan);
// Returns whether a command of the target carries out the nemesis of this name.
bool is_own_fault(const TargetEntry& target, std::string_view name);

// Makes everything a plan names. Error: a name that does not exist (and which do), or parts that
// do not fit together.
Result<Parts> assemble(const TestPlan& plan);
// Makes the workload and the nemesis again, for a plan whose cluster starts like the one in
// `parts`.
Result<void> reassemble(const TestPlan& plan, Parts& parts);
// Returns whether the plan may have a seed of its start, and so can share checkpoints.
bool can_reseed(const TestPlan& plan);

// Returns what a swarm may draw from: the nemeses for which the plan's target and environment have
// the powers and enough nodes, and the settings that do not change what is promised. Returns an
// empty pool if the plan names something unknown.
Pool pool_for(const TestPlan& plan);
// Returns the pool's `settings`. A scenario draws fewer of them than other runs do.
std::vector<std::vector<std::string>> drawn_settings_of(const TargetEntry& target,
                                                        const TestPlan& plan);

// Returns the checker of the plan's workload.
Result<std::unique_ptr<Checker>> checker_of(const TestPlan& plan);

}  // namespace faultline
