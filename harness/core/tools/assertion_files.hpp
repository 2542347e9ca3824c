// Assertion files: the SDKs of Antithesis write what a program asserts about itself to the file
// that the variable ANTITHESIS_SDK_LOCAL_OUTPUT names, as lines of JSON. Older SDKs empty that file
// when they open it, so each start of a program has one of its own. A program without an SDK
// appends to sdk.jsonl in ANTITHESIS_OUTPUT_DIR. All files of a host are in that directory.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/environment.hpp"

namespace faultline {

inline constexpr const char* kAssertionVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT";
inline constexpr const char* kOutputDirectoryVariable = "ANTITHESIS_OUTPUT_DIR";
inline constexpr std::string_view kSharedAssertionFile = "sdk.jsonl";
inline constexpr std::string_view kAssertionFilePrefix = ".assertions.";

// Returns the command of a node with both variables set. It may be started again and again.
std::vector<std::string> with_assertion_file(std::vector<std::string> command);

// Returns the variable for a client's program, which was started `starts` times before. `directory`
// is that of the clients.
std::pair<std::string, std::string> assertion_file_of_client(const std::string& directory,
                                                             int process, int starts);

// Returns the command that prints all files of a node, each followed by kEndOfAssertionFile. The
// first is sdk.jsonl, which is empty if it is missing.
ProgramStart printing_assertions(NodeId node);
inline constexpr char kEndOfAssertionFile = '\036';  // JSON cannot contain it

// Returns the directory in which a node has its files in virtual time, given the node's own.
std::string directory_of_virtual_assertions(std::string_view own);

bool is_assertion_file(std::string_view name);

}  // namespace faultline
