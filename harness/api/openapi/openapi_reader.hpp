// Reads the requests of an OpenAPI 3 or Swagger 2 description, in JSON or YAML. Any thread.
#pragma once

#include <filesystem>

#include "harness/api/api.hpp"
#include "harness/core/result.hpp"

namespace faultline::api {

// Returns the calls and their members sorted by name, whatever the order of the keys in the file.
// A `$ref` may only lead to regular files in or below the folder of `file`. An error names the
// file, and a line or a JSON pointer.
//
// Every cycle of shapes passes through a record, a list or a map. A choice has at least one part,
// a constant has at least one value, and `min` never exceeds `max`.
Result<Api> read_openapi(const std::filesystem::path& file);

}  // namespace faultline::api
