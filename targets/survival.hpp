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
// This adds no fault. It promises that the other nodes take writes while a minority is down.
inline constexpr const char* kMinorityDown = "minority-down";

inline const std::vector<Hardship>& hardships() {
  static const std::vector<Hardship> kAll{
      {kKills, {"kill", avoided_name(Effect::kill)}},
      {"shutdowns", {"stop"}},
      {"power-failures", {kAvoidedLoss, avoided_name(Effect::power)}, true},
      {"failing-calls",
       {"disk", avoided_name(Effect::eio), avoided_name(Effect::enospc),
        avoided_name(Effect::short_write)},
       true},
      {"damaged-files", {"file-damage", "disk-corruption"}, true, true},
      {"lost-disk", {"wipe"}, true, true},
      {"wrong-clocks", {"clock"}},
      {kMinorityDown, {kMinorityDown}, true},
  };
  return kAll;
}

// Both lists are empty if the target does not say what it survives.
struct Survival {
  std::vector<std::string> promised;  // The seed draws these ingredients,
  std::vector<std::string> excluded;  // and never these.

  bool promises(std::string_view name) const { return std::ranges::count(promised, name) > 0; }
  bool excludes(std::string_view name) const { return std::ranges::count(excluded, name) > 0; }
};

}  // namespace faultline
