// Chooses the scenarios of a sweep, and makes their plans from the options of the command line.
#pragma once

#include <string>

#include "harness/search/campaign/plans/campaign_cells.hpp"
#include "harness/search/sweep/sweep.hpp"

namespace faultline {

// Returns the scenarios of each cell, or nothing if no cell has any. The cell of a campaign has the
// catalogue if it is in --env virtual, and its options leave the faults to the search.
std::vector<sweep::Scenarios> swept_cells(const Cells& cells, std::uint64_t seed,
                                          bool wants_all_failures);

// `name` is what --scenario takes. The environment is virtual time unless it is given, or the
// target runs in the simulator. Throws UsageError.
sweep::Scenarios swept_scenarios(const std::string& name, const Request& typed);

// Returns a text that differs if the runs of the sweeps do.
std::string hash_of(const std::vector<sweep::Scenarios>& cells);

// Returns the scenarios in a folder, and any other name as it is. Throws UsageError.
std::vector<std::string> scenario_files(const std::string& name);

}  // namespace faultline
