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
#include "harness/store/campaign_journal.hpp"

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

}  // namespace

SweptPrograms::SweptPrograms(const std::vector<TestPlan>& plans, fs::path folder)
    : folder_(std::move(folder)) {
  const Services services = services_of(plans);
  nlohmann::json list;
  for (const auto& [name, digest] : services.images) list["the image " + name] = "digest " + digest;
  for (const fs::path& source : services.sources) add_files(source, list);
  services_ = list.dump();
  if (std::error_code ignored; !exists(folder_ / kMachineFiles, ignored)) return;
  // A target may build its programs from their source.
  for (const TestPlan& plan : plans) installed_before(plan);
  const std::string changed = first_change_of_files(folder_, services_);
  if (changed.empty()) return;
  throw UsageError(
      fmt::format("{} since this sweep began; choose another --dir, or remove {} to go on anyway",
                  printable(changed), (folder_ / kMachineFiles).string()));
}

void SweptPrograms::add(std::string_view machine_files) const {
  add_machine_files(services_, folder_);
  add_machine_files(machine_files, folder_);
}

}  // namespace faultline::sweep
