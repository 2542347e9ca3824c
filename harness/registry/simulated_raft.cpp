#include "harness/registry/simulated_raft.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/sim/sim_environment.hpp"
#include "harness/messages/mapping.hpp"
#include "targets/raft/bugs.hpp"
#include "targets/raft/raft_target.hpp"

namespace faultline {
namespace {

// A version of Raft is a value of its setting `version`.
TestPlan with_raft_version(TestPlan plan, const std::string& version) {
  plan.settings.push_back("version=" + version);
  return plan;
}

Result<std::vector<HostedVersion>> raft_versions(const TestPlan& plan) {
  std::vector<HostedVersion> versions;
  for (const std::string& name : plan.versions) {
    if (name != "1" && name != "2") {
      return Error{fmt::format("--versions {}: raft has the versions 1 and 2", printable(name))};
    }
    const TestPlan its = with_raft_version(plan, name);
    const auto config = raft::make_config(its.bugs, its.settings);
    if (!config) return config.error();
    versions.push_back({name, {raft::make_raft_nodes(*config), hosted_arguments("raft", its)}});
  }
  return versions;
}

Result<std::unique_ptr<Target>> make_raft(const TestPlan& given) {
  auto versions = raft_versions(given);
  if (!versions) return versions.error();
  const TestPlan plan = versions->empty() ? given : with_raft_version(given, given.versions[0]);
  const auto config = raft::make_config(plan.bugs, plan.settings);
  if (!config) return config.error();
  raft::RaftOptions options;
  options.config = *config;
  options.arguments = hosted_arguments("raft", plan);
  options.client.object = object_of(plan);
  options.client.stays = plan.pins_clients;
  options.versions = std::move(*versions);
  return make_raft_target(options);
}

Result<NodeFactory> raft_program(std::span<const std::string> bugs,
                                 std::span<const std::string> settings) {
  const auto config = raft::make_config(bugs, settings);
  if (!config) return config.error();
  return raft::make_raft_nodes(*config);
}

std::unique_ptr<Environment> make_sim(const TestPlan& plan) {
  const auto links = sim::LinkBehaviour::of_latency(plan.latency);
  auto environment = std::make_unique<sim::SimEnvironment>(
      plan.nodes, links, rng_for(plan, "environment"), plan.trace, plan.agreement);
  if (std::ranges::count(plan.nemeses, kPointNemesis) > 0) environment->count_points();
  if (std::ranges::count(plan.nemeses, kMessageNemesis) > 0) environment->filter_messages();
  if (const auto make_check = protocol_check_of(plan)) environment->check_protocol(make_check());
  return environment;
}

}  // namespace

std::vector<std::string> hosted_arguments(const char* program, const TestPlan& plan) {
  std::vector<std::string> arguments{program};
  for (const std::string& bug : plan.bugs) arguments.insert(arguments.end(), {"--bug", bug});
  for (const std::string& set : plan.settings) arguments.insert(arguments.end(), {"--set", set});
  return arguments;
}

std::string object_of(const TestPlan& plan) {
  const auto entry = std::ranges::find(workloads(), plan.workload, &WorkloadEntry::name);
  if (entry == workloads().end()) return "register";
  const auto workload = entry->make(plan);
  return workload ? std::string((*workload)->object()) : "register";
}

TargetEntry raft_target() {
  return {.name = "raft",
          .doc = "Raft after Ongaro's dissertation, built in: a key-value store with sessions",
          .bugs = bugs_of(raft::known_bugs()),
          .settings = raft::known_settings(),
          .make = make_raft,
          .program = raft_program,
          .asks_leader = true,
          .abilities = kv::client_abilities(),
          .versions = {"1", "2"},
          .prepare_versions = [](const TestPlan&) { return Result<std::string>(); },
          .snapshot = {"compacts its log", {"snapshot-every=20"}},
          .protocol = std::make_shared<messages::Mapping>()};
}

EnvironmentEntry simulator() {
  return {"sim", "deterministic simulation in virtual time: same seed, same history", make_sim};
}

}  // namespace faultline
