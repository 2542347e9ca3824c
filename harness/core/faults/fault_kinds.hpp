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

// A fault leaves a node in one of these states. The first four take it out of the cluster.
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
  enum Trait : std::uint8_t {
    restarts = 1 << 0,        // It ends the programs of its nodes, and starts them again.
    takes_one_node = 1 << 1,  // Its step makes an operation for each node.
    has_settings = 1 << 2     // Each node has one, as in "n1=full", from the step's field `fault`.
  };

  Symbol f;
  std::string_view words = {};  // A story says this, with the nodes in the place of "{}".
  std::string_view label = {};  // This stands in the story's picture.
  Harm leaves = Harm::other;    // This counts only for a strike.
  // Scenarios have this step for it. Its value is then a list of nodes, such as "n1 n2".
  std::string_view step = {};
  int traits = 0;
  std::string_view unit = {};  // A story adds this to the settings.

  bool has(Trait trait) const { return (traits & trait) != 0; }
};

struct FaultKind {
  enum Trait : std::uint16_t {
    // Nodes may lose touch with each other, or their trust in a clock or a disk. Many programs exit
    // then by design.
    disturbs_nodes = 1 << 0,
    // It drops packets between nodes, so that TCP waits longer and longer before it sends again.
    drops_packets = 1 << 1,
    starts_nodes = 1 << 2,     // Its ops may start the programs of the nodes that they name.
    takes_nodes_out = 1 << 3,  // After its strike, the nodes are silent or down.
    heals_fully = 1 << 4,      // No node suffers from it once it is healed.
    heals_by_node = 1 << 5,    // Its cure takes nodes. Any other one ends all faults of its kind.
    replaces = 1 << 6,         // A strike takes the place of the one before.
    damages_data = 1 << 7,     // The node may notice that at any later time.
    is_request = 1 << 8,       // It asks the system, so it may have an effect although it fails.
    may_miss_leader = 1 << 9,  // It may hit another node although it asks for the leader.
    is_own = 1 << 10           // Only some target has it.
  };

  std::string_view name;  // of its nemesis
  int traits = 0;
  FaultFunction strike = {};              // Something stays broken after this,
  FaultFunction cure = {};                // until this heals it.
  std::vector<FaultFunction> blows = {};  // These are over when their operation ends.

  bool has(Trait trait) const { return (traits & trait) != 0; }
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
