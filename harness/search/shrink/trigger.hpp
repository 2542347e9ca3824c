// Finds the trigger of a failure of the workload `api`: a call that the failure needs, and an
// optional argument without which it does not come. That takes three binary searches and about ten
// runs, where a short test takes a hundred. One thread.
#pragma once

#include <string>
#include <vector>

#include "harness/search/shrink/shrink_search.hpp"

namespace faultline {

// Returns names for --avoid, the narrowest first: the argument, if there is one, and the call.
// Returns none if the calls do not fail again, if the last step is a fault, or if the runner stops.
std::vector<std::string> find_trigger(const FailedRun& run, Runner& runner);

}  // namespace faultline
