// membership: nodes leave the cluster and come back, follow without a vote, or are made its leader,
// as an operator would have it; one change at a time, drawn anew each time.
#pragma once

#include "nemeses/context.hpp"

namespace faultline {

// Ops: change-members [what, node], as in ["remove" "n3"] (add-voter, add-learner, remove, lead),
// whose error says why nothing, or nothing that is known, came of it; begin-change, the same
// without waiting for what comes of it; and restore-members, which goes on until every node is a
// voter again. Two nodes always keep their vote, as far as can be known. Error if the target has no
// power over its members.
//
// A step of a scenario adds "via" and a node, or "any", as in ["remove" "n3" "via" "n1"]. Such a
// change may leave one voter, and is compared with the list of the members afterwards.
//
// The op cut-and-change [what, node, side, ms], as in ["remove" "n3" "n1 n2" 4000], cuts the nodes
// of `side` off for so long, and asks the first of them at once for the change (add-voter, remove).
// The side "leader" is the leader with a minority. It is proposed only if programs are real.
Result<std::unique_ptr<Nemesis>> make_membership(const NemesisContext& context);
// Is the same, but proposes cut-and-change in the simulator, too.
Result<std::unique_ptr<Nemesis>> make_membership_with_cuts(const NemesisContext& context);

}  // namespace faultline
