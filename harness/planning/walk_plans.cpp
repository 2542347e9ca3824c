#include "harness/planning/walk_plans.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/election_time.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/messages/mapping.hpp"
#include "harness/plan/draw.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/odds.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/scenario/random/walk.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace {

using scenario::WalkSetup;

// A wait for a snapshot would be in vain if a setting made snapshots rare.
bool may_snapshot_often(const TargetEntry& target, const TestPlan& plan) {
  const auto is_overridden = [&plan](const std::string& wanted) {
    const std::string choice = choice_among(plan.settings, wanted);
    return (!choice.empty() && choice != wanted) || std::ranges::count(plan.avoided, wanted) > 0;
  };
  return !target.snapshot.line.empty() && traits_of(plan.environment).emulates_kernel &&
         std::ranges::none_of(target.snapshot.settings, is_overridden);
}

// A held thread shows a race between requests only if there are several, and a single node has few
// other bugs. Without a crowd, a held thread meets the other faults, elections and catching up.
bool has_crowd(const TestPlan& plan) {
  const bool has_holds = std::ranges::count(plan.nemeses, kHoldNemesis) > 0;
  const Odds odds = has_holds ? odds::kCrowdWithHolds : odds::kCrowd;
  return plan.nodes == 1 || (has_holds && plan.nemeses.size() <= 2) ||
         odds.hit(stream_of(plan, kWalkName).split("crowd"));
}

bool may_destroy_data(const std::string& nemesis) {
  const auto kind = std::ranges::find(fault_kinds(), nemesis, &FaultKind::name);
  return kind == fault_kinds().end() || kind->has(FaultKind::damages_data) ||
         kind->strike.f == kStartCorruption;
}

WalkSetup setup_of_walk(const Request& request, const TargetEntry& target, const Pool& pool,
                        const TestPlan& plan) {
  WalkSetup setup{plan.nemeses, pool.walk_abilities | WalkSetup::clients,
                  election_time(traits_of(plan.environment).runs_programs, 0), plan.walk};
  // A system that may take long to recover mostly takes long to elect a leader, too.
  setup.election *= std::max<Duration>(1, plan.recovery_bound / TestPlan().recovery_bound);
  if (has_crowd(plan)) setup.abilities |= WalkSetup::crowd;
  // Faults that destroy data spare a majority of all nodes, which need not include the only voter.
  if (std::ranges::any_of(plan.nemeses, may_destroy_data)) setup.abilities &= ~WalkSetup::one_voter;
  if (pool.has_api) setup.abilities |= WalkSetup::api;
  const bool may_have_twin = pool.has_api && target.promises.contains(kApiWorkload) &&
                             traits_of(plan.environment).emulates_kernel &&
                             plan.versions.size() < 2;
  if (may_have_twin && odds::kTwin.hit(stream_of(plan, kWalkName).split(kTwinOccasion)))
    setup.abilities |= WalkSetup::twin;
  if (!request.keeps_settings() && may_snapshot_often(target, plan))
    setup.abilities |= WalkSetup::snapshots;
  if (plan.is_in_virtual_time() && plan.power_failure != "none")
    setup.abilities |= WalkSetup::power;
  constexpr int kSyscallsOfLongWalk = 75'000;  // These two would use up a smaller limit alone.
  if (!traits_of(plan.environment).emulates_kernel ||
      (plan.syscall_limit > 0 && plan.syscall_limit < kSyscallsOfLongWalk))
    return setup;
  setup.has_idle_minutes = odds::kIdleMinutes.hit(stream_of(plan, kWalkName).split("idle"));
  setup.has_many_keys = odds::kManyKeys.hit(stream_of(plan, kWalkName).split("many keys"));
  return setup;
}

// A node that is cut off takes at most one operation from each of its clients, so some walks have
// more clients. But each client of a log reads all of it in the end, and many would run out of
// time.
void add_clients(bool is_crowded, const Pool& pool, const Request& request, TestPlan& plan) {
  constexpr int kCrowdFactor = 4;
  // A crowd contends for its keys, and with few values a compare-and-set often succeeds.
  if (is_crowded && !request.has(&TestPlan::values)) plan.values = TestPlan().values;
  const bool are_fixed = request.has(&TestPlan::concurrency, &TestPlan::threads_per_key) ||
                         pool.needs_time || plan.workload == "log";
  if (are_fixed ||
      (!is_crowded && odds::kFewClients.hit(stream_of(plan, kWalkName).split("clients"))))
    return;
  plan.concurrency *= kCrowdFactor;
  if (is_crowded) plan.threads_per_key *= kCrowdFactor;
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
  // Some systems cannot grow again from a single voter.
  const bool may_shrink = members != nullptr && (plan.nodes > 2 || entry.min_nodes == 1);
  if (may_shrink && members->can(Change::remove)) abilities |= WalkSetup::removal;
  if ((abilities & WalkSetup::removal) != 0 && entry.min_nodes == 1)
    abilities |= WalkSetup::one_voter;
  if (may_shrink && members->can(Change::add_learner)) abilities |= WalkSetup::demotion;
  if (has_readable_protocol(entry, plan) && plan.nodes > 1)
    abilities |= entry.protocol->protocol == Protocol::raft ? WalkSetup::raft : WalkSetup::paxos;
  return abilities;
}

Result<void> add_walk(const Request& request, const TargetEntry& target, const Pool& pool,
                      TestPlan& plan) {
  if (plan.swarm) return Error{"--walk: it cannot be given with --swarm"};
  if (const int nodes = std::max(pool.nodes_with_clients, 1);
      request.has(&TestPlan::concurrency) && plan.concurrency % nodes != 0) {
    return Error{fmt::format(
        "--walk: each node needs its clients, so --concurrency must be a multiple of {}", nodes)};
  }
  plan.scenario = as_steps(draw_walk(setup_of_walk(request, target, pool, plan),
                                     stream_of(plan, kWalkName).split("steps")));
  plan.scenario_name = kWalkName;
  if (const auto fits = fit_to_scenario(request, target, pool, plan); !fits) return fits.error();
  add_clients(has_crowd(plan), pool, request, plan);
  return {};
}

std::vector<std::string> nemeses_in_use(const TargetEntry& target, const TestPlan& plan) {
  if (!plan.is_walk() || !plan.has_steps()) return plan.nemeses;
  Pool pool;
  for (const std::string& name : plan.nemeses) {
    const auto entry = std::ranges::find(nemeses(), name, &NemesisEntry::name);
    pool.nemeses.push_back({.name = name});
    pool.nemeses.back().is_upkeep = entry != nemeses().end() && is_upkeep(*entry);
  }
  std::vector<std::string> used = plan.nemeses;
  if (!scenario::steps_of(plan)) return used;
  const std::vector<std::string> needed = nemeses_of_steps(target, pool, plan);
  std::erase_if(used, [&](const auto& name) { return !std::ranges::count(needed, name); });
  return used;
}

}  // namespace faultline
