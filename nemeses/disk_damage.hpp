// file-damage and wipe: a node is killed, one of its files is damaged or its whole disk is
// replaced, and it is started again. No heal takes that back. So these two and disk-corruption
// together hit the same minority of the nodes throughout a run.
#pragma once

#include "nemeses/context.hpp"

namespace faultline {

// Its op is file-damage, with "n1=truncated", "n1=flipped-bit" or "n1=misplaced-block". That
// completes with the error "no synced file", and does nothing, if the node has no file to damage.
// Returns an error if the environment cannot damage disks, or has fewer than three nodes.
Result<std::unique_ptr<Nemesis>> make_file_damage(const NemesisContext& context);

// Its op is wipe, with "n1". Returns the same errors.
Result<std::unique_ptr<Nemesis>> make_wipe(const NemesisContext& context);

}  // namespace faultline
