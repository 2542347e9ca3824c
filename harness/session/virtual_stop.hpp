// For `replay --stop-at` and `debug`, a run in virtual time stands still, so that its programs can
// be inspected, and then goes on unchanged. The settings hold for the whole process.
#pragma once

#include <sys/types.h>

#include <string>

#include "harness/core/time.hpp"

namespace faultline {

void stop_virtual_runs_at(Time moment);
Time virtual_stop();  // kNever: they are not stopped

// From now on runs do what the debugger at the other end of this socket says.
void debug_virtual_runs(int socket);
int virtual_debugger();  // -1: there is none

// Says how to look into the nodes, and waits for Enter, the end of the input, or an interruption.
// `directory`: the run's; `guardian`: a process that sees the files of that world.
void show_standstill(const std::string& directory, pid_t guardian);

}  // namespace faultline
