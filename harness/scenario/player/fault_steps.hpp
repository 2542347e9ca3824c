// Turns the steps that are faults, actions or heals into operations of the nemesis.
#pragma once

#include <vector>

#include "harness/run/controller.hpp"
#include "harness/scenario/player/cast.hpp"

namespace faultline::scenario {

// Returns no operation if the step has nothing to do. It has no effect except on `rng`.
std::vector<Op> ops_of(const Step& step, const Roles& roles, const Cast& cast, const Parts& parts,
                       Rng& rng);

// Returns whether the run has the nemesis and the power that the step needs.
bool is_available(const Step& step, const Parts& parts);

}  // namespace faultline::scenario
