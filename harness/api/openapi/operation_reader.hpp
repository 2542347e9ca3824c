// Turns one operation of a description into a call. One thread. Only this folder uses it.
#pragma once

#include <string>

#include "harness/api/api.hpp"
#include "harness/api/openapi/description_files.hpp"
#include "harness/api/openapi/schema_reader.hpp"
#include "harness/core/result.hpp"

namespace faultline::api::openapi {

struct Operation {
  std::string method;  // in capitals
  std::string path;
  const Element& root;  // of the description
  const Element& item;  // It has all operations of the path.
  const Element& own;
};

// Returns the call without a name, and adds its shapes to `api`. An error says why Faultline cannot
// send this call. Throws BadDescription if the description is broken.
Result<Call> read_operation(const Operation& operation, DescriptionFiles& files,
                            SchemaReader& schemas, Api& api);

}  // namespace faultline::api::openapi
