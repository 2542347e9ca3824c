// Fits a scenario to a target: the defaults that its steps imply, and what keeps it from being
// played.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/request.hpp"
#include "harness/registry/registry.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline {
namespace scenario {

// Returns the names of the nemeses that play the step.
std::vector<std::string> nemeses_of(const Step& step, const TargetEntry& target, const Pool& pool);

}  // namespace scenario

// Returns whether `needs` or a strike of the scenario asks for a power failure.
bool needs_power_failures(const scenario::Scenario& scenario);

// Returns the nemeses that the steps of the plan need. They must be readable.
std::vector<std::string> nemeses_of_steps(const TargetEntry& target, const Pool& pool,
                                          const TestPlan& plan);
// Sets the options that the plan's steps decide, unless they are requested. Returns an error if the
// steps cannot be read.
Result<void> fit_to_scenario(const Request& request, const TargetEntry& target, const Pool& pool,
                             TestPlan& plan);

// Finds the first step that the plan's target, workload or environment cannot play, and returns its
// position with what is lacking. No node is started. The plan must be valid apart from its nemeses.
struct StepObstacle {
  scenario::Position position;
  std::string what;
  std::string field = {};  // The step needs this field of target.json, if that is known.
};
std::optional<StepObstacle> find_obstacle(const scenario::Scenario& scenario, const TestPlan& plan);

// Returns the promise that the target lacks for the scenario, or an empty text.
std::string missing_promise(const scenario::Scenario& scenario, const TestPlan& plan);

}  // namespace faultline
