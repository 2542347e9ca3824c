// What Maelstrom checks in a run besides its workload: the protocol, that each type of request has
// succeeded, and --availability. It also counts the messages.
#pragma once

#include <string>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// See TargetEntry::check_run.
std::vector<Report> check_maelstrom_run(const TestPlan& plan, const History& history,
                                        const std::string& directory);

}  // namespace faultline
