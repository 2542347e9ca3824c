#include "harness/registry/built_in_targets.hpp"

#include <algorithm>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/registry/image_versions.hpp"
#include "harness/registry/simulated_raft.hpp"
#include "harness/run/own_ops/event_wait.hpp"
#include "targets/dynamo/bugs.hpp"
#include "targets/dynamo/dynamo_target.hpp"
#include "targets/engine/api/api_description.hpp"
#include "targets/engine/folder/known_bugs_file.hpp"
#include "targets/engine/folder/protocol_description.hpp"
#include "targets/etcd/etcd_target.hpp"
#include "targets/etcd/versions.hpp"
#include "targets/paxos/bugs.hpp"
#include "targets/paxos/paxos_target.hpp"

namespace faultline {
namespace {

Result<std::unique_ptr<Target>> make_paxos(const TestPlan& plan) {
  const auto config = paxos::make_config(plan.bugs, plan.settings);
  if (!config) return config.error();
  paxos::PaxosOptions options;
  options.config = *config;
  options.arguments = hosted_arguments("paxos", plan);
  options.client.object = object_of(plan);
  options.client.stays = plan.pins_clients;
  return make_paxos_target(options);
}

Result<NodeFactory> paxos_program(std::span<const std::string> bugs,
                                  std::span<const std::string> settings) {
  const auto config = paxos::make_config(bugs, settings);
  if (!config) return config.error();
  return paxos::make_paxos_nodes(*config);
}

Result<std::unique_ptr<Target>> make_dynamo(const TestPlan& plan) {
  const auto config = dynamo::make_config(plan.bugs, plan.settings);
  if (!config) return config.error();
  const auto enough = dynamo::check_nodes(*config, plan.nodes);
  if (!enough) return enough.error();
  dynamo::DynamoOptions options;
  options.config = *config;
  options.arguments = hosted_arguments("dynamo", plan);
  return make_dynamo_target(options);
}

Result<NodeFactory> dynamo_program(std::span<const std::string> bugs,
                                   std::span<const std::string> settings) {
  const auto config = dynamo::make_config(bugs, settings);
  if (!config) return config.error();
  return dynamo::make_dynamo_nodes(*config);
}

Result<std::string> dynamo_workload(const TestPlan& plan) {
  const auto config = dynamo::make_config(plan.bugs, plan.settings);
  if (!config) return config.error();
  std::string workload = "eventual";
  switch (dynamo::promised(*config)) {
    case dynamo::Level::linearizable: workload = "rw-register"; break;
    case dynamo::Level::regular: workload = "regular"; break;
    case dynamo::Level::no_lost_writes: workload = "no-lost-writes"; break;
    case dynamo::Level::eventual: break;
  }
  return {boost::system::in_place_value, std::move(workload)};
}

Result<std::unique_ptr<Target>> make_etcd(const TestPlan& plan) {
  etcd::EtcdOptions options;
  options.object = object_of(plan);
  options.client.serializable = plan.serializable;
  options.client.stays = plan.pins_clients;
  options.compacts = std::ranges::count(plan.nemeses, "compaction") > 0;
  options.snapshots = etcd::draw_snapshots(rng_for(plan, "etcd-snapshots"), options.compacts);
  options.store_clients = rng_for(plan, "etcd-store-clients");
  options.compacts_to_deletions = rng_for(plan, "etcd-compactions").chance(1, 2);
  // Most runs keep the whole history: a watch that must begin anew cannot see earlier mistakes.
  if (rng_for(plan, "etcd-history").chance(3, 4)) options.history = 0;
  const auto known = etcd::apply_settings(plan.settings, options);
  if (!known) return known.error();
  auto versions = has_own_programs(plan) ? etcd::find_etcd_images(plan.versions)
                                         : etcd::find_etcd_versions(plan.versions, false);
  if (!versions) return versions.error();
  options.versions = std::move(*versions);
  return make_etcd_target(options);
}

Result<std::string> prepare_etcd_images(const TestPlan& plan) {
  const auto versions = etcd::find_etcd_images(plan.versions);
  if (!versions) return versions.error();
  std::vector<std::string> images;
  for (const etcd::EtcdVersion& version : *versions) images.push_back(version.image);
  return prepare_images(plan, images);
}

Result<std::string> prepare_etcd_versions(const TestPlan& plan) {
  if (has_own_programs(plan)) return prepare_etcd_images(plan);
  const auto versions = etcd::find_etcd_versions(plan.versions, true);
  if (!versions) return versions.error();
  std::string numbers;
  for (const etcd::EtcdVersion& version : *versions) {
    numbers += (numbers.empty() ? "" : ", ") + version.number;
  }
  return {boost::system::in_place_value, std::move(numbers)};
}

std::shared_ptr<const folder::ApiDescription> api_of_etcd() {
  static const auto kDescription = folder::built_in_api(etcd::kApi);
  return kDescription;
}

}  // namespace

std::vector<TargetEntry> built_in_targets() {
  std::vector<TargetEntry> all{
      raft_target(),
      {.name = "paxos",
       .doc = "Multi-Paxos (Lamport; van Renesse and Altinbuken), built in: a key-value store with "
              "sessions",
       .bugs = bugs_of(paxos::known_bugs()),
       .settings = paxos::known_settings(),
       .make = make_paxos,
       .program = paxos_program,
       .asks_leader = true,
       .abilities = kv::client_abilities(),
       .snapshot = {"snapshot of", {"snapshot-every=20"}},
       .protocol = std::make_shared<messages::Mapping>(messages::Mapping{Protocol::paxos})},
      {.name = "dynamo",
       .doc = "a Dynamo-style store after DeCandia et al., built in: reads and writes, no leader",
       .bugs = bugs_of(dynamo::known_bugs()),
       .settings = dynamo::known_settings(),
       .make = make_dynamo,
       .settings_of_bugs = dynamo::settings_for,
       .program = dynamo_program,
       .abilities = {{"register", {f::kRead, f::kWrite}}},
       .workload = dynamo_workload},
      {.name = "etcd",
       .doc = "the installed etcd (Debian: etcd-server), through its v3 JSON gateway",
       .settings = etcd::known_settings(),
       .make = make_etcd,
       .serializable = true,
       .version = etcd::installed_version,
       .packages = {etcd::kEtcdPackage},
       .check = etcd::check_installed,
       .check_clients = [] { return local::Attempt<void>(); },
       .abilities = etcd::client_abilities(),
       .election = kProgramElection,
       .prepare_versions = prepare_etcd_versions,
       .may_stay_down_after = {"disk-corruption", kFileDamageNemesis, kWipeNemesis},
       .known_bugs = [] { return folder::parse_known_bugs(std::string(etcd::kKnownBugs)); },
       .survival = {.promised = {"stop", kMinorityDown, kPartialPartitions}},
       .workloads = {"register", "append", "watch", "store"},
       .min_nodes = 1,
       .snapshot = {"saved snapshot", {"snapshots=frequent"}},
       .protocol = std::make_shared<messages::Mapping>(folder::library_mapping("etcd-raft"))},
  };
  TargetEntry& etcd = *std::ranges::find(all, "etcd", &TargetEntry::name);
  etcd = with_api(etcd, api_of_etcd);
  etcd.promises[kApiWorkload] = TestPlan().consistency;
  etcd.covered_paths = {"etcd", "raft", "bolt", "!.pb.", "!/vendor/"};
  return all;
}

}  // namespace faultline
