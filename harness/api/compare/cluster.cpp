#include "harness/api/compare/cluster.hpp"

#include <algorithm>

#include "harness/api/compare/quiet.hpp"
#include "harness/core/own_fault_power.hpp"
#include "harness/core/point_power.hpp"

namespace faultline::api {

Cluster::Cluster(Environment& environment, Target& target, Duration patience,
                 std::function<bool()> is_spoiled)
    : environment_(environment),
      target_(target),
      patience_(patience),
      is_spoiled_(std::move(is_spoiled)),
      layout_(target.layout(environment.size())),
      readiness_(target.readiness(environment)),
      members_(target.membership(environment)) {}

bool Cluster::can_hand_over() const {
  return members_ != nullptr && members_->can(MembershipPower::Change::lead);
}

bool Cluster::can_snapshot() const {
  const OwnFaultPower* const power = target_.own_faults(environment_);
  return power != nullptr && std::ranges::any_of(power->faults(), [](const OwnFault& fault) {
           return fault.name == kSnapshotFault && !fault.lasts;
         });
}

// Returns false if the wait is over.
Task<bool> Cluster::rest(Time begin, Time deadline) {
  Clock& clock = environment_.clock();
  if (clock.now() >= deadline || is_spoiled_()) co_return false;
  co_await sleep_until(clock, clock.now() + 200 * kMillisecond + (clock.now() - begin) / 8);
  co_return true;
}

Task<bool> Cluster::await_ready(NodeId node, Time deadline) {
  const Time begin = environment_.clock().now();
  for (bool goes_on = true; goes_on;) {
    if (!environment_.powers().launching->death(node).empty()) break;
    std::string why;
    if (readiness_ != nullptr) why = co_await readiness_->why_not_ready(node);
    if (why.empty()) co_return true;
    goes_on = co_await rest(begin, deadline);
  }
  co_return false;
}

Task<std::optional<NodeId>> Cluster::await_leader(std::set<NodeId> except) {
  const Time begin = environment_.clock().now();
  for (bool goes_on = target_.has_leader(); goes_on;) {
    const std::optional<Leader> leader = co_await target_.leader(environment_);
    if (leader && !except.contains(leader->node)) co_return leader->node;
    goes_on = co_await rest(begin, begin + patience_);
  }
  co_return std::nullopt;
}

Task<Cluster::Health> Cluster::await_health() {
  Health health;
  const Time deadline = environment_.clock().now() + (readiness_ ? readiness_->start_timeout() : 0);
  for (NodeId node = 0; node < environment_.size(); ++node) {
    const bool is_ready = co_await await_ready(node, deadline);
    health.is_whole &= is_ready;
    if (is_ready && node < layout_.nodes_with_clients) health.nodes.push_back(node);
  }
  const std::set<NodeId> none;
  health.leader = co_await await_leader(none);
  // A removal that has timed out may have been carried out after its heal.
  std::optional<Membership> members;
  if (members_ != nullptr) members = co_await members_->members();
  if (members && layout_.nodes_with_clients == environment_.size()) {
    const auto is_outside = [&](NodeId node) {
      return std::ranges::count(members->voters, node) == 0;
    };
    health.is_whole &= std::erase_if(health.nodes, is_outside) == 0;
  }
  std::stable_partition(health.nodes.begin(), health.nodes.end(),
                        [&](NodeId node) { return node == health.leader; });
  co_return health;
}

// Without a hand-over, the leader is paused. So are earlier leaders, as long as a majority is left.
Task<std::optional<NodeId>> Cluster::change_leader(NodeId leader, const std::set<NodeId>& led) {
  const std::vector<NodeId>& nodes = layout_.victims;
  const auto heir = std::ranges::find_if(nodes, [&](NodeId node) { return !led.contains(node); });
  std::optional<NodeId> next;
  if (heir == nodes.end() || std::ranges::count(nodes, leader) == 0) co_return next;
  std::set<NodeId> away{leader};
  if (can_hand_over()) {
    co_await members_->change(MembershipPower::Change::lead, *heir);
    next = co_await await_leader(away);
    co_return next;
  }
  for (const NodeId node : led) {
    if (2 * (away.size() + 1) < nodes.size()) away.insert(node);
  }
  ProcessPower& processes = *environment_.powers().processes;
  for (const NodeId node : away) processes.pause(node);
  co_await environment_.settled();
  next = co_await await_leader(away);
  for (const NodeId node : away) processes.resume(node);
  co_await environment_.settled();
  co_return next;
}

Task<> Cluster::restart(std::optional<NodeId> only) {
  const std::vector<NodeId> nodes = only ? std::vector<NodeId>(1, *only) : layout_.victims;
  ProcessPower& processes = *environment_.powers().processes;
  auto* const points = dynamic_cast<PointPower*>(&processes);
  for (const NodeId node : nodes)
    points != nullptr ? points->kill_processes(node) : processes.kill(node);
  co_await environment_.settled();
  for (const NodeId node : nodes) processes.start(node);
  co_await environment_.settled();
}

Task<bool> Cluster::take_snapshots() {
  OwnFaultPower& power = *target_.own_faults(environment_);
  const std::vector<OwnFault> faults = power.faults();
  const OwnFault& fault = *std::ranges::find(faults, kSnapshotFault, &OwnFault::name);
  bool has_worked = false;
  for (const NodeId node : fault.nodes) {
    const Result<void> taken = co_await power.inject(fault.name, node);
    has_worked |= taken.has_value();
  }
  co_return has_worked;
}

}  // namespace faultline::api
