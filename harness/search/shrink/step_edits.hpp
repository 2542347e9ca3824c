// The edits that `shrink` makes to the steps of a scenario. Pure functions.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "harness/scenario/scenario.hpp"

namespace faultline {

using StepList = std::vector<scenario::Step>;

// Counts nested steps, too. A position is the index of a step in all_steps().
std::size_t count_steps(const StepList& steps);

// Returns the steps whose positions are kept. A group goes with its last step, and a call goes with
// the call whose answer it needs. A step that uses a name keeps the step that gives it, and a
// `load` keeps its end.
StepList kept_steps(const StepList& steps, const std::function<bool(std::size_t position)>& keeps);

// Returns the steps without their expectations. An expectation holds only after all steps before
// it, so a correct system could fail it in a shorter test.
StepList without_expectations(const StepList& steps);

// Returns whether a step destroys data on nodes that the scenario chooses. A correct system may
// lose writes if such steps follow each other more closely than their author meant them to.
bool destroys_data(const StepList& steps);
// Returns whether `fewer` is still a test that a correct system passes, as far as steps can tell:
// it writes if `steps` do, and keeps their names, waits, actions and heals as long as it
// destroys data.
bool is_fair(const StepList& fewer, const StepList& steps);
bool can_loop(const StepList& steps);
bool has_look(const StepList& steps);  // a `read` or a `compare`

// Returns the steps so many times in a loop. Each turn begins with writes, so that a correct system
// gets a verdict, and ends with all faults healed.
StepList in_loop(StepList steps, int turns);

// Returns the steps with those that have one of these texts made optional, or left out.
StepList with_optional_steps(const StepList& steps, const std::vector<std::string>& texts);

// Returns what the step does, whatever its nodes and numbers are: "kill", "call createBox".
std::string kind_of_step(const scenario::Step& step);
// Returns the kinds that each make up a tenth of the steps or more, and are no faults or calls.
std::vector<std::string> frequent_kinds(const StepList& steps);

}  // namespace faultline
