#include "harness/registry/registry.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <set>

#include "checkers/protocols/protocols.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/messages/mapping.hpp"
#include "harness/registry/template_target.hpp"

namespace faultline {
namespace {

// Returns the registry that use_registry() was given.
Registry& in_use() {
  static Registry registry;
  return registry;
}

}  // namespace

bool can_run(const TargetEntry& target, const Workload& workload) {
  return std::ranges::all_of(workload.functions(), [&](Symbol function) {
    return can(target.abilities, workload.object(), function);
  });
}

std::string promise_of(const TargetEntry& target, const std::string& workload) {
  auto found = target.promises.find(workload);
  if (found == target.promises.end()) found = target.promises.find(kOtherWorkloads);
  return found == target.promises.end() ? TestPlan().consistency : found->second;
}

std::string default_consistency(const TargetEntry& target, const std::string& workload) {
  const std::string level = promise_of(target, workload);
  return level == kNoPromise ? TestPlan().consistency : level;
}

void use_registry(Registry registry) {
  in_use() = std::move(registry);
}

const std::vector<TargetEntry>& targets() {
  assert(!in_use().targets.empty());  // else use_registry() was not called
  return in_use().targets;
}

const std::vector<EnvironmentEntry>& environments() {
  return in_use().environments;
}

Result<TargetEntry> find_target(const std::string& name) {
  const auto built_in = std::ranges::find(targets(), name, &TargetEntry::name);
  if (built_in != targets().end()) return *built_in;
  if (in_use().read_folder != nullptr) return in_use().read_folder(name);
  return Error{"it is not part of the program that is built first"};
}

std::string target_name(const std::string& given) {
  return in_use().folder_name == nullptr ? given : in_use().folder_name(given);
}

bool tests_api(const TestPlan& plan) {
  if (plan.workload != kApiWorkload) return false;
  const auto target = find_target(plan.target);
  return target && target->api != nullptr;
}

bool has_stated_workload(const TestPlan& plan) {
  return find_workload(plan.workload) == nullptr && !tests_api(plan);
}

bool is_built_in(const std::string& target) {
  return std::ranges::find(targets(), target, &TargetEntry::name) != targets().end();
}

TargetEntry given_target(const std::string& name) {
  static std::set<std::string> told;  // once is enough
  auto target = find_target(name);
  if (target && !target->hides.empty() && told.insert(name).second) {
    fmt::print(stderr, "note: --target {} is {}; the bundled target of the same name is {}\n",
               printable(name), target->folder, target->hides);
  }
  if (target) return std::move(*target);
  if (is_compose_file_name(name)) throw UsageError(target.error().message);
  throw UnknownName(fmt::format("--target {}: {}", name.empty() ? "''" : printable(name),
                                target.error().message));
}

bool runs_images(const TestPlan& plan) {
  if (!traits_of(plan.environment).emulates_kernel) return false;
  if (!plan.compose.empty()) return true;
  const auto target = find_target(plan.target);
  return target && target->has_images;
}

std::vector<std::string>& image_archives() {
  static std::vector<std::string> paths;
  return paths;
}

std::function<std::unique_ptr<ProtocolCheck>()> protocol_check_of(const TestPlan& plan) {
  if (!plan.protocol) return nullptr;
  const auto target = find_target(plan.target);
  if (!target || !target->protocol) return nullptr;
  return std::bind_front(make_protocol_check, target->protocol->protocol, plan.nodes);
}

std::unique_ptr<Checker> make_api_checker() {
  return in_use().make_api_checker != nullptr ? in_use().make_api_checker() : nullptr;
}

}  // namespace faultline
