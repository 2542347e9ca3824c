#include "harness/scenario/player/fault_steps.hpp"

#include <algorithm>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

void add_links(const NodeSet& senders, const NodeSet& receivers, LinkSet& links) {
  for (const NodeId from : senders) {
    for (const NodeId to : receivers) {
      if (from != to) links.emplace(from, to);
    }
  }
}

struct FaultStep {
  const Step& step;
  const Roles& roles;
  const Cast& cast;
  const Parts& parts;
  Rng& rng;
  const VerbForm& verb = verb_of(step);

  NodeSet nodes(std::string_view field = "nodes") const {
    const auto found = roles.find(field);
    return found == roles.end() ? cast.all() : found->second.front();
  }
  // The seed chooses among the items of a list.
  std::string choice(std::string_view field, const Value& standard = {}) const {
    return plain_text(rng.pick(step.get(field, standard).items()));
  }
  Op op(Value value) const { return invocation(verb.function, std::move(value)); }

  std::vector<Op> ops() const {
    if (verb.kind == VerbForm::Kind::heal) return heals();
    if (verb.function == kStartPartition) return partition();
    if (verb.function == kStartPacket)
      return links().empty() ? std::vector<Op>()
                             : std::vector{packets_with(choice("fault"), links())};
    if (verb.function == kStartMessages) return messages();
    if (verb.nemesis == kPointNemesis) return {op(strike())};
    if (verb.function == kCompactStore) return {op(count_in(step.get("keep", 0))->draw(rng))};
    if (step.verb == Verb::nemesis) return step.has("function") ? raw_op() : drawn_op();
    if (verb.function.empty()) return commands();
    std::vector<Op> each;
    std::string all;
    for (const NodeId node : nodes()) {
      const std::string name = node_name(node) + (step.has("fault") ? "=" + choice("fault") : "");
      all += (all.empty() ? "" : " ") + name;
      each.push_back(op_on(name));
    }
    const FaultFunction& function = *fault_kind_of(verb.function)->function(verb.function);
    return function.step.empty() || function.has(FaultFunction::takes_one_node)
               ? each
               : std::vector{op(all)};
  }

  Op op_on(const std::string& node) const {
    if (verb.function == kLag)
      return op(Value::List{"cut", node, parts.target->log(*parts.environment)->enough()});
    Op one = op(verb.change.empty() ? Value(node) : Value::List{verb.change, node, "via", via()});
    if (!waits_for_outcome(step)) one.f = verb.change.empty() ? kBeginDefragment : kBeginChange;
    return one;
  }

  // A change that is not awaited must get to the leader before the next step can depose it.
  std::string via() const {
    if (step.has("via")) return node_name(*nodes("via").begin());
    const bool has_leader = cast.leader() && cast.running().contains(cast.leader()->node);
    return has_leader && !waits_for_outcome(step) ? node_name(cast.leader()->node) : "any";
  }

  LinkSet links() const {
    LinkSet all;
    std::vector<NodeSet> groups{nodes(), cast.all()};
    if (step.has("between")) {
      groups = roles.at("between");
    } else if (step.verb != Verb::isolate) {
      add_links(nodes("from"), nodes("to"), all);
      return all;
    }
    if (step.verb == Verb::partition) {
      NodeSet rest = cast.all();
      for (const NodeSet& group : groups)
        std::erase_if(rest, [&group](NodeId node) { return group.contains(node); });
      groups.push_back(rest);
    }
    for (const NodeSet& one : groups) {
      for (const NodeSet& other : groups) {
        if (&one != &other) add_links(one, other, all);
      }
    }
    if (step.verb != Verb::partition) return all;
    // A node in two groups is a bridge between them.
    for (const NodeSet& group : groups) {
      std::erase_if(all, [&group](const auto& link) {
        return group.contains(link.first) && group.contains(link.second);
      });
    }
    return all;
  }

  std::vector<Op> partition() const {
    const LinkSet named = links();
    if (named.empty()) return {};
    LinkSet cut = step.verb == Verb::partition ? LinkSet() : cast.cut();
    cut.insert(named.begin(), named.end());
    if (step.verb == Verb::connect)
      std::erase_if(cut, [&named](const auto& link) { return named.contains(link); });
    if (step.verb == Verb::connect && cut == cast.cut()) return {};
    NodeSet alone = step.verb == Verb::partition ? NodeSet() : isolated();
    if (step.verb == Verb::isolate) alone.merge(nodes());
    for (const auto& [from, to] : step.verb == Verb::connect ? named : LinkSet()) {
      if (from != kClients && to != kClients) alone.erase(from), alone.erase(to);
    }
    return {partition_with(cut, alone)};
  }

  // The player makes the operations of `stand` and `elect` itself, since it waits between them.
  std::vector<Op> messages() const {
    if (step.has("nodes") || links().empty()) return {};
    RuleList rules = cast.rules();
    if (step.verb == Verb::allow) {
      rules.allow(selectors_of(step, cast.term()), links());
      if (rules.lasting == cast.rules().lasting) return {};
    } else {
      const std::int64_t count = count_in(step.get("count", 0))->draw(rng);
      rules.add({step.verb == Verb::drop, selectors_of(step, cast.term()), links(), count});
    }
    return {rules.op()};
  }

  NodeSet isolated() const {
    NodeSet alone;
    for (const NodeHarm& harm : cast.harms()) {
      if (harm.cure == kStopPartition) alone.insert(harm.node);
    }
    return alone;
  }

  Value strike() const {
    if (!step.has("aim")) {
      return Value::List{choice("fault", "kill-after"), choice("at"), names_of(nodes()),
                         count_in(step.get("count", 1))->draw(rng),
                         time_in(step.get("delay", "2s"))->draw(rng) / kMillisecond};
    }
    Value::List search{choice("aim"), names_of(nodes()), rng.between(1, 1'000'000)};
    if (step.has("fault")) search.emplace_back(choice("fault"));
    return search;
  }

  // `fault` runs one of the target's own faults. `maintain` runs all that need no heal, and
  // takes one node after the other, as an operator would.
  std::vector<Op> commands() const {
    std::vector<Op> all;
    for (const Symbol f : parts.nemesis->functions()) {
      const FaultKind* const kind = fault_kind_of(f);
      if (kind == nullptr || is_cure(f)) continue;
      const bool is_upkeep = kind->has(FaultKind::is_own) ? f != kind->strike.f
                                                          : f == kCompactStore || f == kDefragment;
      if (step.verb == Verb::fault ? kind->name != plain_text(step.get("name")) : !is_upkeep)
        continue;
      if (step.verb == Verb::maintain && kind->has(FaultKind::is_own)) {
        for (const NodeId node : nodes()) all.push_back(invocation(f, node_name(node)));
      } else {
        all.push_back(invocation(f, f == kCompactStore ? Value(0) : Value(names_of(nodes()))));
      }
    }
    return all;
  }

  Value with_nodes(const Value& value) const {
    if (value.is_text()) return cast.with_nodes(value.text());
    if (!value.is_list()) return value;
    Value::List items;
    for (const Value& item : value.list()) items.push_back(with_nodes(item));
    return items;
  }
  std::vector<Op> raw_op() const {
    return {
        invocation(Symbol::of(plain_text(step.get("function"))), with_nodes(step.get("value")))};
  }

  // A nemesis may decline by chance. Stored walks have `any`, and repeat only if all nemeses of the
  // run draw, until the right one has its turn.
  std::vector<Op> drawn_op() const {
    constexpr int kTries = 64;
    const auto is_wanted = [this](Symbol f) {
      const FaultKind* const kind = fault_kind_of(f);
      return kind != nullptr && kind->name == drawn_kind_of(step);
    };
    const std::vector<Symbol> functions = parts.nemesis->functions();
    const auto wanted = std::ranges::find_if(functions, is_wanted);
    if (wanted == functions.end()) return {};
    const Nemesis& asked = step.has("any") ? *parts.nemesis : parts.nemesis->part_with(*wanted);
    for (int i = 0; i < kTries; ++i) {
      const std::optional<Op> drawn = asked.propose(rng);
      if (drawn && is_wanted(drawn->f)) return {*drawn};
    }
    return {};
  }

  std::vector<Op> heals() const {
    if (step.verb == Verb::heal && !step.has("nodes")) return parts.nemesis->healing();
    std::vector<Op> all;
    for (const Op& due : parts.nemesis->healing()) {
      const bool is_of_cuts = due.f == kStopPartition;
      std::ranges::copy(is_of_cuts ? heal_cuts() : heal_nodes(due), std::back_inserter(all));
    }
    return all;
  }

  std::vector<Op> heal_cuts() const {
    const NodeSet healed = nodes();
    LinkSet cut = cast.cut();
    NodeSet alone = isolated();
    for (const NodeId node : healed) alone.erase(node);
    std::erase_if(cut, [&](const auto& link) {
      return (healed.contains(link.first) || healed.contains(link.second)) &&
             !alone.contains(link.first) && !alone.contains(link.second);
    });
    if (step.verb != Verb::heal || (cut == cast.cut() && alone == isolated())) return {};
    return {partition_with(cut, alone)};
  }

  // Narrows the cure `due` to the nodes of the step, as far as its nemesis allows.
  std::vector<Op> heal_nodes(const Op& due) const {
    const NodeSet healed = nodes();
    NodeSet its;
    bool are_others_harmed = false;
    for (const NodeHarm& harm : cast.harms()) {
      if (harm.cure != due.f) continue;
      if (healed.contains(harm.node) && ends(harm)) its.insert(harm.node);
      are_others_harmed |= !healed.contains(harm.node);
    }
    if (its.empty()) return {};
    if (due.f == kStopPacket) {
      LinkSet left = cast.links(*fault_kind_of(due.f));
      std::erase_if(left, [&its](const auto& link) {
        return its.contains(link.first) || its.contains(link.second);
      });
      return {packets_with(cast.packet_fault(), left)};
    }
    if (due.f == kStopMessages) {
      LinkSet freed;
      add_links(its, cast.all(), freed);
      add_links(cast.all(), its, freed);
      RuleList rules = cast.rules();
      rules.allow({}, freed);
      return {rules.op()};
    }
    if (due.f == kRestoreMembers && are_others_harmed) {
      std::vector<Op> additions;
      for (const NodeId node : its)
        additions.push_back(invocation(kChangeMembers, Value::List{"add-voter", node_name(node)}));
      return additions;
    }
    const std::string names = names_of(its);
    return {fault_kind_of(due.f)->has(FaultKind::heals_by_node) ? invocation(due.f, names) : due};
  }

  bool ends(const NodeHarm& harm) const {
    if (verb.heals) return harm.kind == verb.heals;
    return step.verb == Verb::heal || harm.cure == kRecover;
  }
};

}  // namespace

std::vector<Op> ops_of(const Step& step, const Roles& roles, const Cast& cast, const Parts& parts,
                       Rng& rng) {
  return FaultStep{step, roles, cast, parts, rng}.ops();
}

bool is_available(const Step& step, const Parts& parts) {
  using Change = MembershipPower::Change;
  const VerbForm& verb = verb_of(step);
  const Symbol function =
      step.verb == Verb::nemesis ? Symbol::of(plain_text(step.get("function"))) : verb.function;
  if (function.empty()) return true;
  if (!parts.has(function)) return false;
  const Change change = verb.change == "lead"        ? Change::lead
                        : verb.change == "remove"    ? Change::remove
                        : verb.change == "add-voter" ? Change::add_voter
                                                     : Change::add_learner;
  return verb.change.empty() || parts.target->membership(*parts.environment)->can(change);
}

}  // namespace faultline::scenario
