#include "harness/search/campaign/plans/swept_scenarios.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <span>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/draw.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/campaign/plans/scenario_order.hpp"
#include "harness/search/campaign/plans/setting_pairs.hpp"
#include "harness/search/engine/ingredients.hpp"

namespace faultline {
namespace {

using scenario::Verb;

// A scenario that waits for a snapshot keeps the settings that make one come.
Request with_row(const Request& request, const std::string& name, SettingChoices row) {
  if (row.empty()) return request;
  const std::vector<std::string> needed = plan_of_options(name, without_swarm(request)).settings;
  for (std::string& choice : row) {
    if (std::string its = choice_among(needed, choice); !its.empty()) choice = std::move(its);
  }
  return request.with_defaults(Request().with(&TestPlan::settings, row));
}

// Moves the wanted choices to the front of their settings.
std::vector<SettingChoices> beginning_with(const std::vector<std::string>& wanted,
                                           std::vector<SettingChoices> settings) {
  for (SettingChoices& choices : settings) {
    std::ranges::stable_partition(
        choices, [&](const std::string& choice) { return std::ranges::contains(wanted, choice); });
  }
  return settings;
}

bool has_step(const TestPlan& plan, Verb::Known verb) {
  return std::ranges::any_of(all_steps(scenario::steps_of(plan)->steps),
                             [verb](const auto* step) { return step->verb == verb; });
}

// The first start is swept with the first scenario, which must show what a kill has left. So it
// restarts all nodes right after its first step.
bool suits_first_start(const TestPlan& plan) {
  const std::vector<scenario::Step>& steps = scenario::steps_of(plan)->steps;
  return steps.size() > 1 && steps[1].verb == Verb::restart && mentions(steps[1], "all");
}

TestPlan survey_of(const std::string& name, const Request& typed) {
  return sweep::unrolled(
      open_scenario(name, without_swarm(typed).with(&TestPlan::survey, true)).test.plan);
}

Request in_virtual_time(const Request& typed, TestPlan plan) {
  if (!plan.is_in_virtual_time() && typed.has(&TestPlan::environment))
    throw UsageError("--env: a sweep needs runs that repeat exactly, so take virtual or sim");
  if (!plan.is_in_virtual_time()) plan.environment = "virtual";
  check_names(plan);
  plan.versions.resize(std::min<std::size_t>(plan.versions.size(), 1));
  if (!pool_for(plan).has_points) {
    plan.nemeses = {kPointNemesis};
    require<UsageError>(assemble(plan));  // This mostly names the cause.
    throw UsageError("the nodes of this target have no points, so it cannot be swept");
  }
  return typed.with_default(&TestPlan::environment, plan.environment);
}

class SweptCatalogue {
 public:
  explicit SweptCatalogue(const Request& typed)
      : request_(in_virtual_time(typed, plan_for(without_swarm(typed)))),
        usual_(plan_for(without_swarm(request_))) {}

  // The cluster, the API, its twin and a single node each find bugs that the others do not, so they
  // take turns. On a single node no peer can repair the damage. All have the default settings
  // first, but frequent snapshots, since a short run would otherwise never save or send one. The
  // other settings follow. The effect of an operator's action depends on the data, so the
  // scenarios with such actions are also played with the other main workloads. Those have the last
  // choice of each setting, which mostly makes rare work frequent, such as snapshots.
  sweep::Scenarios scenarios() && {
    constexpr std::size_t kMaxWorkloads = 4;
    const TargetEntry target = require<UsageError>(find_target(usual_.target));
    const std::vector<SettingChoices> settings = open_settings();
    const std::vector<SettingChoices> rows =
        rows_with_all_pairs(beginning_with(target.snapshot.settings, settings));
    const Family whole = family_of(request_, "");
    std::vector<Family> families;
    for (const Part part : {Part::cluster, Part::api, Part::twin}) {
      std::erase_if(families.emplace_back(whole).members,
                    [part](const Member& member) { return member.part != part; });
    }
    const bool may_be_alone = target.min_nodes == 1 && usual_.nodes > 1 &&
                              !request_.has(&TestPlan::nodes, &TestPlan::machines) &&
                              !avoids(avoided_nodes(1));
    if (may_be_alone)
      families.push_back(family_of(request_.with(&TestPlan::nodes, 1), " on one node"));
    std::vector<Plans> first;
    std::vector<Plans> later;
    first.reserve(families.size());
    for (const Family& family : families) first.push_back(plans_of(family, rows.front()));
    for (std::size_t i = 0; i < families.size(); ++i)
      later.push_back(with_other_rows(families[i], first[i], std::span(rows).subspan(1)));
    SettingChoices last;
    for (const SettingChoices& choices : settings) last.push_back(choices.back());
    const Family& smallest = families.back();
    for (std::size_t i = 1; i < std::min(target.workloads.size(), kMaxWorkloads); ++i) {
      if (!draws_workload(request_, usual_, target)) break;
      const std::string& workload = target.workloads[i];
      // The API has scenarios of its own, and a load of its calls would cost as much as all those.
      if (workload == kApiWorkload || avoids(avoided_workload(workload))) continue;
      later.push_back(plans_of(family_of(smallest.request.with(&TestPlan::workload, workload),
                                         smallest.suffix + " with " + workload, true),
                               last));
    }
    result_.plans = in_equal_shares(std::move(first));
    Plans repeats = in_equal_shares(std::move(later));
    result_.repeats = repeats.size();
    std::ranges::move(repeats, std::back_inserter(result_.plans));
    return std::move(result_);
  }

 private:
  using Plans = std::vector<TestPlan>;
  enum class Part : std::uint8_t { cluster, api, twin };
  struct Member {
    std::string name;
    Part part = Part::cluster;
    bool is_crowd = false;  // Clients work at their full rate, and there is no fault.
  };
  // These scenarios are played with the same options, the cheapest first.
  struct Family {
    Request request;
    std::string suffix;  // of their names
    std::vector<Member> members = {};
  };

  bool avoids(const std::string& name) const {
    return std::ranges::count(usual_.avoided, name) > 0;
  }

  std::string why_avoided(const TestPlan& plan) const {
    for (const std::string& name : usual_.avoided) {
      if (insists_on(plan, name)) return "it needs what --avoid names: " + name;
    }
    return "";
  }

  // Returns the choices of each drawn setting that the user has neither given nor ruled out.
  std::vector<SettingChoices> open_settings() const {
    if (!traits_of(usual_.environment).emulates_kernel || request_.keeps_settings()) return {};
    std::vector<SettingChoices> all = pool_for(usual_).settings;
    for (SettingChoices& choices : all) {
      std::erase_if(choices, [&](const std::string& choice) {
        return !choice_among(request_.values.settings, choice).empty() || avoids(choice);
      });
    }
    std::erase(all, SettingChoices());
    return all;
  }

  Family family_of(const Request& request, const std::string& suffix,
                   bool needs_maintenance = false) {
    std::multimap<double, Member> by_cost;
    for (NamedTest& test : catalogue_tests(request, true)) {
      const TestPlan& plan = test.test.plan;
      if (test.why_skipped.empty()) test.why_skipped = why_avoided(plan);
      if (!test.why_skipped.empty() && suffix.empty())
        result_.skipped[test.name] = test.why_skipped;
      if (!test.why_skipped.empty() || (needs_maintenance && !has_step(plan, Verb::maintain)))
        continue;
      const bool is_crowd = !test.is_of_api && plan.nemeses.front() == "none";
      const Part part = scenario::has_twin(plan) ? Part::twin
                        : test.is_of_api         ? Part::api
                                                 : Part::cluster;
      by_cost.emplace(suits_first_start(plan) ? 0 : estimated_cost(plan),
                      Member{test.name, part, is_crowd});
    }
    Family family{request, suffix};
    for (const auto& [cost, member] : by_cost) family.members.push_back(member);
    return family;
  }

  Plans plans_of(const Family& family, const SettingChoices& row) {
    Plans plans;
    for (const auto& [name, part, is_crowd] : family.members) {
      if (!is_crowd) {
        plans.push_back(survey(name, with_row(family.request, name, row), family.suffix));
      } else if (family.suffix.empty()) {
        add_crowds(name, plans);
      }
    }
    return plans;
  }

  // Returns each scenario once more. They take turns with the rows, and each row gets at least one.
  Plans with_other_rows(const Family& family, const Plans& first,
                        std::span<const SettingChoices> rows) {
    std::vector<Member> members = family.members;
    std::erase_if(members, std::mem_fn(&Member::is_crowd));
    Plans plans;
    if (rows.empty() || members.empty()) return plans;
    for (std::size_t i = 0; i < std::max(members.size(), rows.size()); ++i) {
      const std::string& name = members[i % members.size()].name;
      TestPlan again =
          survey(name, with_row(family.request, name, rows[i % rows.size()]), family.suffix);
      const auto played = std::ranges::find(first, again.scenario_name, &TestPlan::scenario_name);
      if (again.settings == played->settings) continue;
      again.scenario_name += fmt::format(" with {}", fmt::join(again.settings, ","));
      plans.push_back(std::move(again));
    }
    return plans;
  }

  // The crowd has no fault and costs most, so it is played once, with the default settings. But a
  // race between transactions may need thousands of them, and settings choose how they are locked.
  // So with transactions, each further choice of a setting gets a crowd of its own.
  void add_crowds(const std::string& name, Plans& plans) {
    const TestPlan usual = plans.emplace_back(survey(name, request_, ""));
    if (!is_of_transactions(usual_.workload) || !traits_of(usual_.environment).emulates_kernel)
      return;
    std::uint64_t seed = usual.seed;
    for (const std::vector<std::string>& choices : pool_for(usual_).settings) {
      for (const std::string& choice : std::span(choices).subspan(1)) {
        if (avoids(choice)) continue;
        TestPlan plan = survey(name, with_row(request_, name, {choice}), " with " + choice);
        plan.seed = ++seed;
        if (plan.settings != usual.settings) plans.push_back(std::move(plan));  // --set may fix it.
      }
    }
  }

  TestPlan survey(const std::string& name, const Request& request, const std::string& suffix) {
    TestPlan plan = survey_of(name, request);
    plan.scenario_name += suffix;
    plan.time_limit = 3 * plan.recovery_bound;  // --time-limit is meant for the random runs.
    if (!tests_api(plan)) return plan;
    // The seed draws the subset of the calls, so with one seed some calls would never be sent.
    if (api_surveys_ > 0 && !plan.start_seed) plan.start_seed = plan.seed;
    plan.seed += api_surveys_++;
    return plan;
  }

  const Request request_;
  const TestPlan usual_;
  sweep::Scenarios result_;
  std::uint64_t api_surveys_ = 0;
};

TestPlan survey_of_file(const std::string& name, const Request& typed) {
  const Request request = in_virtual_time(typed, plan_of_options(name, typed));
  const TestPlan plan = survey_of(name, request);
  if (has_step(plan, Verb::strike) || has_step(plan, Verb::trap) || !plan.first_strike.empty())
    throw UsageError(printable(name) + ": a sweep adds the strike, so the scenario must have none");
  scenario::Scenario with_sequel = require<UsageError>(scenario::steps_of(plan));
  with_sequel.steps.push_back({Verb::writes});
  if (const auto obstacle = find_obstacle(with_sequel, plan))
    throw UsageError(printable(name) + ": a sweep adds writes, but " + obstacle->what);
  return sweep::with_recovery(plan);
}

bool is_swept_by_default(const Request& typed) {
  if ((typed.given & options_with(PlanOption::no_sweep)).any()) return false;
  const TestPlan plan = plan_for(without_swarm(typed));
  // A target's own test commands decide by themselves when they work.
  return varies_dimensions(typed, plan) && !has_stated_workload(plan) &&
         pool_for(plan).has_points && std::ranges::count(plan.avoided, kPointNemesis) == 0;
}

}  // namespace

std::vector<std::string> scenario_files(const std::string& name) {
  std::error_code error;
  if (const std::string file = test_file_of(name); !std::filesystem::is_directory(file, error)) {
    if (!has_schedule_name(file)) return {file};
    throw UsageError(printable(file) + ": a search takes scenarios, but this is a schedule");
  }
  std::vector<std::string> files;
  for (const auto& [file, is_scenario] : test_files_in(name, true)) {
    if (is_scenario) files.push_back(file);
    if (!is_scenario) fmt::print(stderr, "note: a search skips the schedule {}\n", printable(file));
  }
  if (files.empty()) {
    throw UsageError(
        fmt::format("--scenario {}: the folder has no file named *.yaml", printable(name)));
  }
  return files;
}

std::vector<sweep::Scenarios> swept_cells(const Cells& cells, std::uint64_t seed,
                                          bool wants_all_failures) {
  std::vector<sweep::Scenarios> all;
  for (const Cells::Cell& cell : cells.cells) {
    sweep::Scenarios& its = all.emplace_back(cell.swept.value_or(sweep::Scenarios()));
    const Request request = cell.request.with_default(&TestPlan::seed, seed);
    if (!cell.swept && is_swept_by_default(request)) its = swept_scenarios("all", request);
    if (its.plans.empty() && its.skipped.empty()) its.skipped["all"] = "it has only random runs";
    for (TestPlan& plan : its.plans) plan.fail_fast &= !wants_all_failures;
  }
  if (hash_of(all).empty()) all.clear();
  return all;
}

sweep::Scenarios swept_scenarios(const std::string& name, const Request& typed) {
  if (name == "all") return SweptCatalogue(typed).scenarios();
  sweep::Scenarios scenarios;
  for (const std::string& file : scenario_files(name))
    scenarios.plans.push_back(survey_of_file(file, typed));
  return scenarios;
}

std::string hash_of(const std::vector<sweep::Scenarios>& cells) {
  std::string all;
  for (const sweep::Scenarios& cell : cells) {
    for (const TestPlan& plan : cell.plans) all += dump_line(to_json(plan));
  }
  return all.empty() ? "" : fmt::format("{:016x}", stable_hash(all));
}

}  // namespace faultline
