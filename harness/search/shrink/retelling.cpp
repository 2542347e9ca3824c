#include "harness/search/shrink/retelling.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/stats.hpp"
#include "harness/api/call_op.hpp"
#include "harness/api/compare/outcome.hpp"
#include "harness/core/faults/cluster_state.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/registry/registry.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"
#include "harness/scenario/call_arguments.hpp"
#include "harness/scenario/language.hpp"

namespace faultline {
namespace scenario {
namespace {

NodeSet first_nodes(int count) {
  NodeSet nodes;
  for (NodeId node = 0; node < count; ++node) nodes.insert(node);
  return nodes;
}

Step step_with(Verb verb, Value value) {
  Step step{std::move(verb)};
  step.fields.push_back({verb_of(step).main_field(), std::move(value)});
  return step;
}

class Reteller {
 public:
  // Under load the steps keep roughly their pauses. Otherwise they have the recorded operations.
  Reteller(const TestPlan& plan, bool has_load, bool keeps_contexts = false)
      : has_load_(has_load), keeps_contexts_(keeps_contexts), cluster_(first_nodes(plan.nodes)) {}

  std::vector<Step> retell(const History& history) {
    steps_ = {step_with(Verb::writes, 1)};
    for (std::size_t i = 0; i < history.size() && history[i].f != f::kHealed; ++i) {
      const Op& op = history[i];
      if (!op.is_nemesis()) {
        if (op.type == OpType::invoke && !has_load_) add_call(op, completion_of(history, i));
      } else {
        see_nemesis(op);
      }
    }
    if (has_load_ && disturbed_ == kNever) add_pause(kSecond);
    return std::move(steps_);
  }

  std::vector<Step> retell_calls(const History& history) {
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& op = history[i];
      if (const std::optional<api::Outcome> outcome = api::Outcome::of(op)) {
        const bool has_failed = !outcome->anomalies.empty();
        // Another run may not choose the same reads by itself.
        if (has_failed)
          add_api_call(outcome->anomalies[0].call, outcome->anomalies[0].drawn_arguments, "");
        if (has_failed || op.error.empty())
          steps_.push_back(step_with(
              Verb::compare, has_failed ? outcome->anomalies[0].occasion : occasion_of(op)));
        if (has_failed) break;
        if (occasion_of(op) != "nodes" && cluster_.harms().empty()) names_.clear();
      } else if (op.is_nemesis()) {
        see_nemesis(op);
      } else if (const auto call = api::CallOp::of(op); call && op.type == OpType::invoke) {
        const Op* const done = completion_of(history, i);
        if (done == nullptr || done->type != OpType::fail || done->error == kRefusedCall)
          add_api_call(call->name, call->value().list()[1], call->label);
      }
    }
    if (steps_.empty() || steps_.back().verb != Verb::compare) steps_.push_back({Verb::compare});
    return std::move(steps_);
  }

 private:
  void see_nemesis(const Op& op) {
    if (op.f == f::kLeader || op.f == kAwait) {
      const auto wait = ClusterWait::of(op.value);
      if (const auto node = node_named(LeaderMark::of(wait ? wait->found : op.value).node))
        see_leader(*node);
    } else if (op.type == OpType::invoke) {
      invoked_ = op.time;
    } else if (is_fault_or_cure(op)) {
      add_pause(invoked_ - std::exchange(disturbed_, op.time));
      add_fault(op);
      cluster_.see(op);
    }
  }

  void add_api_call(const std::string& name, const Value& arguments, const std::string& label) {
    Step& step = steps_.emplace_back(step_with(Verb::call, name));
    if (arguments != Value("{}")) step.fields.push_back({"with", arguments});
    if (!label.empty()) step.fields.push_back({"as", label});
  }

  // Only a leader that was taken out is sure to be replaced, also when the bug is gone.
  void see_leader(NodeId node) {
    const std::optional<Leader> former = cluster_.leader();
    if (former && former->node == node) return;
    if (former && cluster_.has_majority() && !cluster_.up().contains(former->node))
      steps_.push_back({Verb::await, {{"leader"}}});
    cluster_.see_leader(node);
    if (!names_.empty()) elected_ = node;
  }

  // Returns the name of a node, and gives it one by its present role if it has none.
  std::string name_of(NodeId node) {
    if (node == kClients) return "clients";
    if (names_.contains(node) && elected_ != node) return names_[node];
    const bool leads = cluster_.leader() && cluster_.leader()->node == node;
    const std::string role = leads ? "leader" : cluster_.leader() ? "follower" : "any";
    if (leads) elected_.reset();
    return give_name(node, role);
  }

  std::string give_name(NodeId node, const std::string& role) {
    const std::string kind = role == "leader" || role == "follower" ? role : "node";
    if (steps_.empty() || steps_.back().verb != Verb::name) steps_.push_back({Verb::name});
    names_[node] = fmt::format("{}{}", kind, ++counts_[kind]);
    steps_.back().fields.push_back({names_[node], role});
    return names_[node];
  }

  Value roles_of(const NodeSet& nodes) {
    if (nodes == cluster_.all()) return "all";
    Value::List names;
    for (const NodeId node : nodes) names.emplace_back(name_of(node));
    return names.size() == 1 ? names.front() : Value(names);
  }

  Value with_names(const Value& value) {
    if (value.is_list()) {
      Value::List items;
      for (const Value& item : value.list()) items.push_back(with_names(item));
      return items;
    }
    if (!value.is_text()) return value;
    return with_words_replaced(value.text(), [this](const std::string& word) {
      return node_named(word) ? name_of(*node_named(word)) : word;
    });
  }

  void add_pause(Duration length) {
    const Duration ms = std::min(length, 60 * kSecond) / kMillisecond;
    if (has_load_ && ms > 0)
      steps_.push_back(step_with(Verb::await, fmt::format("{}ms..{}ms", ms / 2, ms + ms / 2)));
  }

  // A write must succeed only where it would in a correct system, too.
  void add_call(const Op& op, const Op* done) {
    const NodeId node = op.process % static_cast<int>(cluster_.all().size());
    Step step = step_with(Verb::read, "all");
    if (is_meant_to_change(op)) {
      step = step_with(Verb::writes, 1);
      const bool is_broken = !cluster_.harms().empty() || !cluster_.cut().empty();
      const bool is_answered =
          done != nullptr && (done->type == OpType::ok || is_refusal_by_rule(done->error));
      if (is_broken &&
          (!is_answered || !cluster_.has_majority() || !cluster_.up().contains(node))) {
        const bool is_known = names_.contains(node);
        step.fields.insert(step.fields.end(),
                           {{"via", is_known ? name_of(node) : "all"}, {"expect", "any"}});
      }
    }
    Step& last = steps_.back();
    if (last.verb != step.verb || last.get("via") != step.get("via")) {
      steps_.push_back(std::move(step));
    } else if (step.verb == Verb::writes) {
      last.fields.front().value = std::min(last.get("count").integer() + 1, kMaxCount);
    }
  }

  void add_fault(const Op& done) {
    const std::string& f = done.f.name();
    const std::optional<FaultOp> fault = FaultOp::of(done);
    if (fault && fault->strike) return add_strike(*fault->strike);
    if (done.f == kStartPartition) return add_partition(fault->links);
    Step step;
    if (fault && !fault->function->step.empty() &&
        !fault->function->has(FaultFunction::has_settings)) {
      step = step_with(Verb(std::string(fault->function->step)), roles_of(fault->named));
    } else if (fault && fault->is_cure()) {
      ClusterState after = cluster_;
      after.see(done);
      step.verb = Verb::heal;
      if (!after.harms().empty() || !after.cut().empty()) {
        const bool has_nodes =
            fault->kind->has(FaultKind::heals_by_node) && !nodes_named(done).empty();
        step = has_nodes ? step_with(Verb::heal, roles_of(nodes_named(done)))
                         : step_with(Verb::nemesis, f);
      }
    } else {
      step = {Verb::nemesis, {{"function", f}, {"value", with_names(done.value)}}};
    }
    steps_.push_back(std::move(step));
  }

  // Another build has other hashes of call stacks, so the name lacks those. A harmless edit also
  // changes the context of a call on a file ("after sync") and the size of a message.
  std::string lasting_name(const std::string& point) const {
    if (!keeps_contexts_ && is_on_file(call_of(point).value_or(PointCall::send)))
      return call_and_subject(point);
    std::string name;
    bool is_size = false;
    for (const std::string& word : words_of(point)) {
      is_size = !keeps_contexts_ && word != kStarting && (is_size || word == "size");
      if (!word.starts_with('@') && !is_size) name += (name.empty() ? "" : " ") + word;
    }
    return name;
  }

  void add_strike(const Strike& strike) {
    const std::string point = lasting_name(strike.point);
    const NodeId node = node_named(strike.node).value_or(0);
    Step step{Verb::strike, {{"at", point}, {"fault", strike.fault.name()}}};
    if (names_.contains(node)) step.fields.push_back({"nodes", names_[node]});
    if (strike.count > 1 || strike.point.find(" @") != std::string::npos)
      step.fields.push_back({"count", fmt::format("1..{}", std::min(strike.count + 2, kMaxCount))});
    if (strike.fault.effect == Effect::delay)
      step.fields.push_back({"delay", fmt::format("{}ms", strike.delay / kMillisecond)});
    steps_.push_back(std::move(step));
    if (!names_.contains(node)) give_name(node, "latest");
  }

  void add_partition(const LinkSet& links) {
    std::map<NodeId, NodeSet> receivers;
    for (const auto& [from, to] : links) receivers[from].insert(to);
    std::map<NodeSet, NodeSet> senders;  // by their receivers
    for (const auto& [from, to] : receivers) senders[to].insert(from);
    for (const auto& [to, from] : senders) {
      const bool is_split = senders.size() == 2 && senders.contains(from) &&
                            senders.at(from) == to &&
                            from.size() + to.size() == cluster_.all().size();
      if (!is_split || from.size() > to.size()) continue;
      const Value side = roles_of(from);
      const bool is_alone = from.size() == 1 && cluster_.cut().empty();
      return steps_.push_back(is_alone ? step_with(Verb::isolate, side)
                                       : step_with(Verb::partition, Value::List{side}));
    }
    std::vector<Step> cuts;
    if (!cluster_.cut().empty()) cuts.push_back({Verb::connect, {{"from", "all"}}});
    for (const auto& [to, from] : senders)
      cuts.push_back({Verb::cut, {{"from", roles_of(from)}, {"to", roles_of(to)}}});
    std::ranges::move(cuts, std::back_inserter(steps_));
  }

  const bool has_load_;
  const bool keeps_contexts_;  // See lasting_name().
  ClusterState cluster_;
  std::vector<Step> steps_;
  std::map<NodeId, std::string> names_;
  std::map<std::string, int> counts_;  // of the names of each kind
  std::optional<NodeId> elected_;      // In another run, another node may have won this election.
  Time invoked_ = 0;
  Time disturbed_ = kNever;
};

}  // namespace
}  // namespace scenario

ScheduledTest with_looks_for_leader(ScheduledTest test) {
  const Value look = ClusterWait{"leader", scenario::first_nodes(test.plan.nodes)}.value();
  for (Op& op : std::exchange(test.schedule.main.ops, {})) {
    test.schedule.main.ops.push_back(
        {.time = op.time, .process = kNemesis, .f = kAwait, .value = look});
    test.schedule.main.ops.push_back(std::move(op));
  }
  return test;
}

std::vector<scenario::Step> retold_calls(const TestPlan& plan, const History& history) {
  return with_tidy_labels(scenario::Reteller(plan, false).retell_calls(history));
}

std::vector<scenario::Step> with_tidy_labels(const std::vector<scenario::Step>& steps) {
  std::vector<scenario::Step> kept;
  std::set<std::string> given;
  std::set<std::string> used;
  for (const scenario::Step& step : steps) {
    for (const scenario::Step* inner : all_steps(step.steps)) {
      const auto its = scenario::labels_used_in(scenario::plain_text(inner->get("with")));
      used.insert(its.begin(), its.end());
      given.insert(scenario::plain_text(inner->get("as")));
    }
    const auto labels = scenario::labels_used_in(scenario::plain_text(step.get("with")));
    if (!std::ranges::all_of(labels, [&](const auto& one) { return given.contains(one); }))
      continue;
    used.insert(labels.begin(), labels.end());
    given.insert(scenario::plain_text(step.get("as")));
    kept.push_back(step);
  }
  for (scenario::Step& step : kept) {
    std::erase_if(step.fields, [&](const scenario::Field& field) {
      return field.name == "as" && !used.contains(scenario::plain_text(field.value));
    });
  }
  return kept;
}

std::vector<std::vector<scenario::Step>> retellings_of(const TestPlan& plan,
                                                       const History& history) {
  using scenario::Step;
  using scenario::step_with;
  if (std::ranges::any_of(history, [](const Op& op) { return is_about_holds(op.f); })) return {};
  std::vector<Step> quiet = scenario::Reteller(plan, false).retell(history);
  if (quiet.back().verb != Verb::read) quiet.push_back(step_with(Verb::read, "all"));
  // Without load, nodes may never get to a point.
  const bool has_strikes = std::ranges::count(history, kStrike, &Op::f) > 0;
  std::vector<std::vector<Step>> all;
  if (!has_strikes) all.push_back(std::move(quiet));
  // The strikes name the contexts of their points only if they miss the bug without them.
  for (const bool keeps_contexts : {false, true}) {
    if (keeps_contexts && !has_strikes) break;
    std::vector<Step> once = scenario::Reteller(plan, true, keeps_contexts).retell(history);
    once.front() = step_with(Verb::writes, "1..10");
    once.push_back(
        step_with(Verb::await, traits_of(plan.environment).runs_programs ? "0s..4s" : "0s..1s"));
    once.insert(once.begin(), {Verb::load});
    all.push_back(std::move(once));
  }
  return all;
}

}  // namespace faultline
