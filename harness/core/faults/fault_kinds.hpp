// The one table of the kinds of faults. A row has the functions that inject and heal a fault, their
// steps in scenarios, their words in a story, and what they do to a correct system. A fault excuses
// only what it can cause, so the verdict depends on this table. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "harness/core/faults/functions.hpp"

namespace faultline {

// A fault leaves a node in one of these states. Up to `removed`, they take it out of the cluster.
enum class Harm : std::uint8_t {
  down,
  paused,
  isolated,
  removed,
  slow,       // It waits for a call on a file.
  disturbed,  // It runs, but something such as its clock or its disk is wrong.
  other       // Nothing shows at the node, but a cure is due.
};

// One of the functions of a nemesis.
struct FaultFunction {
  Symbol f;
  std::string_view words = {};  // A story says this, with the nodes in the place of "{}".
  std::string_view label = {};  // This stands in the story's picture.
  Harm leaves = Harm::other;    // This counts only for a strike.
  bool restarts = false;        // It ends the programs of its nodes, and starts them again.
  // Scenarios have this step for it. Its value is then a list of nodes, such as "n1 n2".
  std::string_view step = {};
  bool takes_one_node = false;  // The step makes an operation for each of its nodes.
  bool has_settings = false;   // Each node has one, as in "n1=full", from the step's field `fault`.
  std::string_view unit = {};  // A story adds this to the settings.
};

struct FaultKind {
  std::string_view name;                  // of its nemesis
  FaultFunction strike = {};              // Something stays broken after this,
  FaultFunction cure = {};                // until this heals it.
  std::vector<FaultFunction> blows = {};  // These are over when their operation ends.
  // Nodes may lose touch with each other, or their trust in a clock or a disk. Many programs exit
  // then by design.
  bool disturbs_nodes = false;
  // It drops packets between nodes, so that TCP waits longer and longer before it sends again.
  bool drops_packets = false;
  bool starts_nodes = false;      // Its ops may start the programs of the nodes that they name.
  bool takes_nodes_out = false;   // After its strike, the nodes are silent or down.
  bool has_after_effects = true;  // A node may still suffer from it when it is healed.
  bool heals_by_node = false;    // Its cure takes nodes. Any other one ends all faults of its kind.
  bool replaces = false;         // A strike takes the place of the one before.
  bool damages_data = false;     // The node may notice that at any later time.
  bool is_request = false;       // It asks the system, so it may have an effect although it fails.
  bool may_miss_leader = false;  // It may hit another node although it asks for the leader.
  bool is_own = false;           // Only some target has it.

  // Returns null if the kind has no such function.
  const FaultFunction* function(Symbol f) const;
};

// Returns one entry for each built-in nemesis.
std::span<const FaultKind> fault_kinds();
// Returns the kind of a target's own fault. Its functions are inject:NAME and heal:NAME, and
// run:NAME if it needs no healing, so a history can be judged without the target. Any thread.
const FaultKind& own_fault_kind(std::string_view name);
// Returns the kind that has this function, or null if none has.
const FaultKind* fault_kind_of(Symbol f);
bool is_cure(Symbol f);

}  // namespace faultline
