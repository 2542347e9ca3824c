#include "harness/verdict/majorities.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/run/syscall_budget.hpp"
#include "harness/verdict/service.hpp"

namespace faultline {
namespace {

// If a scenario gave up while writes were still failing, this returns the time from the last
// answered write until then. A scenario that was played twice may give up twice.
std::optional<Standstill> standstill_before_giving_up(const History& history) {
  bool is_failing = false;
  Time answered = 0;
  std::optional<Standstill> last;
  for (const Op& op : history) {
    const bool gives_up = op.f == kMissedStep && op.value != steps_beyond_budget();
    if (gives_up && is_failing && (!last || last->from != answered))
      last = Standstill{answered, op.time};
    if (op.type == OpType::invoke || !is_plain_write(op)) continue;
    is_failing = !is_answer(op);
    if (!is_failing) answered = op.time;
  }
  return last;
}

// Returns the nodes that a partition cuts off from a majority in both directions, if it leaves the
// links of that majority and of the clients alone.
NodeSet nodes_cut_off(const FaultOp& fault, int nodes) {
  if (fault.function->f != kStartPartition) return {};
  NodeSet minority;
  for (NodeId from = 0; from < nodes; ++from) {
    int unreachable = 0;
    for (NodeId to = 0; to < nodes; ++to) unreachable += fault.links.contains({from, to}) ? 1 : 0;
    if (2 * unreachable > nodes) minority.insert(from);
  }
  LinkSet expected;
  for (NodeId from = 0; from < nodes; ++from) {
    for (NodeId to = 0; to < nodes; ++to) {
      const std::size_t ends = minority.count(from) + minority.count(to);
      if (ends == 1 || (ends == 2 && fault.links.contains({from, to}))) expected.emplace(from, to);
    }
  }
  return fault.links == expected ? minority : NodeSet();
}

// A system that keeps its promise goes on without these nodes and links.
struct Loss {
  FaultPeriod fault;
  Time complete = 0;  // The fault has struck by then.
  NodeSet nodes = {};
  LinkSet links = {};
};

// A silent node may take much longer to notice than a dead one. So if a target promises only
// `minority-down`, a minority that is cut off counts as down only if a scenario gave up meanwhile.
Loss loss_by(const FaultPeriod& fault, const CheckedRun& run, std::optional<Standstill> gave_up) {
  const Op& done = run.history[fault.completion.value_or(fault.invocation)];
  const std::optional<FaultOp> op = FaultOp::of(done);
  Loss loss{fault, done.time};
  if (!op) return loss;
  if (op->leaves == Harm::down) {
    loss.nodes = op->nodes;
  } else if (run.rules.needs_only_connected_majority) {
    if (op->function->f == kStartPartition) loss.links = op->links;
    for (const MessageRule& rule : op->rules)
      loss.links.insert(rule.links.begin(), rule.links.end());
  } else if (gave_up && fault.from < gave_up->to && gave_up->to <= fault.to) {
    loss.nodes = nodes_cut_off(*op, run.plan.nodes);
    loss.complete = std::max(done.time, gave_up->from);
  }
  return loss;
}

// Returns whether all is well once `spare` more nodes are given up.
// NOLINTNEXTLINE(misc-no-recursion): it goes two levels deep
bool is_covered(const LinkSet& links, NodeSet out, int spare) {
  const auto open = std::ranges::find_if(links, [&out](const auto& link) {
    return !out.contains(link.first) && !out.contains(link.second);
  });
  if (spare <= 0 || open == links.end()) return spare >= 0 && open == links.end();
  NodeSet other = out;
  out.insert(open->first);
  other.insert(open->second);
  return is_covered(links, out, spare - 1) || is_covered(links, other, spare - 1);
}

// Returns whether the nodes of some majority all run and reach each other at that time.
bool has_majority(const std::vector<Loss>& losses, Time at, int nodes) {
  constexpr int kMaxReplicas = 5;  // Larger clusters seldom keep data on every node.
  NodeSet down;
  LinkSet links;
  for (const Loss& loss : losses) {
    if (loss.fault.from > at || loss.fault.to <= at) continue;
    down.insert(loss.nodes.begin(), loss.nodes.end());
    links.insert(loss.links.begin(), loss.links.end());
  }
  const auto is_node = [nodes](NodeId node) { return node >= 0 && node < nodes; };
  const auto joins_nodes = [&](const auto& one) {
    return is_node(one.first) && is_node(one.second);
  };
  const int minority = (std::min(nodes, kMaxReplicas) - 1) / 2;
  return std::ranges::all_of(down, is_node) && std::ranges::all_of(links, joins_nodes) &&
         is_covered(links, down, minority - static_cast<int>(down.size()));
}

}  // namespace

bool is_plain_write(const Op& op) {
  static const std::array kWrites{f::kWrite, Symbol::of("add"), Symbol::of("put")};
  return !op.is_nemesis() && std::ranges::count(kWrites, op.f) > 0;
}

std::vector<FaultPeriod> faults_against_writes(const CheckedRun& run, const Excuses& excuses) {
  if (!run.rules.needs_only_majority) return excuses.faults();
  const std::optional<Standstill> gave_up = standstill_before_giving_up(run.history);
  std::vector<Loss> losses;
  for (const FaultPeriod& fault : excuses.faults()) losses.push_back(loss_by(fault, run, gave_up));
  const Time all_vote_until = excuses.first_lasting_harm();
  std::vector<FaultPeriod> faults;
  for (const Loss& loss : losses) {
    FaultPeriod fault = loss.fault;
    const bool is_loss = !loss.nodes.empty() || !loss.links.empty();
    // A later loss that takes the majority away counts for all its length, which covers this one.
    if (is_loss && has_majority(losses, fault.from, run.plan.nodes)) {
      faults.push_back({.from = fault.from, .to = loss.complete});
      fault.from = std::clamp(all_vote_until, fault.from, fault.to);
    }
    faults.push_back(fault);
  }
  return faults;
}

}  // namespace faultline
