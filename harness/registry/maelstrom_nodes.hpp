// The entry of the target `maelstrom`: programs that speak Maelstrom's protocol. It is no system of
// its own, so no list has it: the command `maelstrom test` names it in its plans.
#pragma once

#include "harness/registry/registry.hpp"

namespace faultline {

inline constexpr const char* kMaelstrom = "maelstrom";

TargetEntry maelstrom_nodes();

}  // namespace faultline
