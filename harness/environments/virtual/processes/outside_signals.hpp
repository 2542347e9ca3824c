// Signals that reach a program from outside of its world, as from scancel or pkill. They are no
// part of the test, so they must not make a node seem to crash. One thread, the one that traces.
#pragma once

#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class Supervisor;

// Returns whether a process outside of the world has sent the signal at which the thread stands.
bool is_signal_from_outside(const Thread& thread, int signal);

// The process of the thread has ended. If SIGKILL from outside did that, this gives up the run.
void give_up_if_killed_from_outside(Supervisor& supervisor, const Thread& thread);

}  // namespace faultline::virtual_time
