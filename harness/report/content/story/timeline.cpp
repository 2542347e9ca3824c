#include "harness/report/content/story/timeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/point.hpp"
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

// A request to the system may have had an effect although it failed. Other such faults had none.
bool is_request(const FaultKind* kind) {
  return kind != nullptr && (kind->is_own || kind->name == "membership" ||
                             kind->name == "defragmentation" || kind->name == "compaction");
}

class TimelineBuilder {
 public:
  TimelineBuilder(const Names& nodes, const Leaders& leaders) : nodes_(nodes), leaders_(leaders) {}

  void add(Time at, const Op& invoked, const Op& done) {
    if (const auto lost = LostWritesMark::of(done)) return add_loss(*lost);
    if (done.f == kHandOver) last_end_.clear();  // It may kill the leader, which is not told.
    if (done.f == kHandOver && done.error.empty()) return add_hand_over(at, done);
    if (const auto death = DeathMark::of(done)) {
      add_death(*death, done);
    } else if (done.f == f::kRestarted) {
      for (const std::string& node : nodes_in(done.value)) start(node);
    } else if (done.f == f::kHealed) {
      std::erase_if(broken_, [](const auto& each) { return each.first.second != kByItself; });
    } else if (!is_fault_or_cure(done.f) || done.f == kHoldThread) {
      return;
    } else if (is_cure(done.f)) {
      if (is_fault_or_cure(done)) add_heal(at, done);
    } else if (is_fault_or_cure(done) || is_request(fault_kind_of(done.f)) ||
               (&invoked == &done && done.f != kStrike)) {
      add_fault(at, invoked, done);
    }
    Timeline::Change change{at, &done, {}};
    for (const auto& [key, condition] : broken_) {
      Condition& worst = change.conditions[key.first];
      worst = std::max(worst, condition);
    }
    timeline_.changes.push_back(std::move(change));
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
  static constexpr std::string_view kByItself = "died";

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
    const FaultKind* const kind = fault_kind_of(done.f);
    const std::string_view name = kind != nullptr ? kind->name : "";
    // These kinds may hit another node although they ask for the leader.
    const bool may_miss =
        name == "membership" || name == "stall" || (kind != nullptr && kind->is_own);
    const bool aims_at_leader = std::ranges::count(invoked.value.items(), Value("leader")) > 0;
    Candidate& told = tell(at, Kind::fault, words, done, aims_at_leader && !may_miss);
    if (!done.error.empty()) add_detail("it ended with: " + done.error.name(), told.step);
    const auto strike = Strike::of(done);
    const bool damages = name == "wipe" || name == "file-damage";
    if (strike) told.weight = kWeightOfStrike;
    const bool fails_call = strike && is_disk_error(strike->fault.effect);
    if (damages || fails_call) told.weight = kWeightOfDamage;
    if (fails_call) with_failed_call_.insert(strike->node);
    if (!is_fault_or_cure(done)) return;
    // Another set of links takes the place of the one before.
    if (name == "partition" || name == "partition-clients" || name == "packet") heal(name, {});
    const bool restarts = damages || name == "upgrade" || done.f.name() == "restart";
    for (const std::string& node : words.nodes) {
      if (restarts) start(node);
      if (words.condition != Condition::well) broken_[{node, name}] = words.condition;
      if (restarts || words.condition == Condition::down) {
        last_end_[node] = timeline_.candidates.size() - 1;
      }
      ended_by_itself_.erase(node);
    }
  }

  void add_heal(Time at, const Op& done) {
    FaultWords words = fault_words(done, nodes_);
    const FaultKind& kind = *fault_kind_of(done.f);
    // All disks are repaired at once, and the operation names only the nodes that it restarts.
    const bool is_of_disks = kind.name == "disk";
    if (is_of_disks || done.f == kRecover) add_restarts(at, done);
    if (is_of_disks) words.nodes.clear();
    const auto [healed, worst] = heal(kind.name, words.nodes);
    // A strike may only have failed one call, and a kill ends a pause.
    if (healed.empty() && (done.f == kRecover || kind.name == "pause")) return;
    if (words.nodes.empty() || kind.name == "membership") words.nodes = healed;
    if (worst == Condition::paused && done.f == kRecover) {
      words = {"resume {}", "resumed", Condition::well, words.nodes};
    }
    if (worst == Condition::down || kind.absence == FaultKind::Absence::down) {
      words = {"start {}", "started", Condition::well, words.nodes};
      for (const std::string& node : words.nodes) start(node);
    }
    tell(at, Kind::heal, std::move(words), done, false).weight = kWeightOfHeal;
  }

  // The end of a disk error restarts the node, and may cut its power for that.
  void add_restarts(Time at, const Op& done) {
    for (const std::string& node : nodes_in(done.value)) {
      const bool has_ended = broken_.erase({node, kByItself}) > 0;
      if (done.f == kRecover && with_failed_call_.erase(node) == 0 && !has_ended) continue;
      tell(at, Kind::event, {"restart {}", "restarted", Condition::well, {node}}, done, false);
      last_end_[node] = timeline_.candidates.size() - 1;
    }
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
    broken_[{death.node, kByItself}] = Condition::down;
    if (!ended_by_itself_.insert(death.node).second) return;
    const FaultWords words{"{} ends by itself",
                           "ends",
                           Condition::down,
                           {death.node},
                           abridged("it " + death.how, kMaxDetail)};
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

  // Heals these nodes, or all if there are none. Returns those that were broken, and how badly.
  std::pair<Names, Condition> heal(std::string_view kind, const Names& nodes) {
    Names healed;
    Condition worst = Condition::well;
    for (const std::string& node : nodes.empty() ? nodes_ : nodes) {
      const auto entry = broken_.extract({node, kind});
      if (entry.empty()) continue;
      healed.push_back(node);
      worst = std::max(worst, entry.mapped());
    }
    return {healed, worst};
  }

  void start(const std::string& node) {
    std::erase_if(broken_, [&](const auto& each) {
      return each.first.first == node && each.second >= Condition::paused;
    });
  }

  const Names& nodes_;
  const Leaders& leaders_;
  Timeline timeline_;
  // The key is a node and the kind of its fault.
  std::map<std::pair<std::string, std::string_view>, Condition> broken_;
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
