// Test commands: programs of the user's that a workload runs at certain times, as in the test
// templates of Antithesis. Each is a function of the workload, and its name says when it runs.
#pragma once

#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/core/symbol.hpp"

namespace faultline::test_commands {

enum class Role { first, parallel, serial, singleton, anytime, eventually, finally };

inline constexpr std::array<std::pair<std::string_view, Role>, 7> kPrefixes{{
    {"first_", Role::first},
    {"parallel_driver_", Role::parallel},
    {"serial_driver_", Role::serial},
    {"singleton_driver_", Role::singleton},
    {"anytime_", Role::anytime},
    {"eventually_", Role::eventually},
    {"finally_", Role::finally},
}};

// Returns nullopt if the name is not that of a command.
inline std::optional<Role> role_of(std::string_view name) {
  for (const auto& [prefix, role] : kPrefixes) {
    if (name.starts_with(prefix)) return role;
  }
  return std::nullopt;
}

inline bool is_driver(std::optional<Role> role) {
  return role == Role::parallel || role == Role::serial || role == Role::singleton;
}

inline bool is_last(std::optional<Role> role) {
  return role == Role::eventually || role == Role::finally;
}

// The program that asks for a time without faults, within the directory of the clients.
inline constexpr const char* kStopFaults = ".stop-faults/ask";

// The one function that is not a command. It succeeds if all nodes are up. In a workload without
// commands, its value then names a helper that has failed, since that may have done the work.
inline const Symbol kNodesReady = Symbol::of("nodes-ready");

// A command that ended by itself has its exit status as its value: it is ok with 0, and else info.
// One that still ran when the time of the test was up is ok, too, with this value.
inline constexpr const char* kStopped = "stopped";
// The error of a `finally_` command that fails without being run, since a driver was stopped.
inline const Symbol kSkipped = Symbol::of("skipped, since a driver was stopped");

}  // namespace faultline::test_commands
