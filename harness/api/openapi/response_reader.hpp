// Reads what the successful responses of a description say about the arguments of later calls: the
// names of their schemas, their headers, and their links. Only this folder uses it.
#pragma once

#include <map>
#include <string>

#include "harness/api/openapi/operation_reader.hpp"

namespace faultline::api::openapi {

// `operations` has all calls of `api` by their names. A broken response is skipped, since requests
// can do without it.
void read_responses(const std::map<std::string, Operation>& operations, DescriptionFiles& files,
                    Api& api);

}  // namespace faultline::api::openapi
