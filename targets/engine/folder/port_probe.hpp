// Ports of a node, as they are seen from outside and from within. On the event loop.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/core/environment.hpp"

namespace faultline::folder {

// Empty if a port takes connections from the clients' network, or why not. Nothing is sent.
Task<std::string> why_closed(Environment& environment, NodeId node, std::uint16_t port,
                             Duration timeout);

// Where a node's programs wait for connections: "it listens on port 7000, 7001", "it listens on no
// port"; and if only the node itself reaches them there, the remedy.
struct Listening {
  std::string text;
  std::set<int> on_loopback;  // ports at which nobody else reaches them
};
Task<Listening> where_it_listens(Environment& environment, NodeId node);

}  // namespace faultline::folder
