#include "harness/planning/assembly.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/core/errors.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/core/validating.hpp"
#include "harness/messages/mapping.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/plan/requirement.hpp"
#include "harness/planning/survival_pool.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/planning/virtual_options.hpp"
#include "harness/planning/walk_plans.hpp"
#include "harness/registry/simulated_raft.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/run/own_ops/event_wait.hpp"
#include "harness/run/own_ops/handover.hpp"
#include "harness/run/own_ops/ready_wait.hpp"
#include "harness/scenario/random/random_run.hpp"
#include "harness/scenario/scripted_run.hpp"
#include "nemeses/compose.hpp"
#include "nemeses/membership.hpp"
#include "nemeses/own_fault.hpp"
#include "nemeses/point/point_nemesis.hpp"
#include "nemeses/settling.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

// The entry named `name`, or an error that lists those there are.
template <class Entry>
Result<const Entry*> find(const char* kind, const std::vector<Entry>& entries,
                          std::string_view name) {
  std::vector<std::string_view> names;
  for (const Entry& entry : entries) {
    if (entry.name == name) return &entry;
    names.push_back(entry.name);
  }
  return Error{
      fmt::format("there is no {} '{}'; there are: {}", kind, name, fmt::join(names, ", "))};
}

// Error: what the target's clients cannot do, and the workloads that they can.
Result<void> check_abilities(const TargetEntry& target, const Workload& workload,
                             const TestPlan& plan) {
  if (can_run(target, workload)) return {};
  std::vector<std::string_view> others;
  for (const OwnWorkload& own : target.own_workloads) others.push_back(own.name);
  for (const WorkloadEntry& entry : workloads()) {
    const auto other = entry.make(plan);
    if (other && can_run(target, **other)) others.push_back(entry.name);
  }
  const std::vector<Symbol> functions = workload.functions();
  const auto missing = std::ranges::find_if(functions, [&](Symbol function) {
    return !can(target.abilities, workload.object(), function);
  });
  const bool has_object = std::ranges::any_of(
      target.abilities, [&](const Ability& one) { return one.object == workload.object(); });
  return Error{fmt::format("--workload {}: {} has no {}; it can run: {}", plan.workload,
                           target.name, has_object ? missing->name() : workload.object(),
                           fmt::join(others, ", "))};
}

// Error: a limit that cannot be read, or one for a function that clients do not call.
Result<void> check_requirements(const TestPlan& plan, const Workload& workload) {
  std::vector<std::string_view> functions;
  for (const Symbol function : workload.functions()) functions.push_back(function.name());
  for (const std::string& text : plan.requirements) {
    const auto requirement = parse_requirement(text);
    if (!requirement) {
      return Error{fmt::format("--require {}: {}", printable(text), requirement.error().message)};
    }
    const std::string& function = requirement->function;
    if (function.empty() || std::ranges::find(functions, function) != functions.end()) continue;
    return Error{fmt::format("--require {}: clients of the workload {} call no {}; they call: {}",
                             printable(text), plan.workload, printable(function),
                             fmt::join(functions, ", "))};
  }
  return {};
}

Result<void> check_nodes(const TestPlan& plan, const EnvironmentEntry& environment,
                         const TargetEntry& target) {
  if (target.has_images && !runs_images(plan)) {
    return Error{fmt::format("{} runs in images: it needs --env virtual, not {}", plan.target,
                             plan.environment)};
  }
  return environment.check != nullptr ? environment.check(plan) : Result<void>();
}

// In the order of the registry: healing goes by it, and members can be healed only when everything
// else is. A target's own faults come just before those, as their commands need nodes that run.
std::vector<std::string> in_order(std::vector<std::string> names) {
  const auto position = [](std::string_view name) {
    return std::ranges::find(nemeses(), name, &NemesisEntry::name) - nemeses().begin();
  };
  std::ranges::stable_sort(names, {}, [&](const std::string& name) {
    const bool is_own = position(name) == std::ssize(nemeses());
    return is_own ? 2 * position("membership") - 1 : 2 * position(name);
  });
  return names;
}

// Makes one nemesis of all faults, and one of all upkeep.
std::vector<std::unique_ptr<Nemesis>> two_of(std::vector<std::unique_ptr<Nemesis>> faults,
                                             std::vector<std::unique_ptr<Nemesis>> upkeep) {
  std::vector<std::unique_ptr<Nemesis>> both;
  if (!faults.empty()) both.push_back(compose_nemeses(std::move(faults)));
  both.push_back(compose_nemeses(std::move(upkeep)));
  return both;
}

// The plan's workload: one that all targets share, or one of its target's own.
Result<std::unique_ptr<Workload>> make_workload(const TestPlan& plan) {
  const auto entry = find("workload", workloads(), plan.workload);
  if (entry) return (*entry)->make(plan);
  const auto target = find_target(plan.target);
  if (!target) return entry.error();
  const auto own = std::ranges::find(target->own_workloads, plan.workload, &OwnWorkload::name);
  if (own == target->own_workloads.end()) return entry.error();
  return own->make(plan);
}

OwnOps make_own_ops(const TestPlan& plan, const Parts& parts, Duration election,
                    const NemesisContext& context) {
  Environment& environment = *parts.environment;
  Target& target = *parts.target;
  OwnOps ops;
  // These waits only serve the faults that follow them.
  if (!parts.nemesis->functions().empty()) {
    add_ready_wait(ops, environment, target.readiness(environment));
    const Duration patience = plan.requires_waits ? plan.recovery_bound : 0;
    const WaitLimits limits{std::max(election, patience), 2 * plan.nemesis_interval,
                            context.is_slow};
    if (election > 0) add_event_waits(ops, environment, target, limits, context.event);
  }
  if (plan.compare) add_comparison(ops, environment, target, plan.recovery_bound);
  add_scenario_ops(ops, environment, target);
  // A real system may take its time, and what its nodes hold may be known without that.
  if (plan.all_lead)
    add_handover(ops, environment, target,
                 context.is_slow ? Handover::worth_a_try : Handover::required);
  return ops;
}

// Makes the nemesis of the parts, and the controller's own operations beside it.
Result<void> make_nemeses(const TestPlan& plan, Parts& parts, const TargetEntry& target) {
  std::vector<std::unique_ptr<Nemesis>> members;
  std::vector<std::unique_ptr<Nemesis>> upkeep;
  std::set<std::string> seen;
  NemesisContext context = nemesis_context(*parts.environment, *parts.target);
  context.is_slow = traits_of(plan.environment).runs_programs;
  context.time_limit = plan.time_limit;
  context.kills_gently = plan.kills_gently;
  context.preferred = plan.preferred;
  context.avoided = avoided_at_points(target.survival, plan);
  const std::vector<std::string> names = nemeses_in_use(target, plan);
  for (const std::string& name : in_order(names)) {
    if (!seen.insert(name).second) return Error{fmt::format("nemesis '{}' is named twice", name)};
    const auto entry = find("nemesis", nemeses(), name);
    if (!entry && std::ranges::count(target.own_faults, name) == 0) return entry.error();
    if (entry && (*entry)->make == nullptr) continue;
    if (context.victims().empty()) {
      return Error{fmt::format("{}: every role is exempt from faults; use --nemesis none", name)};
    }
    auto make = entry && !is_own_fault(target, name) ? (*entry)->make : nullptr;
    if (make == make_point && object_of(plan) == "members") {
      return Error{"point: lists of members can be judged only with the other nemeses"};
    }
    if (make == make_membership && std::ranges::count(names, "point") > 0) {
      make = make_membership_with_cuts;
    }
    auto member = make != nullptr ? make(context) : make_own_fault(context, name);
    if (!member) return member.error();
    (entry && is_upkeep(**entry) ? upkeep : members).push_back(validating(std::move(*member)));
  }
  // However many there are of these, faults have half of the turns.
  if (!upkeep.empty()) members = two_of(std::move(members), std::move(upkeep));
  parts.nemesis = settling(compose_nemeses(std::move(members)), *parts.environment);
  parts.own_ops = make_own_ops(plan, parts, target.election, context);
  if (!tests_api(plan)) return {};
  parts.api = target.make_api_driver(target, plan, parts);
  parts.own_ops.rows.push_back({kCompareAnswers,
                                std::bind_front(&ApiDriver::compare, parts.api.get()),
                                std::bind_front(&ApiDriver::objection, parts.api.get())});
  return {};
}

}  // namespace

Result<Parts> assemble(const TestPlan& plan) {
  name_nodes_as_in(plan);
  Parts parts;
  const auto environment = find("environment", environments(), plan.environment);
  if (!environment) return environment.error();
  const auto target = find_target(plan.target);
  if (!target) return Error{fmt::format("--target {}: {}", plan.target, target.error().message)};
  const auto level = check_consistency(plan);
  if (!level) return level.error();

  if (const auto fits = check_options_of_virtual_time(plan); !fits) return fits.error();
  if (plan.capture && !(*environment)->captures) {
    return Error{
        fmt::format("--capture: there are no packets in the environment {}", plan.environment)};
  }
  if (plan.serializable && !target->serializable && !tests_api(plan)) {
    return Error{fmt::format("--serializable: {} has no such reads", plan.target)};
  }
  if (const auto fits = check_upgrade_plan(plan, *target); !fits) return fits.error();
  if (const auto fits = check_nodes(plan, **environment, *target); !fits) return fits.error();
  parts.environment = validating((*environment)->make(plan_of_start(plan)));
  const bool launches = parts.environment->powers().launching != nullptr;
  if (target->program == nullptr && !launches) {
    return Error{fmt::format("{} is a real program: it needs --env local, not {}", plan.target,
                             plan.environment)};
  }
  const bool runs_installed = !has_own_programs(plan) && plan.versions.empty();
  const auto& check = runs_installed ? target->check : target->check_clients;
  if (check != nullptr) {
    const auto there = check();
    if (!there) return there.error();
  }
  auto made_workload = make_workload(plan);
  if (!made_workload) return made_workload.error();
  parts.workload = validating(std::move(*made_workload));
  const auto able = check_abilities(*target, *parts.workload, plan);
  if (!able) return able.error();
  const auto measurable = check_requirements(plan, *parts.workload);
  if (!measurable) return measurable.error();
  auto made_target = target->make(plan_of_start(plan));
  if (!made_target) return made_target.error();
  if (target->enclose != nullptr) {
    parts.environment = target->enclose(std::move(parts.environment), **made_target);
  }
  parts.needs_only_majority = target->survival.promises(kMinorityDown);
  parts.snapshot_line = target->snapshot.line;
  parts.make_director = [](const DirectorSetup& setup) {
    return !setup.plan.has_steps() ? scenario::make_random_run(setup)
                                   : scenario::make_scripted_run(setup);
  };
  parts.uses_tcp = launches && target->enclose == nullptr;
  parts.target = validating(std::move(*made_target));
  parts.walk_abilities = walk_abilities_of(*target, plan, *parts.environment, *parts.target);
  if (const auto made = make_nemeses(plan, parts, *target); !made) return made.error();
  return parts;
}

Result<void> reassemble(const TestPlan& plan, Parts& parts) {
  const auto target = find_target(plan.target);
  if (!target) return target.error();
  auto workload = make_workload(plan);
  if (!workload) return workload.error();
  parts.workload = validating(std::move(*workload));
  return make_nemeses(plan, parts, *target);
}

Result<std::unique_ptr<Checker>> checker_of(const TestPlan& plan) {
  auto made = make_workload(plan);
  if (auto checker = !made && plan.workload == kApiWorkload ? make_api_checker() : nullptr)
    return checker;
  if (!made) return made.error();
  return validating(std::move(*made))->checker();
}

}  // namespace faultline
