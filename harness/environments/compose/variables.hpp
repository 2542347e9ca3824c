// Interpolator: replaces $NAME and ${NAME...} as Compose does, and reads files in the form of .env.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/environments/compose/compose_file.hpp"

namespace faultline::compose_spec {

class Interpolator {
 public:
  Variables variables;
  std::set<std::string> unset;  // names that were used with neither a value nor a default
  std::set<std::string> used;   // names that were looked up

  // A name that is not among `variables` is looked up in `fallback`.
  Result<std::string> replace(std::string_view text, const Variables& fallback = {});

  // Returns `earlier` with the assignments of a file added. The error begins with a line number.
  Result<Variables> read_assignments(std::string_view text, Variables earlier);

 private:
  const std::string* find(const std::string& name, const Variables& fallback);
  // The functions named take_ remove from `text` what they have read.
  Result<std::string> take_reference(std::string_view& text, const Variables& fallback);
  Result<std::string> take_value(std::string_view& text, const Variables& fallback);

  int depth_ = 0;
  std::size_t inserted_bytes_ = 0;  // Each line of a file can double the length of a value.
};

}  // namespace faultline::compose_spec
