#include "harness/search/engine/ingredients.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <vector>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/report/content/run_points.hpp"

namespace faultline {
namespace {

constexpr int kWeightOfEarlyFault = 2;
constexpr int kWeightOfSetting = 5;

struct InjectedFault {
  Time time = 0;
  std::set<std::string> nodes;  // It is empty if the fault names none.
  std::vector<std::string> names;
};

// Returns the faults in the order of their times. Lost writes belong to the fault before them.
std::vector<InjectedFault> injected_faults_in(const TestPlan& plan, const History& history) {
  std::vector<InjectedFault> faults;
  for (const FaultPeriod& period : fault_periods(history)) {
    if (period.kind == nullptr || !period.completion) continue;
    const Op& done = history[*period.completion];
    if (const std::optional<Strike> strike = Strike::of(done)) {
      faults.push_back({period.from, {strike->node}, {avoided_name(strike->fault.effect)}});
      std::string file = avoided_file_of(strike->point);
      if (!file.empty()) faults.back().names.push_back(std::move(file));
    } else if (period.kind->name != kPointNemesis) {
      faults.push_back({period.from, nodes_in(done.value), {std::string(period.kind->name)}});
    }
  }
  if (!traits_of(plan.environment).emulates_kernel) return faults;
  for (const Op& op : history) {
    if (op.type == OpType::invoke || !LostWritesMark::of(op)) continue;
    const auto later = std::ranges::upper_bound(faults, op.time, {}, &InjectedFault::time);
    if (later != faults.begin()) std::prev(later)->names.emplace_back(kAvoidedLoss);
  }
  return faults;
}

void add_suspects(const std::vector<InjectedFault>& faults, Time onset,
                  const std::vector<std::string>& nodes, Ingredients& ingredients) {
  int weight = kWeightOfLastFault;
  for (auto fault = faults.rbegin(); fault != faults.rend(); ++fault) {
    if (fault->time > onset) continue;
    const auto is_hit = [&fault](const std::string& node) { return fault->nodes.contains(node); };
    const bool counts = nodes.empty() || std::ranges::any_of(nodes, is_hit);
    for (const std::string& name : fault->names) {
      ingredients[name] = std::max({ingredients[name], counts ? weight : 0, kWeightOfEarlyFault});
    }
    if (counts) weight /= 2;
  }
}

// Any write that has reached the system is a suspect, even a refused one. It weighs more than the
// workload, so that one broken call does not keep a search from all the others. If a finding
// names a write, as one that got no answer, then the other calls weigh little.
void add_calls(const History& history, const Report& report, Ingredients& ingredients) {
  std::set<std::string> calls;
  for (const Op& op : history) {
    if (op.f != kApiCall || op.type == OpType::invoke) continue;
    if (op.type == OpType::fail && op.error != kRefusedCall) continue;
    const Value::List parts = op.value.items();
    if (!parts.empty() && parts.front().is_text()) calls.emplace(parts.front().text());
  }
  const auto is_named = [&](const std::string& call) {
    return std::ranges::count(report.findings, call, &Finding::identity) > 0;
  };
  const bool names_one = std::ranges::any_of(calls, is_named);
  for (const std::string& call : calls)
    ingredients[avoided_call(call)] =
        names_one && !is_named(call) ? kWeightOfEarlyFault : kWeightOfLastFault;
}

}  // namespace

Ingredients ingredients_of(const TestPlan& plan, const History& history, const Report& report) {
  Ingredients ingredients;
  for (const std::string& setting : plan.settings) ingredients[setting] = kWeightOfSetting;
  if (traits_of(plan.environment).emulates_kernel) {
    ingredients[avoided_workload(plan.workload)] = kWeightOfSetting;
    // Small clusters have failures of their own, which larger ones mask. A large one may have some,
    // too, such as a split vote among four nodes.
    if (plan.nodes != 3)
      ingredients[avoided_nodes(plan.nodes)] =
          plan.nodes < 3 ? kWeightOfLastFault : kWeightOfSetting;
  }
  if (plan.workload == kApiWorkload) add_calls(history, report, ingredients);
  const std::vector<InjectedFault> faults = injected_faults_in(plan, history);
  if (report.findings.empty()) add_suspects(faults, kNever, {}, ingredients);
  for (const Finding& finding : report.findings) {
    add_suspects(faults, onset_of(finding, history), finding.nodes, ingredients);
  }
  return ingredients;
}

bool insists_on(const TestPlan& plan, const std::string& ingredient) {
  if (ingredient == kAvoidedLoss) return plan.power_failure != "none";
  if (ingredient == avoided_workload(plan.workload) || ingredient == avoided_nodes(plan.nodes)) {
    return true;
  }
  return std::ranges::count(plan.nemeses, ingredient) +
             std::ranges::count(plan.settings, ingredient) >
         0;
}

}  // namespace faultline
