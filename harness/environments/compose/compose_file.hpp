// Reads a Compose file as `docker compose up` would. It blocks.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/compose/service.hpp"

namespace faultline::compose_spec {

using Variables = std::map<std::string, std::string>;

struct ComposeFile {
  Project project;
  std::vector<std::string> notes;  // sentences about fields that have no effect in virtual time
  std::vector<std::string> given = {};  // the names of the caller's variables that it uses
};

// The variables take precedence over those of the file .env beside it. The error lists all that is
// wrong or not supported, with one line for each.
Result<ComposeFile> read_compose_file(const std::filesystem::path& file,
                                      const Variables& variables);

}  // namespace faultline::compose_spec
