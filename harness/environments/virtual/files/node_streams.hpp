// The standard streams of a node that talks to the controller over pipes (local/stream_power.hpp).
// They carry all of its messages, so they are made to need few stops. One thread.
#pragma once

#include <memory>
#include <vector>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

// Returns the program's descriptors 0, 1 and 2. `input` and `output` are its ends of the pipes.
// Standard error is a pipe, too, which ends in the open file `log`.
std::vector<std::shared_ptr<File>> node_streams(Supervisor& supervisor, NodeId node,
                                                std::shared_ptr<File> input,
                                                std::shared_ptr<File> output, int log);

// Makes standard input non-blocking if the program, which has just been loaded, is written in Go.
// Go's runtime hides that from the program, and waits in its poller. After a read that blocks it
// would hand the processor from thread to thread, which takes a millisecond and three stops.
void let_go_poll_its_input(const Process& program);

}  // namespace faultline::virtual_time
