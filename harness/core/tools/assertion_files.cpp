#include "harness/core/tools/assertion_files.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "harness/core/tools/shell_wrapper.hpp"

namespace faultline {
namespace {

// In FAULTLINE_SCRATCH each node has a directory that keeps its files when its power fails. Where
// there is no such variable, files are kept anyway.
constexpr const char* kStart =
    R"(export ANTITHESIS_OUTPUT_DIR=)"
    R"("${FAULTLINE_SCRATCH:-$PWD}${FAULTLINE_SCRATCH:+/${PWD##*/}}"; )"
    R"(export ANTITHESIS_SDK_LOCAL_OUTPUT="$ANTITHESIS_OUTPUT_DIR/.assertions.$$")";
constexpr const char* kPrint =
    R"([ ! -f sdk.jsonl ] || cat sdk.jsonl || exit; printf '\036'; for file in .assertions.*; do )"
    R"([ ! -f "$file" ] || { cat "$file" && printf '\036'; } || exit; done)";

}  // namespace

std::vector<std::string> with_assertion_file(std::vector<std::string> command) {
  return wrap_in_shell(kStart, "sh", std::move(command));
}

std::pair<std::string, std::string> assertion_file_of_client(const std::string& directory,
                                                             int process, int starts) {
  return {kAssertionVariable,
          fmt::format("{}/{}{}.{}", directory, kAssertionFilePrefix, process, starts)};
}

ProgramStart printing_assertions(NodeId node) {
  ProgramStart start;
  start.host = node;
  start.argv = {"sh", "-c", kPrint};
  return start;
}

std::string directory_of_virtual_assertions(std::string_view own) {
  const char* const scratch = std::getenv("FAULTLINE_SCRATCH");
  return fmt::format("{}{}", scratch == nullptr ? "" : scratch, own.substr(own.rfind('/')));
}

bool is_assertion_file(std::string_view name) {
  return name.starts_with(kAssertionFilePrefix) || name == kSharedAssertionFile;
}

}  // namespace faultline
