#include "nemeses/own_fault.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>
#include <vector>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/all_of.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

class OwnFaultNemesis final : public Nemesis {
 public:
  OwnFaultNemesis(const NemesisContext& context, OwnFault fault, const FaultKind& kind)
      : context_(context),
        environment_(*context.environment),
        power_(*context.target->own_faults(environment_)),
        fault_(std::move(fault)),
        victims_(victims_of(context, fault_.name)),
        strike_(fault_.lasts ? kind.strike.f : kind.blows.front().f),
        cure_(kind.cure.f) {}

  std::vector<Symbol> functions() const override {
    return fault_.lasts ? std::vector{strike_, cure_} : std::vector{strike_};
  }

  std::optional<Op> propose(Rng& rng) const override {
    if (!struck_.empty()) {
      return invocation(cure_, node_names(Nodes(struck_.begin(), struck_.end())));
    }
    if (fault_.on == OwnFault::On::all) return invocation(strike_, node_names(victims_));
    if (fault_.on == OwnFault::On::leader) return invocation(strike_, kLeader);
    if (is_after_event(context_, victims_) && rng.chance(1, 2)) return invocation(strike_, kEvent);
    const std::string any = node_name(rng.pick(victims_));
    const bool prefers_leader = context_.target->has_leader() && rng.chance(1, 2);
    return invocation(strike_, prefers_leader ? Value(Value::List{kLeader, any}) : Value(any));
  }

  std::string objection(const Op& op) const override {
    if (op.f == cure_ && op.value.is_nothing()) return {};
    const Value::List choices = op.value.items();
    if (choices.empty() || !std::ranges::all_of(choices, &Value::is_text)) {
      return R"(expected nodes, as in "n1 n3", or "leader")";
    }
    for (const Value& choice : choices) {
      if (op.f == strike_ && is_aim(choice)) continue;
      const auto nodes = parse_nodes(choice.text(), environment_.size());
      if (!nodes) return nodes.error().message;
    }
    return {};
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Op done = completion(op, OpType::info);
    const Nodes nodes = co_await nodes_of(op.value);
    std::string error;
    if (op.f == strike_) {
      error = co_await inject(nodes);
      done.value = Value(node_names(nodes));
    } else if (op.value.is_nothing()) {
      error = co_await heal_patiently();
    } else {
      error = co_await heal(nodes);
    }
    if (!error.empty()) done.error = Symbol::of(error);
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (struck_.empty()) return {};
    return {invocation(cure_)};
  }

 private:
  static bool is_aim(const Value& word) { return word == Value(kLeader) || word == Value(kEvent); }

  // Returns the nodes of the first choice that has some now.
  Task<Nodes> nodes_of(Value value) const {
    const Value::List choices = value.items();
    for (const Value& choice : choices) {
      if (!choice.is_text()) continue;
      if (!is_aim(choice)) co_return *parse_nodes(choice.text(), environment_.size());
      const auto node = co_await node_meant_among(context_, choice.text(), victims_);
      if (node) co_return Nodes(1, *node);
    }
    co_return Nodes();
  }

  // The next three return the error of the op, or an empty text.
  Task<std::string> inject(Nodes nodes) {
    if (nodes.empty()) co_return "no such node now";
    std::vector<Task<Result<void>>> commands;
    for (const NodeId node : nodes) commands.push_back(power_.inject(fault_.name, node));
    if (fault_.lasts) {  // whatever comes of it
      struck_.insert(nodes.begin(), nodes.end());
      unhealed_.insert(nodes.begin(), nodes.end());
    }
    const std::vector<Result<void>> results = co_await all_of(std::move(commands));
    for (const Result<void>& result : results) {
      if (!result) co_return unconfirmed(result.error().message);
    }
    co_return "";
  }

  // A heal that fails on one node does not count, so that the fault stays in force and excuses what
  // it can cause. The next one names the same nodes, but its command runs only on those that need
  // it.
  Task<std::string> heal(Nodes nodes) {
    Nodes due = nodes;
    std::erase_if(due, [this](NodeId node) { return !unhealed_.contains(node); });
    std::vector<Task<Result<void>>> commands;
    for (const NodeId node : due) commands.push_back(power_.heal(fault_.name, node));
    const std::vector<Result<void>> results = co_await all_of(std::move(commands));
    std::string error;
    for (std::size_t i = 0; i < due.size(); ++i) {
      if (results[i]) {
        unhealed_.erase(due[i]);
      } else {
        error = fmt::format("{} is not healed: {}", fault_.name, results[i].error().message);
      }
    }
    if (error.empty()) {
      for (const NodeId node : nodes) struck_.erase(node);
    }
    co_return error;
  }

  Task<std::string> heal_patiently() {
    constexpr Duration kUsualStart = 60 * kSecond;
    const auto readiness = context_.target->readiness(environment_);
    Clock& clock = environment_.clock();
    const Time deadline = clock.now() + (readiness ? readiness->start_timeout() : kUsualStart);
    // A program may have given up because of the fault, and only one that runs can be healed.
    for (const NodeId node : unhealed_) {
      if (has_died(node)) environment_.powers().processes->start(node);
    }
    for (;;) {
      const Nodes nodes(struck_.begin(), struck_.end());
      std::string error = co_await heal(nodes);
      const bool is_hopeless =
          std::ranges::all_of(unhealed_, [this](NodeId node) { return has_died(node); });
      if (error.empty() || is_hopeless || clock.now() >= deadline) co_return error;
      co_await sleep_until(clock, clock.now() + kSecond);
    }
  }

  bool has_died(NodeId node) const {
    const Powers powers = environment_.powers();
    return powers.launching != nullptr && powers.processes != nullptr &&
           !powers.launching->death(node).empty();
  }

  const NemesisContext context_;
  Environment& environment_;
  OwnFaultPower& power_;
  const OwnFault fault_;
  const Nodes victims_;
  const Symbol strike_;
  const Symbol cure_;
  std::set<NodeId> struck_;    // No heal that names them has succeeded yet.
  std::set<NodeId> unhealed_;  // These of them still need the command.
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_own_fault(const NemesisContext& context,
                                                const std::string& name) {
  std::optional<OwnFault> fault = own_fault_named(context, name);
  if (!fault) return Error{name + ": this environment cannot run commands on nodes"};
  if (victims_of(context, name).empty()) {
    return Error{name + ": all nodes of its role are exempt from faults"};
  }
  if (fault->on == OwnFault::On::leader && !context.target->has_leader()) {
    return Error{name + ": it targets the leader, but target.json has no 'leader'"};
  }
  return std::unique_ptr<Nemesis>(
      std::make_unique<OwnFaultNemesis>(context, std::move(*fault), own_fault_kind(name)));
}

}  // namespace faultline
