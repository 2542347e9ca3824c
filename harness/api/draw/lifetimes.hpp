// Keeps things from expiring in the middle of a comparison. Pure functions.
#pragma once

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Fixes each argument that is named like a lifetime, such as "ttl" or "expires_in". It gets a value
// that outlasts a run. If it cannot have one, it gets its smallest value, and `settle` grows to
// that.
void fix_lifetimes(TestedApi& api);

// Returns whether an answer has a field that is named like a lifetime, and is not zero or empty.
bool shows_lifetime(const Json& answer);

}  // namespace faultline::api
