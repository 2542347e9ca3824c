// RunDiagram: makes the rows of a space-time diagram from the events of a stored run. Without a
// trace it has no messages. Functions of what is stored.
#pragma once

#include <cstddef>

#include "harness/core/op.hpp"
#include "harness/plan/plan.hpp"
#include "harness/report/content/facts/run_focus.hpp"
#include "harness/report/node_states.hpp"
#include "harness/report/space_time.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

inline constexpr std::size_t kDiagramRows = 400;  // unless the user chooses the window

// Returns the states in the run's trace, or none if it has no trace. Returns an error that names
// file and line if the trace cannot be understood.
Result<NodeStates> node_states_of(const RunDirectory& run);

// Widens the focus to the whole run if that is small, and the focus is not on a cause.
void widen_if_small(const RunDirectory& run, const History& history, Focus& focus);

// Draws the window of the focus. The faults and leaders that began earlier and still matter have
// the first rows. Errors are those of node_states_of().
Result<SpaceTime> run_diagram(const TestPlan& plan, const RunDirectory& run, const History& history,
                              const NodeStates& states, const Focus& focus,
                              std::size_t max_rows = kDiagramRows);

}  // namespace faultline
