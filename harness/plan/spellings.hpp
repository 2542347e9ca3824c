// Translates between a Request and the words of a command line or of a scenario file. Only this
// file knows the spellings that have no row in options.cpp, and those of older versions.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/request.hpp"

namespace faultline {

// A switch may have two spellings, as in --swarm and --no-swarm.
struct Spelling {
  std::string flag;
  const PlanOption* option;
  std::string doc;
  bool is_in_help;
  bool is_off = false;
};
const std::vector<Spelling>& spellings();

// Adds an option with one text for each time that it was given. A switch takes "true" or "false".
// Throws UsageError, which names the flag, the text, and what was expected.
void give(Request& request, std::string_view flag, const PlanOption::Texts& texts);

// Adds what the scenario file of a run implies by naming its seed.
Request with_older_meaning(Request file);

// Returns the flags of those given options that are also in `among`.
std::vector<std::string> flags_of(const Request& request, OptionSet among);
// Returns the arguments of `faultline` for the request: "test --bug stale-read --seed 7". They lack
// the steps, and the members of a request that a plan does not have.
std::string arguments(const Request& request);

}  // namespace faultline
