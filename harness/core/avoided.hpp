// The names that --avoid takes, besides those of nemeses ("partition") and of the choices of a
// setting ("snapshots=constant"). Pure functions.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "harness/core/point.hpp"

namespace faultline {

// If this is avoided, a power failure loses nothing.
inline constexpr const char* kAvoidedLoss = "lost-writes";
inline constexpr std::string_view kAvoidedEffect = "point:";
inline constexpr std::string_view kAvoidedFile = "file:";
inline constexpr std::string_view kAvoidedWorkload = "workload:";
inline constexpr std::string_view kAvoidedNodes = "nodes:";
inline constexpr std::string_view kAvoidedCall = "call:";
// The name of an optional argument follows; see harness/api/draw/argument_names.hpp.
inline constexpr std::string_view kAvoidedArgument = "argument:";

inline std::string avoided_workload(std::string_view name) {
  return std::string(kAvoidedWorkload).append(name);
}

inline std::string avoided_nodes(int nodes) {
  return std::string(kAvoidedNodes) + std::to_string(nodes);
}

inline std::string avoided_call(std::string_view name) {
  return std::string(kAvoidedCall).append(name);
}

inline bool is_about_api(std::string_view name) {
  return name.starts_with(kAvoidedCall) || name.starts_with(kAvoidedArgument);
}

// Returns "point:eio", which stands for that fault at any point.
inline std::string avoided_name(Effect effect) {
  return std::string(kAvoidedEffect).append(name_of(effect));
}

// Returns whether a list on a command line can hold the name.
inline bool fits_into_list(std::string_view name) {
  const auto is_plain = [](char c) { return c > ' ' && c <= '~' && c != ','; };
  return !name.empty() && std::ranges::all_of(name, is_plain);
}

// Returns "file:wal/#.wal", which stands for any fault at a call on that file. Returns an empty
// text if the point is not on a file, or if a list on a command line could not hold the name.
inline std::string avoided_file_of(std::string_view point) {
  const auto call = call_of(point);
  if (!call || !is_on_file(*call)) return {};
  point.remove_prefix(std::min(point.size(), name_of(*call).size() + 1));
  const std::string_view file = point.substr(0, point.find(' '));
  return fits_into_list(file) ? std::string(kAvoidedFile).append(file) : std::string();
}

}  // namespace faultline
