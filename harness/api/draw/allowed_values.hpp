// Says whether an argument may take a value that was not drawn from its own shape. Pure functions.
#pragma once

#include <string>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Returns the entry of `arguments` that names this field, such as "put /body/size", or null.
const FixedArgument* fixed_argument(const TestedApi& api, const std::string& field);

// Takes a shape that has no parts, and a value without references.
bool can_hold(const Shape& shape, const Json& value);

// The value may be a reference. What the user has declared allows only its own values.
bool allows(const Api& api, ShapeId shape, const Json& value);
// Does the same for the argument with a path such as "/body/items/*/id".
bool allows_at(const TestedApi& api, const Call& call, const std::string& path, const Json& value);

// Returns whether a text has a form such as "racks/*", in which '*' is one segment and "**" any.
bool has_form(std::string_view text, std::string_view form);

}  // namespace faultline::api
