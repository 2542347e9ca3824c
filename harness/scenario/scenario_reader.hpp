// Reads the file of a scenario, and finds the mistakes that it has on any target. Pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/plan/plan.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

// A sequel has the roles that the steps of a trap have.
enum class Dialect : std::uint8_t { user, sequel };

// The text is YAML or JSON in UTF-8. The error names the first mistake, as mistake_at() does.
Result<Scenario> read_scenario(std::string_view text, Dialect dialect = Dialect::user);

// The scenario must be one that the reader has made, since it is not checked again.
Steps as_steps(Scenario scenario);
// Returns the scenario or the walk of the plan. It lives as long as the plan's steps do.
const Result<Scenario>& steps_of(const TestPlan& plan);
// Returns the situations that the plan's scenario is for.
std::vector<std::string> situations_of(const TestPlan& plan);
// Returns whether the plan has a step `compare: twin`.
bool has_twin(const TestPlan& plan);

}  // namespace faultline::scenario
