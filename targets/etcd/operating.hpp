// What an operator's commands to etcd have in common: one node is asked, once, and is given time.
// On the event loop.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/environment.hpp"
#include "targets/engine/http_connection.hpp"
#include "targets/etcd/etcd_options.hpp"
#include "targets/etcd/etcd_status.hpp"

namespace faultline::etcd {

struct Informant {
  NodeId node = 0;
  EtcdStatus status;
};

// The nodes that answer: first who leads, then whoever has applied more.
Task<std::vector<Informant>> informants(Environment& environment, const EtcdOptions& options);

Task<HttpAnswer> give_command(Environment& environment, const EtcdOptions& options, NodeId node,
                              HttpRequest command);

// In etcd's words, if it has any. Not an error: it was done.
Result<void> outcome_of(const HttpAnswer& answer);

}  // namespace faultline::etcd
