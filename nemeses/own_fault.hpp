// The nemesis of a fault that only one target has. It works through Target::own_faults.
#pragma once

#include <string>

#include "nemeses/context.hpp"

namespace faultline {

// Ops: run:NAME, or inject:NAME and heal:NAME if the fault lasts. The first two take the names of
// nodes, "leader", "event", or ["leader","n2"] for the leader or else that node.
//
// heal:NAME with nodes tries once. Without a value it is for all nodes that are struck, and tries
// for as long as a node may take to start: other faults were healed only just before.
Result<std::unique_ptr<Nemesis>> make_own_fault(const NemesisContext& context,
                                                const std::string& name);

}  // namespace faultline
