#include "harness/doctor/virtual_trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "checkers/protocols/protocols.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/doctor/target_trial.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/json/json_value.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/registry/target_access.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/session/installed_before.hpp"
#include "targets/engine/folder/protocol_description.hpp"

namespace faultline::doctor {
namespace {

// The controller in the virtual world leaves its findings in this file, beside the logs.
constexpr const char* kTrialFile = "/steps.json";
// Until then it adds a line to this one for each row.
constexpr const char* kRowsFile = "/rows.jsonl";

Json row_to_json(const local::Finding& row) {
  return {{"name", row.name},
          {"works", row.works},
          {"detail", row.detail},
          {"remedy", row.remedy},
          {"needed", row.needed}};
}

local::Finding row_from_json(const Json& row) {
  return {row.at("name"), row.at("works"), row.at("detail"), row.at("remedy"), row.at("needed")};
}

// Shows the whole lines after the first `offset` bytes, and moves that past them.
void show_new_rows(const std::string& file, std::streamoff& offset, const ShowRow& show) {
  std::ifstream rows(file);
  rows.seekg(offset);
  for (std::string line; std::getline(rows, line) && !rows.eof(); offset = rows.tellg())
    show(row_from_json(Json::parse(line)));
}

std::vector<local::Finding> failed_world(const std::string& why) {
  return {{"virtual world", false, why, "run doctor without --target", true}};
}

// Returns what "protocol": "raft" would mean in the target's folder.
messages::Mapping guessed_mapping(const TestPlan& plan) {
  folder::Problems ignored;
  const Json name = name_of(Protocol::raft);
  return folder::read_protocol(folder::Place(name, ignored), given_target(plan.target).folder)
      .mapping;
}

// The times are sampled, so a short trial says little.
void warn_of_costly_clients(const virtual_time::VirtualEnd& end) {
  constexpr Duration kMinTime = 500 * kMillisecond;
  if (end.busy_clients < std::max(end.busy_nodes, kMinTime)) return;
  fmt::print(
      stderr,
      "faultline: warning: the clients' programs took {:.1f} s, and the nodes only {:.1f} s. "
      "A search makes more runs with a client that starts faster, with \"keep_clients\", or "
      "with requests that target.json describes\n",
      to_seconds(end.busy_clients), to_seconds(end.busy_nodes));
}

}  // namespace

std::vector<local::Finding> try_in_virtual_time(const TestPlan& plan, const std::string& directory,
                                                const ShowRow& show) {
  (void)require<UsageError>(assemble(plan));
  std::error_code ignored;  // The virtual world reports a directory that is missing.
  std::filesystem::create_directories(directory, ignored);
  virtual_time::VirtualRun run{.nodes = plan.nodes,
                               .seed = plan.seed,
                               .latency = plan.latency,
                               .power_failure = virtual_time::PowerFailure::none,
                               .installed = installed_before(plan),
                               .directory = directory,
                               .arguments = {"trial", "--target=" + plan.target},
                               .folders = host_folders_of(plan),
                               .stack = require<UsageError>(store_services(plan, directory))};
  // A target that names no protocol may still speak Raft.
  const auto named = given_target(plan.target).protocol;
  const auto mapping = std::make_shared<messages::Mapping>(named ? *named : guessed_mapping(plan));
  mapping->is_on_trial = true;
  run.messages = {
      .are_read = plan.nodes > 1 && given_target(plan.target).program == nullptr,
      .mapping = mapping,
      .make_check = std::bind_front(make_protocol_check, mapping->protocol, plan.nodes)};
  for (const std::string& setting : plan.settings) run.arguments.push_back("--set=" + setting);
  std::streamoff shown = 0;
  const auto ended = run_in_virtual_time(run, [&] {
    show_new_rows(directory + kRowsFile, shown, show);
    return false;
  });
  if (!ended) return failed_world(ended.error().message);
  const Json told = Json::parse(std::ifstream(directory + kTrialFile), nullptr, false);
  if (told.is_discarded()) {
    return failed_world(
        fmt::format("the controller ended with {}: {}", ended->status, trimmed(ended->said)));
  }
  warn_of_costly_clients(*ended);
  std::vector<local::Finding> steps;
  for (const Json& step : told) {
    steps.push_back(row_from_json(step));
    // The API is tried last, when the nodes are known to work in spite of these refusals.
    if (steps.back().works || ended->refusals.empty() ||
        steps.back().name.starts_with(kApiWorkload))
      continue;
    steps.back().detail +=
        fmt::format("; virtual time does not support: {}", fmt::join(ended->refusals, ", "));
  }
  return steps;
}

void control_virtual_trial(const TestPlan& given) {
  const std::string directory = virtual_time::kRunDirectory;
  use_stored_services(given, directory);
  const TestPlan plan = trial_plan(given.target, given.settings, "virtual");
  Json steps = Json::array();
  const auto show = [&directory](const local::Finding& row) {
    std::ofstream(directory + kRowsFile, std::ios::app) << dump_line(row_to_json(row)) << '\n';
  };
  for (const local::Finding& step : try_target(plan, directory, show))
    steps.push_back(row_to_json(step));
  std::ofstream(directory + kTrialFile) << dump_line(steps) << '\n';
}

}  // namespace faultline::doctor
