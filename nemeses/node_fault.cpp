#include "nemeses/node_fault.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

#include "harness/core/point_power.hpp"
#include "nemeses/grudge.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

// One fault and its cure, as powers over a single node.
struct Fault {
  Symbol strike;
  Symbol cure;
  Symbol blow;  // strikes and is over at once; empty if there is none
  bool (*do_strike)(ProcessPower&, NodeId);
  bool (*do_cure)(ProcessPower&, NodeId);
};

class NodeFault final : public Nemesis {
 public:
  NodeFault(const NemesisContext& context, const Fault& fault) : context_(context), fault_(fault) {}

  std::vector<Symbol> functions() const override {
    std::vector<Symbol> all{fault_.strike, fault_.cure};
    if (!fault_.blow.empty()) all.push_back(fault_.blow);
    return all;
  }

  std::optional<Op> propose(Rng& rng) const override {
    if (!struck_.empty()) return invocation(fault_.cure, node_names(struck_));
    const bool blow = !fault_.blow.empty() && rng.chance(1, 2);
    return invocation(blow ? fault_.blow : fault_.strike, draw_process_victims(context_, rng));
  }

  std::string objection(const Op& op) const override {
    if (op.f == fault_.cure && op.value.is_nothing()) return {};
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
    if (op.f == fault_.strike) struck_ = both(before, victims);
    Nodes changed;
    for (const NodeId node : victims) {
      if (apply(op.f, node)) changed.push_back(node);
    }
    if (op.f == fault_.strike) struck_ = both(before, changed);
    if (op.f == fault_.cure) {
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
    return {invocation(fault_.cure, node_names(struck_))};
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
    if (f == fault_.cure) return fault_.do_cure(power, node);
    const bool struck = fault_.do_strike(power, node);
    if (f == fault_.blow && struck) fault_.do_cure(power, node);
    return struck;
  }

  // Who is meant now: the leader, the node of an event, or the nodes named. A cure that names none
  // is for all.
  Task<Nodes> find_victims(const Op& op) const {
    if (op.f == fault_.cure && op.value.is_nothing()) co_return struck_;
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
  Fault fault_;
  Nodes struck_;
};

Result<std::unique_ptr<Nemesis>> make(const char* name, const NemesisContext& context,
                                      const Fault& fault) {
  if (context.environment->powers().processes == nullptr) {
    return Error{std::string(name) + ": this environment cannot control its processes"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<NodeFault>(context, fault));
}

}  // namespace

Result<std::unique_ptr<Nemesis>> make_kill(const NemesisContext& context) {
  const auto cut_power = [](ProcessPower& power, NodeId node) { return power.kill(node); };
  const auto kill_gently = [](ProcessPower& power, NodeId node) {
    return dynamic_cast<PointPower&>(power).kill_processes(node);
  };
  return make("kill", context,
              {Symbol::of("kill"), Symbol::of("start"), Symbol::of("restart"),
               context.kills_gently ? +kill_gently : +cut_power,
               [](ProcessPower& power, NodeId node) { return power.start(node); }});
}

Result<std::unique_ptr<Nemesis>> make_pause(const NemesisContext& context) {
  return make("pause", context,
              {Symbol::of("pause"), Symbol::of("resume"), Symbol(),
               [](ProcessPower& power, NodeId node) { return power.pause(node); },
               [](ProcessPower& power, NodeId node) { return power.resume(node); }});
}

}  // namespace faultline
