// Says what a target's folder does not tell the search, for `doctor --target`.
#pragma once

#include <string>
#include <vector>

#include "harness/registry/registry.hpp"

namespace faultline::doctor {

struct MissingAbility {
  std::string field;    // of target.json
  std::string reaches;  // the bugs that the search could find with it
};

// Returns none for a target that is not a folder.
std::vector<MissingAbility> missing_abilities(const TargetEntry& target);

}  // namespace faultline::doctor
