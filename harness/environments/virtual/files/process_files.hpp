// What /proc says of a process, without what is not the same in every run: processor time, memory
// that is really there, switches, cores, mounts, control groups. Pure but for reading.
#pragma once

#include <optional>
#include <string>

#include "harness/environments/virtual/processes/kinship.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

// Returns the text of "/proc/self/stat", "/proc/17/task/18/status", "/proc/17/mounts" and the like,
// or nullopt for any other path. A host has so many `processors`.
std::optional<std::string> told_of_process(const std::string& path, const Thread& asking,
                                           const Kinship& kinship, int processors);

}  // namespace faultline::virtual_time
