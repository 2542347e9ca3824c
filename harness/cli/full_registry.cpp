#include "harness/cli/full_registry.hpp"

#include "harness/api/answer_check.hpp"
#include "harness/planning/command_plans.hpp"
#include "harness/planning/maelstrom_plans.hpp"
#include "harness/registry/built_in_targets.hpp"
#include "harness/registry/real_environments.hpp"
#include "harness/registry/simulated_raft.hpp"
#include "harness/registry/target_folders.hpp"
#include "harness/session/virtual_recording.hpp"

namespace faultline::cli {

namespace {

Result<TargetEntry> find_unlisted_target(const std::string& name) {
  if (name == kCommandTarget) return {boost::system::in_place_value, command_target()};
  if (name != kMaelstrom) return read_target_folder(name);
  return {boost::system::in_place_value, maelstrom_target()};
}

}  // namespace

Registry full_registry() {
  Registry registry{.targets = built_in_targets(),
                    .environments = {simulator()},
                    .read_folder = find_unlisted_target,
                    .folder_name = target_folder_name,
                    .make_api_checker = [] { return api::make_answer_check(); }};
  for (const EnvironmentEntry& environment : real_environments()) {
    registry.environments.push_back(environment);
  }
  registry.environments.push_back(virtual_environment());
  return registry;
}

}  // namespace faultline::cli
