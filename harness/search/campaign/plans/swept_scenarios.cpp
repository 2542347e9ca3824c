#include "harness/search/campaign/plans/swept_scenarios.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

#include "harness/core/avoided.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/campaign/plans/setting_pairs.hpp"
#include "harness/search/sources/ingredients.hpp"

namespace faultline {
namespace {

constexpr const char* kCrowd = "crowd";

PlanOptions with_default(PlanOptions options, const std::string& flag, const std::string& text) {
  require<UsageError>(options.give_default(flag, text));
  return options;
}

// Returns what the settings say about the setting of that choice, or an empty text.
std::string choice_among(const std::vector<std::string>& settings, const std::string& choice) {
  const std::string name = choice.substr(0, choice.find('=') + 1);
  const auto found =
      std::ranges::find_if(settings, [&name](const auto& one) { return one.starts_with(name); });
  return found == settings.end() ? "" : *found;
}

// A scenario that waits for a snapshot keeps the settings that make one come. The first seed shows
// which those are, since it draws none.
PlanOptions with_row(const PlanOptions& options, const std::string& name, SettingChoices row) {
  if (row.empty()) return options;
  PlanOptions first = options;
  first.give("--seed", std::to_string(TestPlan().seed));
  const std::vector<std::string> needed = plan_of_options(name, first).settings;
  for (std::string& choice : row) {
    if (std::string its = choice_among(needed, choice); !its.empty()) choice = std::move(its);
  }
  return with_default(options, "--set", fmt::format("{}", fmt::join(row, ",")));
}

bool has_step(const TestPlan& plan, std::string_view verbs) {
  const scenario::Scenario read = require<UsageError>(scenario::steps_of(plan));
  return std::ranges::any_of(all_steps(read.steps), [verbs](const scenario::Step* step) {
    return scenario::is_among(step->verb, verbs);
  });
}

// The unit is about a second of an idle node, or five operations.
double cost_of(const std::vector<scenario::Step>& steps, int rate) {
  constexpr double kOpsInUnit = 5;
  constexpr double kOpsOfSnapshot = 100;
  double cost = 0;
  for (const scenario::Step& step : steps) {
    const auto most = [&step](const char* field) {
      return static_cast<double>(scenario::count_in(step.get(field, 1))->max);
    };
    cost += step.steps.empty() ? 1 : most("times") * cost_of(step.steps, rate);
    if (step.has("time")) cost += to_seconds(scenario::time_in(step.get("time"))->max);
    if (step.verb == "writes") cost += most("count") / kOpsInUnit;
    if (step.verb == "load" && step.fields.empty()) cost += rate / kOpsInUnit / 4;
    if (step.has("snapshot")) cost += kOpsOfSnapshot / kOpsInUnit;
    if (step.verb == "lag") cost += 10 * kOpsOfSnapshot / kOpsInUnit;
  }
  return cost;
}

// Estimates the CPU time of a scenario from its steps, so that all shards agree on it.
double cost_of(const TestPlan& plan) {
  const auto& read = scenario::steps_of(plan);
  return read ? plan.nodes * cost_of(read->steps, plan.rate) : 0;
}

TestPlan survey_of(const std::string& name, const PlanOptions& typed) {
  return sweep::unrolled(open_scenario(name, with_default(typed, "--survey", "true")).test.plan);
}

PlanOptions in_virtual_time(const PlanOptions& typed, TestPlan plan) {
  if (!plan.is_in_virtual_time() && typed.is_typed("--env"))
    throw UsageError("--env: a sweep needs runs that repeat exactly, so take virtual or sim");
  if (!plan.is_in_virtual_time()) plan.environment = "virtual";
  check_names(plan);
  plan.versions.resize(std::min<std::size_t>(plan.versions.size(), 1));
  if (!pool_for(plan).has_points) {
    plan.nemeses = {kPointNemesis};
    require<UsageError>(assemble(plan));  // This mostly names the cause.
    throw UsageError("the nodes of this target have no points, so it cannot be swept");
  }
  return with_default(typed, "--env", plan.environment);
}

class SweptCatalogue {
 public:
  explicit SweptCatalogue(const PlanOptions& typed)
      : options_(in_virtual_time(typed, typed.plan())), usual_(options_.plan(TestPlan().seed)) {}

  // The cluster comes first, since it reaches the most code. A single node follows, because there
  // no peer can repair the damage. The effect of an operator's action depends on the data, so the
  // scenarios with such actions are played with the other main workloads, too. Those variants have
  // the last choice of each setting, which mostly makes rare work frequent, such as snapshots.
  sweep::Scenarios scenarios() && {
    constexpr std::size_t kMaxWorkloads = 4;
    const TargetEntry target = require<UsageError>(find_target(usual_.target));
    const bool may_be_alone = target.min_nodes == 1 && usual_.nodes > 1 &&
                              !options_.is_typed("--nodes") && !avoids(avoided_nodes(1));
    const PlanOptions smallest = may_be_alone ? with_default(options_, "--nodes", "1") : options_;
    const std::string size = may_be_alone ? " on one node" : "";
    const std::vector<SettingChoices> settings = open_settings();
    const std::vector<SettingChoices> rows = rows_with_all_pairs(settings);
    SettingChoices last;
    for (const SettingChoices& choices : settings) last.push_back(choices.back());
    add(options_, rows.front(), "");
    add_other_rows(std::span(rows).subspan(1));
    if (may_be_alone) add(smallest, last, size);
    for (std::size_t i = 1; i < std::min(target.workloads.size(), kMaxWorkloads); ++i) {
      if (!draws_workload(usual_, options_.given(), target)) break;
      const std::string& workload = target.workloads[i];
      if (avoids(avoided_workload(workload))) continue;
      add(with_default(smallest, "--workload", workload), last,
          fmt::format("{} with {}", size, workload), "maintain");
    }
    return std::move(result_);
  }

 private:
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
    if (!traits_of(usual_.environment).emulates_kernel) return {};
    const std::vector<std::string> given = options_.with_given_settings(usual_).settings;
    if (options_.is_typed("--set") && given.empty()) return {};
    std::vector<SettingChoices> all = pool_for(usual_).settings;
    for (SettingChoices& choices : all) {
      std::erase_if(choices, [&](const std::string& choice) {
        return !choice_among(given, choice).empty() || avoids(choice);
      });
    }
    std::erase(all, SettingChoices());
    return all;
  }

  // Adds each scenario once more. They take turns with the rows, and each row gets at least one.
  void add_other_rows(std::span<const SettingChoices> rows) {
    std::vector<TestPlan> played = result_.plans;
    std::erase_if(played, [](const auto& plan) { return plan.scenario_name.starts_with(kCrowd); });
    if (rows.empty() || played.empty()) return;
    for (std::size_t i = 0; i < std::max(played.size(), rows.size()); ++i) {
      const TestPlan& first = played[i % played.size()];
      const std::string& name = first.scenario_name;
      add_survey(name, with_row(options_, name, rows[i % rows.size()]), "");
      TestPlan& again = result_.plans.back();
      again.scenario_name += fmt::format(" with {}", fmt::join(again.settings, ","));
      if (again.settings == first.settings) result_.plans.pop_back();
    }
  }

  // With `verb`, it adds only the scenarios that have such a step.
  void add(const PlanOptions& options, const SettingChoices& row, const std::string& suffix,
           std::string_view verb = {}) {
    std::vector<NamedTest> tests = catalogue_tests(options, true);
    // The first start is swept with the first scenario, which must show what a kill has left.
    std::map<std::string, double> costs;
    for (const NamedTest& one : tests) {
      // The few scenarios of the API follow, since they reach code that no other one does. Those
      // with a twin lead them, since they are there only if the user has asked for them.
      const bool is_early = one.name.starts_with("api-");
      costs[one.name] = one.name == "first-start" ? 0 : is_early ? 1 : cost_of(one.test.plan);
      if (is_early && scenario::has_twin(one.test.plan)) costs[one.name] = 0.5;
    }
    std::ranges::stable_sort(tests, {}, [&costs](const auto& one) { return costs.at(one.name); });
    for (NamedTest& test : tests) {
      if (test.why_skipped.empty()) test.why_skipped = why_avoided(test.test.plan);
      if (!test.why_skipped.empty() && suffix.empty())
        result_.skipped[test.name] = test.why_skipped;
      if (!test.why_skipped.empty() || (!verb.empty() && !has_step(test.test.plan, verb))) continue;
      if (test.name != kCrowd) {
        add_survey(test.name, with_row(options, test.name, row), suffix);
      } else if (suffix.empty()) {
        add_crowds();
      }
    }
  }

  // The crowd has no fault and costs most, so it is played once, with the default settings. But a
  // race between transactions may need thousands of them, and settings choose how they are locked.
  // So with transactions, each further choice of a setting gets a crowd of its own.
  void add_crowds() {
    add_survey(kCrowd, options_, "");
    if (!is_of_transactions(usual_.workload) || !traits_of(usual_.environment).emulates_kernel)
      return;
    const std::vector<std::string> defaults = result_.plans.back().settings;
    std::uint64_t seed = result_.plans.back().seed;
    for (const std::vector<std::string>& choices : pool_for(usual_).settings) {
      for (const std::string& choice : std::span(choices).subspan(1)) {
        if (avoids(choice)) continue;
        add_survey(kCrowd, with_default(options_, "--set", choice), " with " + choice);
        result_.plans.back().seed = ++seed;
        if (result_.plans.back().settings == defaults) result_.plans.pop_back();  // --set fixes it.
      }
    }
  }

  void add_survey(const std::string& name, const PlanOptions& options, const std::string& suffix) {
    TestPlan& plan = result_.plans.emplace_back(survey_of(name, options));
    plan.scenario_name += suffix;
    plan.time_limit = 3 * plan.recovery_bound;  // --time-limit is meant for the random runs.
    if (!tests_api(plan)) return;
    // The seed draws the subset of the calls, so with one seed some calls would never be sent.
    if (api_surveys_ > 0 && !plan.start_seed) plan.start_seed = plan.seed;
    plan.seed += api_surveys_++;
  }

  const PlanOptions options_;
  const TestPlan usual_;
  sweep::Scenarios result_;
  std::uint64_t api_surveys_ = 0;
};

TestPlan survey_of_file(const std::string& name, const PlanOptions& typed) {
  const PlanOptions options = in_virtual_time(typed, plan_of_options(name, typed));
  const TestPlan plan = survey_of(name, options);
  if (has_step(plan, "strike trap") || !plan.first_strike.empty())
    throw UsageError(printable(name) + ": a sweep adds the strike, so the scenario must have none");
  scenario::Scenario with_sequel = require<UsageError>(scenario::steps_of(plan));
  with_sequel.steps.push_back({"writes"});
  if (const auto obstacle = find_obstacle(with_sequel, plan))
    throw UsageError(printable(name) + ": a sweep adds writes, but " + obstacle->what);
  return sweep::with_recovery(plan);
}

bool is_swept_by_default(const PlanOptions& typed) {
  const Fields given = typed.given();
  for (const std::string& flag : flags_with(PlanOption::no_sweep)) {
    if (given.contains(flag)) return false;
  }
  const TestPlan plan = typed.plan();
  // A target's own test commands decide by themselves when they work.
  return varies_dimensions(plan, given) && !has_stated_workload(plan) &&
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
    const PlanOptions options = with_default(cell.options, "--seed", std::to_string(seed));
    if (!cell.swept && is_swept_by_default(options)) its = swept_scenarios("all", options);
    if (its.plans.empty() && its.skipped.empty()) its.skipped["all"] = "it has only random runs";
    for (TestPlan& plan : its.plans) plan.fail_fast &= !wants_all_failures;
  }
  if (hash_of(all).empty()) all.clear();
  return all;
}

sweep::Scenarios swept_scenarios(const std::string& name, const PlanOptions& typed) {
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
