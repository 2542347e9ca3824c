// The registries: the lists of what a test can be made of. Adding a target, workload, nemesis or
// environment is its own file or folder and one entry in built_in_targets.cpp, registry.cpp,
// workload_registry.cpp or real_environments.cpp; models are listed in checkers/models.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/environments/linux/obstacle.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/pool.hpp"
#include "harness/run/controller.hpp"
#include "nemeses/context.hpp"
#include "targets/engine/ability.hpp"
#include "targets/engine/bug.hpp"
#include "targets/engine/promised_levels.hpp"
#include "targets/engine/setting.hpp"
#include "targets/engine/snapshot_sign.hpp"
#include "targets/engine/survival.hpp"

namespace faultline {

struct KnownBugs;  // targets/engine/known_bugs.hpp
namespace folder {
struct ApiDescription;  // targets/engine/api/api_description.hpp
}
namespace messages {
struct Mapping;  // harness/messages/mapping.hpp
}

// The beginning of the error for a name that no registry has.
inline constexpr std::string_view kNoSuchName = "there is none of that name";

// The user named something that does not exist, whatever it is combined with.
struct UnknownName : UsageError {
  using UsageError::UsageError;
};

// A workload that only one target has: its file states it.
struct OwnWorkload {
  std::string name;
  std::function<Result<std::unique_ptr<Workload>>(const TestPlan& plan)> make;
};

struct TargetEntry {
  std::string name;
  std::string doc;
  std::vector<Bug> bugs = {};
  std::span<const Setting> settings = {};  // of a folder: they live as long as the entry
  std::function<Result<std::unique_ptr<Target>>(const TestPlan& plan)> make;
  // The settings that bugs switch on, since they show only there. Null: none.
  std::vector<std::string> (*settings_of_bugs)(std::span<const std::string> bugs) = nullptr;
  bool serializable = false;  // it has reads that need not be linearizable
  // Makes the program that its nodes run, if that is ours, with the bugs of these names and these
  // settings.
  Result<NodeFactory> (*program)(std::span<const std::string> bugs,
                                 std::span<const std::string> settings) = nullptr;
  // Else of the program that must be installed: its version, or why not and what to do about it.
  std::function<local::Attempt<std::string>()> version = nullptr;
  std::vector<std::string> packages = {};  // Debian's, which have it
  // Is that program there? Cheap: it is asked before every run.
  std::function<local::Attempt<void>()> check = nullptr;
  // The same where nodes have their programs already: for what only clients need.
  std::function<local::Attempt<void>()> check_clients = nullptr;
  bool asks_leader = false;  // its clients look for one; others ask their own node
  std::vector<Ability> abilities = {{"register", {f::kRead, f::kWrite, f::kCas}}};
  // The workload of a plan that names none: what the target promises with the plan's bugs and
  // settings. Null: register.
  std::function<Result<std::string>(const TestPlan& plan)> workload = nullptr;
  std::vector<OwnWorkload> own_workloads = {};
  Duration election = 500 * kMillisecond;  // most take no longer; 0: no fault waits for one
  int nodes = 0;                           // by default; 0: as many as for others
  bool installs = false;                   // it brings its nodes what they run
  // Returns the environment with a network of the target's own in place of its own. Null: nodes
  // talk over that of the environment.
  std::unique_ptr<Environment> (*enclose)(std::unique_ptr<Environment> environment,
                                          Target& target) = nullptr;
  // Returns what the target itself finds in a run that is stored in that directory. Null: it looks
  // at none.
  std::vector<Report> (*check_run)(const TestPlan& plan, const History& history,
                                   const std::string& directory) = nullptr;
  // Returns the arguments of `faultline` that run a plan again. Null: those of `test` do.
  std::string (*arguments)(const TestPlan& plan) = nullptr;
  std::vector<std::string> versions = {};  // that it names itself, from the oldest on
  // Makes the plan's versions ready for a run, and returns what they say of themselves, or an empty
  // text. Null: the target has no versions.
  std::function<Result<std::string>(const TestPlan& plan)> prepare_versions = nullptr;
  // A node need not come back if one of these nemeses has hit it. A folder says that in its file.
  std::vector<std::string> may_stay_down_after = {};
  // The path of the target's folder, if it is one (target_folders.hpp).
  std::string folder = {};
  std::string file = {};
  std::string hides = {};  // another of its name, which comes with the program
  // The names of the faults that only this target has. --nemesis takes them.
  std::vector<std::string> own_faults = {};
  // Returns the default of --recovery-bound for the plan's settings. Null: the usual one.
  std::function<Duration(const TestPlan& plan)> recovery_bound = nullptr;
  // Downloads the programs that the target names into the cache. Null: it names none.
  std::function<Result<void>()> install_programs = nullptr;
  // Like `version`, for a target whose version may depend on the plan's settings.
  std::function<local::Attempt<std::string>(const TestPlan& plan)> version_for = nullptr;
  // Reads the list of the system's known bugs. Null: it has none.
  std::function<Result<KnownBugs>()> known_bugs = nullptr;
  bool has_images = false;   // Its nodes run only in images, and so only in virtual time.
  std::string compose = {};  // the Compose file of a plan that names none
  PromisedLevels promises = {};
  Survival survival = {};
  std::vector<std::string> workloads = {};  // The seed draws among these, mostly the first ones.
  int min_nodes = 0;  // The seed draws so many nodes or more. 0: `nodes`, or three or more.
  SnapshotSign snapshot = {};
  // Says which protocol its nodes speak, and how to read their messages. It is null if that is not
  // known.
  std::shared_ptr<const messages::Mapping> protocol = nullptr;
  bool has_one_key = false;            // See ClusterLayout.
  std::string usual_environment = {};  // It replaces `local` as the default of --env.
  // These are null unless the target describes its API; see api_targets.hpp.
  std::function<std::shared_ptr<const folder::ApiDescription>()> api = nullptr;
  std::unique_ptr<ApiDriver> (*make_api_driver)(const TargetEntry& target, const TestPlan& plan,
                                                const Parts& parts) = nullptr;
  std::vector<std::string> covered_paths = {};  // --coverage measures only these; see PathFilter.
};

// Returns the consistency level that the target promises for the workload, or kNoPromise.
std::string promise_of(const TargetEntry& target, const std::string& workload);
// Returns the level to which a plan is held if it names none.
std::string default_consistency(const TargetEntry& target, const std::string& workload);

// Can its clients carry out the workload?
bool can_run(const TargetEntry& target, const Workload& workload);

struct EnvironmentEntry {
  std::string_view name;
  std::string_view doc;
  std::unique_ptr<Environment> (*make)(const TestPlan& plan);
  bool captures = false;  // packets, if asked to
  // Returns how many nodes there are, or 0 if the plan may choose. Error: there are none, and why.
  Result<int> (*count)(const TestPlan& plan) = nullptr;
  // Where not this process runs the test but one that the environment makes: into the run's
  // directory, which has the plan, by `faultline record`. `look` is called now and then. Error: why
  // that failed.
  Result<void> (*record)(const TestPlan& plan, const std::string& directory,
                         const std::function<void()>& look) = nullptr;
  // Returns an error if the plan's nodes cannot be made.
  Result<void> (*check)(const TestPlan& plan) = nullptr;
  // Returns what test.json says about the services of a new run, or null.
  Result<nlohmann::ordered_json> (*describe)(const TestPlan& plan) = nullptr;
};

struct WorkloadEntry {
  std::string_view name;
  std::string_view doc;
  Result<std::unique_ptr<Workload>> (*make)(const TestPlan& plan);
  // So many clients must share a key for two of them to contend. It is more than two if the
  // workload reserves some for reading, and 0 if its operations share no data.
  int min_threads_per_key = 2;
};

// harness/core/faults/fault_kinds.cpp says what each one's ops are called, and what they can cause.
struct NemesisEntry {
  std::string_view name;
  std::string_view doc;
  Result<std::unique_ptr<Nemesis>> (*make)(const NemesisContext& context);
  int percent = 33;  // of the runs of a swarm that have it; more for what most bugs need
  // How often real programs have it by default, relative to the others; 0: only if it is asked for.
  int share = 0;
  // It is not drawn for a smaller cluster, where it could be made but would do nothing.
  int min_nodes = 1;
  // It changes the nodes' command lines, or what is done about their disks from the beginning. So a
  // run with it cannot share its start with a run without it.
  bool changes_start = false;
};

// The targets and environments of a program. The one that is built first has one of each; workloads
// and nemeses are the same in all programs.
struct Registry {
  std::vector<TargetEntry> targets;  // that are part of the program
  std::vector<EnvironmentEntry> environments;
  // Finds a target that is a folder, and tells how a plan names it (target_folders.hpp). Null: this
  // program knows no such targets.
  Result<TargetEntry> (*read_folder)(const std::string& name) = nullptr;
  std::string (*folder_name)(const std::string& given) = nullptr;
  // Makes the checker of the workload `api`, for a run whose target is no longer there.
  std::unique_ptr<Checker> (*make_api_checker)() = nullptr;
};

// The functions below are about this registry from then on. main() calls this once, before it does
// anything else.
void use_registry(Registry registry);

const std::vector<TargetEntry>& targets();    // that are part of the program
bool is_built_in(const std::string& target);  // by its name
// One of them, or a folder, by its path or name. It is cheap: a folder is read again only if its
// file has changed. Error: there is none, or what is wrong with it.
Result<TargetEntry> find_target(const std::string& name);
// The same for what was given to --target; throws UsageError.
TargetEntry given_target(const std::string& name);
// How a plan names a target: a path without the name of the file, and so that its last part is a
// name.
std::string target_name(const std::string& given);
const std::vector<EnvironmentEntry>& environments();
inline bool has_own_nodes(std::string_view environment) {
  return traits_of(environment).has_own_nodes;
}
// Returns whether the plan's nodes are hosts with images in virtual time (service_stacks.hpp).
bool runs_images(const TestPlan& plan);
// Returns whether their programs come from images, there or in containers.
inline bool has_own_programs(const TestPlan& plan) {
  return has_own_nodes(plan.environment) || runs_images(plan);
}
inline bool has_compose_file(const TestPlan& plan, const TargetEntry& target) {
  return !plan.compose.empty() || !target.compose.empty();
}
// The values of --images. They say where this machine has images, and so are no part of a plan.
std::vector<std::string>& image_archives();

const std::vector<WorkloadEntry>& workloads();
// Returns null if no workload has that name, or only one that a target states.
const WorkloadEntry* find_workload(std::string_view name);
// Returns whether the plan's workload sends the calls of its target's API.
bool tests_api(const TestPlan& plan);
// Returns whether the target states the plan's workload itself, so that no step can direct it.
bool has_stated_workload(const TestPlan& plan);
// Returns whether the nodes may hold data of their owners, as running containers and other machines
// do.
inline bool has_foreign_nodes(const TestPlan& plan) {
  return has_own_nodes(plan.environment) || !plan.machines.empty();
}
const std::vector<NemesisEntry>& nemeses();

// Returns what makes the check `protocol` for the plan, or null if the plan has none.
std::function<std::unique_ptr<ProtocolCheck>()> protocol_check_of(const TestPlan& plan);

// Calls the registry's function of that name. Returns null if it has none.
std::unique_ptr<Checker> make_api_checker();

}  // namespace faultline
