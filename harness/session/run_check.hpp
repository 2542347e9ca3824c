// Gathers what the checks of a run need from its target, its workload and its directory, and has
// harness/verdict decide. Main thread.
#pragma once

#include "harness/plan/plan.hpp"
#include "harness/store/run_directory.hpp"
#include "harness/verdict/run_verdict.hpp"

namespace faultline {

// Some notes cost a second check, so only those who show them ask for all.
enum class Notes { of_checks, all };

// `run` has the logs of the nodes and the target.json. Null: the run is in memory only, and no node
// of it is a program. Error: the plan names what there is not.
Result<RunVerdict> check_run(const TestPlan& plan, const History& history, const RunDirectory* run,
                             const Watch& watch, Notes notes = Notes::of_checks);

// Returns whether a node has crashed in a run that is still going on. A node that has merely exited
// does not count, since a later event may excuse that.
bool has_crashed(const TestPlan& plan, const History& history, const RunDirectory& run);

}  // namespace faultline
