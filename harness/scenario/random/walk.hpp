// Draws a walk: a scenario of many short rounds, each with a fault, a few operations and a heal.
// All choices are uniform, and none is made for a particular bug. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"
#include "harness/scenario/random/walk_rules.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

// Says which steps a walk may have.
struct WalkSetup {
  enum Ability : std::uint16_t {
    none = 0,
    peers = 1 << 0,      // There are at least two nodes.
    leader = 1 << 1,     // The target can be asked for its leader.
    raft = 1 << 2,       // The kinds of messages are known, and they are those of Raft,
    paxos = 1 << 3,      // or those of Paxos.
    clients = 1 << 4,    // The steps decide what clients do. Otherwise the run has its own load.
    crowd = 1 << 5,      // Clients work at their full rate around each fault.
    snapshots = 1 << 6,  // Nodes take snapshots often, and log that.
    power = 1 << 7,      // A node may lose what it has not synced.
    hand_over = 1 << 8,
    removal = 1 << 9,
    preferences = 1 << 10,  // The user has named strikes that are to come first.
    api = 1 << 11,          // The workload is `api`.
    demotion = 1 << 12,
    one_voter = 1 << 13,  // The cluster may shrink to one voter.
    twin = 1 << 14        // A twin checks the calls of the workload `api`.
  };

  std::vector<std::string> nemeses;
  int abilities = none;
  Duration election = kSecond;  // All waits are multiples of this time.
  int rounds = 1;
  bool has_idle_minutes = false;  // Nothing happens for minutes, so that slow timers fire.
  bool has_many_keys = false;     // Hundreds of writes come before the first fault.
};

// Returns the first symbol or need that the rules use but do not define, or an empty text. The
// first walk of a process checks the grammar with this.
std::string unknown_name_in(std::span<const WalkRule> rules);

// Returns a lenient scenario. Its first rounds use each of the nemeses once.
Scenario draw_walk(const WalkSetup& setup, Rng rng);

// Returns a lenient scenario that keeps the leader out until the others have replaced it. It has no
// steps if none of the nemeses can do that.
Scenario draw_failover(const WalkSetup& setup, Rng rng);

}  // namespace faultline::scenario
