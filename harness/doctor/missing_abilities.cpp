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
        {field, reaches + (more == 0 ? "" : " (up to " + counted(more, "more scenario") + ")")});
  };
  const auto has_term = [](const folder::Role& role) { return !role.leader.number.empty(); };
  const auto is_program = [](const auto& client) { return !client.program.empty(); };
  const bool has_leader = asks_for(*file, &folder::Role::leader);
  if (target.nodes != 1) {
    unless(has_leader || file->protocol, "leader",
           "how to ask who leads, if any node does; finds bugs in elections and failovers");
    unless(!has_leader || std::ranges::any_of(file->roles, has_term), "leader.term",
           "how to ask for a node's term; finds a node that forgets it");
    unless(file->protocol.has_value(), "protocol",
           "raft or paxos; finds broken rules that no client sees");
    unless(asks_for(*file, &folder::Role::contents), "contents",
           "how to read a node's own copy; finds replicas that differ, or never catch up");
    unless(file->members.has_value(), "members",
           "how to add and remove nodes; finds bugs in such changes");
    unless(target.min_nodes > 0 || file->roles.size() > 1 || target.has_images, "min_nodes",
           "1, if one node works alone; finds bugs that its peers would repair");
    unless(target.survival.promises(kMinorityDown) || file->roles.size() > 1, "minority-down",
           target.survival.excludes(kMinorityDown)
               ? "add this to the list \"survives\"; most scenarios are skipped without it"
               : "add this to \"survives\", the list of tolerated faults; finds outages while a "
                 "majority is up");
  }
  unless(!target.snapshot.line.empty(), "snapshot",
         "what a node logs when it takes a snapshot; finds bugs in catching up");
  unless(std::ranges::any_of(target.settings, &Setting::drawn), "settings",
         "options that tests may vary, such as small limits; finds bugs in rarely run code");
  unless(!file->faults.empty(), "faults",
         "admin commands to run during tests, such as a compaction; finds bugs in those");
  const bool states_survival =
      !target.survival.promised.empty() || !target.survival.excluded.empty();
  unless(states_survival, "survives",
         "further faults that it must survive, such as shutdowns or wrong clocks");
  unless(!target.survival.promises(kKillNemesis) || !target.survival.excludes(kAvoidedLoss),
         "survives", "add \"power-failures\"; finds missing syncs");
  unless(file->keeps_clients || std::ranges::none_of(file->clients, is_program), "keep_clients",
         "true, if a client can go on after a time-out; makes runs faster");
  unless(!file->programs.empty() || !file->releases.empty() || !file->versions.empty() ||
             target.has_images,
         "releases", "how to install other releases; finds bugs in upgrades");
  return missing;
}

}  // namespace faultline::doctor
