#include "harness/doctor/virtual_trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>
#include <system_error>

#include "harness/core/errors.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/doctor/target_trial.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/json/json_value.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/registry/target_access.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/session/installed_before.hpp"

namespace faultline::doctor {
namespace {

// The controller in the virtual world leaves its findings in this file, beside the logs.
constexpr const char* kTrialFile = "/steps.json";

std::vector<local::Finding> failed_world(const std::string& why) {
  return {{"virtual world", false, why, "run doctor without --target", true}};
}

}  // namespace

std::vector<local::Finding> try_in_virtual_time(const TestPlan& plan,
                                                const std::string& directory) {
  (void)require<UsageError>(assemble(plan));
  std::error_code ignored;  // The virtual world reports a directory that is missing.
  std::filesystem::create_directories(directory, ignored);
  virtual_time::VirtualRun run{.nodes = plan.nodes,
                               .seed = plan.seed,
                               .latency = plan.latency,
                               .installed = installed_before(plan),
                               .directory = directory,
                               .arguments = {"trial", "--target=" + plan.target},
                               .folders = host_folders_of(plan),
                               .stack = require<UsageError>(store_services(plan, directory))};
  for (const std::string& setting : plan.settings) run.arguments.push_back("--set=" + setting);
  const auto ended = run_in_virtual_time(run, [] { return false; });
  if (!ended) return failed_world(ended.error().message);
  const Json told = Json::parse(std::ifstream(directory + kTrialFile), nullptr, false);
  if (told.is_discarded()) {
    return failed_world(
        fmt::format("the controller ended with {}: {}", ended->status, trimmed(ended->said)));
  }
  std::vector<local::Finding> steps;
  for (const Json& step : told) {
    steps.push_back({step.at("name"), step.at("works"), step.at("detail"), step.at("remedy"),
                     step.at("needed")});
    if (steps.back().works || ended->refusals.empty()) continue;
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
  for (const local::Finding& step : try_target(plan, directory)) {
    steps.push_back({{"name", step.name},
                     {"works", step.works},
                     {"detail", step.detail},
                     {"remedy", step.remedy},
                     {"needed", step.needed}});
  }
  std::ofstream(directory + kTrialFile) << dump_line(steps) << '\n';
}

}  // namespace faultline::doctor
