// Reads the security schemes of a description. Only this folder uses it.
#pragma once

#include "harness/api/openapi/operation_reader.hpp"

namespace faultline::api::openapi {

bool needs_credentials(const Operation& operation);

// Chooses the scheme by which a token is sent. A bearer token is preferred to a key in a header,
// and that to a cookie, a key in the query, and a password.
void read_security(const Element& root, DescriptionFiles& files, Api& api);

}  // namespace faultline::api::openapi
