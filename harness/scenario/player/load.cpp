#include "harness/scenario/player/load.hpp"

#include <algorithm>
#include <numeric>

#include "checkers/stats.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

Context of_clients(const Context& context) {
  return context.restricted_to(
      ThreadSet::range(context.concurrency() + 1, 0, context.concurrency()));
}

// The calls of an API depend on the faults and the leader. A wait that has found the leader is
// shown as a mark, since the controller's own marks reach no generator.
Op as_seen_by_api(Op done) {
  if (const std::optional<LeaderMark> leader = leader_seen_by(done)) {
    done.f = f::kLeader;
    done.value = leader->value();
  }
  return done;
}

}  // namespace

Load::Load(const TestPlan& plan, const Parts& parts)
    : workload_(*parts.workload),
      layout_(parts.target->layout(plan.nodes)),
      interval_(kSecond / std::max(plan.rate, 1)),
      has_fresh_registers_(is_among(plan.workload, "register rw-register")),
      ops_(workload_.generator()) {
  std::vector<Process> processes(static_cast<std::size_t>(plan.concurrency));
  std::iota(processes.begin(), processes.end(), 0);
  processes.push_back(kNemesis);
  Rng rng(0);
  has_keys_ = !next(ops_, of_clients(Context(processes, rng))).op.key.is_nothing();
}

bool Load::has(Symbol function) const {
  return std::ranges::count(workload_.functions(), function) > 0;
}

bool Load::is_change(const Op& op) const {
  // The other operations on a log only move a consumer.
  if (workload_.object() == "log") return op.f.name() == "send";
  return is_meant_to_change(op) || workload_.functions() == std::vector{f::kRead};
}

Context Load::only_at(const Context& context, const NodeSet& nodes) const {
  Context some = of_clients(context);
  for (int thread = 0; thread < context.concurrency(); ++thread) {
    if (!nodes.contains(layout_.node_of(context.process_of(thread)))) some.set_busy(thread);
  }
  return some;
}

// It takes the first free client, since each further one may have to start a program.
std::optional<Op> Load::place(Op op, const Context& context, const NodeSet& nodes) const {
  const ThreadSet free = only_at(context, nodes).free();
  if (free.empty()) return std::nullopt;
  op.process = context.process_of(free.nth(0));
  return op;
}

std::optional<Op> Load::draw(const Context& context, const NodeSet& nodes, bool wants_change) {
  constexpr int kMaxSkipped = 30;
  int sparing_left = 200;  // A key with more operations than this is overwritten after all.
  // The generators of other objects wait for the answers to their operations.
  const bool may_skip = wants_change && is_among(workload_.object(), "register set counter");
  const Context some = only_at(context, nodes);
  if (some.free().empty()) return std::nullopt;
  Gen rest = ops_;
  for (int skipped = 0, max_skipped = kMaxSkipped; skipped < max_skipped; ++skipped) {
    Next upcoming = next(rest, some);
    if (upcoming.kind == Next::Kind::pending && skipped == 0) ops_ = upcoming.rest;
    if (upcoming.kind != Next::Kind::op || upcoming.op.time > context.time) break;
    rest = std::move(upcoming.rest);
    if (may_skip && std::ranges::count(spared_keys_, upcoming.op.key) > 0 && sparing_left-- > 0) {
      ++max_skipped;
      continue;
    }
    if (may_skip && (upcoming.op.f == f::kRead || upcoming.op.f == f::kCas)) continue;
    ops_ = rest;
    open_.insert(upcoming.op.process);
    return upcoming.op;
  }
  return may_skip ? draw(context, nodes, false) : std::nullopt;
}

// A node's last free client is left to the steps, unless it has only one.
Next Load::in_background(const Context& context) {
  if (!is_on_) return Next::wait(nullptr);
  if (context.time < due_) return Next::wait(nullptr, due_);
  due_ = context.time + 1 + context.rng().around(interval_);
  const int spare = context.concurrency() > layout_.nodes_with_clients ? 1 : 0;
  NodeSet nodes;
  for (NodeId node = 0; node < layout_.nodes_with_clients; ++node) {
    if (only_at(context, {node}).free().count() > spare) nodes.insert(node);
  }
  const std::optional<Op> op = draw(context, nodes, false);
  return op ? Next::emit(*op, nullptr) : Next::wait(nullptr, due_);
}

void Load::see(const Context& context, const Op& event) {
  constexpr std::size_t kMaxKeys = 8;
  if (event.is_nemesis() && is_fault_or_cure(event.f) && has_fresh_registers_)
    spared_keys_ = recent_keys_;
  if (event.is_nemesis() && event.type != OpType::invoke && workload_.object() == kApiWorkload)
    ops_ = update(ops_, context, as_seen_by_api(event));
  if (!open_.contains(event.process)) return;
  ops_ = update(ops_, of_clients(context), event);
  if (event.type == OpType::invoke) return;
  open_.erase(event.process);
  if (event.type == OpType::fail || !is_change(event)) return;
  std::erase(recent_keys_, event.key);
  recent_keys_.insert(recent_keys_.begin(), event.key);
  recent_keys_.resize(std::min(recent_keys_.size(), kMaxKeys));
}

}  // namespace faultline::scenario
