// The check that upgrades took place, and that every node came up with its new version.
#pragma once

#include <optional>
#include <string>

#include "harness/core/checker.hpp"
#include "harness/run/plan.hpp"

namespace faultline {

// Returns nullopt if there is nothing to say. The report is invalid if a node that was replaced did
// not come up although all faults were healed. `is_random`: the run had no schedule.
std::optional<Report> check_upgrades(const TestPlan& plan, const History& history, bool is_random);

// Returns a note that names the nodes with the newer version, if the run ended with two versions in
// the cluster. Returns an empty text otherwise.
std::string note_on_mixed_cluster(const TestPlan& plan, const History& history);

}  // namespace faultline
