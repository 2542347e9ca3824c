#include "harness/run/sequences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include "harness/core/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/core/slow_disk_op.hpp"
#include "harness/run/op_nodes.hpp"

namespace faultline {
namespace {

constexpr std::string_view kIsolate = "start-partition";
constexpr std::string_view kReconnect = "stop-partition";
constexpr std::string_view kRestartNode = "restart";
constexpr std::string_view kBegin = "begin-";  // Such an action goes on in the background.

bool takes_node_out(Symbol f) {
  return f == kStrike || absence_after(f) != FaultKind::Absence::none;
}

std::string names_of(std::vector<NodeId> nodes) {
  std::ranges::sort(nodes);
  std::string names;
  for (const NodeId node : nodes) names += (names.empty() ? "" : " ") + node_name(node);
  return names;
}

// The links begin with the name of the node.
Op isolation_of(NodeId node, const std::vector<NodeId>& all) {
  std::string links;
  for (const NodeId other : all) {
    if (other == node) continue;
    links += fmt::format("{0}{1}>{2} {2}>{1}", links.empty() ? "" : " ", node_name(node),
                         node_name(other));
  }
  return invocation(Symbol::of(kIsolate), Value::List{"one", links});
}

std::set<NodeId> nodes_hit_by(const Op& done) {
  std::string name;
  if (const std::optional<Strike> strike = Strike::of(done)) {
    name = strike->node;
  } else if (done.f.name() == kIsolate) {
    const std::string links = done.value.items().at(1).text();
    name = links.substr(0, links.find('>'));
  }
  const std::optional<NodeId> node = node_named(name);
  return node ? std::set{*node} : nodes_named(done);
}

}  // namespace

Sequences::Sequences(const Nemesis& nemesis, std::vector<NodeId> victims)
    : nemesis_(nemesis), functions_(nemesis.functions()), victims_(std::move(victims)) {
  if (victims_.size() < 2) std::erase(functions_, Symbol::of(kIsolate));
}

bool Sequences::has(std::string_view function) const {
  return std::ranges::count(functions_, Symbol::of(function)) > 0;
}

bool Sequences::are_possible() const {
  return std::ranges::any_of(functions_, takes_node_out);
}

bool Sequences::is_out(NodeId node) const {
  return std::ranges::count(out_, node, &Absence::node) > 0;
}

bool Sequences::is_only_minority_down() const {
  return has_majority() && slow_.empty() && std::ranges::all_of(out_, &Absence::is_down);
}

bool Sequences::may_hit_leader() const {
  return leader_ && std::ranges::count(up(), *leader_) > 0;
}

bool Sequences::is_latest_slow() const {
  return std::ranges::count(slow_, latest_) > 0 && std::ranges::count(up(), latest_) > 0;
}

// A node writes most when it has just come back.
std::uint32_t Sequences::weight_of_slowing() const {
  if (up().empty() || is_latest_slow()) return 0;
  if (has(kSlowDisk.name())) return has_returned_ ? 30 : slow_.empty() ? 1 : 0;
  return !has(kStrike.name()) || last_ == What::slow_down ? 0 : has_returned_ ? 4 : 2;
}

Sequences::Nodes Sequences::up() const {
  Nodes nodes = victims_;
  std::erase_if(nodes, [this](NodeId node) { return is_out(node); });
  return nodes;
}

Sequences::Nodes Sequences::followers() const {
  Nodes nodes = up();
  if (nodes.size() > 1) std::erase(nodes, leader_);
  return nodes;
}

// Returns the stream from which a choice is drawn. Mostly it is the same throughout a sequence.
Rng Sequences::by_habit(std::string_view choice, Rng& rng) const {
  return rng.chance(3, 4) ? habits_.split(choice) : Rng(rng.below(UINT32_MAX));
}

void Sequences::begin(Rng habits) {
  habits_ = habits;
  out_.clear();
  slow_.clear();
  has_returned_ = false;
  action_.reset();
  last_.reset();
}

void Sequences::see_leader(NodeId node) {
  if (leader_ != node) former_leader_ = std::exchange(leader_, node);
}

void Sequences::see(const Op& done) {
  if (done.f == kSpeedUpDisks) slow_.clear();
  if (done.f == kSlowDisk) {  // What the move before has begun is still under way.
    for (const NodeId node : nodes_named(done)) slow_.push_back(latest_.emplace(node));
    return;
  }
  last_.reset();
  action_.reset();
  has_returned_ = done.f.name() == kRestartNode;
  if (done.f.name().starts_with(kBegin)) action_ = invocation(done.f, done.value);
  if (!is_fault_or_cure(done)) return;
  const std::set<NodeId> nodes = nodes_hit_by(done);
  if (nodes.size() == 1) latest_ = *nodes.begin();
  if (nodes.empty() && !is_cure(done.f)) latest_ = leader_;  // It gave work to the whole cluster.
  // A partition takes the place of the one before it.
  const bool reconnects = done.f.name() == kIsolate || done.f.name() == kReconnect;
  std::erase_if(out_, [&](const Absence& one) {
    const bool is_back =
        reconnects ? one.cure.name() == kReconnect : one.cure == done.f && nodes.contains(one.node);
    if (is_back) latest_ = one.node;
    has_returned_ |= is_back;
    return is_back;
  });
  const std::optional<Strike> strike = Strike::of(done);
  if (strike && !strikes_node(strike->fault.effect)) {
    last_ = What::slow_down;
  } else if (takes_node_out(done.f)) {
    const bool is_down = !nodes_taken_down(done).empty();
    for (const NodeId node : nodes)
      out_.push_back({node, Symbol::of(fault_kind_of(done.f)->cure), is_down});
    last_ = done.f == kStrike ? What::strike : What::take_out;
  } else if (is_cure(done.f)) {
    last_ = What::bring_back;
  } else {
    last_ = done.f.name() == kRestartNode ? What::restart : What::act;
  }
}

// A node that has just come back, or that an operator has just given work, is in the middle of
// something. So that is when strikes are likely.
Sequences::Move Sequences::draw_move(Rng& rng) const {
  const bool is_starting = last_ == What::bring_back || last_ == What::restart;
  const bool is_up = !up().empty();
  const std::uint32_t strikes = last_ == What::act                    ? 24
                                : is_starting || victims_.size() == 1 ? 6
                                                                      : 3;
  const std::uint32_t returns = has_majority() ? 4 : 48;
  const auto is_of_operator = [](Symbol f) { return f.name().starts_with(kBegin); };
  const std::uint32_t actions =
      !action_ && std::ranges::any_of(functions_, is_of_operator) ? 10 : 3;
  // The next majority then has to rely on nodes that lag, or that were struck as they caught up.
  const bool may_swap = !out_.empty() && may_hit_leader();
  const std::uint32_t swaps = last_ == What::strike ? 12 + returns / 2 : has_majority() ? 6 : 0;
  // An operator tries again if an action hangs, which mostly takes a node that is out.
  const std::uint32_t retries = out_.empty() ? 2 : 16;
  std::array<std::uint32_t, 8> weights{is_up ? (out_.empty() ? 6U : 4U) : 0,
                                       out_.empty() ? 0 : returns,
                                       is_up && has(kRestartNode) ? 2U : 0,
                                       is_up && has(kStrike.name()) ? strikes : 0,
                                       has_majority() ? actions : 0,
                                       may_swap ? swaps : 0,
                                       action_ ? retries : 0,
                                       weight_of_slowing()};
  Rng favours = habits_.split("what");
  // Without a majority, nodes must come back soon whatever the habits are.
  for (std::uint32_t& weight : weights) weight *= has_majority() && favours.chance(1, 3) ? 6U : 1U;
  const auto what = static_cast<What>(rng.weighted(weights));
  const When when = draw_when(what, rng);
  // A node that was down needs a snapshot if it has missed many writes. One that was cut off seldom
  // does, since TCP delivers them later. While no node is out, writes only cost time.
  const bool ends_downtime =
      what == What::bring_back && std::ranges::any_of(out_, &Absence::is_down);
  const int writes = by_habit("writes", rng)
                         .pick(ends_downtime ? std::vector{2, 5, 20, 20, 60, 60}
                                             : std::vector{2, 2, 5, 5, 15, 60});
  return {what, when, out_.empty() ? std::min(writes, 5) : writes};
}

// Nodes come to differ only by the writes between two moves, so most moves wait for some.
Sequences::When Sequences::draw_when(What what, Rng& rng) const {
  if (last_ == What::slow_down) return When::soon;  // The call must still be under way.
  const bool waits_for_point = what == What::strike || what == What::slow_down;
  if (waits_for_point && last_) return When::at_once;
  if (what == What::retry) return rng.chance(1, 3) ? When::soon : When::later;
  if (!has_majority()) return rng.pick(std::vector{When::at_once, When::soon, When::later});
  if (!last_) return When::after_writes;
  const bool is_under_way = last_ != What::take_out || has_returned_;
  // Writes come within moments, but a node that is slow or alone needs time for its timers to fire.
  const std::uint32_t later = !slow_.empty() ? 9 : out_.empty() ? 1 : 2;
  const std::array<std::uint32_t, 5> weights{last_ == What::strike ? 6U : 1U,
                                             is_under_way ? 4U : 1U, later,
                                             leader_ && !has_leader() ? 2U : 0, 9};
  return static_cast<When>(rng.weighted(weights));
}

// Any node that is up stands in for a role that none of them has.
NodeId Sequences::draw_who(Rng& rng) const {
  const Nodes nodes = up();
  const std::array<std::optional<NodeId>, 4> roles{leader_, rng.pick(followers()), latest_,
                                                   former_leader_};
  const std::array<std::uint32_t, 4> weights{5, 3, is_latest_slow() ? 8U : 1U, 1};
  const std::optional<NodeId> who = roles.at(by_habit("who", rng).weighted(weights));
  return who && std::ranges::count(nodes, *who) > 0 ? *who : rng.pick(nodes);
}

Op Sequences::draw_op(What what, Rng& rng) const {
  switch (what) {
    case What::bring_back: return bring_back(rng);
    case What::strike: return strike(rng);
    case What::slow_down: return slow_down(rng);
    case What::act: return act(rng);
    case What::restart:
      return invocation(Symbol::of(kRestartNode),
                        rng.chance(1, 2) ? names_of(up()) : node_name(draw_who(rng)));
    case What::retry: return action_ ? *action_ : act(rng);
    case What::swap: return take_out(rng, true);
    case What::take_out: break;
  }
  return take_out(rng);
}

Op Sequences::take_out(Rng& rng, bool is_of_leader) const {
  std::vector<Symbol> ways = functions_;
  std::erase_if(ways, [](Symbol f) { return absence_after(f) == FaultKind::Absence::none; });
  if (ways.empty()) return strike(rng);
  const Symbol way = by_habit("way", rng).pick(ways);
  const NodeId who = is_of_leader && may_hit_leader() ? *leader_ : draw_who(rng);
  if (way.name() == kIsolate) return isolation_of(who, victims_);
  if (!out_.empty() || rng.chance(2, 3)) return invocation(way, node_name(who));
  return invocation(way, names_of(rng.chance(1, 3) ? up() : followers()));
}

// It is mostly the node that lags most, so that the next majority has to rely on it.
Op Sequences::bring_back(Rng& rng) const {
  if (out_.empty()) return take_out(rng);  // A test command has had all faults healed.
  const Absence back = rng.chance(2, 3) ? out_.front() : rng.pick(out_);
  if (back.cure.name() == kReconnect) return invocation(back.cure);
  return invocation(back.cure, node_name(back.node));
}

// nemeses/point/aims.hpp explains the aims.
Op Sequences::strike(Rng& rng) const {
  using Words = std::vector<std::string_view>;
  Words aims{"common", "message"};
  std::string who = node_name(draw_who(rng));
  // If the target names no leader, any node that is out may have been the leader.
  const bool may_elect = !has_leader() && !out_.empty();
  const bool awaits_election = may_elect && by_habit("election", rng).chance(1, 2);
  const bool is_busy = last_ != What::slow_down && !awaits_election && last_ && latest_ &&
                       std::ranges::count(up(), *latest_) > 0;
  if (is_busy) {
    aims = {"amid", "amid", "amid", "early-change", "catch-up", "rare"};
    who = node_name(*latest_);
  } else if (may_elect) {
    aims = {"successor", "successor", "first-change", "early-change"};
    who = names_of(up());
  }
  if (last_ == What::slow_down) aims = {"message"};
  Words faults{"kill-before", "kill-after", "power-after"};
  // Work on files that is left half done matters most if the node ends.
  if (victims_.size() > 1 && (!is_busy || rng.chance(1, 3)))
    faults.insert(faults.end(),
                  {"isolate-before", "isolate-after", "isolate-after", "pause-after"});
  const std::string_view aim = by_habit("aim", rng).pick(aims);
  const std::int64_t seed = rng.between(1, 1'000'000);
  return invocation(kStrike, Value::List{aim, who, seed, by_habit("fault", rng).pick(faults)});
}

// All syncs or one call on a file take long, and the node goes on with its other threads.
Op Sequences::slow_down(Rng& rng) const {
  const bool is_busy = last_ && latest_ && std::ranges::count(up(), *latest_) > 0;
  const NodeId who = is_busy ? *latest_ : draw_who(rng);
  if (has(kSlowDisk.name())) return draw_slow_disk(who, rng);
  return invocation(kStrike,
                    Value::List{"amid", node_name(who), rng.between(1, 1'000'000), "delay"});
}

// An action that can go on in the background does, so that the next move comes in the middle of it.
// Those are preferred, and so are handovers: they cost no restart, and keep the majority.
Op Sequences::act(Rng& rng) const {
  constexpr int kTries = 48;
  std::map<std::string, Op> light;  // one of each kind
  std::optional<Op> other;
  for (int i = 0; i < kTries; ++i) {
    std::optional<Op> op = nemesis_.propose(rng);
    const FaultKind* const kind = op ? fault_kind_of(op->f) : nullptr;
    if (kind == nullptr || kind->strike == kSlowDisk.name() ||
        takes_node_out(Symbol::of(kind->strike)))
      continue;
    const std::string begin = std::string(kBegin) + op->f.name();
    if (op->value.is_list() && std::ranges::count(op->value.list(), Value("lead")) > 0) {
      const NodeId heir = latest_ && latest_ != leader_ ? *latest_ : rng.pick(followers());
      light["lead"] = invocation(kBeginChange, Value::List{"lead", node_name(heir)});
    } else if (has(begin)) {
      light[begin] = invocation(Symbol::of(begin), node_name(draw_who(rng)));
    } else {
      other = std::move(op);
    }
  }
  if (other && (light.empty() || rng.chance(1, 3))) return *other;
  if (light.empty()) return take_out(rng);
  return std::next(light.begin(), rng.between(0, std::ssize(light) - 1))->second;
}

}  // namespace faultline
