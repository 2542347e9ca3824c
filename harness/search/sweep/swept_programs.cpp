#include "harness/search/sweep/swept_programs.hpp"

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/session/installed_before.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/campaign_journal.hpp"
#include "harness/store/source.hpp"

namespace faultline::sweep {
namespace {

namespace fs = std::filesystem;

struct Services {
  std::map<std::string, std::string> images;  // These are the digests, by name.
  std::set<fs::path> sources;                 // These files and folders describe or are bound.
};

Services services_of(const std::vector<TestPlan>& plans) {
  Services services;
  for (const TestPlan& plan : plans) {
    const auto stack = stack_of(plan);
    if (!stack || !*stack) continue;  // The run says what is wrong.
    const stack::Bundle& bundle = (*stack)->bundle;
    for (const auto& [name, image] : bundle.images) services.images[name] = image.digest;
    const TargetEntry target = require<UsageError>(find_target(plan.target));
    const std::string& compose = plan.compose.empty() ? target.compose : plan.compose;
    if (!compose.empty()) services.sources.insert(compose);
    if (!target.folder.empty()) services.sources.insert(fs::path(target.folder) / "target.json");
    for (const compose_spec::Service& service : bundle.project.services) {
      for (const compose_spec::Mount& mount : service.mounts) {
        if (mount.kind == compose_spec::Mount::Kind::bind) services.sources.insert(mount.source);
      }
    }
  }
  return services;
}

// A service may bind the folder in which a search stores its results, so those are left out.
void add_files(const fs::path& path, nlohmann::json& list) {
  std::error_code failed;
  if (fs::is_regular_file(path, failed)) {
    const std::string name = fs::absolute(path, failed).lexically_normal();
    if (printable(name) == name) list[name] = nullptr;
    return;
  }
  if (exists(path / kCampaignFile, failed)) return;
  for (fs::directory_iterator entry(path, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    if (std::error_code ignored; !entry->is_symlink(ignored)) add_files(entry->path(), list);
  }
}

// A run in real time does not tell which files it has used.
void add_version(const TestPlan& plan, nlohmann::json& list) {
  if (plan.is_in_virtual_time() || !plan.versions.empty() || has_own_programs(plan)) return;
  const TargetEntry target = require<UsageError>(find_target(plan.target));
  if (!target.version) return;
  installed_before(plan);
  const auto version = target.version_for ? target.version_for(plan) : target.version();
  if (version) list[printable("the version of " + target.name)] = printable("version " + *version);
}

}  // namespace

SweptPrograms::SweptPrograms(std::vector<TestPlan> plans, fs::path folder)
    : plans_(std::move(plans)), folder_(std::move(folder)) {
  const Services services = services_of(plans_);
  nlohmann::json list;
  for (const auto& [name, digest] : services.images) list["the image " + name] = "digest " + digest;
  for (const fs::path& source : services.sources) add_files(source, list);
  for (const TestPlan& plan : plans_) add_version(plan, list);
  services_ = list.dump();
  const std::string changed = first_change_since(folder_);
  if (changed.empty()) return;
  throw UsageError(
      fmt::format("{} since this search began; choose another folder, or remove {} to go on anyway",
                  printable(changed), (folder_ / kMachineFiles).string()));
}

std::string SweptPrograms::first_change_since(const fs::path& folder) const {
  if (std::error_code ignored; !exists(folder / kMachineFiles, ignored)) return "";
  // A target may build its programs from their source.
  for (const TestPlan& plan : plans_) installed_before(plan);
  return first_change_of_files(folder, services_);
}

void SweptPrograms::add(std::string_view machine_files) const {
  if (machine_files.empty() && services_ == "null") return;  // The simulator uses no programs.
  std::error_code ignored;  // If the folder cannot be made, the next lines report that.
  fs::create_directories(folder_, ignored);
  add_machine_files(services_, folder_);
  add_machine_files(machine_files, folder_);
}

void SweptPrograms::export_list(const fs::path& to) const {
  if (const auto list = Source::open(folder_ / kMachineFiles))
    require(replace_file(to / kMachineFiles, list->text()));
}

void SweptPrograms::import_list(const fs::path& from) const {
  if (const std::string changed = first_change_since(from); !changed.empty()) {
    throw UsageError(fmt::format(
        "{} since another shard played the scenario in {}; all shards need the same programs",
        printable(changed), from.string()));
  }
  if (const auto list = Source::open(from / kMachineFiles)) add(list->text());
}

}  // namespace faultline::sweep
