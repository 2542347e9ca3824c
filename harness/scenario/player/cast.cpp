#include "harness/scenario/player/cast.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

// Narrows a choice, unless nothing would be left.
void avoid(const NodeSet& others, NodeSet& nodes) {
  if (NodeSet rest = without(nodes, others); !rest.empty()) nodes = std::move(rest);
}

}  // namespace

// The leader knows most, and a node that is away knows least.
void Cast::name_struck(NodeId node) {
  const NodeSet rest = without(all(), {node});
  const NodeSet present = up();
  std::vector<NodeId> others(rest.begin(), rest.end());
  std::ranges::stable_sort(others, std::greater(), [&](NodeId other) {
    return std::tuple(present.contains(other), leader() && leader()->node == other,
                      !latest().contains(other));
  });
  names_["struck"] = {node};
  names_["ahead"] = {others.begin(), others.begin() + std::ssize(others) / 2};
}

std::vector<std::pair<std::string, NodeSet>> Cast::fixed_roles() const {
  std::vector<std::pair<std::string, NodeSet>> roles(names_.begin(), names_.end());
  for (const std::string& role : words_of(leader() ? "leader followers latest all" : "latest all"))
    roles.emplace_back(role, nodes_with_role(role, {}));
  return roles;
}

// Returns the nodes that have been out longest, and only as many as a majority lacks. If enough
// nodes are present, then cut links are the cause, and it returns all nodes.
NodeSet Cast::needed() const {
  if (has_majority()) return {};
  NodeSet present = without(running(), with(Harm::isolated));
  const std::size_t voters = without(all(), with(Harm::removed)).size();
  NodeSet nodes;
  for (const NodeHarm& harm : harms()) {
    if (harm.kind >= Harm::removed || 2 * present.size() > voters) continue;
    nodes.insert(harm.node);
    present.insert(harm.node);
  }
  return nodes.empty() ? all() : nodes;
}

NodeSet Cast::nodes_with_role(const std::string& role, const NodeSet& mentioned) const {
  if (names_.contains(role)) return names_.at(role);
  NodeSet leaders = leader() ? NodeSet{leader()->node} : NodeSet();
  if (role == "leader") return leader() ? leaders : running();
  if (role == "follower" || role == "followers") return without(running(), leaders);
  if (role == "any") return running();
  if (role == "all") return all();
  if (role == "others") return without(all(), mentioned);
  if (role == "latest") return latest();
  if (role == "up") return without(running(), with(Harm::isolated));
  if (role == "needed") return needed();
  if (role == "earliest" && !harms().empty()) {
    const auto out = std::ranges::find_if(
        harms(), [](const NodeHarm& harm) { return harm.kind <= Harm::removed; });
    return {(out == harms().end() ? harms().front() : *out).node};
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
    const bool is_drawn = *word == "follower" || *word == "any" || (*word == "leader" && !leader());
    if (is_drawn) nodes = without(nodes, mentioned);
    if (nodes.empty()) return {};
    if (is_drawn) {
      avoid(without(all(), up()), nodes);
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
    const bool has_groups = field.name == "between" && step.verb != Verb::name;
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
    if (step.verb == Verb::name) names_[field] = nodes;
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
