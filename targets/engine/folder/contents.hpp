// Contents: what a node holds, as the 'contents' of a target.json asks it. On the event loop.
#pragma once

#include <memory>

#include "harness/core/target.hpp"
#include "targets/engine/folder/asking.hpp"

namespace faultline::folder {

// Each node is asked the question of its role, and compared with the nodes of that role.
// With an `invariant`, the command of 'always', the result is also an InvariantPower.
std::unique_ptr<ContentsPower> make_contents(const Command& invariant, Asked asked);

}  // namespace faultline::folder
