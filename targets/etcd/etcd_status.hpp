// What the nodes of an etcd cluster say about themselves, asked of all at the same time, so that
// nodes that are dead, paused or cut off cost one time-out and not one each.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "harness/core/environment.hpp"
#include "targets/engine/http_connection.hpp"

namespace faultline::etcd {

struct EtcdStatus {
  std::uint64_t member = 0;  // etcd's own name for the node
  std::uint64_t leader = 0;  // the member it follows, or is; 0: it knows of none
  std::uint64_t term = 0;
  std::uint64_t applied = 0;   // entries of its log
  std::uint64_t revision = 0;  // of the keys, as far as it knows
  bool healthy = false;        // if health was asked for: there is a quorum, and it takes part
};

// One entry a node; nothing: no answer within `timeout`, or one that makes no sense.
using EtcdStatuses = std::vector<std::optional<EtcdStatus>>;

// Asks one node for its health. Returns why it is not healthy, or an empty text.
Task<std::string> why_unhealthy(Environment& environment, std::uint16_t port, NodeId node);

enum class AskFor { status, status_and_health };
Task<EtcdStatuses> ask_all(Environment& environment, std::uint16_t port, AskFor what,
                           Duration timeout);

// For asking again and again: one connection a node, which is made when it is needed first.
using StatusConnections = std::vector<std::unique_ptr<HttpConnection>>;
StatusConnections status_connections(Environment& environment, std::uint16_t port);
// The connections must stay until the answers are there, and be used for nothing else until then.
Task<EtcdStatuses> ask_all(StatusConnections& connections, AskFor what, Duration timeout);

// The latest of those whom nodes follow: a term has one leader, and of an old one the nodes that
// were cut off with it may not have heard.
std::optional<EtcdStatus> latest_of_those_led(const EtcdStatuses& statuses);

// Reads an answer to /v3/maintenance/status.
std::optional<EtcdStatus> parse_status(const std::string& body);

}  // namespace faultline::etcd
