// The names by which --avoid knows the optional arguments of writes. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "harness/api/api.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Returns the last two names of a field: "range/limit" for "txn /body/steps/*/range/limit", and
// "put/ttl" for "put /body/ttl". Calls often share a part of their arguments, which then has one
// name in all of them.
std::string argument_name(std::string_view field);

bool has_optional_argument(const Api& api, const std::string& name);

// Returns whether --avoid names the argument in this field.
bool is_avoided_argument(const TestedApi& api, const std::string& field);

}  // namespace faultline::api
