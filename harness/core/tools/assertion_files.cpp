#include "harness/core/tools/assertion_files.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <iterator>

namespace faultline {
namespace {

// In FAULTLINE_SCRATCH each node has a directory that keeps its files when its power fails. Where
// there is no such variable, files are kept anyway.
constexpr const char* kStart =
    R"(export ANTITHESIS_OUTPUT_DIR="${FAULTLINE_SCRATCH:-$PWD}${FAULTLINE_SCRATCH:+/${PWD##*/}}"; )"
    R"(export ANTITHESIS_SDK_LOCAL_OUTPUT="$ANTITHESIS_OUTPUT_DIR/.assertions.$$"; exec "$@")";
constexpr const char* kPrint =
    R"(for file in .assertions.* sdk.jsonl; do )"
    R"([ ! -f "$file" ] || { cat "$file" && printf '\036'; } || exit; done)";

}  // namespace

std::vector<std::string> with_assertion_file(std::vector<std::string> command) {
  std::vector<std::string> words{"sh", "-c", kStart, "sh"};
  words.insert(words.end(), std::make_move_iterator(command.begin()),
               std::make_move_iterator(command.end()));
  return words;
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
