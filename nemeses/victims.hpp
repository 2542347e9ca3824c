// Chooses among the victims: the nodes that random faults may strike. In a cluster without roles
// these are all nodes.
#pragma once

#include <optional>
#include <string_view>

#include "harness/core/own_fault_power.hpp"
#include "nemeses/context.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {

// Returns the target's own fault of this name, if it has one.
std::optional<OwnFault> own_fault_named(const NemesisContext& context, std::string_view name);

// Returns the victims of this nemesis. The target's own fault of that name may have fewer than all.
Nodes victims_of(const NemesisContext& context, std::string_view nemesis);

// Returns the nodes that a fault of `node` may involve, with `node` in front: the victims, or all
// nodes if a schedule has named one that is spared.
Nodes circle_of(const NemesisContext& context, NodeId node);

// Returns whether an event was just waited for, and has happened to one of these nodes.
bool is_after_event(const NemesisContext& context, const Nodes& nodes);

// Is like node_meant(), but returns only one of `victims`, which are in order.
Task<std::optional<NodeId>> node_meant_among(const NemesisContext& context, std::string_view word,
                                             Nodes victims);

// Draws whom a fault of whole processes strikes: kEvent, kLeader, or the names of one victim, a
// minority, a majority or all of them.
Value draw_process_victims(const NemesisContext& context, Rng& rng);

}  // namespace faultline
