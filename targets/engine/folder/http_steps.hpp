// The optional parts of an HttpCall: a request that is sent before it, and outcomes that the body
// of its answer decides. Plain values.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/core/value.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline::folder {

// Decides the outcome of an answer with an ok status. Any other body leaves the outcome unknown.
struct BodyOutcomes {
  std::optional<std::string> json;  // a JSON pointer; nullopt: the whole text
  std::set<std::string> ok;
  std::map<std::string, std::string> fail;  // from the body to the error
};

// A request that changes nothing, and whose answer has values for the main request.
struct FirstRequest {
  struct Take {
    std::string json;  // a JSON pointer
    bool is_base64 = false;
  };

  HttpCall call;
  std::map<std::string, Take> take;
  std::map<std::string, Template> expect;  // The taken values must have these texts,
  std::string otherwise = "mismatch";      // or else the operation fails with this error.
};

using TakenValues = std::map<std::string, Value>;  // by their names in `take`

}  // namespace faultline::folder
