// Chains: which step follows which. Rare points come in the wake of faults, so one fault is mostly
// followed by a trap for what it causes: the election after a leader is lost, the recovery after a
// kill, the snapshot for a node that was away. Pure functions.
#pragma once

#include <optional>
#include <vector>

#include "harness/core/fault_chains.hpp"
#include "nemeses/point/aims.hpp"

namespace faultline::point {

inline bool ends_processes(Effect effect) {
  return effect == Effect::kill || effect == Effect::power;
}

struct StruckNode {
  NodeId node = 0;
  Effect effect = Effect::kill;
  bool was_leader = false;
  bool waits_for_disk = false;  // A call on a file is delayed.
  bool stays_away = false;      // It is to miss so much that it needs a snapshot.
  bool was_held = false;        // It was struck while one of its threads was held.
  Time busy_until = 0;          // the end of Effect::delay
};

struct ChainState {
  enum class Last : std::uint8_t { hit, missed, recovered };

  Nodes victims;
  Duration election = 0;           // See Aims::Setup.
  std::vector<StruckNode> struck;  // These have not recovered; the earliest comes first.
  int strikes = 0;                 // in this chain, with those that missed
  bool has_hit = false;            // in this run
  bool has_holds = false;          // Threads are being held, and those are the points to try.
  bool is_patient = true;          // A single node is left alone until a rare point comes.
  Last last = Last::missed;
  std::optional<StruckNode> recovered;  // by the latest step
};

FaultChains::Step first_step(const ChainState& state, Rng& rng);
// Returns the first step of a chain that takes a follower away, and strikes it as it catches up.
FaultChains::Step absence_step(const ChainState& state, Rng& rng);
// Returns nullopt if the chain ends. No node is struck then.
std::optional<FaultChains::Step> following_step(const ChainState& state, Rng& rng);

}  // namespace faultline::point
