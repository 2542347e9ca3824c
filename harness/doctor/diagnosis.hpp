// Finds out what this machine can run, by trying it. Only the main thread may use it.
#pragma once

#include <string>
#include <vector>

#include "harness/environments/linux/finding.hpp"

namespace faultline::doctor {

// Returns the names of the findings that are needed and do not work.
std::vector<std::string> missing_in(const std::vector<local::Finding>& findings);

struct Diagnosis {
  std::vector<local::Finding> machine;  // for --env local, and for all runs
  std::vector<local::Finding> targets;
  std::string network;        // that --env local would use: "TUN", "veth"; empty: none
  local::Finding containers;  // for --env containers
  local::Finding virtual_time;

  bool local_works() const { return missing_in(machine).empty(); }
  bool all_works() const { return local_works() && missing_in(targets).empty(); }
};

// `results` is the folder in which runs would be stored.
Diagnosis diagnose(const std::string& results);

}  // namespace faultline::doctor
