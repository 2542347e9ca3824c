#include "harness/cli/plan_flags.hpp"

#include <utility>

#include "harness/cli/command_line.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::cli {

void PlanFlags::add_to(Command& command) {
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
      {output, kOutputOptions},
      {retired, ""}};
  typed_.resize(spellings().size());
  for (const auto& [group, heading] : kHeadings) {
    for (std::size_t i = 0; i < typed_.size(); ++i) {
      const Spelling& spelling = spellings()[i];
      const PlanOption& option = *spelling.option;
      if (option.group != group) continue;
      Option& added = command.add_value(spelling.flag, typed_[i].text,
                                        option.is_switch() ? "" : option.value, spelling.doc);
      if (option.is_switch()) added.variable = &typed_[i].is_on;
      if (option.has(PlanOption::repeatable)) added.variable = &typed_[i].texts;
      added.group = spelling.is_in_help ? heading : "";
      if (option.has(PlanOption::shows_default)) added.standard = text_of(option, TestPlan());
    }
    if (group == containers) add_images_option(command, heading);
  }
}

Request PlanFlags::request(OptionSet ignored) const {
  Request request;
  for (std::size_t i = 0; i < typed_.size(); ++i) {
    auto [is_on, text, texts] = typed_[i];
    if (is_on || text) texts = {text.value_or("true")};
    if (!texts.empty() && !ignored[spellings()[i].option->row()])
      give(request, spellings()[i].flag, texts);
  }
  return request;
}

Request request_of(const std::string& arguments) {
  Command program{"faultline", ""};
  PlanFlags flags;
  flags.add_to(program.add_command("test", ""));
  read_arguments(program, shell_words(arguments));
  return flags.request();
}

TestPlan plan_of(const std::string& arguments) {
  return plan_for(for_single_run(request_of(arguments)));
}

void add_images_option(Command& command, const char* group) {
  Option& option = command.add_value(
      "--images", image_archives(), "PATH",
      "take images from this archive of docker save, or OCI layout (virtual; may be repeated)");
  if (group != nullptr) option.group = group;
}

}  // namespace faultline::cli
