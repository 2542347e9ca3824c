// Cast: knows which node has which role, and what the faults have done to each. It learns that from
// the history alone. A plain value.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/target.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

using NodeSet = std::set<NodeId>;
using LinkSet = std::set<std::pair<NodeId, NodeId>>;

// These write and read "n1 n3" and "n1>n2 clients>n1". The readers skip any other word.
std::string names_of(const NodeSet& nodes);
std::string names_of(const LinkSet& links);
NodeSet nodes_of(std::string_view names);
LinkSet links_of(std::string_view names);

// A fault that lasts on one node.
struct Harm {
  enum class Kind : std::uint8_t { down, paused, isolated, removed, slow, other };
  NodeId node = 0;
  Kind kind = Kind::other;
  Symbol cure;
};

// At most one packet fault is in force.
struct PacketFault {
  Value fault;  // as in "delay 50ms"
  LinkSet links;
};

// Returns whether the cure takes nodes. Each other one ends all faults of its kind.
bool cure_names_nodes(Symbol cure);

// The nodes of a step's fields. `between` has several groups, and each other field has one.
using Roles = std::map<std::string, std::vector<NodeSet>, std::less<>>;

class Cast {
 public:
  // Only the victims have roles.
  explicit Cast(const std::vector<NodeId>& victims) : all_(victims.begin(), victims.end()) {}

  // Takes every completion of the nemesis.
  void see(const Op& done);
  void see_leader(const Leader& leader) { leader_ = leader; }
  // Gives the names that the sequel of a trap has. Call it before the strike is seen.
  void name_struck(NodeId node);
  void see_event(NodeId node) { latest_ = {node}; }

  // Finds the nodes of the step's fields, and gives the names of a step `name`. The error names a
  // role that no node has now.
  Result<Roles> assign(const Step& step, Rng& rng);
  // Replaces the names in a text, also those in "old=full" and "old>new".
  std::string with_nodes(const std::string& text) const;

  // Returns the names, and then the roles in which the seed has no choice.
  std::vector<std::pair<std::string, NodeSet>> fixed_roles() const;
  const NodeSet& latest() const { return latest_; }
  const NodeSet& all() const { return all_; }
  NodeSet with(Harm::Kind kind) const;
  NodeSet running() const;  // These are members, and neither down nor paused.
  NodeSet up() const;       // These run and reach a majority. If none does, they are not isolated.
  bool has_majority() const { return !in_majority().empty(); }
  const std::vector<Harm>& harms() const { return harms_; }  // The earliest comes first.
  const LinkSet& cut() const { return cut_; }
  const PacketFault& packets() const { return packets_; }
  // Returns false if a step has tried to take the node's vote, and none has given it back.
  bool is_voter(NodeId node) const { return all_.contains(node) && !outsiders_.contains(node); }
  const std::optional<Leader>& leader() const { return leader_; }  // It was the last one seen.
  bool was_latest_down() const { return was_latest_down_; }

 private:
  void see_cut(const std::string& partition);
  void see_change(const Op& done, const NodeSet& nodes, Symbol cure);
  NodeSet in_majority() const;
  NodeSet nodes_with_role(const std::string& role, const NodeSet& mentioned) const;
  NodeSet find(const std::string& roles, NodeSet& mentioned, Rng& rng) const;

  NodeSet all_;
  std::vector<Harm> harms_;
  LinkSet cut_;
  PacketFault packets_;
  NodeSet outsiders_;
  std::optional<Leader> leader_;
  std::map<std::string, NodeSet> names_;
  NodeSet latest_;                // The latest fault or heal was about these nodes,
  bool was_latest_down_ = false;  // and it has started one of them.
};

}  // namespace faultline::scenario
