#include "harness/report/content/story/timeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/faults/cluster_state.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/point.hpp"
#include "harness/report/content/run_events.hpp"
#include "harness/report/content/story/fault_words.hpp"

namespace faultline::storytelling {
namespace {

// Damage to a disk may show long afterwards.
constexpr int kWeightOfDamage = 12;
constexpr int kWeightOfStrike = 4;
constexpr int kWeightOfHeal = -2;
constexpr std::size_t kMaxDetail = 130;

void add_detail(const std::string& more, FailureStory::Step& step) {
  step.detail += (step.detail.empty() ? "" : "; ") + abridged(more, kMaxDetail);
}

Condition condition_of(const NodeHarm& harm) {
  switch (harm.holds_still ? Harm::paused : harm.kind) {
    case Harm::down: return Condition::down;
    case Harm::paused: return Condition::paused;
    case Harm::isolated: return Condition::cut;
    case Harm::disturbed: return Condition::disturbed;
    default: return Condition::well;
  }
}

// Returns the nodes that are not well. With a kind, only its faults count.
std::map<std::string, Condition> conditions_in(const ClusterState& cluster,
                                               const FaultKind* only = nullptr) {
  std::map<std::string, Condition> conditions;
  const auto add = [&](NodeId node, Symbol cure, Condition condition) {
    if (condition == Condition::well || (only != nullptr && only->cure.f != cure)) return;
    Condition& worst = conditions[node_name(node)];
    worst = std::max(worst, condition);
  };
  for (const NodeHarm& harm : cluster.harms()) add(harm.node, harm.cure, condition_of(harm));
  for (const FaultKind& kind : fault_kinds()) {
    const Condition condition =
        kind.strike.leaves == Harm::isolated ? Condition::cut : Condition::disturbed;
    for (const NodeId node : most_linked(cluster.links(kind))) add(node, kind.cure.f, condition);
  }
  return conditions;
}

// Returns the links that carry no message: those of partitions, of nodes that another fault has
// isolated, and of rules about all messages.
LinkSet cut_links_in(const ClusterState& cluster) {
  LinkSet links = cluster.cut();
  for (const NodeHarm& harm : cluster.harms()) {
    if (harm.kind != Harm::isolated || harm.cure == kStopPartition) continue;
    for (const NodeId other : without(cluster.all(), {harm.node}))
      links.insert({{harm.node, other}, {other, harm.node}});
  }
  for (const MessageRule& rule : cluster.message_rules()) {
    if (rule.kinds.empty() && rule.count == 0) links.insert_range(rule.links);
  }
  return links;
}

// Returns whether `whole` takes all messages on a link that `part` takes there.
bool covers(const MessageRule& whole, const MessageRule& part) {
  const auto is_among = [](const std::vector<std::string>& kinds) {
    return [&kinds](const std::string& kind) { return std::ranges::count(kinds, kind) > 0; };
  };
  if (whole.drops != part.drops || whole.count != part.count) return false;
  if (whole.kinds.empty() || whole.kinds.front().starts_with('!'))
    return std::ranges::all_of(whole.kinds, is_among(part.kinds));
  return !part.kinds.empty() && std::ranges::all_of(part.kinds, is_among(whole.kinds));
}

// Returns the rules without the links on which one of the `known` rules does the same.
std::vector<MessageRule> new_rules(std::vector<MessageRule> rules,
                                   const std::vector<MessageRule>& known) {
  for (MessageRule& rule : rules) {
    for (const MessageRule& old : known) {
      if (covers(old, rule))
        std::erase_if(rule.links, [&old](const auto& link) { return old.links.contains(link); });
    }
  }
  std::erase_if(rules, [](const MessageRule& rule) { return rule.links.empty(); });
  return rules;
}

class TimelineBuilder {
 public:
  TimelineBuilder(const Names& nodes, const Leaders& leaders)
      : nodes_(nodes), leaders_(leaders), cluster_(nodes_of(listed(nodes))) {}

  void add(Time at, const Op& invoked, const Op& done) {
    if (const auto lost = LostWritesMark::of(done)) return add_loss(*lost);
    if (done.f == kHandOver) last_end_.clear();  // It may kill the leader, which is not told.
    if (done.f == kHandOver && done.error.empty()) return add_hand_over(at, done);
    if (done.f == kCompareAnswers && done.time > at) return add_comparison(at, done);
    const FaultKind* const kind = fault_kind_of(done.f);
    const bool changes_nodes =
        done.f == f::kDied || done.f == f::kRestarted || done.f == f::kHealed;
    if (!changes_nodes && (!is_fault_or_cure(done.f) || done.f == kHoldThread)) return;
    const ClusterState before = cluster_;
    cluster_.see(done);
    if (changes_nodes) {
      if (const auto death = DeathMark::of(done)) add_death(*death, done);
    } else if (is_cure(done.f)) {
      if (is_fault_or_cure(done)) add_heal(at, done, before);
    } else if (is_fault_or_cure(done) || (kind != nullptr && kind->has(FaultKind::is_request)) ||
               (&invoked == &done && done.f != kStrike)) {
      done.f == kStartMessages ? add_rules(at, done, before) : add_fault(at, invoked, done);
    }
    timeline_.changes.push_back({at, &done, conditions_in(cluster_), cut_links_in(cluster_)});
  }

  void add_leaders() {
    const RunPage::Leader* last = nullptr;
    for (const RunPage::Leader& leader : leaders_) {
      if (!leads_at(leaders_, leader.node, leader.at)) continue;
      const bool is_same = last != nullptr && last->node == leader.node;
      const bool goes_on = is_same && (last->until >= leader.at || nodes_.size() == 1);
      last = &leader;
      if (goes_on) continue;
      timeline_.candidates.push_back({{leader.at,
                                       Kind::leader,
                                       leader.node + (is_same ? " leads again" : " leads"),
                                       "leader",
                                       {leader.node},
                                       leader.term ? fmt::format("term {}", *leader.term) : ""}});
    }
  }

  Timeline take() { return std::move(timeline_); }

 private:
  Candidate& tell(Time at, Kind kind, FaultWords words, const Op& done, bool aims_at_leader) {
    Names names = words.nodes;
    for (std::string& name : names) {
      const bool leads = (aims_at_leader && names.size() == 1) || leads_at(leaders_, name, at);
      if (kind == Kind::fault && nodes_.size() > 1 && leads) name += " (the leader)";
    }
    if (const std::size_t place = words.text.find("{}"); place != std::string::npos) {
      const bool is_all = names.size() > 2 && names.size() == nodes_.size();
      words.text.replace(place, 2, is_all ? "all nodes" : names.empty() ? "nodes" : listed(names));
    }
    return timeline_.candidates.emplace_back(
        Candidate{{at, kind, words.text, words.label, words.nodes, words.detail}, 0, &done});
  }

  void add_fault(Time at, const Op& invoked, const Op& done) {
    const FaultWords words = fault_words(done, nodes_);
    const std::optional<FaultOp> fault = FaultOp::of(done);
    const bool may_miss = fault && fault->kind->has(FaultKind::may_miss_leader);
    const bool aims_at_leader = std::ranges::count(invoked.value.items(), Value("leader")) > 0;
    Candidate& told = tell(at, Kind::fault, words, done, aims_at_leader && !may_miss);
    if (!done.error.empty()) add_detail("it ended with: " + done.error.name(), told.step);
    if (fault && fault->strike) told.weight = kWeightOfStrike;
    const bool fails_call = fault && fault->strike && is_disk_error(fault->strike->fault.effect);
    if (fails_call || (fault && fault->kind->has(FaultKind::damages_data)))
      told.weight = kWeightOfDamage;
    if (fails_call) with_failed_call_.insert(fault->strike->node);
    if (!is_fault_or_cure(done)) return;
    for (const std::string& node : words.nodes) {
      if (fault && fault->ends_programs()) last_end_[node] = timeline_.candidates.size() - 1;
      ended_by_itself_.erase(node);
    }
  }

  // The operation lists all rules that are in force, and the story tells only what has changed.
  void add_rules(Time at, const Op& done, const ClusterState& before) {
    const std::vector<MessageRule> added =
        new_rules(cluster_.message_rules(), before.message_rules());
    if (!added.empty()) {
      tell(at, Kind::fault, fault_words(messages_with(added), nodes_), done, false);
      return;
    }
    const std::vector<MessageRule> ended =
        new_rules(before.message_rules(), cluster_.message_rules());
    if (ended.empty()) return;
    FaultWords words = fault_words(messages_with(ended), nodes_);
    words = {"end the rule: " + words.text, "allowed", words.nodes};
    tell(at, Kind::heal, std::move(words), done, false).weight = kWeightOfHeal;
  }

  void add_heal(Time at, const Op& done, const ClusterState& before) {
    FaultWords words = fault_words(done, nodes_);
    const FaultKind& kind = *fault_kind_of(done.f);
    // All disks are repaired at once, and the operation names only the nodes that it restarts.
    if (done.f == kRestoreDisk || done.f == kRecover) add_restarts(at, done, before);
    const auto [healed, worst] = healed_since(before, kind);
    // A strike may only have failed one call, and a kill ends a pause.
    if (healed.empty() && (done.f == kRecover || done.f == kResumeNodes)) return;
    if (words.nodes.empty() || done.f == kRestoreDisk || done.f == kRestoreMembers)
      words.nodes = healed;
    if (done.f == kRecover && worst >= Condition::paused) {
      const FaultFunction& like =
          fault_kind_of(worst == Condition::down ? kStartNodes : kResumeNodes)->cure;
      words = {std::string(like.words), std::string(like.label), words.nodes};
    }
    tell(at, Kind::heal, std::move(words), done, false).weight = kWeightOfHeal;
  }

  // The end of a disk error restarts the node, and may cut its power for that.
  void add_restarts(Time at, const Op& done, const ClusterState& before) {
    for (const std::string& node : nodes_in(done.value)) {
      const bool has_ended = std::ranges::any_of(before.harms(), [&node](const NodeHarm& harm) {
        return harm.cure.empty() && node_name(harm.node) == node;
      });
      if (done.f == kRecover && with_failed_call_.erase(node) == 0 && !has_ended) continue;
      tell(at, Kind::event, {"restart {}", "restarted", {node}}, done, false);
      last_end_[node] = timeline_.candidates.size() - 1;
    }
  }

  // One that has ended early is told, too, since a node may have crashed in it.
  void add_comparison(Time at, const Op& done) {
    if (!deposes_leaders(done)) return;
    const std::string occasion = occasion_of(done);
    const std::string what = occasion == "leaders"   ? "while the leaders take turns"
                             : occasion == "restart" ? "across a restart of all nodes"
                                                     : "across a snapshot and a restart";
    tell(at, Kind::event, {"compare the answers " + what, occasion, nodes_, done.error.name()},
         done, false);
    timeline_.changes.push_back({at, &done, conditions_in(cluster_), cut_links_in(cluster_)});
  }

  // The step of the new leader is there already.
  void add_hand_over(Time at, const Op& done) {
    for (Candidate& each : timeline_.candidates) {
      FailureStory::Step& step = each.step;
      if (step.kind != Kind::leader || step.at <= at || step.at > done.time) continue;
      if (nodes_in(done.value).contains(step.lanes.front())) step.text += " after a hand-over";
    }
  }

  // A program that cannot start ends again and again, which is told once.
  void add_death(const DeathMark& death, const Op& done) {
    if (!ended_by_itself_.insert(death.node).second) return;
    const FaultWords words{
        "{} ends by itself", "ends", {death.node}, abridged("it " + death.how, kMaxDetail)};
    tell(done.time, Kind::event, words, done, false).weight = kWeightOfStrike;
  }

  void add_loss(const LostWritesMark& lost) {
    const auto end = last_end_.find(lost.node);
    if (end == last_end_.end()) return;
    Candidate& fault = timeline_.candidates[end->second];
    add_detail(fault.step.detail.size() < kMaxDetail / 2 ? lost.text() : lost.summary(),
               fault.step);
    fault.weight = kWeightOfDamage;
  }

  // Returns the nodes whose faults of this kind have ended, and the worst of their conditions.
  std::pair<Names, Condition> healed_since(const ClusterState& before,
                                           const FaultKind& kind) const {
    const std::map<std::string, Condition> was = conditions_in(before, &kind);
    const std::map<std::string, Condition> now = conditions_in(cluster_, &kind);
    Names healed;
    Condition worst = Condition::well;
    for (const std::string& node : nodes_) {
      if (!was.contains(node) || now.contains(node)) continue;
      healed.push_back(node);
      worst = std::max(worst, was.at(node));
    }
    return {healed, worst};
  }

  const Names& nodes_;
  const Leaders& leaders_;
  Timeline timeline_;
  ClusterState cluster_;
  std::map<std::string, std::size_t> last_end_;  // This candidate has last ended the node.
  std::set<std::string> ended_by_itself_;        // No fault has hit these nodes since then.
  std::set<std::string> with_failed_call_;       // These nodes have not recovered from it yet.
};

}  // namespace

Timeline timeline_of(const History& history, const Names& nodes, const Leaders& leaders) {
  // A strike does nothing until it ends. Any other fault may take effect as soon as it is invoked.
  const auto moment_of = [&](const NemesisOp& op) {
    const bool waits = history[op.invocation].f == kStrike;
    return waits ? op.completion.value_or(op.invocation) : op.invocation;
  };
  std::vector<NemesisOp> ops = nemesis_ops(history);
  std::ranges::sort(ops, {}, moment_of);
  TimelineBuilder builder(nodes, leaders);
  builder.add_leaders();
  for (const NemesisOp& op : ops) {
    builder.add(history[moment_of(op)].time, history[op.invocation],
                history[op.completion.value_or(op.invocation)]);
  }
  return builder.take();
}

bool leads_at(const Leaders& leaders, const std::string& node, Time at) {
  const bool is_replaced = std::ranges::any_of(
      leaders, [&](const RunPage::Leader& other) { return other.at == at && other.node != node; });
  return std::ranges::any_of(leaders, [&](const RunPage::Leader& leader) {
    return leader.node == node && leader.at <= at &&
           (at < leader.until || (at == leader.until && !is_replaced));
  });
}

}  // namespace faultline::storytelling
