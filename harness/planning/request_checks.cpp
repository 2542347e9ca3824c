#include "harness/planning/request_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/core/avoided.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/machine_options.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"

namespace faultline {
namespace {

// Refuses a name that is in no entry.
template <class Entries>
const auto& named(const char* flag, const std::string& name, const Entries& entries) {
  std::vector<std::string_view> names;
  for (const auto& entry : entries) {
    if (entry.name == name) return entry;
    names.push_back(entry.name);
  }
  throw UnknownName(fmt::format("{} {}: {}; there are: {}", flag,
                                name.empty() ? "''" : printable(name), kNoSuchName,
                                fmt::join(names, ", ")));
}

void check_bugs(const TestPlan& plan, const TargetEntry& target) {
  if (!plan.bugs.empty() && target.bugs.empty()) {
    throw UsageError(fmt::format("--bug: {} has no bugs that can be switched on", plan.target));
  }
  for (const std::string& name : plan.bugs) {
    const auto has_it = [&name](const TargetEntry& entry) {
      return std::ranges::find(entry.bugs, name, &Bug::name) != entry.bugs.end();
    };
    if (has_it(target)) continue;
    const auto other = std::ranges::find_if(targets(), has_it);
    if (other == targets().end()) named("--bug", name, target.bugs);  // throws
    throw UsageError(
        fmt::format("--bug {}: it is a bug of {}, not of {}", name, other->name, target.name));
  }
}

// A sweep has these faults besides those of the nemesis `point`.
constexpr std::array kAvoidedInSweeps{"point:kill-before", "point:cut", "point:stop", "point:hold"};

// Returns whether --avoid takes the name, whichever nemeses there are.
bool is_avoidable(const std::string& name, const TargetEntry& target) {
  const auto names_it = [&name](PointFault fault) { return avoided_name(fault.effect) == name; };
  const bool is_file = name.starts_with(kAvoidedFile) && name != kAvoidedFile;
  if (name.starts_with(kAvoidedWorkload)) {
    return std::ranges::count(target.workloads, name.substr(kAvoidedWorkload.size())) > 0;
  }
  if (is_about_api(name)) return target.api != nullptr;  // Its workload checks the name.
  if (name.starts_with(kAvoidedNodes)) {
    return name != kAvoidedNodes &&
           name.find_first_not_of("0123456789", kAvoidedNodes.size()) == std::string::npos;
  }
  const bool is_of_sweep = std::ranges::count(kAvoidedInSweeps, name) > 0;
  return name == kAvoidedLoss || is_file || is_of_sweep ||
         std::ranges::any_of(all_point_faults(), names_it) ||
         Settings::parse(target.name, target.settings, std::span(&name, 1)).has_value();
}

// Returns the environment of the request, whose target is settled.
std::string checked_environment(const Request& request, const TargetEntry& target) {
  TestPlan plan = request.values;
  const bool names_containers = request.has(&TestPlan::compose, &TestPlan::containers);
  const std::string for_ssh = first_machine_option(request);
  if (!request.has(&TestPlan::environment)) {
    plan.environment =
        !names_containers && !for_ssh.empty() ? "ssh" : default_environment(plan, target);
  }
  if (names_containers && !has_own_programs(plan)) {
    const bool has_file = !plan.compose.empty();
    throw UsageError(fmt::format("{}: this option is for --env containers{}, not {}",
                                 has_file ? "--compose" : "--containers",
                                 has_file ? " or virtual" : "", plan.environment));
  }
  if (!image_archives().empty() && !runs_images(plan)) {
    throw UsageError(
        "--images: this option needs --compose FILE --env virtual, or a target with images");
  }
  if (has_own_programs(plan) && (target.program != nullptr || target.enclose != nullptr)) {
    throw UsageError(
        fmt::format("--target {}: built-in targets do not run in containers; use --target etcd or "
                    "a target folder",
                    plan.target));
  }
  if (!for_ssh.empty() && !traits_of(plan.environment).is_remote) {
    throw UsageError(
        fmt::format("{}: this option is for --env ssh, not {}", for_ssh, plan.environment));
  }
  return plan.environment;
}

void check_versions(const Request& request, TestPlan plan) {
  const bool has_faults = request.has(&TestPlan::nemeses);
  if (has_faults && plan.versions.size() > 1 &&
      std::ranges::count(plan.nemeses, kUpgradeNemesis) == 0) {
    throw UsageError(fmt::format("--nemesis: without upgrade, no node would get version {}",
                                 printable(plan.versions.back())));
  }
  if (has_faults) require<UsageError>(check_random_upgrades(plan));
  // The faults that a seed draws depend on what the target can do, so its programs must be there.
  plan.data.clear();
  plan.keep_data = false;
  require<UsageError>(prepare_versions(plan));
}

// Nodes that are not machines can only have the names n1,n2,...
void count_named_nodes(Request& request) {
  const std::vector<std::string> names = std::exchange(request.values.machines, {});
  if (names.empty()) return;
  request.given &= ~option_set(&TestPlan::machines);
  request.set(&TestPlan::nodes, static_cast<int>(names.size()));
  for (NodeId node = 0; const std::string& name : names) {
    if (names.size() <= kMaxNodes && name == node_name(node++)) continue;
    refuse("--nodes", fmt::format("{}", fmt::join(names, ",")),
           fmt::format("a whole number from 1 to {}, or the names n1,n2,... in order", kMaxNodes));
  }
}

// Nodes that are there already are as many as they are.
void count_own_nodes(const TestPlan& plan, Request& request) {
  const auto environment =
      std::ranges::find(environments(), plan.environment, &EnvironmentEntry::name);
  if (environment == environments().end() || environment->count == nullptr) return;
  const int count = require<UsageError>(environment->count(plan));
  if (count == 0) return;
  if (request.get(&TestPlan::nodes).value_or(count) != count) {
    refuse("--nodes", std::to_string(request.values.nodes),
           fmt::format("{} (the number of containers), or leave it out", count));
  }
  request.set(&TestPlan::nodes, count);
}

}  // namespace

Request settled(Request request) {
  // In virtual time a Compose file is a target by itself, if its images have test templates.
  if (traits_of(request.values.environment).emulates_kernel && request.has(&TestPlan::compose))
    request = request.with_default(&TestPlan::target, request.values.compose);
  request.values.target = target_name(request.values.target);
  const TargetEntry target = given_target(request.values.target);
  const std::string environment = checked_environment(request, target);
  if (traits_of(environment).is_remote) {
    request.set(&TestPlan::environment, environment);
    choose_machines(request);
  } else {
    count_named_nodes(request);
  }
  TestPlan plan = request.values;
  plan.environment = environment;
  if (!request.has(&TestPlan::versions)) plan.versions = default_versions(plan, target);
  check_versions(request, plan);
  // The default workload of such a target depends on its bugs.
  if (!request.has(&TestPlan::workload) && target.workload != nullptr) check_bugs(plan, target);
  count_own_nodes(plan, request);
  return request;
}

TestPlan plan_for(const Request& request) {
  return require<UsageError>(complete_plan(settled(request)));
}

TestPlan plan_of_seed(const Request& request, std::uint64_t seed,
                      const std::vector<std::string>& avoided) {
  const Request whole = request.with(&TestPlan::seed, seed);
  return plan_for(avoided.empty() ? whole : whole.with_default(&TestPlan::avoided, avoided));
}

Request without_swarm(const Request& request) {
  return request.with_default(&TestPlan::swarm, false);
}

Request for_single_run(const Request& request) {
  if (request.has(&TestPlan::seed, &TestPlan::swarm)) return request;
  const TestPlan usual = plan_for(without_swarm(request));
  const bool is_needed = traits_of(usual.environment).runs_programs && usual != plan_for(request);
  return is_needed ? without_swarm(request) : request;
}

void refuse_idle_options(const Request& request, const TestPlan& plan) {
  for (const std::string& flag :
       flags_of(request, option_set(&TestPlan::power_failure, &TestPlan::latency))) {
    if (plan.is_in_virtual_time()) break;
    throw UsageError(fmt::format("{}: it works only in virtual time, not in {}; add --env virtual",
                                 flag, printable(plan.environment)));
  }
  if (plan.switches > 0 && request.has(&TestPlan::nemeses) &&
      std::ranges::count(plan.nemeses, kHoldNemesis) == 0)
    throw UsageError("--switches: it has no effect unless --nemesis includes hold");
}

void check_names(const TestPlan& plan) {
  const TargetEntry target = given_target(plan.target);
  named("--env", plan.environment, environments());
  std::vector<OwnWorkload> known_workloads = target.own_workloads;
  for (const WorkloadEntry& entry : workloads()) {
    known_workloads.push_back({std::string(entry.name), nullptr});
  }
  if (plan.workload == kApiWorkload &&
      std::ranges::count(known_workloads, kApiWorkload, &OwnWorkload::name) == 0)
    throw UsageError(
        fmt::format("--workload api: {} has no field 'api' that describes its calls", target.name));
  named("--workload", plan.workload, known_workloads);
  // Whether the workload can be held to a level that there is, `assemble` says.
  if (const auto known = check_isolation(plan.consistency); !known) {
    if (is_of_transactions(plan.workload)) throw UsageError(known.error().message);
    named("--consistency", plan.consistency, consistency_levels());
  }
  std::vector<NemesisEntry> known_nemeses = nemeses();
  for (const std::string& name : target.own_faults) known_nemeses.push_back({name, "", nullptr});
  for (const std::string& name : plan.nemeses) named("--nemesis", name, known_nemeses);
  for (const std::string& name : plan.avoided) {
    if (is_avoidable(name, target) ||
        std::ranges::count(known_nemeses, name, &NemesisEntry::name) > 0)
      continue;
    refuse("--avoid", name,
           "a nemesis, a choice of a setting, lost-writes, file:NAME, workload:NAME, call:NAME, "
           "argument:NAME, nodes:N, or a fault such as point:eio");
  }
  check_bugs(plan, target);
}

}  // namespace faultline
