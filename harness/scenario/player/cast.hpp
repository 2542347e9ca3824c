// Cast: knows which node has which role. Roles follow from the state of the cluster, and from the
// names that steps have given. A plain value.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/faults/cluster_state.hpp"
#include "harness/core/rng.hpp"
#include "harness/scenario/player/message_rules.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

// The nodes of a step's fields. `between` has several groups, and each other field has one.
using Roles = std::map<std::string, std::vector<NodeSet>, std::less<>>;

class Cast : public ClusterState {
 public:
  // Only the victims have roles.
  explicit Cast(const std::vector<NodeId>& victims)
      : ClusterState({victims.begin(), victims.end()}) {}

  // Gives the names that the sequel of a trap has. Call it before the strike is seen.
  void name_struck(NodeId node);

  // Finds the nodes of the step's fields, and gives the names of a step `name`. The error names a
  // role that no node has now.
  Result<Roles> assign(const Step& step, Rng& rng);
  // Replaces the names in a text, also those in "old=full" and "old>new".
  std::string with_nodes(const std::string& text) const;

  // Returns the names, and then the roles in which the seed has no choice.
  std::vector<std::pair<std::string, NodeSet>> fixed_roles() const;

  // Returns the rules about messages that are in force.
  RuleList rules() const { return RuleList::of(message_rules(), temporary_rules_); }
  void set_temporary_rules(std::vector<MessageRule> rules) { temporary_rules_ = std::move(rules); }
  // The current term is the highest one that the messages have shown.
  std::int64_t term() const { return term_; }
  void see_term(std::int64_t term) { term_ = std::max(term_, term); }

 private:
  NodeSet needed() const;
  NodeSet nodes_with_role(const std::string& role, const NodeSet& mentioned) const;
  NodeSet find(const std::string& roles, NodeSet& mentioned, Rng& rng) const;

  std::map<std::string, NodeSet> names_;
  std::vector<MessageRule> temporary_rules_;
  std::int64_t term_ = 0;
};

}  // namespace faultline::scenario
