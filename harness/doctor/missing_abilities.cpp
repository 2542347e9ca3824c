#include "harness/doctor/missing_abilities.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/registry/target_folders.hpp"

namespace faultline::doctor {

std::vector<MissingAbility> missing_abilities(const TargetEntry& target) {
  if (target.folder.empty()) return {};
  const auto file = description_of(target);
  if (!file) return {};
  std::vector<MissingAbility> missing;
  const auto unless = [&missing](bool has_it, const char* field, const char* reaches) {
    if (!has_it) missing.push_back({field, reaches});
  };
  const auto asks = [&file](folder::Question folder::Role::*question) {
    return std::ranges::any_of(file->roles,
                               [&](const auto& role) { return !(role.*question).empty(); });
  };
  if (target.nodes != 1) {
    unless(asks(&folder::Role::leader), "leader", "bugs in elections and failovers");
    unless(asks(&folder::Role::contents), "contents", "replicas that differ, or never catch up");
    unless(file->members.has_value(), "members", "bugs in adding and removing nodes");
    unless(target.min_nodes > 0 || file->roles.size() > 1 || target.has_images, "min_nodes",
           "bugs that a majority masks, such as an answer before the sync");
  }
  unless(std::ranges::any_of(target.settings, &Setting::drawn), "settings",
         "bugs in snapshots and compaction, if one with \"drawn\": true makes those frequent");
  unless(!file->faults.empty(), "faults", "bugs in what an operator does");
  unless(!target.survival.promised.empty() || !target.survival.excluded.empty(), "survives",
         "bugs after shutdowns, with wrong clocks, or in repairing damaged files");
  unless(!target.survival.promises(kKillNemesis) || !target.survival.excludes(kAvoidedLoss),
         "survives", "missing syncs, if it also lists \"power-failures\"");
  unless(!file->programs.empty() || !file->releases.empty() || !file->versions.empty() ||
             target.has_images,
         "releases", "bugs in upgrades, and in other releases than the installed one");
  return missing;
}

}  // namespace faultline::doctor
