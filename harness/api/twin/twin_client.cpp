#include "harness/api/twin/twin_client.hpp"

#include <algorithm>

#include "harness/core/tools/interruption.hpp"

namespace faultline::api {

TwinClient::TwinClient(const DriverSetup& setup, Environment& environment, Target& target,
                       Connections& connections)
    : setup_(setup),
      clock_(environment.clock()),
      connections_(connections),
      cluster_(environment, target, 2 * setup.recovery_bound, interrupted) {}

Task<> TwinClient::upset() {
  const Cluster::Health health = co_await cluster_.await_health();
  std::optional<NodeId> next;
  if (health.leader &&
      (cluster_.can_hand_over() || (setup_.may_pause && health.nodes.size() > 2))) {
    const std::set<NodeId> led{*health.leader};
    next = co_await cluster_.change_leader(*health.leader, led);
  }
  if (!next && setup_.may_kill) co_await cluster_.restart();
  co_await sleep_until(clock_, clock_.now() + kSecond / 2);  // The former leader steps down.
}

Task<Reply> TwinClient::send(const Call& call, const Json& arguments, bool asks_follower) {
  Reply reply{Reply::Kind::unserved, "no-node-is-ready"};
  const Time deadline = clock_.now() + 2 * setup_.recovery_bound;
  while (clock_.now() < deadline && !interrupted()) {
    if (nodes_.empty()) {
      const Cluster::Health health = co_await cluster_.await_health();
      nodes_ = health.nodes;
    }
    if (nodes_.empty()) break;
    const NodeId node = asks_follower ? nodes_.back() : nodes_.front();
    reply = co_await connections_.send(node, call, arguments, setup_.recovery_bound);
    if (reply.kind != Reply::Kind::unserved) break;
    std::erase(nodes_, node);
    co_await sleep_until(clock_, clock_.now() + kSecond / 10);
  }
  co_return reply;
}

}  // namespace faultline::api
