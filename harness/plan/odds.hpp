// The odds with which a seed draws the options of its plan. The nemeses have theirs in
// harness/registry/nemesis_registry.cpp. Changing a number here changes what seeds mean.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

struct Odds {
  std::uint32_t hits = 0;
  std::uint32_t of = 1;

  bool hit(Rng& rng) const { return rng.chance(hits, of); }
  bool hit(Rng&& rng) const { return hit(rng); }
};

// Each run pays for starting the cluster and for checking it in the end, so a walk has many rounds.
inline constexpr int kRoundsOfWalk = 30;
inline constexpr int kUsualSequences = 50;

namespace odds {

// These are weights: by the number of nodes, and by the position in the target's list of workloads.
inline constexpr std::array<std::uint32_t, 6> kNodes{0, 3, 1, 14, 2, 2};
inline constexpr std::array<std::uint32_t, 3> kWorkloads{12, 8, 3};

inline constexpr Odds kExtremeValue{1, 5};  // for each row of the table below
inline constexpr Odds kHeavyLoad{1, 8};
inline constexpr Odds kHeavyLoadAlone{3, 8};  // on a single node
inline constexpr Odds kCrowdInBursts{1, 2};
inline constexpr Odds kLargerGroups{1, 2};  // under heavy load
inline constexpr Odds kNoLostWrites{1, 3};
inline constexpr Odds kSwitches{1, 3};  // among the runs with holds

// These are for walks.
inline constexpr Odds kCrowd{1, 5};
inline constexpr Odds kFewClients{1, 2};
inline constexpr Odds kTwin{1, 2};
inline constexpr Odds kIdleMinutes{1, 8};
inline constexpr Odds kManyKeys{1, 8};

}  // namespace odds

// A Dimension is an option whose value is a number.
struct Dimension {
  using Numbers = std::vector<std::int64_t>;  // A number that is repeated is drawn more often.

  std::string name;  // It is the flag without its dashes.
  std::variant<int TestPlan::*, Duration TestPlan::*> field;
  Numbers swarm;
  Numbers usual = {};  // This and the next two are for virtual time.
  Numbers extreme = {};
  Numbers heavy = {};  // A run under heavy load has one of these, if there are any.

  void set(TestPlan& plan, std::int64_t value) const;
  std::string text(const TestPlan& plan) const;
};

const std::vector<Dimension>& dimension_table();

}  // namespace faultline
