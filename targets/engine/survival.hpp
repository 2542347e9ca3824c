// Survival: the hardships that a target promises to survive, and what the seed may therefore draw.
// Every system must survive faults of the network and pauses, so those are not listed. Plain
// values.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/avoided.hpp"

namespace faultline {

struct Hardship {
  std::string name;                      // in `survives` of a target.json
  std::vector<std::string> ingredients;  // by the names that --avoid takes
  bool needs_kills = false;              // Its faults kill the node, too.
  bool damages_data = false;             // So it may hit only a minority.
};

inline constexpr const char* kKills = "kills";
inline constexpr const char* kPowerFailures = "power-failures";
// This adds no fault. It promises that the other nodes take writes while a minority is down.
inline constexpr const char* kMinorityDown = "minority-down";
// Neither does this. It promises the same while some links are cut, in one direction or in both, as
// long as the nodes of some majority all reach each other. Only a target that lists it is asked to.
inline constexpr const char* kPartialPartitions = "partial-partitions";

inline const std::vector<Hardship>& hardships() {
  static const std::vector<Hardship> kAll{
      {kKills, {"kill", avoided_name(Effect::kill)}},
      {"shutdowns", {"stop"}},
      {kPowerFailures, {kAvoidedLoss, avoided_name(Effect::power)}, true},
      {"failing-calls",
       {"disk", avoided_name(Effect::eio), avoided_name(Effect::enospc),
        avoided_name(Effect::short_write)},
       true},
      {"damaged-files", {"file-damage", "disk-corruption"}, true, true},
      {"lost-disk", {"wipe"}, true, true},
      {"wrong-clocks", {"clock"}},
      {kMinorityDown, {kMinorityDown}},
      {kPartialPartitions, {kPartialPartitions}},
  };
  return kAll;
}

// An ingredient that is promised only with a setting, as by "power-failures if sync=always".
struct ConditionalPromise {
  std::string ingredient;
  std::string setting;  // "sync=always"
  bool is_default = false;

  bool holds_with(const std::vector<std::string>& given) const {
    const std::string start = setting.substr(0, setting.find('=') + 1);
    bool holds = is_default;
    for (const std::string& each : given) {
      if (each.starts_with(start)) holds = each == setting;
    }
    return holds;
  }
};

// All lists are empty if the target does not say what it survives.
struct Survival {
  std::vector<std::string> promised;                 // The seed draws these ingredients,
  std::vector<std::string> excluded;                 // and never these.
  std::vector<ConditionalPromise> conditional = {};  // These are in neither list.

  // Returns what the target survives with the settings that a plan gives.
  Survival with(const std::vector<std::string>& settings) const {
    Survival result{promised, excluded};
    for (const ConditionalPromise& each : conditional) {
      if (each.holds_with(settings)) result.promised.push_back(each.ingredient);
    }
    for (const ConditionalPromise& each : conditional) {
      if (!result.promises(each.ingredient)) result.excluded.push_back(each.ingredient);
    }
    return result;
  }

  bool promises(std::string_view name) const { return std::ranges::count(promised, name) > 0; }
  bool excludes(std::string_view name) const { return std::ranges::count(excluded, name) > 0; }
};

}  // namespace faultline
