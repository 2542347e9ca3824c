#include "harness/registry/template_target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/test_commands.hpp"
#include "harness/core/tools/utf8.hpp"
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
  for (const auto& [name, commands] : templates) {
    const bool is_taken = std::ranges::any_of(known, [&name = name](const auto& workload) {
      return workload.name == name || workload.needs.object == name;
    });
    folder::StatedDescription stated{.name = is_taken ? "template-" + name : name,
                                     .commands = fmt::format("{}/{}", stack::kTemplates, name)};
    bool has_work = false;
    for (const std::string& command : commands) {
      const auto role = test_commands::role_of(command);
      has_work = has_work || test_commands::is_driver(role) || role == test_commands::Role::anytime;
      stated.table.operations.push_back({Symbol::of(command)});
    }
    if (!has_work) continue;
    stated.table.operations.push_back({test_commands::kNodesReady});
    target.services.push_back({stated.name, 0, {stated.name, stated.table.functions()}});
    target.stated.push_back(std::move(stated));
  }
  if (!target.services.empty()) return target;
  return Error{fmt::format(
      "no image of {} has a test template with a driver in {}; say with --target how clients "
      "talk to the services",
      printable(file), stack::kTemplates)};
}

}  // namespace faultline
