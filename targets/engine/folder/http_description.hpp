// The {"http": ...} or {"grpc": ...} client of a description: a request for each function.
// Includes JSON: for the sources that read descriptions only.
#pragma once

#include <map>
#include <span>
#include <string>

#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {

// `functions` are the names that there are. Refuses what makes no sense.
std::map<std::string, HttpCall, std::less<>> read_http_calls(
    const Place& place, const DescriptionParts& parts, std::span<const std::string> functions);
std::map<std::string, HttpCall, std::less<>> read_grpc_calls(
    const Place& place, const DescriptionParts& parts, std::span<const std::string> functions);

}  // namespace faultline::folder
