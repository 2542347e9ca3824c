// The client of Maelstrom's workload kafka: sends messages to logs and polls them, as
// workloads/log.hpp says. It keeps where it is in each log, and commits that after each poll. On
// the event loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "harness/core/client.hpp"
#include "targets/maelstrom/caller.hpp"

namespace faultline::maelstrom {

using Offsets = std::map<std::int64_t, std::int64_t>;  // by log

// All clients of a run share `last`, the highest offsets that any of them has seen. For 10 s after
// a rewind, a poll that finds nothing though the client has not reached these is repeated.
std::unique_ptr<Client> make_log_client(std::shared_ptr<Network> network, Clock& clock, NodeId node,
                                        std::shared_ptr<Offsets> last);

}  // namespace faultline::maelstrom
