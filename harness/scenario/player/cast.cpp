#include "harness/scenario/player/cast.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

NodeSet without(NodeSet nodes, const NodeSet& others) {
  for (const NodeId other : others) nodes.erase(other);
  return nodes;
}

// Narrows a choice, unless nothing would be left.
void avoid(const NodeSet& others, NodeSet& nodes) {
  if (NodeSet rest = without(nodes, others); !rest.empty()) nodes = std::move(rest);
}

Harm::Kind harm_of(const Op& done) {
  using enum Harm::Kind;
  if (!nodes_taken_down(done).empty()) return down;
  if (const std::optional<Strike> strike = Strike::of(done)) {
    const Effect effect = strike->fault.effect;
    if (strikes_node(effect)) return effect == Effect::pause ? paused : isolated;
    const bool is_on_disk = is_on_file(call_of(strike->point).value_or(PointCall::send));
    return effect == Effect::delay && is_on_disk ? slow : other;
  }
  return done.f.name() == "pause" ? paused : done.f.name() == "lag" ? isolated : other;
}

}  // namespace

std::string names_of(const NodeSet& nodes) {
  std::string names;
  for (const NodeId node : nodes) names += (names.empty() ? "" : " ") + node_name(node);
  return names;
}

std::string names_of(const LinkSet& links) {
  std::string names;
  for (const auto& [from, to] : links)
    names += fmt::format("{}{}>{}", names.empty() ? "" : " ", node_name(from), node_name(to));
  return names;
}

NodeSet nodes_of(std::string_view names) {
  NodeSet nodes;
  for (const std::string& word : words_of(names)) {
    if (const auto node = word == "clients" ? kClients : node_named(word)) nodes.insert(*node);
  }
  return nodes;
}

LinkSet links_of(std::string_view names) {
  LinkSet links;
  for (const std::string& word : words_of(names)) {
    const std::size_t arrow = word.find('>');
    if (arrow == std::string::npos) continue;
    for (const NodeId from : nodes_of(word.substr(0, arrow))) {
      for (const NodeId to : nodes_of(word.substr(arrow + 1))) links.emplace(from, to);
    }
  }
  return links;
}

void Cast::see(const Op& done) {
  const FaultKind* const kind = is_fault_or_cure(done) ? fault_kind_of(done.f) : nullptr;
  if (kind == nullptr) return;
  was_latest_down_ = done.f.name() == "restart";
  if (kind->name == "partition") return see_cut(plain_text(done.value));
  const std::optional<Strike> strike = Strike::of(done);
  NodeSet nodes = strike ? nodes_of(strike->node) : nodes_named(done);
  if (done.f == kRecover) {  // "n1=n2" does not heal n2.
    nodes.clear();
    for (const std::string& name : nodes_in(done.value)) nodes.merge(nodes_of(name));
  }
  if (!nodes.empty()) latest_ = nodes;
  const Symbol cure = Symbol::of(kind->cure);
  const auto heal = [&](const NodeSet& healed) {
    std::erase_if(harms_, [&](const Harm& harm) {
      const bool ends = harm.cure == cure && (healed.empty() || healed.contains(harm.node));
      was_latest_down_ |= ends && harm.kind == Harm::Kind::down;
      return ends;
    });
  };
  // The end of a program ends its pause, and only one node lags at a time.
  const bool ends_programs = was_latest_down_ || !nodes_taken_down(done).empty();
  for (Harm& harm : harms_) {
    if (ends_programs && harm.kind == Harm::Kind::paused && nodes.contains(harm.node))
      harm.kind = Harm::Kind::other;
  }
  if (done.f.name() == "lag" || kind->name == "packet") heal({});
  if (kind->name == "packet" && done.f != cure)
    packets_ = {done.value.items().at(0), links_of(plain_text(done.value))};
  if (kind->name == "membership" && done.f == cure) outsiders_.clear();
  if (done.f == cure) return heal(cure_names_nodes(cure) ? nodes : NodeSet());
  if (kind->name == "membership") {
    see_change(done, nodes, cure);
  } else if (done.f.name() == kind->strike) {
    for (const NodeId node : nodes) harms_.push_back({node, harm_of(done), cure});
  }
}

void Cast::see_change(const Op& done, const NodeSet& nodes, Symbol cure) {
  const Value change = done.value.items().at(0);
  if (nodes.size() != 1) outsiders_.insert(nodes.begin(), nodes.end());
  if (change == Value("lead") || nodes.size() != 1) return;
  const NodeId node = *nodes.begin();
  std::erase_if(harms_, [&](const Harm& harm) { return harm.cure == cure && harm.node == node; });
  // A node whose removal was not confirmed may still vote and lead.
  const bool is_certain = done.error.empty() && done.f != kBeginChange;
  if (change == Value("add-voter")) {
    if (is_certain) outsiders_.erase(node);
    return;
  }
  outsiders_.insert(node);
  if (is_certain) harms_.push_back({node, Harm::Kind::removed, cure});
}

// Takes a partition such as "isolate n1 n1>n2 n2>n1".
void Cast::see_cut(const std::string& partition) {
  const LinkSet before = std::exchange(cut_, links_of(partition));
  LinkSet links;
  std::ranges::set_symmetric_difference(before, cut_, std::inserter(links, links.end()));
  latest_.clear();
  for (const auto& [from, to] : links) latest_.insert({from, to});
  latest_.erase(kClients);
  const NodeSet isolated = nodes_of(partition);
  const Symbol cure = Symbol::of("stop-partition");
  NodeSet changed;
  for (const NodeId node : all_) {
    const bool is_alone = isolated.contains(node);
    const auto is_its = [&](const Harm& harm) { return harm.node == node && harm.cure == cure; };
    if (is_alone == std::ranges::any_of(harms_, is_its)) continue;
    changed.insert(node);
    std::erase_if(harms_, is_its);
    if (is_alone) harms_.push_back({node, Harm::Kind::isolated, cure});
  }
  if (!changed.empty()) latest_ = changed;
}

bool cure_names_nodes(Symbol cure) {
  return is_among(cure.name(), "start start-up resume recover") || fault_kind_of(cure)->is_own;
}

NodeSet Cast::with(Harm::Kind kind) const {
  NodeSet nodes;
  for (const Harm& harm : harms_) {
    if (harm.kind == kind) nodes.insert(harm.node);
  }
  return nodes;
}

NodeSet Cast::running() const {
  using enum Harm::Kind;
  return without(without(without(all_, with(down)), with(paused)), with(removed));
}

NodeSet Cast::in_majority() const {
  const NodeSet nodes = without(running(), with(Harm::Kind::isolated));
  const auto voters = std::ssize(without(all_, with(Harm::Kind::removed)));
  NodeSet result;
  for (const NodeId node : nodes) {
    const auto reached = std::ranges::count_if(nodes, [&](NodeId other) {
      return !cut_.contains({node, other}) && !cut_.contains({other, node});
    });
    if (2 * reached > voters) result.insert(node);
  }
  return result;
}

NodeSet Cast::up() const {
  NodeSet nodes = running();
  avoid(with(Harm::Kind::isolated), nodes);
  return has_majority() ? in_majority() : nodes;
}

// The leader knows most, and a node that is away knows least.
void Cast::name_struck(NodeId node) {
  const NodeSet rest = without(all_, {node});
  const NodeSet present = up();
  std::vector<NodeId> others(rest.begin(), rest.end());
  std::ranges::stable_sort(others, std::greater(), [&](NodeId other) {
    return std::tuple(present.contains(other), leader_ && leader_->node == other,
                      !latest_.contains(other));
  });
  names_["struck"] = {node};
  names_["ahead"] = {others.begin(), others.begin() + std::ssize(others) / 2};
}

std::vector<std::pair<std::string, NodeSet>> Cast::fixed_roles() const {
  std::vector<std::pair<std::string, NodeSet>> roles(names_.begin(), names_.end());
  for (const std::string& role : words_of(leader_ ? "leader followers latest all" : "latest all"))
    roles.emplace_back(role, nodes_with_role(role, {}));
  return roles;
}

NodeSet Cast::nodes_with_role(const std::string& role, const NodeSet& mentioned) const {
  if (names_.contains(role)) return names_.at(role);
  NodeSet leaders = leader_ ? NodeSet{leader_->node} : NodeSet();
  if (role == "leader") return leader_ ? leaders : running();
  if (role == "follower" || role == "followers") return without(running(), leaders);
  if (role == "any") return running();
  if (role == "all") return all_;
  if (role == "others") return without(all_, mentioned);
  if (role == "latest") return latest_;
  if (role == "up") return without(running(), with(Harm::Kind::isolated));
  if (role == "earliest" && !harms_.empty()) {
    const auto out = std::ranges::find_if(
        harms_, [](const Harm& harm) { return harm.kind <= Harm::Kind::removed; });
    return {(out == harms_.end() ? harms_.front() : *out).node};
  }
  return nodes_of(role);
}

// Returns no node if one of the roles has none.
NodeSet Cast::find(const std::string& roles, NodeSet& mentioned, Rng& rng) const {
  const std::vector<std::string> words = words_of(roles);
  const auto except = std::ranges::find(words, "except");
  NodeSet excluded;
  for (auto word = except; word != words.end(); ++word)
    excluded.merge(nodes_with_role(*word, mentioned));
  NodeSet found;
  for (auto word = words.begin(); word != except; ++word) {
    NodeSet nodes = without(nodes_with_role(*word, mentioned), excluded);
    const bool is_drawn = *word == "follower" || *word == "any" || (*word == "leader" && !leader_);
    if (is_drawn) nodes = without(nodes, mentioned);
    if (nodes.empty()) return {};
    if (is_drawn) {
      avoid(without(all_, up()), nodes);
      for (const auto& [name, named] : names_) avoid(named, nodes);
      nodes = {rng.pick(std::vector(nodes.begin(), nodes.end()))};
    }
    mentioned.insert(nodes.begin(), nodes.end());
    found.merge(nodes);
  }
  return found;
}

// Fixed roles come first, then those that are drawn, and `others` last. So the order of the fields
// in the file changes nothing, except that a name can be used after it was given.
Result<Roles> Cast::assign(const Step& step, Rng& rng) {
  std::vector<std::pair<std::string, std::string>> wanted;  // fields, and their roles
  for (const Field& field : step.fields) {
    if (!names_nodes(step, field) || field.value.is_nothing()) continue;
    const bool has_groups = field.name == "between" && step.verb != "name";
    for (const Value& group : has_groups ? field.value.items() : Value::List{field.value})
      wanted.emplace_back(field.name, plain_text(group));
  }
  std::ranges::stable_sort(wanted, {}, [&step](const auto& one) {
    const auto is_new = [&step](const std::string& word) { return step.has(word); };
    if (is_among("others", one.second)) return 2;
    const bool is_drawn = is_among("follower", one.second) || is_among("any", one.second);
    return is_drawn || std::ranges::any_of(words_of(one.second), is_new) ? 1 : 0;
  });
  Roles roles;
  NodeSet mentioned;
  for (const auto& [field, text] : wanted) {
    NodeSet none;
    const NodeSet nodes = find(text, is_among(text, "all followers") ? none : mentioned, rng);
    if (text == "followers" && mentions(step, "others")) mentioned.merge(none);
    if (nodes.empty()) return Error{fmt::format("no node is left for '{}'", text)};
    if (step.verb == "name") names_[field] = nodes;
    roles[field].push_back(nodes);
  }
  return roles;
}

std::string Cast::with_nodes(const std::string& text) const {
  return with_words_replaced(text, [this](const std::string& word) {
    return names_.contains(word) ? names_of(names_.at(word)) : word;
  });
}

}  // namespace faultline::scenario
