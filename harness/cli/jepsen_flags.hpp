// The standard options of jepsen.cli that have another name here, or that we do not have. No help
// shows them. A command's own option of the same name comes first.
#pragma once

#include <optional>
#include <string_view>

#include "harness/cli/command.hpp"

namespace faultline::cli {

struct JepsenFlag {
  enum class Use {
    spelling,   // It means `ours`.
    list_item,  // Its value is added to the list of `ours`.
    excluding,  // It asks for our default, so it only forbids the value "none" of `ours`.
    refused
  };
  std::string_view name;
  Use use;
  std::string_view ours;         // The row is for the commands that have this option.
  std::string_view advice = {};  // It says what to do instead of a flag that is refused.
};

// Returns nullopt unless the name is one of Jepsen's that makes sense for this command.
std::optional<JepsenFlag> find_jepsen_flag(const Command& command, std::string_view name);

}  // namespace faultline::cli
