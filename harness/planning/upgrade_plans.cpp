#include "harness/planning/upgrade_plans.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

#include "checkers/transactions/levels.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"

namespace faultline {
namespace {

// In these workloads every operation names its keys, and a read changes nothing. So a later run can
// use other keys, and read the old ones again.
constexpr std::array<std::string_view, 7> kWorkloadsWithData{
    "register", "rw-register", "regular", "set", "counter", "append", "wr"};

// A real system that has finished an upgrade among its members may refuse a node that was removed
// meanwhile.
bool excludes_membership(const TestPlan& plan) {
  if (plan.versions.size() < 2) return false;
  const auto built_in = std::ranges::find(targets(), plan.target, &TargetEntry::name);
  return built_in == targets().end() || built_in->program == nullptr;
}

Result<void> check_plan_versions(const TargetEntry& target) {
  if (target.prepare_versions == nullptr) {
    return Error{fmt::format("--versions: {} has only one version", target.name)};
  }
  return {};
}

Result<void> check_plan_data(const TestPlan& plan, const TargetEntry& target) {
  const char* const flag = plan.data.empty() ? "--keep-data" : "--data";
  if (target.program != nullptr) {
    return Error{
        fmt::format("{}: this option is for real systems, and {} is built in", flag, target.name)};
  }
  if (runs_images(plan))
    return Error{fmt::format("{}: the volumes of images cannot be kept", flag)};
  if (has_own_nodes(plan.environment)) {
    return Error{fmt::format("{}: containers keep their data themselves", flag)};
  }
  if (std::ranges::count(kWorkloadsWithData, plan.workload) == 0) {
    return Error{fmt::format("{}: a later run cannot check the data of the workload {}; use: {}",
                             flag, plan.workload, fmt::join(kWorkloadsWithData, ", "))};
  }
  if (!forbids_stale_reads(plan)) {
    return Error{fmt::format(
        "{}: --consistency {} allows stale reads, so a later run could not tell that data are lost",
        flag, plan.consistency)};
  }
  if (plan.keep_data && std::ranges::count(plan.nemeses, "membership") > 0) {
    return Error{
        "--keep-data: a later run could not start nodes that were added during this one; leave out "
        "the nemesis membership"};
  }
  return {};
}

}  // namespace

bool forbids_stale_reads(const TestPlan& plan) {
  if (is_of_transactions(plan.workload)) {
    // A stale read makes a cycle of one anti-dependency and the order in real time.
    const transactions::Level* const level = transactions::find_level(plan.consistency);
    return level != nullptr &&
           level->forbids_anomaly(transactions::Fault::g_single, transactions::Extent::realtime);
  }
  const auto& levels = consistency_levels();
  const auto level = std::ranges::find(levels, plan.consistency, &ConsistencyLevel::name);
  return level != levels.end() && level->sees_ended_writes;
}

Result<void> check_upgrade_plan(const TestPlan& plan, const TargetEntry& target) {
  Result<void> fits;
  if (!plan.versions.empty()) fits = check_plan_versions(target);
  if (fits && (plan.keep_data || !plan.data.empty())) fits = check_plan_data(plan, target);
  return fits;
}

Result<void> check_random_upgrades(const TestPlan& plan) {
  if (plan.has_steps() || !excludes_membership(plan) ||
      std::ranges::count(plan.nemeses, "membership") == 0)
    return {};
  return Error{
      "--versions: the members of a real system are not changed at random during an upgrade; leave "
      "out the nemesis membership, or write a scenario"};
}

std::vector<std::string> default_versions(const TestPlan& plan, const TargetEntry& target) {
  const bool has_such_bug = std::ranges::any_of(target.bugs, [&](const Bug& bug) {
    return bug.faults == kUpgradeNemesis && std::ranges::count(plan.bugs, bug.name) > 0;
  });
  const bool upgrades = has_such_bug || std::ranges::count(plan.nemeses, kUpgradeNemesis) > 0;
  return upgrades ? target.versions : std::vector<std::string>();
}

Result<std::string> prepare_versions(const TestPlan& plan) {
  if (plan.versions.empty()) return {};
  const auto target = find_target(plan.target);
  if (!target) return target.error();
  const Result<void> fits = check_upgrade_plan(plan, *target);
  if (!fits) return fits.error();
  static std::map<std::string, std::string> prepared;
  std::string key = arguments(
      Request::of(plan, option_set(&TestPlan::target, &TestPlan::environment, &TestPlan::compose,
                                   &TestPlan::containers, &TestPlan::versions)));
  if (target->version_for) key += fmt::format(" {}", fmt::join(plan.settings, " "));
  if (!prepared.contains(key)) {
    Result<std::string> said = target->prepare_versions(plan);
    if (!said) return said;
    prepared[key] = *said;
  }
  return {boost::system::in_place_value, prepared[key]};
}

bool may_be_drawn(const NemesisEntry& nemesis, const TestPlan& plan) {
  if (nemesis.name == "membership") return !plan.keep_data && !excludes_membership(plan);
  return nemesis.name != kUpgradeNemesis;  // a plan with two versions always has it
}

}  // namespace faultline
