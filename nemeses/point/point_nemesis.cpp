#include "nemeses/point/point_nemesis.hpp"

#include <algorithm>
#include <map>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "harness/core/election_time.hpp"
#include "harness/core/point_power.hpp"
#include "nemeses/point/aims.hpp"

namespace faultline::point {
namespace {

// A strike of a schedule waits for this long.
constexpr Duration kScheduledPatience = 15 * kSecond;

bool ends_processes(Effect effect) {
  return effect == Effect::kill || effect == Effect::power;
}

struct StruckNode {
  NodeId node = 0;
  Effect effect = Effect::kill;
  Time busy_until = 0;  // the end of Effect::delay
  bool is_at_sync = false;
};

struct Comeback {
  NodeId node;
  std::optional<NodeId> side;  // the isolated node that it joins
};

// Reads "n1 n3=n2".
Result<std::vector<Comeback>> parse_comebacks(const Value& value, int size) {
  if (!value.is_text()) return Error{"expected nodes, as in \"n1 n3\""};
  std::vector<Comeback> all;
  std::istringstream words(value.text());
  for (std::string word; words >> word;) {
    std::ranges::replace(word, '=', ' ');
    const auto node = parse_nodes(word.substr(0, word.find(' ')), size);
    const auto side = parse_nodes(word.substr(std::min(word.size(), word.find(' '))), size);
    if (!node || !side) return node ? side.error() : node.error();
    if (node->size() != 1 || side->size() > 1 || *side == *node) {
      return Error{"expected a node, or two different ones, as in \"n2=n1\""};
    }
    all.push_back({node->front(), side->empty() ? std::nullopt : std::optional(side->front())});
  }
  return all;
}

std::vector<PointPair> preferred_pairs(const NemesisContext& context) {
  std::vector<PointPair> pairs;
  for (const std::string& text : context.preferred) {
    if (auto pair = PointPair::parse(text)) pairs.push_back(std::move(*pair));
  }
  return pairs;
}

class PointNemesis final : public Nemesis {
 public:
  PointNemesis(const NemesisContext& context, PointPower& power)
      : environment_(*context.environment),
        cuts_(context.cuts),
        power_(power),
        is_of_programs_(context.is_slow),
        kills_gently_(context.kills_gently),
        victims_(context.victims()),
        election_(election_time(context.is_slow, context.time_limit)),
        aims_({static_cast<int>(victims_.size()), election_, preferred_pairs(context),
               context.avoided}) {}

  std::vector<Symbol> functions() const override { return {kStrike, kRecover, kSetTrap}; }
  std::optional<Op> propose(Rng& /*rng*/) const override { return std::nullopt; }
  std::string objection(const Op& op) const override {
    if (op.f == kRecover) {
      if (op.value.is_nothing()) return "";
      const auto comebacks = parse_comebacks(op.value, environment_.size());
      return comebacks ? "" : comebacks.error().message;
    }
    if (is_of_trap(op) && trap_) return "";
    const auto search = op.f == kStrike ? Search::parse(op.value) : std::nullopt;
    const Result<Strike> strike = Strike::parse(op.value);
    if (!search && !strike) return strike.error().message;
    const Result<Nodes> nodes = nodes_meant(search ? search->nodes : strike->node);
    return nodes ? "" : nodes.error().message;
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Task<Op> task = op.f == kRecover ? recover(op) : strike(op);
    Op done = co_await std::move(task);
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (struck_.empty()) return {};
    return {invocation(kRecover, node_names(struck_nodes()))};
  }

 private:
  Result<Nodes> nodes_meant(const std::string& names) const {
    if (names == "any") return victims_;
    return parse_nodes(names, environment_.size());
  }

  Nodes struck_nodes() const {
    Nodes nodes;
    for (const StruckNode& struck : struck_) {
      if (std::ranges::count(nodes, struck.node) == 0) nodes.push_back(struck.node);
    }
    return nodes;
  }

  Occasion occasion() const {
    if (!struck_.empty()) return Occasion::during_fault;
    const bool follows = has_hit_ && environment_.clock().now() < calm_since_ + kMillisecond;
    return follows ? Occasion::after_fault : Occasion::calm;
  }

  void look() {
    aims_.look(power_.points(), environment_.clock().now(),
               occasion() == Occasion::calm ? calm_since_ : kNever);
  }

  Aims::Wait wait_for(const Value& value) {
    if (const std::optional<Search> search = Search::parse(value)) {
      Rng rng(static_cast<std::uint64_t>(search->seed));
      // One careless call would end every run of a cluster, and hide all its other bugs.
      if (!has_hit_ && is_of_programs_ && victims_.size() > 1) {
        aims_.allow_disk_errors(search->seed % 2 == 0);
      }
      look();
      Aims::Wait wait = aims_.draw(search->kind, occasion(), rng);
      wait.trap.nodes = *nodes_meant(search->nodes);
      // A sequence waits for what its last move causes, and that comes soon or never.
      if (search->fault && search->kind == AimKind::rare) wait.patience = 2 * election_;
      const bool spares_leader =
          search->kind == AimKind::follower || search->kind == AimKind::absentee;
      if (spares_leader) std::erase(wait.trap.nodes, aims_.leader());
      for (Trap::Snare& snare : wait.trap.snares) {
        snare.fault = aims_.unless_avoided(search->fault.value_or(snare.fault));
      }
      return wait;
    }
    const Strike asked = *Strike::parse(value);
    return {{.nodes = *nodes_meant(asked.node),
             .snares = {{asked.point, asked.fault}},
             .count = asked.count,
             .delay = asked.delay,
             .counts_all_calls = trap_.has_value()},
            trap_ ? kTrapPatience : kScheduledPatience};
  }

  Task<Op> strike(Op op) {
    Op done = completion(op, OpType::info);
    if (trap_ && !is_of_trap(op)) done.error = Symbol::of("a trap is still set");
    if (!trap_ && op.f == kSetTrap) trap_ = op.value;
    if (trap_ && !is_of_trap(op)) co_return done;
    Aims::Wait wait = wait_for(trap_.value_or(op.value));
    const Occasion then = occasion();
    const Time deadline = environment_.clock().now() + wait.patience;
    const std::optional<Strike> hit = co_await power_.await_trap(std::move(wait.trap), deadline);
    trap_.reset();
    if (hit) {
      take_hit(*hit, then);
      done.value = hit->value();
    } else {
      const Result<Strike> asked = Strike::parse(op.value);
      done.error = Symbol::of(asked ? "no node got to " + asked->point : "no node got there");
    }
    co_return done;
  }

  void take_hit(const Strike& hit, Occasion then) {
    const NodeId node = parse_nodes(hit.node, environment_.size())->front();
    const Effect effect = hit.fault.effect;
    inject(node, effect);
    if (then == Occasion::calm) look();
    aims_.note_hit(hit, then);
    for (StruckNode& struck : struck_) {  // A call that was delayed is over now.
      if (struck.node == node && ends_processes(effect)) struck.busy_until = 0;
    }
    struck_.push_back({node, effect, environment_.clock().now() + hit.delay,
                       call_of(hit.point) == PointCall::sync});
    has_hit_ = true;
  }

  // The environment has injected the effects that change only the call.
  void inject(NodeId node, Effect effect) {
    ProcessPower& processes = *environment_.powers().processes;
    if (effect == Effect::kill) power_.kill_processes(node);
    if (effect == Effect::power) processes.kill(node);
    if (effect == Effect::pause) processes.pause(node);
    if (effect == Effect::isolate) {
      sides_[node] = node;
      cut();
    }
  }

  Task<Op> recover(Op op) {
    Clock& clock = environment_.clock();
    const Value nodes = op.value.is_nothing() ? Value(node_names(struck_nodes())) : op.value;
    const std::vector<Comeback> comebacks = *parse_comebacks(nodes, environment_.size());
    for (const Comeback& comeback : comebacks) {
      const std::vector<StruckNode> all = struck_;
      for (const StruckNode& struck : all) {
        if (struck.node != comeback.node) continue;
        if (struck.busy_until > clock.now()) co_await sleep_until(clock, struck.busy_until);
        heal(struck);
      }
      std::erase_if(struck_, [&](const auto& one) { return one.node == comeback.node; });
      if (comeback.side && sides_.contains(*comeback.side)) {
        sides_[comeback.node] = sides_[*comeback.side];
        cut();
      }
    }
    calm_since_ = clock.now();
    co_return completion(op, OpType::info);
  }

  void heal(const StruckNode& struck) {
    const Powers powers = environment_.powers();
    const NodeId node = struck.node;
    if (struck.effect == Effect::pause) powers.processes->resume(node);
    if (struck.effect == Effect::isolate) {
      std::erase_if(sides_, [node](const auto& side) { return side.second == node; });
      cut();
    }
    const bool has_given_up = powers.launching != nullptr && !powers.launching->death(node).empty();
    if (ends_processes(struck.effect) || has_given_up) powers.processes->start(node);
    if (!is_disk_error(struck.effect)) return;
    // The power fails, so that it shows if the node has relied on a write that failed. That takes a
    // program, but one that was started at this instant has done nothing yet. Even a gentle kill
    // shows all but a failed sync.
    const bool is_gentle = kills_gently_ && !struck.is_at_sync;
    if (is_gentle ? power_.kill_processes(node) : powers.processes->kill(node))
      powers.processes->start(node);
  }

  void cut() {
    if (sides_.empty()) return cuts_->heal(kPointNemesis);
    constexpr NodeId kRest = -1;
    std::map<NodeId, Nodes> by_side;
    for (const auto& [node, side] : sides_) by_side[side].push_back(node);
    for (const NodeId node : victims_) {  // Roles that are spared keep their links.
      if (!sides_.contains(node)) by_side[kRest].push_back(node);
    }
    std::vector<Nodes> parts;
    parts.reserve(by_side.size());
    for (auto& [side, nodes] : by_side) parts.push_back(std::move(nodes));
    cuts_->cut(kPointNemesis, components(parts));
  }

  Environment& environment_;
  const std::shared_ptr<Cuts> cuts_;
  PointPower& power_;
  const bool is_of_programs_;
  const bool kills_gently_;
  const Nodes victims_;
  const Duration election_;
  Aims aims_;
  std::optional<Value> trap_;       // This is the value of a kSetTrap whose strike has not come.
  std::vector<StruckNode> struck_;  // These have not recovered.
  bool has_hit_ = false;
  std::map<NodeId, NodeId> sides_;  // For each node that is cut off, the isolated node it is with.
  Time calm_since_ = 0;
};

}  // namespace
}  // namespace faultline::point

namespace faultline {

Result<std::unique_ptr<Nemesis>> make_point(const NemesisContext& context) {
  auto* const power = dynamic_cast<PointPower*>(context.environment->powers().processes);
  if (power == nullptr || context.cuts == nullptr) {
    return Error{"point: this environment cannot stop a node at a point; sim and virtual can"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<point::PointNemesis>(context, *power));
}

}  // namespace faultline
