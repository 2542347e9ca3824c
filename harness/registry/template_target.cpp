#include "harness/registry/template_target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/test_commands.hpp"
#include "harness/registry/service_stacks.hpp"

namespace faultline {

Result<folder::TargetDescription> describe_templates(const std::string& file,
                                                     std::span<const folder::KnownWorkload> known) {
  const Result<stack::Bundle> bundle = bundle_of_file(file);
  if (!bundle) return bundle.error();
  std::map<std::string, std::set<std::string>> templates;
  for (const auto& [service, commands] : bundle->commands) {
    for (const std::string& path : commands) {
      templates[path.substr(0, path.find('/'))].insert(path.substr(path.find('/') + 1));
    }
  }
  folder::TargetDescription target;
  target.about = "the test templates of " + file;
  target.compose = file;
  target.awaits_setup = true;
  target.roles.emplace_back();
  target.clients.emplace_back();
  const auto add_workload = [&](const std::string& name, const std::set<std::string>& commands) {
    const bool is_taken = std::ranges::any_of(known, [&name](const auto& workload) {
      return workload.name == name || workload.needs.object == name;
    });
    folder::StatedDescription stated{.name = is_taken ? "template-" + name : name,
                                     .commands = fmt::format("{}/{}", stack::kTemplates, name)};
    for (const std::string& command : commands)
      stated.table.operations.push_back({Symbol::of(command)});
    stated.table.operations.push_back({test_commands::kNodesReady});
    target.services.push_back({stated.name, 0, {stated.name, stated.table.functions()}});
    target.stated.push_back(std::move(stated));
  };
  const auto is_work = [](const std::string& command) {
    const auto role = test_commands::role_of(command);
    return test_commands::is_driver(role) || role == test_commands::Role::anytime;
  };
  // If no template has a driver, the services themselves must do the work.
  const auto lacks_work = [&](const auto& one) {
    return std::ranges::none_of(one.second, is_work);
  };
  if (!std::ranges::all_of(templates, lacks_work)) std::erase_if(templates, lacks_work);
  if (templates.empty()) templates["services"];
  for (const auto& [name, commands] : templates) add_workload(name, commands);
  return target;
}

}  // namespace faultline
