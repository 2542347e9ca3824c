#include "harness/doctor/missing_abilities.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/registry/target_folders.hpp"
#include "targets/engine/folder/roles.hpp"

namespace faultline::doctor {
namespace {

// Returns no tests if the target can play no scenario at all, as with its own test commands.
std::vector<NamedTest> catalogue_of(const std::string& name) {
  Request request;
  request.set(&TestPlan::target, name);
  request.set(&TestPlan::environment, "virtual");
  try {
    return catalogue_tests(request);
  } catch (const UsageError&) {
    return {};
  }
}

}  // namespace

std::vector<MissingAbility> missing_abilities(const std::string& name) {
  const TargetEntry target = given_target(name);
  if (target.folder.empty()) return {};
  const auto file = description_of(target);
  if (!file) return {};
  std::vector<NamedTest> catalogue = catalogue_of(name);
  std::vector<MissingAbility> missing;
  // A scenario counts for the first field that it lacks, and it may lack others, too.
  const auto unless = [&](bool has_it, const char* field, const std::string& reaches) {
    if (has_it) return;
    const std::size_t more =
        std::erase_if(catalogue, [field](const auto& one) { return one.lacking_field == field; });
    missing.push_back(
        {field, (more == 0 ? "" : "up to " + counted(more, "more scenario") + "; ") + reaches});
  };
  const auto has_term = [](const folder::Role& role) { return !role.leader.number.empty(); };
  const auto is_program = [](const auto& client) { return !client.program.empty(); };
  const bool has_leader = asks_for(*file, &folder::Role::leader);
  if (target.nodes != 1) {
    unless(has_leader || file->protocol, "leader",
           "if it has one, bugs in elections and failovers");
    unless(!has_leader || std::ranges::any_of(file->roles, has_term), "leader.term",
           "a node that forgets its term");
    unless(file->protocol.has_value(), "protocol",
           "if it is Raft or Paxos, broken rules that no client sees");
    unless(asks_for(*file, &folder::Role::contents), "contents",
           "replicas that differ, or never catch up");
    unless(file->members.has_value(), "members", "bugs in adding and removing nodes");
    unless(target.min_nodes > 0 || file->roles.size() > 1 || target.has_images, "min_nodes",
           "bugs that a majority masks, such as an answer before the sync");
    unless(target.survival.promises(kMinorityDown) || file->roles.size() > 1, "minority-down",
           target.survival.excludes(kMinorityDown)
               ? "in \"survives\", most scenarios; they are skipped without it"
               : "in \"survives\", it makes an outage invalid if a majority is up");
  }
  unless(!target.snapshot.line.empty(), "snapshot", "bugs in catching up from a snapshot");
  unless(std::ranges::any_of(target.settings, &Setting::drawn), "settings",
         "bugs in snapshots and compaction, if one with \"drawn\": true makes those frequent");
  unless(!file->faults.empty(), "faults", "bugs in what an operator does");
  const bool states_survival =
      !target.survival.promised.empty() || !target.survival.excluded.empty();
  unless(states_survival, "survives",
         "bugs after shutdowns, with wrong clocks, or in repairing damaged files");
  unless(!target.survival.promises(kKillNemesis) || !target.survival.excludes(kAvoidedLoss),
         "survives", "missing syncs, if it also lists \"power-failures\"");
  unless(file->keeps_clients || std::ranges::none_of(file->clients, is_program), "keep_clients",
         "more runs, since a client is not started again after each time-out");
  unless(!file->programs.empty() || !file->releases.empty() || !file->versions.empty() ||
             target.has_images,
         "releases", "bugs in upgrades, and in other releases than the installed one");
  return missing;
}

}  // namespace faultline::doctor
