// Arguments that name something that was never written. Their answers show what is not data.
#pragma once

#include <optional>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Returns nullopt if the call requires no name. The result has no references.
std::optional<Json> unused_arguments(const TestedApi& api, const Call& call);

}  // namespace faultline::api
