#include "harness/cli/plan_flags.hpp"

#include <utility>
#include <variant>

#include "harness/cli/command_line.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::cli {

void add_plan_options(PlanOptions& options, Command& command) {
  using enum PlanOption::Group;
  constexpr const char* kCluster = "Cluster, load and faults";
  constexpr std::pair<PlanOption::Group, const char*> kHeadings[] = {
      {usual, kMainOptions},
      {promises, "What must hold"},
      {upgrades, "Upgrades"},
      {containers, "Containers"},
      {machines, "Machines reached over SSH"},
      {cluster, kCluster},
      {experiments, kCluster},
      {output, kOutputOptions}};
  for (const auto& [group, heading] : kHeadings) {
    for (const PlanOption& option : plan_options()) {
      if (option.group != group || option.doc == nullptr) continue;
      const auto add = [&](auto* variable) {
        return &command.add_value(option.flag, *variable,
                                  option.value == nullptr ? "" : option.value, option.doc);
      };
      Option* const added = std::visit(add, options.variable(option.flag));
      added->group = heading;
      if (option.has(PlanOption::shows_default)) added->standard = default_text(option);
    }
    if (group == containers) add_images_option(command, heading);
  }
}

TestPlan plan_of(const std::string& arguments) {
  Command program{"faultline", ""};
  PlanOptions options;
  add_plan_options(options, program.add_command("test", ""));
  read_arguments(program, shell_words(arguments));
  return options.plan();
}

void add_images_option(Command& command, const char* group) {
  Option& option = command.add_value(
      "--images", image_archives(), "PATH",
      "take images from this archive of docker save, or OCI layout (virtual; may be repeated)");
  if (group != nullptr) option.group = group;
}

}  // namespace faultline::cli
