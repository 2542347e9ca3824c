// Sets and removes breakpoints at places. A breakpoint is one byte that is not an instruction.
// Unlike int3 it leaves the thread at the place, and its SIGILL cannot be mistaken for a single
// step.
#pragma once

#include <span>

#include "harness/environments/virtual/code/code_files.hpp"

namespace faultline::virtual_time {

// Leaves out each place where the process has other code than the file. It is fastest if the places
// are in the order of their addresses.
void set_breakpoints(const Tracee& tracee, const LoadedFile& file,
                     std::span<const Place* const> places);

// Returns false if the place has no breakpoint.
bool remove_breakpoint(const Tracee& tracee, const LoadedFile& file, const Place& place);

// These two are for a thread that stands at a breakpoint which has just been removed.
void restore_breakpoint(const Tracee& tracee);
// Carries out the instruction there, and restores the breakpoint. Returns false if the thread has
// come to another stop instead, which waitpid() has yet to report.
bool pass_breakpoint(Tracee& tracee, const LoadedFile& file);

}  // namespace faultline::virtual_time
