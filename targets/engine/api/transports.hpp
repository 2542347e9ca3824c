// The ways in which the calls of an API get to a node: HTTP, gRPC, or the user's client program.
#pragma once

#include "harness/api/connections.hpp"
#include "harness/core/target.hpp"
#include "targets/engine/api/api_description.hpp"

namespace faultline::folder {

// The references must outlive the result and its transports.
api::MakeTransport transports_of(const ApiDescription& api, Environment& environment,
                                 Target& target);

}  // namespace faultline::folder
