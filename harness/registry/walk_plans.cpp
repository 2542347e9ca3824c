#include "harness/registry/walk_plans.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/election_time.hpp"
#include "harness/core/hold.hpp"
#include "harness/messages/mapping.hpp"
#include "harness/plan/dimensions.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/registry/scenario_plans.hpp"
#include "harness/scenario/random/walk.hpp"

namespace faultline {
namespace {

using scenario::WalkSetup;

// A wait for a snapshot would be in vain if a setting made snapshots rare.
bool may_snapshot_often(const TargetEntry& target, const TestPlan& plan) {
  const auto is_overridden = [&plan](const std::string& wanted) {
    const std::string name = wanted.substr(0, wanted.find('=') + 1);
    const auto is_other = [&](const std::string& one) {
      return one.starts_with(name) && one != wanted;
    };
    return std::ranges::any_of(plan.settings, is_other) ||
           std::ranges::count(plan.avoided, wanted) > 0;
  };
  return !target.snapshot.line.empty() && traits_of(plan.environment).emulates_kernel &&
         std::ranges::none_of(target.snapshot.settings, is_overridden);
}

// A held thread shows a race only if others have work, and a single node has few other bugs.
bool has_crowd(const TestPlan& plan, Rng rng) {
  return plan.nodes == 1 || std::ranges::count(plan.nemeses, kHoldNemesis) > 0 || rng.chance(1, 5);
}

}  // namespace

int walk_abilities_of(const TargetEntry& entry, const TestPlan& plan, Environment& environment,
                      Target& target) {
  using Change = MembershipPower::Change;
  const auto members = target.membership(environment);
  int abilities = WalkSetup::none;
  if (target.layout(plan.nodes).victims.size() > 1) abilities |= WalkSetup::peers;
  if (target.has_leader()) abilities |= WalkSetup::leader;
  if (members != nullptr && members->can(Change::lead)) abilities |= WalkSetup::hand_over;
  if (members != nullptr && members->can(Change::remove)) abilities |= WalkSetup::removal;
  if (has_readable_protocol(entry, plan) && plan.nodes > 1)
    abilities |= entry.protocol->protocol == Protocol::raft ? WalkSetup::raft : WalkSetup::paxos;
  return abilities;
}

Result<void> add_walk(const TargetEntry& target, const Pool& pool, Fields given, TestPlan& plan) {
  constexpr int kCrowdFactor = 4;
  if (plan.swarm) return Error{"--walk: it cannot be given with --swarm"};
  if (const int nodes = std::max(pool.nodes_with_clients, 1);
      given.contains("--concurrency") && plan.concurrency % nodes != 0) {
    return Error{fmt::format(
        "--walk: each node needs its clients, so --concurrency must be a multiple of {}", nodes)};
  }
  const Rng rng = stream_of(plan, kWalkName);
  WalkSetup setup{plan.nemeses, pool.walk_abilities | WalkSetup::clients,
                  election_time(traits_of(plan.environment).runs_programs, 0), plan.walk};
  // A system that may take long to recover mostly takes long to elect a leader, too.
  setup.election *= std::max<Duration>(1, plan.recovery_bound / TestPlan().recovery_bound);
  const bool is_crowded = has_crowd(plan, rng.split("crowd"));
  if (is_crowded) setup.abilities |= WalkSetup::crowd;
  const bool keeps_defaults = given.contains("--set") && plan.settings.empty();
  if (!keeps_defaults && may_snapshot_often(target, plan)) setup.abilities |= WalkSetup::snapshots;
  if (plan.is_in_virtual_time() && plan.power_failure != "none")
    setup.abilities |= WalkSetup::power;
  plan.scenario = to_yaml(draw_walk(setup, rng.split("steps")));
  plan.scenario_name = kWalkName;

  const bool draws_clients =
      !given.contains("--concurrency") && !given.contains("--threads-per-key");
  const bool draws_values = !given.contains("--values");
  given.insert({"--nemesis", "--power-failure"});
  if (const auto fits = fit_to_scenario(target, pool, plan, given); !fits) return fits.error();
  // A crowd contends for its keys, and with few values a compare-and-set often succeeds.
  if (is_crowded && draws_values) plan.values = TestPlan().values;
  // A node that is cut off takes at most one operation from each of its clients.
  if (!draws_clients || pool.needs_time || (!is_crowded && rng.split("clients").chance(1, 2)))
    return {};
  plan.concurrency *= kCrowdFactor;
  if (is_crowded) plan.threads_per_key *= kCrowdFactor;
  return {};
}

}  // namespace faultline
