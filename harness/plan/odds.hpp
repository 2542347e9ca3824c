// The odds with which a seed draws the options of its plan: one table, and a preset for each kind
// of environment. The nemeses have theirs in harness/registry/nemesis_registry.cpp. Changing a
// number here changes what seeds mean.
#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/pool.hpp"

namespace faultline {

// A Dimension is an option whose value is a number.
struct Dimension {
  using Numbers = std::vector<std::int64_t>;  // A number that is repeated is drawn more often.
  // An option is drawn only for a run that meets all of its needs.
  enum Need : std::uint8_t {
    none = 0,
    timed = 1 << 0,      // A walk decides by itself when clients work and when faults come.
    no_limits = 1 << 1,  // Requirements are about a certain load.
    free_rate = 1 << 2,  // A rate that was given is meant to be steady.
    quick = 1 << 3,      // A slow system needs its time, and gains much if its runs share a start.
    transactions = 1 << 4,
    holds = 1 << 5,
    virtual_clock = 1 << 6
  };

  std::variant<int TestPlan::*, Duration TestPlan::*> field;
  int needs;
  Numbers simulator;  // An option keeps its constant if the column is empty.
  Numbers virtual_time;
  Numbers heavy = {};  // Where this is empty, a run under heavy load has `virtual_time`.
};
const std::vector<Dimension>& dimension_table();

struct Preset {
  Dimension::Numbers Dimension::*column = nullptr;
  // Returns the chance of a kind of fault. If this is null, all runs have the usual faults.
  int (*percent)(const Pool::Nemesis& kind) = nullptr;
  std::vector<int> nodes = {};           // The seeds take turns with these.
  std::vector<int> clients_on_key = {};  // Without these, a key has a client of every node.
  std::vector<int> keys = {2};           // So many are in use at a time.
  int max_steady_rate = 0;  // Only virtual time has one, since each operation costs CPU time there.

  bool is_for_virtual_time() const { return max_steady_rate > 0; }
};

namespace presets {
const Preset& plain();
const Preset& real_time();
const Preset& simulator();
const Preset& virtual_time();
const Preset& heavy_load();  // in virtual time
}  // namespace presets

struct Odds {
  std::uint32_t hits = 0;
  std::uint32_t of = 1;

  bool hit(Rng rng) const { return rng.chance(hits, of); }
};

// Each run pays for starting the cluster and for checking it in the end, so a walk has many rounds.
inline constexpr int kRoundsOfWalk = 30;

namespace odds {

inline constexpr Odds kHeavyLoad{1, 8};
// A single node has no elections and no catching up, so more of its bugs are races among clients.
inline constexpr Odds kHeavyLoadAlone{3, 8};
inline constexpr Odds kCrowdInBursts{1, 2};
inline constexpr Odds kNoLostWrites{1, 3};
inline constexpr Odds kHoldsInCluster{1, 3};  // besides their turn

// These are for walks.
inline constexpr Odds kCrowd{1, 5};
inline constexpr Odds kCrowdWithHolds{1, 2};
inline constexpr Odds kFewClients{1, 2};
inline constexpr Odds kTwin{2, 3};
inline constexpr Odds kIdleMinutes{1, 8};
inline constexpr Odds kManyKeys{1, 8};

}  // namespace odds

}  // namespace faultline
