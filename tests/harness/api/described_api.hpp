// Reads an API as a target folder would have it.
#pragma once

#include <stdexcept>

#include "targets/engine/api/api_description.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::api {

// `yaml` is an OpenAPI file without its version, and `more` has further fields of the long form.
// Throws the mistakes of the description.
inline std::shared_ptr<const TestedApi> described(const std::string& yaml,
                                                  const char* more = "{}") {
  const ScratchDirectory scratch;
  spill(scratch / "api.yaml", "openapi: 3.0.3\n" + yaml);
  Json api = Json::parse(more);
  api.update({{"openapi", "api.yaml"}, {"port", 1}});
  const auto target =
      folder::read_description(Json{{"start", {"true"}}, {"api", api}}.dump(), scratch.path(), {});
  if (!target) throw std::runtime_error(target.error().message);
  return target->api;
}

}  // namespace faultline::api
