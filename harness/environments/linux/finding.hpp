// Finding: one thing that this machine can or cannot do, as `faultline doctor` says it. A value.
#pragma once

#include <string>

#include "harness/environments/linux/obstacle.hpp"

namespace faultline::local {

struct Finding {
  std::string name;  // "TUN"
  bool works = false;
  std::string detail;   // one line; if it does not work: why
  std::string remedy;   // if it does not work: exactly what to do
  bool needed = false;  // by --env local or a target; the rest is better to have
};

// Returns a finding without a name. Its remedy is `otherwise` if the obstacle has none.
Finding not_possible(const Obstacle& obstacle, const std::string& otherwise);

}  // namespace faultline::local
