#include "harness/doctor/fault_trial.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "harness/core/own_fault_power.hpp"

namespace faultline::doctor {
namespace {

struct FaultTrial {
  Target& target;
  Environment& environment;
  OwnFaultPower& power;
  const OwnFault& fault;
  NodeId node = 0;  // It was struck last.

  Task<bool> choose_node() {
    node = fault.nodes.front();
    if (fault.on != OwnFault::On::leader) co_return true;
    const std::optional<Leader> leader = co_await target.leader(environment);
    for (const NodeId each : fault.nodes) {
      if (!leader || (leader->node != each && std::ranges::count(leader->others, each) == 0)) {
        continue;
      }
      node = each;
      co_return true;
    }
    co_return false;
  }

  Task<Result<void>> inject() {
    constexpr std::int64_t kFew = 10;
    const bool has_node = co_await choose_node();
    if (!has_node) co_return Error{"none of the nodes that it may target is a known leader"};
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    if (!has_built_in_nemesis(fault.name)) {
      done = co_await power.inject(fault.name, node);
    } else if (fault.name == kLagNemesis) {
      const std::unique_ptr<LogPower> log = target.log(environment);
      const std::int64_t written = co_await log->write(kFew, kClients);
      if (written == 0) done = Error{"its command failed on every node"};
    } else {
      const std::unique_ptr<MaintenancePower> upkeep = target.maintenance(environment);
      if (fault.name == "compaction") {
        done = co_await upkeep->compact(kFew);
      } else {
        done = co_await upkeep->defragment(node);
      }
    }
    co_return done;
  }

  Task<Result<void>> heal() { return power.heal(fault.name, node); }

  Task<Result<void>> repeat(Task<Result<void>> (FaultTrial::*action)(), Duration patience) {
    Clock& clock = environment.clock();
    const Time deadline = clock.now() + patience;
    // g++ 15.3 crashes on a co_await of a call through a pointer to a member.
    const auto attempt = [this, action] { return (this->*action)(); };
    Result<void> done = co_await attempt();
    while (!done && clock.now() < deadline) {
      co_await sleep_until(clock, clock.now() + kSecond);
      done = co_await attempt();
    }
    co_return done;
  }
};

local::Finding finding_of_fault(std::string name, const Result<void>& done, std::string success) {
  return {std::move(name), done.has_value(), done ? std::move(success) : done.error().message,
          "correct its command in 'faults'; faults.log has what it printed", true};
}

}  // namespace

Task<std::vector<local::Finding>> try_own_faults(Target& target, Environment& environment,
                                                 Duration patience) {
  std::vector<local::Finding> findings;
  OwnFaultPower* const power = target.own_faults(environment);
  if (power == nullptr) co_return findings;
  const std::vector<OwnFault> faults = power->faults();
  for (const OwnFault& fault : faults) {
    FaultTrial trial{target, environment, *power, fault};
    const bool is_built_in = has_built_in_nemesis(fault.name);
    const Result<void> injected = co_await trial.repeat(&FaultTrial::inject, patience);
    const std::string where = is_built_in ? "" : " on " + node_name(trial.node);
    findings.push_back(finding_of_fault("fault " + fault.name, injected, "injected" + where));
    if (!injected || !fault.lasts || is_built_in) continue;
    const Result<void> healed = co_await trial.repeat(&FaultTrial::heal, patience);
    findings.push_back(finding_of_fault("heal " + fault.name, healed, "healed" + where));
  }
  co_return findings;
}

}  // namespace faultline::doctor
