// The check "crashes": a node whose program failed makes the run invalid, whatever its clients saw.
// It judges how programs ended by themselves (DeathMark) and what their logs say (crash_log.hpp).
// Whether a node comes back afterwards is judged by health.hpp. Main thread.
//
// | The program                             | is excused by                                       |
// |-----------------------------------------|-----------------------------------------------------|
// | had a programming error or a data race  | nothing                                             |
// | panicked, aborted, failed an assertion  | errors of its own disk, or its removal              |
// | exited with another status than 0       | those, a fault that disturbs nodes, or `restart`    |
//
// The verdict is unknown if the kernel ended a program for lack of memory, or if a program exited
// while the machine had no processor for it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/verdict/excuses.hpp"

namespace faultline {

// Adds the ends of nodes that are no failures to `notes`.
Report check_crashes(const CheckedRun& run, const Excuses& excuses,
                     std::vector<std::string>& notes);

// The command of `faultline run` may exit with 0 although a sanitizer has reported an error, in the
// command itself or in a program that it started. Returns nullopt if its output has no such report.
std::optional<Report> check_sanitizers(const CheckedRun& run);

}  // namespace faultline
