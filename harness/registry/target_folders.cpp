#include "harness/registry/target_folders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <mutex>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/registry/folder_programs.hpp"
#include "harness/registry/folder_versions.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/registry/stated_workloads.hpp"
#include "harness/registry/target_lookup.hpp"
#include "harness/registry/template_target.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/run/own_ops/event_wait.hpp"
#include "targets/engine/folder/folder_target.hpp"
#include "targets/engine/folder/known_bugs_file.hpp"
#include "targets/engine/folder/roles.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using folder::kTargetFile;
using folder::TargetDescription;

std::vector<folder::KnownWorkload> known_workloads() {
  std::vector<folder::KnownWorkload> known;
  for (const WorkloadEntry& entry : workloads()) {
    const auto made = entry.make(TestPlan());
    if (!made) continue;
    known.push_back({std::string(entry.name),
                     {std::string((*made)->object()), (*made)->functions()},
                     levels_of(entry.name)});
  }
  return known;
}

// A folder as it is needed to make targets of it. Shared by the functions of its entry, whose
// settings refer to the texts here.
struct Read {
  std::string name;  // of the folder
  fs::path path;     // the full one
  TargetDescription description;
  std::vector<Setting> settings;  // of the description
  std::optional<Error> lacks_start = {};  // It needs --compose or --containers then.

  DescribedFolder described() const { return {name, path, description, settings}; }
};
using ReadFolder = std::shared_ptr<const Read>;

Duration recovery_bound_of(const Read& read, const TestPlan& plan) {
  const auto settings = Settings::parse(read.name, read.settings, plan.settings);
  const Duration stated = settings ? read.description.timeouts.recovery.in(*settings) : 0;
  return stated > 0 ? stated : plan.recovery_bound;
}

Result<std::unique_ptr<Target>> make_target(const ReadFolder& read, const TestPlan& plan) {
  if (read->lacks_start && !has_own_programs(plan)) return *read->lacks_start;
  const auto settings = Settings::parse(read->name, read->settings, plan.settings);
  if (!settings) return settings.error();
  folder::FolderOptions options;
  options.description = read->description;
  options.names_commands = plan.compose.empty() && read->description.compose.empty();
  Result<void> fits = fit_to_services(plan, options.description);
  if (fits) fits = folder::check_size(options.description, plan.nodes);
  if (!fits) return fits.error();
  auto versions = versions_of(read->described(), plan);
  if (!versions) return versions.error();
  if (!versions->empty() && !versions->front().programs.empty()) {
    options.programs = versions->front().folder;
  } else {
    if (const auto there = check_installed(read->described()); !there) return Error(there.error());
    options.programs = read->described().programs();
  }
  options.versions = std::move(*versions);
  options.name = read->name;
  options.folder = read->path.string();
  options.cache = cache_of(read->path).string();
  options.settings = *settings;
  options.workload = plan.workload;
  options.seed = plan.seed;
  options.is_lean = plan.lean;
  options.has_first_strike = !plan.first_strike.empty();
  options.reads_protocol = plan.lean && plan.is_in_virtual_time() && read->description.protocol;
  options.starts_question_clients = plan.warm_start;
  options.clients_at_start = plan.clients_at_start(
      folder::layout_of(options.description, *settings, plan.nodes).nodes_with_clients);
  options.time_limit = plan.time_limit;
  for (const folder::KnownWorkload& workload : known_workloads()) {
    if (workload.name == plan.workload) options.needs = workload.needs;
  }
  for (const folder::StatedDescription& stated : read->description.stated) {
    if (stated.name == plan.workload) options.needs = {stated.name, stated.table.functions()};
  }
  options.tell = [](const std::string& what) { fmt::print(stderr, "{}\n", what); };
  if (client_for(options.description, options.workload, options.needs) == nullptr) {
    return Error{fmt::format("--workload {}: no client of {} supports all of its functions",
                             plan.workload, read->name)};
  }
  return make_folder_target(std::move(options));
}

std::vector<Ability> abilities_of(const TargetDescription& description) {
  std::vector<Ability> abilities;
  for (const folder::Service& service : description.services) {
    if (!service.is_on_request) abilities.push_back(service.ability);
  }
  return abilities;
}

// The file names a workload, or a kind of object.
Result<std::string> workload_of(const ReadFolder& read, const folder::Service& service) {
  const std::vector<folder::KnownWorkload> known = known_workloads();
  const auto& stated = read->description.stated;
  if (service.workload == kApiWorkload ||
      std::ranges::count(known, service.workload, &folder::KnownWorkload::name) > 0 ||
      std::ranges::count(stated, service.workload, &folder::StatedDescription::name) > 0) {
    return {boost::system::in_place_value, service.workload};
  }
  for (const folder::KnownWorkload& workload : known) {
    const bool fits = std::ranges::all_of(workload.needs.functions, [&](Symbol function) {
      return can(std::span(&service.ability, 1), workload.needs.object, function);
    });
    if (fits) return {boost::system::in_place_value, workload.name};
  }
  return Error{
      fmt::format("{}: its client supports too few functions for any workload", read->name)};
}

// The default workload is among them even if the target promises nothing for it.
std::vector<std::string> promised_workloads(const ReadFolder& read, const TargetEntry& entry) {
  std::vector<std::string> names;
  for (const folder::Service& service : read->description.services) {
    const Result<std::string> name = workload_of(read, service);
    if (!name || service.is_on_request || std::ranges::count(names, *name) > 0) continue;
    if (names.empty() || promise_of(entry, *name) != kNoPromise) names.push_back(*name);
  }
  return names;
}

TargetEntry entry_of(const ReadFolder& read) {
  const TargetDescription& description = read->description;
  TargetEntry entry;
  entry.name = read->name;
  entry.doc = description.about.empty() ? "a folder: " + read->path.string() : description.about;
  entry.settings = read->settings;
  entry.make = [read](const TestPlan& plan) { return make_target(read, plan); };
  const auto version_for = [read](const TestPlan& plan) {
    return ask_version(read->described(), plan, read->described().programs());
  };
  if (!description.version.empty()) {
    entry.version = [version_for] { return version_for(TestPlan()); };
    if (uses_placeholder(description.version, "set")) entry.version_for = version_for;
  } else if (!description.programs.empty() && !description.programs.front().version.empty()) {
    entry.version = [read] { return read->description.programs.front().version; };
  }
  if (!description.programs.empty()) {
    entry.install_programs = [read] { return install_programs(read->description.programs); };
  }
  for (const auto& version : description.versions) entry.versions.push_back(version.name);
  entry.prepare_versions = [read](const TestPlan& plan) {
    return prepare_versions_of(read->described(), plan);
  };
  entry.known_bugs = [read] { return folder::read_known_bugs(read->path); };
  entry.packages = description.packages;
  entry.has_images = description.has_images();
  entry.compose = description.compose;
  if (!entry.has_images) entry.check = [read] { return check_programs(read->described()); };
  if (read->lacks_start) {
    entry.check = [read] { return local::Attempt<void>(local::Obstacle(*read->lacks_start)); };
  }
  if (description.client_service.empty() && description.client_image.empty()) {
    entry.check_clients = [read] { return check_client_programs(read->described()); };
  }
  entry.abilities = abilities_of(description);
  entry.promises = description.promises;
  entry.survival = description.survival;
  entry.workload = [read](const TestPlan&) {
    return workload_of(read, read->description.services.front());
  };
  entry.workloads = promised_workloads(read, entry);
  entry.snapshot = description.snapshot;
  entry.covered_paths = description.covered_paths;
  entry.protocol = folder::mapping_of(description, read->path, cache_of(read->path));
  entry.min_nodes = description.min_nodes;
  entry.has_one_key = description.has_one_key;
  entry.usual_environment = description.usual_environment;
  entry.own_workloads =
      stated_workloads(description, [read](const folder::Command& command, const TestPlan& plan) {
        const DescribedFolder target = read->described();
        return with_version(target.programs(), target.words(command, plan, ""));
      });
  for (const folder::FaultDescription& fault : description.faults) {
    if (!has_built_in_nemesis(fault.name)) entry.own_faults.push_back(fault.name);
  }
  entry.election = kProgramElection;
  entry.nodes = description.nodes;
  entry.recovery_bound = [read](const TestPlan& plan) { return recovery_bound_of(*read, plan); };
  entry.installs = !description.install.empty();
  entry.folder = read->path.string();
  return description.api ? with_api(entry, [read] { return read->description.api; }) : entry;
}

Result<TargetEntry> read_templates(const std::string& file) {
  auto description = describe_templates(file, known_workloads());
  if (!description) return description.error();
  TargetEntry entry = entry_of(
      std::make_shared<Read>(Read{fs::path(file).filename(), {}, std::move(*description), {}}));
  entry.known_bugs = nullptr;
  return entry;
}

// Reads a description that is complete only with --compose or --containers. Returns nullopt if it
// has other mistakes.
std::optional<TargetDescription> read_without_start(const std::string& text, const fs::path& path) {
  auto description = folder::read_description(text, path, known_workloads(), true);
  const auto lacks_start = [](const folder::Role& role) { return role.start.empty(); };
  if (!description || std::ranges::none_of(description->roles, lacks_start)) return std::nullopt;
  return std::move(*description);
}

Result<TargetEntry> parse_folder(const fs::path& path, const fs::path& full, std::string name) {
  std::ostringstream text;
  text << std::ifstream(path / kTargetFile, std::ios::binary).rdbuf();
  auto description = folder::read_description(text.str(), full, known_workloads());
  const auto read = std::make_shared<Read>();
  if (!description) {
    const Error invalid{fmt::format("{} is invalid\n{}", (path / kTargetFile).string(),
                                    description.error().message)};
    const auto incomplete = read_without_start(text.str(), full);
    if (!incomplete) return invalid;
    description = *incomplete;
    read->lacks_start = invalid;
  }
  read->name = std::move(name);
  read->path = full;
  read->description = std::move(*description);
  for (const folder::Choice& choice : read->description.settings) {
    std::string_view about = choice.about;
    if (about.empty()) about = "see its target.json";
    read->settings.push_back({choice.name,
                              about,
                              {choice.values.begin(), choice.values.end()},
                              choice.drawn,
                              choice.range,
                              choice.in_scenarios});
  }
  TargetEntry entry = entry_of(read);
  entry.file = text.str();
  return entry;
}

// Reads a folder once, and again only if its file has changed or was invalid.
Result<TargetEntry> read_folder(const fs::path& path, const fs::path& name = {}) {
  // File times are coarse: a file that is newer than this may change again and keep its time.
  constexpr std::chrono::milliseconds kTick{20};
  using Stamp = std::pair<fs::file_time_type, std::uintmax_t>;
  static std::mutex mutex;
  static std::map<fs::path, std::pair<Stamp, TargetEntry>> known;

  const fs::path full = fs::absolute(path).lexically_normal();
  const fs::path file = path / kTargetFile;
  std::error_code ignored;
  const Stamp stamp{fs::last_write_time(file, ignored), fs::file_size(file, ignored)};
  const auto now = fs::file_time_type::clock::now();
  const bool is_new = stamp.first > now - kTick && stamp.first < now + kTick;
  const std::lock_guard lock(mutex);
  const auto found = known.find(full);
  if (found != known.end() && found->second.first == stamp) return found->second.second;
  Result<TargetEntry> entry = parse_folder(path, full, (name.empty() ? full : name).filename());
  if (entry && !is_new) known.insert_or_assign(full, std::pair(stamp, *entry));
  return entry;
}

}  // namespace

std::string target_folder_name(const std::string& given) {
  if (given.empty() || is_built_in(given)) return given;
  fs::path path(given);
  if (path.filename() == kTargetFile) path = path.has_parent_path() ? path.parent_path() : ".";
  if (!has_target_file(path)) return given;
  path = path.lexically_normal();
  if (path.filename().empty()) path = path.parent_path();  // it ended with a slash
  const bool has_name = !path.empty() && path.filename() != "." && path.filename() != "..";
  if (!has_name) return fs::weakly_canonical(path.empty() ? "." : path).string();
  // A name alone would mean another one, or none.
  const bool needs_path =
      is_built_in(path.string()) || (path != given && is_ambiguous_target(path));
  return needs_path ? "./" + path.string() : path.string();
}

fs::path supplied_folder(const std::string& name) {
  const fs::path path = supplied_targets() / name;
  return fs::path(name).is_relative() && has_target_file(path) ? path : fs::path();
}

Result<TargetEntry> read_target_folder(const std::string& name) {
  const std::optional<fs::path> stored = stored_target_folder(name);
  if (stored && has_target_file(*stored)) return read_folder(*stored, name);
  if (is_compose_file_name(name) && !has_target_file(name)) return read_templates(name);
  const std::string wanted = target_folder_name(name);
  if (is_ambiguous_target(wanted)) {
    return Error{
        fmt::format("the name is ambiguous: ./{0} and {1}; give the path of the one that you mean",
                    wanted, (fs::path(kOwnTargets) / wanted).string())};
  }
  const fs::path path = folder_named(wanted);
  std::error_code ignored;
  if (!path.empty()) {
    auto entry = read_folder(path);
    const fs::path other = supplied_folder(wanted);
    const bool hides = !other.empty() && !fs::equivalent(path, other, ignored);
    if (entry && hides) entry->hides = other.string();
    return entry;
  }
  if (fs::is_regular_file(name, ignored)) {
    return Error{
        fmt::format("it is a file; a target is a folder with a {}, which says how to "
                    "start a node: {} writes one",
                    kTargetFile, own_command("new-target NAME"))};
  }
  if (!name.empty() && fs::is_directory(name, ignored)) {
    return Error{fmt::format("there is no {} in it; {} writes a folder with one", kTargetFile,
                             own_command("new-target NAME"))};
  }
  std::vector<std::string> names;
  for (const TargetEntry& entry : targets()) names.push_back(entry.name);
  for (const TargetEntry& entry : targets_in_folders()) names.push_back(entry.name);
  const std::string meant = closest_name(name, names);
  return Error{fmt::format("{}{}; there are: {}; or give the path of a folder with a {}",
                           kNoSuchName, meant.empty() ? "" : fmt::format(" (is it {}?)", meant),
                           fmt::join(names, ", "), kTargetFile)};
}

Result<TargetDescription> description_of(const TargetEntry& target) {
  auto description = folder::read_description(target.file, target.folder, known_workloads());
  if (description) return description;
  return folder::read_description(target.file, target.folder, known_workloads(), true);
}

std::vector<TargetEntry> targets_in_folders() {
  std::vector<TargetEntry> entries;
  std::set<std::string> seen;
  for (const fs::path& shelf : {fs::path(kOwnTargets), supplied_targets()}) {
    std::error_code none;
    std::vector<fs::path> folders;
    for (const auto& found : fs::directory_iterator(shelf, none)) folders.push_back(found.path());
    std::ranges::sort(folders);
    for (const fs::path& path : folders) {
      if (!has_target_file(path) || !seen.insert(path.filename().string()).second) continue;
      auto entry = read_folder(path);
      if (!entry) {
        const std::string wrong = entry.error().message;
        TargetEntry broken;
        broken.name = path.filename().string();
        broken.doc = wrong.substr(0, wrong.find('\n'));
        broken.make = [wrong](const TestPlan&) { return Error{wrong}; };
        broken.abilities.clear();
        entry = std::move(broken);
      }
      entries.push_back(std::move(*entry));
    }
  }
  return entries;
}

}  // namespace faultline
