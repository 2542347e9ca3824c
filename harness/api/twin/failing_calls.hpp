// Decides whether a fault is to blame for a write that keeps getting errors such as 500. Some
// systems refuse a call in that way, for example because a name is taken or an id is gone. So twins
// get that request after none of the run's writes, after the acknowledged ones, and after all that
// may have happened. The fault is to blame only if no twin ever answers that call with such an
// error.
#pragma once

#include <vector>

#include "harness/api/tested_api.hpp"
#include "harness/api/twin/twin.hpp"
#include "harness/core/failing_call.hpp"

namespace faultline::api {

// Leaves out the failing calls that a twin did not get to answer.
std::vector<TriedCall> try_failing_calls(const History& history, const TestedApi& api,
                                         const Twin& twin);

}  // namespace faultline::api
