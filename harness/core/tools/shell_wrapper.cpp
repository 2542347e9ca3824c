#include "harness/core/tools/shell_wrapper.hpp"

#include <cstddef>
#include <utility>

namespace faultline {
namespace {

// Our scripts end in one of these shell comments, which a target's own `sh -c` does not have.
constexpr const char* kHiddenWrapper = "#faultline";
constexpr const char* kWrapperWithPrograms = "#faultline-programs";
constexpr std::size_t kWordsOfWrapper = 4;

std::vector<std::string> wrap_with_comment(const std::string& script, const char* comment,
                                           const std::string& argument,
                                           std::vector<std::string> command) {
  const std::string whole = script + (script.empty() ? "" : "; ") + R"(exec "$@" )" + comment;
  command.insert(command.begin(), {"sh", "-c", whole, argument});
  return command;
}

}  // namespace

std::vector<std::string> wrap_in_shell(const std::string& script, const std::string& argument,
                                       std::vector<std::string> command) {
  return wrap_with_comment(script, kHiddenWrapper, argument, std::move(command));
}

std::vector<std::string> wrap_with_programs(const std::string& script, const std::string& folder,
                                            std::vector<std::string> command) {
  return wrap_with_comment(script, kWrapperWithPrograms, folder, std::move(command));
}

std::string unwrapped_text(const std::vector<std::string>& command) {
  std::string text;
  std::string folders;
  for (std::size_t i = 0; i < command.size();) {
    const bool may_be_wrapper = i + kWordsOfWrapper <= command.size();
    if (may_be_wrapper && command[i + 2].ends_with(kHiddenWrapper)) {
      i += kWordsOfWrapper;
    } else if (may_be_wrapper && command[i + 2].ends_with(kWrapperWithPrograms)) {
      folders += " (programs from " + command[i + 3] + ")";
      i += kWordsOfWrapper;
    } else {
      text += (text.empty() ? "" : " ") + command[i++];
    }
  }
  return text + folders;
}

}  // namespace faultline
