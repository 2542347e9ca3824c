// Keeps things from expiring in the middle of a comparison. Pure functions.
#pragma once

#include "harness/api/draw/acceptance.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Fixes each argument that is named like a lifetime, such as "ttl" or "expires_in". It gets values
// that outlast a run. If it cannot have one, it gets its smallest value, and `settle` grows to
// that.
void fix_lifetimes(TestedApi& api);

// Returns the first value of such an argument that is not known to be refused. Null leaves it out.
Json next_lifetime(const Shape& shape, const std::string& field, const Acceptance& acceptance);

// Returns whether the arguments lack such a lifetime, or have one whose unit is a guess.
bool may_expire(const TestedApi& api, const Call& call, const Json& arguments);

// Returns whether an answer has a field that is named like a lifetime, and is not zero or empty.
bool shows_lifetime(const Json& answer);

}  // namespace faultline::api
