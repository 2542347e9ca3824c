// Decides whether a fault is to blame for a write that keeps getting errors such as 500. Some
// systems refuse a call in that way, for example because a name is taken or an id is gone. So twins
// get that request after none of the run's writes, after the acknowledged ones, and after all that
// may have happened. The fault is to blame only if no twin ever answers that call with such an
// error.
#pragma once

#include <string>
#include <vector>

#include "harness/api/tested_api.hpp"
#include "harness/api/twin/twin.hpp"

namespace faultline::api {

// Returns the names of the calls in Outcome::failing that work on all twins.
std::vector<std::string> calls_that_work_on_twins(const History& history, const TestedApi& api,
                                                  const Twin& twin);

}  // namespace faultline::api
