#include "harness/cli/catalogue.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/models/models.hpp"
#include "checkers/transactions/levels.hpp"
#include "harness/core/disk_power.hpp"
#include "harness/core/point.hpp"
#include "harness/import/judgement/transaction_judgement.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/target_folders.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"

namespace faultline::cli {
namespace {

template <class Entries>
Section section(const char* title, const Entries& entries) {
  Section section{title, {}};
  for (const auto& entry : entries) {
    section.rows.push_back({std::string(entry.name), std::string(entry.doc), Json::object()});
  }
  return section;
}

void add_row(std::vector<Section>& sections, std::string_view title, std::string_view name,
             std::string_view doc) {
  const auto section = std::ranges::find(sections, title, &Section::title);
  section->rows.push_back({std::string(name), std::string(doc), Json::object()});
}

std::vector<TargetEntry> all_targets() {
  std::vector<TargetEntry> all = targets();
  for (TargetEntry& entry : targets_in_folders()) all.push_back(std::move(entry));
  return all;
}

// With what a client must be able to do, and the targets whose clients can.
Section workloads_section(const std::vector<TargetEntry>& targets) {
  Section section{"workloads", {}};
  for (const WorkloadEntry& entry : workloads()) {
    const auto made = entry.make(TestPlan());
    if (!made) continue;
    const Workload& workload = **made;
    std::vector<std::string_view> functions;
    for (const Symbol function : workload.functions()) functions.push_back(function.name());
    std::vector<std::string_view> able;
    std::vector<std::string_view> unpromised;
    for (const TargetEntry& target : targets) {
      if (!can_run(target, workload)) continue;
      able.push_back(target.name);
      const bool is_promised = promise_of(target, std::string(entry.name)) != kNoPromise;
      if (!is_promised) unpromised.push_back(target.name);
    }
    section.rows.push_back(
        {std::string(entry.name),
         fmt::format("{} ({}: {}). Targets: {}", entry.doc, workload.object(),
                     fmt::join(functions, ", "),
                     able.empty() ? "none" : fmt::format("{}", fmt::join(able, ", "))),
         {{"doc", entry.doc},
          {"object", workload.object()},
          {"functions", functions},
          {"targets", able},
          {"not_promised_by", unpromised}}});
  }
  const char* const doc =
      "random calls of the target's API; its reads must show the same at every node, under every "
      "leader and after a restart";
  std::vector<std::string_view> able;
  for (const TargetEntry& target : targets) {
    if (target.api) able.push_back(target.name);
  }
  section.rows.push_back(
      {kApiWorkload,
       fmt::format("{} (api: call, read). Targets: {}", doc, fmt::join(able, ", ")),
       {{"doc", doc},
        {"object", kApiWorkload},
        {"functions", Json::array({"call", "read"})},
        {"targets", able},
        {"not_promised_by", Json::array()}}});
  return section;
}

Section nemeses_section(const std::vector<TargetEntry>& targets) {
  Section all = section("nemeses", nemeses());
  for (const TargetEntry& target : targets) {
    for (const std::string& name : target.own_faults) {
      constexpr const char* kDoc = "a fault of its own; see its target.json";
      all.rows.push_back({name,
                          fmt::format("{}: {}", target.name, kDoc),
                          {{"target", target.name}, {"doc", kDoc}}});
    }
  }
  return all;
}

Section scenarios_section() {
  Section section{"scenarios", {}};
  for (const scenario::ShippedFile& file : scenario::shipped_files()) {
    if (!file.is_in_catalogue()) continue;
    section.rows.push_back({std::string(file.name),
                            require(scenario::read_scenario(file.text)).about,
                            {{"text", file.text}}});
  }
  return section;
}

// Returns the values of the step's field `fault`, if it takes one of a few words.
std::vector<std::string> faults_of(const scenario::VerbForm& verb) {
  if (verb.function == kFailDisk) return {kDiskFaults.begin() + 1, kDiskFaults.end()};
  if (verb.function == kStartCorruption) return {kDiskDamages.begin(), kDiskDamages.end()};
  if (verb.function == kDamageFile) return {kFileDamages.begin(), kFileDamages.end()};
  std::vector<std::string> names;
  if (verb.nemesis != kPointNemesis) return names;
  for (const PointFault fault : all_point_faults()) names.push_back(fault.name());
  return names;
}

Section steps_section() {
  Section section{"steps", {}};
  const auto add = [&section](std::string_view name, const scenario::VerbForm& verb) {
    const std::vector<std::string> fields = verb.field_names();
    const std::vector<std::string> faults = faults_of(verb);
    std::string doc =
        fields.empty() ? "no fields" : fmt::format("fields: {}", fmt::join(fields, ", "));
    if (!faults.empty()) doc += fmt::format("; faults: {}", fmt::join(faults, ", "));
    section.rows.push_back({std::string(name), doc, {{"fields", fields}, {"faults", faults}}});
  };
  for (const scenario::VerbForm& verb : scenario::verbs()) add(verb.name, verb);
  add("write", scenario::verb_of(
                   {scenario::Verb::write}));  // Every function of a workload has these fields.
  return section;
}

// Every option of every command, from the list that the parser goes by.
Section options_section(const Command& program) {
  Section section{"options", {}};
  const auto add = [&](const std::string& name, const Command& command) {
    for (const Option& option : command.options) {
      section.rows.push_back({fmt::format("{} {}", name, option.usage()),
                              option.full_doc(),
                              {{"command", name}, {"group", option.group}}});
    }
  };
  for (const Command& command : program.commands) {
    add(command.name, command);
    for (const Command& below : command.commands) add(command.name + " " + below.name, below);
  }
  return section;
}

}  // namespace

std::vector<Section> sections(const Command& program) {
  const std::vector<TargetEntry> targets = all_targets();
  std::vector<Section> all{
      section("targets", targets), section("environments", environments()),
      workloads_section(targets),  section("consistency", consistency_levels()),
      nemeses_section(targets),    section("models", all_models())};
  for (const transactions::Level& level : transactions::levels()) {
    add_row(all, "consistency", level.name, fmt::format("of transactions: {}", level.doc));
  }
  for (const TransactionModel& model : kTransactionModels) {
    add_row(all, "models", model.name, model.doc);
  }
  Section bugs{"bugs", {}};
  for (const TargetEntry& target : targets) {
    for (const Bug& bug : target.bugs) {
      bugs.rows.push_back({std::string(bug.name),
                           fmt::format("{}: {}. Breaks: {} ({}). Needs: {}", target.name, bug.doc,
                                       bug.rule, bug.source, bug.faults),
                           {{"target", target.name},
                            {"doc", bug.doc},
                            {"rule", bug.rule},
                            {"source", bug.source},
                            {"needs", bug.faults}}});
    }
  }
  all.push_back(std::move(bugs));
  Section settings{"settings", {}};
  for (const TargetEntry& target : targets) {
    for (const Setting& setting : target.settings) {
      settings.rows.push_back({fmt::format("{}={}", setting.name, fmt::join(setting.values, "|")),
                               fmt::format("{}: {}", target.name, setting.doc),
                               {{"target", target.name},
                                {"name", setting.name},
                                {"values", setting.values},
                                {"doc", setting.doc}}});
    }
  }
  all.push_back(std::move(settings));
  all.push_back(scenarios_section());
  all.push_back(steps_section());
  all.push_back(options_section(program));
  return all;
}

}  // namespace faultline::cli
