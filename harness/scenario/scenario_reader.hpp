// Reads the file of a scenario, and finds the mistakes that it has on any target. Pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

// A sequel has the roles that the steps of a trap have.
enum class Dialect : std::uint8_t { user, sequel };

// The text is YAML or JSON in UTF-8. The error names the first mistake, as mistake_at() does.
Result<Scenario> read_scenario(std::string_view text, Dialect dialect = Dialect::user);
// Returns the situations that the scenario is for. An empty text has none.
std::vector<std::string> situations_in(std::string_view text);

}  // namespace faultline::scenario
