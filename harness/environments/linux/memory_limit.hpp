// The memory that the control groups of a process leave it, and how many processes were killed for
// lack of it. Reads files alone; any thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>

namespace faultline::local {

// The least that `group` (as in /proc/self/cgroup, "/a/b") or one above it leaves of its limit;
// nothing if none has one. `root` is where the groups are mounted. What files are cached is free:
// the kernel gives it up before it refuses memory.
std::optional<std::uint64_t> left_in_groups(const std::filesystem::path& root,
                                            std::string_view group);

// Returns the bytes that this process can still have, or nothing if the kernel does not say.
std::optional<std::uint64_t> free_memory();

// How many processes the kernel has ended for lack of memory since the machine started, on the
// whole machine and in control groups; 0 if it does not say.
std::uint64_t memory_kills();

}  // namespace faultline::local
