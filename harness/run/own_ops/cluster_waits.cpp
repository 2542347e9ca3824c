#include "harness/run/own_ops/cluster_waits.hpp"

#include <algorithm>
#include <functional>
#include <memory>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/run/own_ops/forbidden_lines.hpp"
#include "harness/run/own_ops/polling.hpp"

namespace faultline {
namespace {

bool lags_behind(const Contents& held, const Contents& other) {
  if (held.part != other.part) return false;
  return held.position && other.position ? held.position < other.position : held.data != other.data;
}

// Takes a text with names, or a list of such texts.
NodeSet nodes_listed(const Value& value) {
  NodeSet nodes;
  for (const Value& item : value.items()) nodes.merge(nodes_of(item.is_text() ? item.text() : ""));
  return nodes;
}

// This is for the operations that only put something into the history.
Task<Op> record_only(Op op) {
  co_return completion(op, OpType::info);
}

class ClusterWaits {
 public:
  ClusterWaits(Environment& environment, Target& target)
      : environment_(environment), target_(target) {}

  Task<Op> carry_out(Op op) {
    ClusterWait wait = ClusterWait::of(op.value).value();
    Clock& clock = environment_.clock();
    const PollTimes times{clock.now() + wait.patience, rest_for(wait.interval), wait.patience == 0};
    const std::function<Task<bool>()> look = [&] { return look_at_cluster(wait); };
    co_await poll_until(clock, times, look);
    op.value = wait.value();
    co_return completion(op, OpType::info);
  }

 private:
  Task<bool> look_at_cluster(ClusterWait& wait) {
    Task<Value> look = wait.what == "leader"  ? look_for_leader(wait)
                       : wait.what == "ready" ? look_at_readiness(wait)
                                              : look_at_contents(wait);
    wait.found = co_await std::move(look);
    co_return !wait.found.is_nothing();
  }

  Task<Value> look_for_leader(const ClusterWait& wait) {
    const std::optional<Leader> leader = co_await target_.leader(environment_);
    if (!leader || !wait.nodes.contains(leader->node)) co_return Value();
    const LeaderMark mark{node_name(leader->node), leader->term};
    const LeaderMark former = LeaderMark::of(wait.other);
    if (mark.node == former.node && mark.term <= former.term) co_return Value();
    co_return mark.value();
  }

  Task<Value> look_at_readiness(const ClusterWait& wait) {
    if (!readiness_) readiness_ = target_.readiness(environment_);
    for (const NodeId node : wait.nodes) {
      if (!readiness_) break;
      const std::string why = co_await readiness_->why_not_ready(node);
      if (!why.empty()) co_return Value();
    }
    co_return names_of(wait.nodes);
  }

  // The other nodes are asked first, since clients may write meanwhile.
  Task<Value> look_at_contents(const ClusterWait& wait) {
    if (!contents_) contents_ = target_.contents(environment_);
    if (!contents_) co_return Value();
    const NodeSet others = nodes_listed(wait.other);
    const std::optional<std::vector<Contents>> goal = co_await held_by(others);
    const std::optional<std::vector<Contents>> held = co_await held_by(wait.nodes);
    if (!goal || !held) co_return Value();
    for (const Contents& one : *held) {
      if (std::ranges::any_of(*goal, std::bind_front(lags_behind, one))) co_return Value();
    }
    co_return names_of(wait.nodes);
  }

  Task<std::optional<std::vector<Contents>>> held_by(const NodeSet& nodes) {
    std::vector<Contents> all;
    for (const NodeId node : nodes) {
      if (!contents_->has_contents(node)) continue;
      const Result<Holdings> holdings = co_await contents_->holdings(node);
      if (!holdings) co_return std::nullopt;
      all.insert(all.end(), holdings->now.begin(), holdings->now.end());
    }
    co_return all;
  }

  Environment& environment_;
  Target& target_;
  std::unique_ptr<ReadinessPower> readiness_;
  std::unique_ptr<ContentsPower> contents_;
};

}  // namespace

Value ClusterWait::value() const {
  Value::List parts{what, names_of(nodes), patience / kMillisecond, interval / kMillisecond, other};
  if (!found.is_nothing()) parts.push_back(found);
  return parts;
}

std::optional<ClusterWait> ClusterWait::of(const Value& value) {
  Value::List parts = value.items();
  parts.resize(6);
  constexpr std::int64_t kMaxMilliseconds = 100'000;
  const auto is_time = [](const Value& ms, std::int64_t min) {
    return ms.is_integer() && ms.integer() >= min && ms.integer() <= kMaxMilliseconds;
  };
  const std::string what = parts[0].is_text() ? parts[0].text() : "";
  const bool is_known = what == "leader" || what == "ready" || what == "caught-up";
  if (!is_known || !is_time(parts[2], 0) || !is_time(parts[3], 1)) return std::nullopt;
  const NodeSet nodes = nodes_listed(parts[1]);
  if (nodes.contains(kClients) || nodes_listed(parts[4]).contains(kClients)) return std::nullopt;
  return ClusterWait{
      what,     nodes,   parts[2].integer() * kMillisecond, parts[3].integer() * kMillisecond,
      parts[4], parts[5]};
}

std::optional<Leader> ClusterWait::leader() const {
  const LeaderMark mark = LeaderMark::of(found);
  const std::optional<NodeId> node = what == "leader" ? node_named(mark.node) : std::nullopt;
  return node ? std::optional(Leader(*node, mark.term)) : std::nullopt;
}

std::optional<LeaderMark> leader_seen_by(const Op& done) {
  if (done.f == f::kLeader || (done.f == kHandOver && done.error.empty() && done.value.is_text()))
    return LeaderMark::of(done.value);
  const auto wait = done.f == kAwait ? ClusterWait::of(done.value) : std::nullopt;
  return wait && wait->leader() ? std::optional(LeaderMark::of(wait->found)) : std::nullopt;
}

void add_scenario_ops(OwnOps& ops, Environment& environment, Target& target) {
  const auto waits = std::make_shared<ClusterWaits>(environment, target);
  const auto objection = [](const Op& op) {
    return ClusterWait::of(op.value) ? "" : "expected a wait as a scenario records it";
  };
  ops.rows.push_back({kAwait, std::bind_front(&ClusterWaits::carry_out, waits), objection});
  for (const Symbol f : {kMissedStep, kExpectOutcome, kExpectElections, kExcuseExpectations})
    ops.rows.push_back({f, record_only});
  add_forbidden_lines(ops, environment);
}

}  // namespace faultline
