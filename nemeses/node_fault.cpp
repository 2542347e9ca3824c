#include "nemeses/node_fault.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/point_power.hpp"
#include "nemeses/grudge.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

class NodeFault final : public Nemesis {
 public:
  NodeFault(NemesisContext context, const FaultKind& kind, NodeAction strike, NodeAction cure)
      : context_(std::move(context)),
        strike_(kind.strike.f),
        cure_(kind.cure.f),
        blow_(kind.blows.empty() ? Symbol() : kind.blows.front().f),
        do_strike_(strike),
        do_cure_(cure) {}

  std::vector<Symbol> functions() const override {
    std::vector<Symbol> all{strike_, cure_};
    if (!blow_.empty()) all.push_back(blow_);
    return all;
  }

  std::optional<Op> propose(Rng& rng) const override {
    if (!struck_.empty()) return invocation(cure_, node_names(struck_));
    const bool blow = !blow_.empty() && rng.chance(1, 2);
    return invocation(blow ? blow_ : strike_, draw_process_victims(context_, rng));
  }

  std::string objection(const Op& op) const override {
    if (op.f == cure_ && op.value.is_nothing()) return {};
    if (!op.value.is_text()) return "expected nodes, as in \"n1 n3\", or \"leader\"";
    if (op.value.text() == kLeader || op.value.text() == kEvent) return {};
    const auto nodes = parse_nodes(op.value.text(), context_.environment->size());
    return nodes ? "" : nodes.error().message;
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    const Nodes victims = co_await find_victims(op);
    // Those struck earlier may be still, if the op is one of a schedule.
    const Nodes before = struck_;
    // Before it strikes: should that fail half-way, the cure is still due to all of them.
    if (op.f == strike_) struck_ = both(before, victims);
    Nodes changed;
    for (const NodeId node : victims) {
      if (apply(op.f, node)) changed.push_back(node);
    }
    if (op.f == strike_) struck_ = both(before, changed);
    if (op.f == cure_) {
      std::erase_if(struck_, [&victims](NodeId node) {
        return std::ranges::find(victims, node) != victims.end();
      });
      co_return done;  // all of them are well now, some were before
    }
    if (changed.empty()) done.error = Symbol::of("no such node now");
    done.value = Value(node_names(changed));
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (struck_.empty()) return {};
    return {invocation(cure_, node_names(struck_))};
  }

 private:
  static Nodes both(const Nodes& some, const Nodes& others) {
    std::set<NodeId> all(some.begin(), some.end());
    all.insert(others.begin(), others.end());
    return {all.begin(), all.end()};
  }

  // True if that changed the node.
  bool apply(Symbol f, NodeId node) const {
    ProcessPower& power = *context_.environment->powers().processes;
    if (f == cure_) return do_cure_(power, node);
    const bool struck = do_strike_(power, node);
    if (f == blow_ && struck) do_cure_(power, node);
    return struck;
  }

  // Who is meant now: the leader, the node of an event, or the nodes named. A cure that names none
  // is for all.
  Task<Nodes> find_victims(const Op& op) const {
    if (op.f == cure_ && op.value.is_nothing()) co_return struck_;
    const std::string names = names_in(op);
    if (names == kLeader || names == kEvent) {
      const std::optional<NodeId> node = co_await node_meant(context_, names);
      co_return node ? Nodes{*node} : Nodes{};
    }
    auto nodes = parse_nodes(names, context_.environment->size());
    if (!nodes) throw std::runtime_error(nodes.error().message);
    co_return *nodes;
  }

  NemesisContext context_;
  const Symbol strike_;
  const Symbol cure_;
  const Symbol blow_;  // strikes and is over at once; empty if there is none
  const NodeAction do_strike_;
  const NodeAction do_cure_;
  Nodes struck_;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_node_fault(const NemesisContext& context, Symbol f,
                                                 NodeAction strike, NodeAction cure) {
  const FaultKind& kind = *fault_kind_of(f);
  if (context.environment->powers().processes == nullptr) {
    return Error{std::string(kind.name) + ": this environment cannot control its processes"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<NodeFault>(context, kind, strike, cure));
}

Result<std::unique_ptr<Nemesis>> make_kill(const NemesisContext& context) {
  const auto cut_power = [](ProcessPower& power, NodeId node) { return power.kill(node); };
  const auto kill_gently = [](ProcessPower& power, NodeId node) {
    return dynamic_cast<PointPower&>(power).kill_processes(node);
  };
  return make_node_fault(context, kKillNodes, context.kills_gently ? +kill_gently : +cut_power,
                         [](ProcessPower& power, NodeId node) { return power.start(node); });
}

Result<std::unique_ptr<Nemesis>> make_pause(const NemesisContext& context) {
  return make_node_fault(
      context, kPauseNodes, [](ProcessPower& power, NodeId node) { return power.pause(node); },
      [](ProcessPower& power, NodeId node) { return power.resume(node); });
}

}  // namespace faultline
