#include "harness/recordings/scenario_tests.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "harness/core/tools/utf8.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"
#include "harness/store/source.hpp"
#include "targets/engine/known_bugs.hpp"

namespace faultline {
namespace {

using scenario::Scenario;

[[noreturn]] void refuse_at(const std::string& name, scenario::Position at,
                            const std::string& what) {
  throw UsageError(printable(name) + ":" + mistake_at(at, what).message);
}

Source source_of_scenario(const std::string& name) {
  std::error_code ignored;
  std::vector<std::string> names{"all"};
  for (const scenario::ShippedFile& file : scenario::shipped_files()) {
    if (!file.is_in_catalogue()) continue;
    if (file.name == name) return Source::of_text(name, std::string(file.text));
    names.emplace_back(file.name);
  }
  if (name.find_first_of("./") == std::string::npos && !std::filesystem::exists(name, ignored)) {
    throw UsageError(fmt::format("--scenario {}: it is neither a file nor in the catalogue; {}",
                                 printable(name), scenario::suggestion(name, names)));
  }
  return require<UsageError>(Source::open(name));
}

Scenario read_named(const std::string& name) {
  Result<Scenario> read = scenario::read_scenario(source_of_scenario(name).text());
  if (!read) throw UsageError(printable(name) + ":" + read.error().message);
  return std::move(*read);
}

Request with_options_of(const Scenario& file, const std::string& name, const Request& typed) {
  const auto is_for_random_faults = [](const Spelling& one) {
    return one.option->has(PlanOption::random_faults) && !one.is_off;
  };
  const std::vector<std::string> flags = flags_of(typed, options_with(PlanOption::random_faults));
  std::vector<std::string> known{"about", "needs", "lenient", "runs", "steps"};
  for (const Spelling& one : spellings()) {
    if (!is_for_random_faults(one)) {
      known.push_back(one.flag.substr(2));
    } else if (std::ranges::count(flags, one.flag) > 0) {
      throw UsageError(one.flag + ": with a scenario, its steps decide on the faults");
    }
  }
  const std::vector<std::string> overridden =
      flags_of(typed, ~options_with(PlanOption::repeatable) &
                          ~option_set(&TestPlan::seed, &TestPlan::environment));
  Request own;
  for (const scenario::Field& option : file.options) {
    if (std::ranges::count(known, option.name) == 0) {
      const bool is_step = !scenario::verb_of({scenario::Verb(option.name)}).name.empty();
      refuse_at(name, option.position,
                fmt::format(
                    "a scenario has no field '{}'; {}", printable(option.name),
                    is_step ? "put it among the steps" : scenario::suggestion(option.name, known)));
    }
    std::string text;
    for (const Value& item : option.value.items()) text += (text.empty() ? "" : ",") + item.text();
    try {
      if (std::ranges::count(overridden, "--" + option.name) == 0)
        give(own, "--" + option.name, {text});
    } catch (const UsageError& mistake) {
      refuse_at(name, option.position, mistake.what());
    }
  }
  const OptionSet said = own.given;
  own = with_older_meaning(own);
  if (typed.has(&TestPlan::seed)) own.given &= ~option_set(&TestPlan::swarm) | said;
  own.set(&TestPlan::scenario_name, name);
  own.set(&TestPlan::scenario, as_steps(file.without_options()));
  return typed.with_defaults(own);
}

// Returns the plan if it is valid apart from what the steps need.
Result<TestPlan> checked_plan(const Request& request) {
  try {
    TestPlan plan = plan_for(for_single_run(request));
    TestPlan calm = plan;
    if (calm.versions.size() < 2) calm.nemeses = {"none"};
    check_names(calm);
    refuse_idle_options(request, plan);
    require<UsageError>(assemble(calm));
    return plan;
  } catch (const UsageError& error) {
    return Error{error.what()};
  }
}

// Further nodes of a target with a fixed number may not form one cluster with the others.
std::string wrong_size(const TestPlan& plan) {
  const TargetEntry target = require<UsageError>(find_target(plan.target));
  if (plan.nodes < target.min_nodes) {
    return fmt::format("it has {} nodes, but 'min_nodes' of target.json is {}", plan.nodes,
                       target.min_nodes);
  }
  if (target.nodes == 0 || target.min_nodes > 0 || plan.nodes == target.nodes) return "";
  return fmt::format("it needs {} nodes, but target.json has {} and no 'min_nodes'", plan.nodes,
                     target.nodes);
}

// A file may have both the need and such an option, since a sweep tries each scenario in a gentler
// form, too. But an option for a whole folder or catalogue must not empty a test of its meaning.
std::optional<StepObstacle> obstacle_of(const Scenario& file, const TestPlan& plan,
                                        const Request& typed) {
  const auto is_added = [&](auto field) {
    return typed.has(field) &&
           std::ranges::count(file.options, option_of(field).flag + 2, &scenario::Field::name) == 0;
  };
  const bool is_gentle = is_added(&TestPlan::kills_gently) && plan.kills_gently &&
                         std::ranges::count(file.needs, kPowerFailures) > 0;
  const bool is_off = is_added(&TestPlan::power_failure) && plan.power_failure == "none" &&
                      needs_power_failures(file);
  if (!is_gentle && !is_off) return find_obstacle(file, plan);
  return StepObstacle{file.needs.empty() ? file.steps.front().position : file.position_of_needs,
                      fmt::format("the scenario needs power failures, which {} switches off",
                                  is_off ? "--power-failure none" : "--gentle-kills")};
}

bool has_known_bugs_in_api(const TestPlan& plan) {
  const Result<TargetEntry> target = find_target(plan.target);
  const Result<KnownBugs> bugs = target && target->known_bugs ? target->known_bugs() : KnownBugs();
  const auto is_of_api = [](const BugSigns& signs) {
    return std::ranges::count(signs.kinds, kDifferentAnswers) > 0;
  };
  return bugs && std::ranges::any_of(bugs->all, [&](const KnownBug& bug) {
           return std::ranges::any_of(bug.matches, is_of_api) ||
                  std::ranges::any_of(bug.may_be, is_of_api);
         });
}

// Unless the user asks for the workload `api`, `all` leaves its scenarios out
// on nodes that others own, and in a test that known bugs would fail every time.
// Those with a twin need a target that promises a linearizable API.
bool is_for_other_workload(const Scenario& file, const Request& typed, bool is_search) {
  if (!is_of_api(file)) return false;
  TestPlan plan = plan_for(with_options_of({.steps = file.steps}, "all", typed));
  const bool is_open = !typed.has(&TestPlan::workload) && !has_foreign_nodes(plan);
  const Result<TargetEntry> target = find_target(plan.target);
  if (has_twin(file) && !(target && target->promises.contains(kApiWorkload))) return true;
  if (is_open && (is_search || !has_known_bugs_in_api(plan))) plan.workload = kApiWorkload;
  return !tests_api(plan);
}

}  // namespace

ScenarioTest open_scenario(const std::string& name, const Request& typed) {
  Scenario file = read_named(name);
  const Request request = with_options_of(file, name, typed);
  const Result<TestPlan> plan = checked_plan(request);
  // The mistake is in the option without which those before it are valid.
  while (!plan && !file.options.empty()) {
    const scenario::Position last = file.options.back().position;
    file.options.pop_back();
    if (checked_plan(with_options_of(file, name, typed)))
      refuse_at(name, last, plan.error().message);
  }
  if (!plan) throw UsageError(printable(name) + ": " + plan.error().message);
  if (const auto obstacle = obstacle_of(file, *plan, typed))
    refuse_at(name, obstacle->position, obstacle->what);
  return {request, {.plan = *plan, .random = true, .runs = file.runs}};
}

TestPlan plan_of_options(const std::string& name, const Request& typed) {
  return plan_for(with_options_of(read_named(name), name, typed));
}

NamedTest named_test(const std::string& name, const ScenarioTest& opened) {
  return {name, opened.test,
          [request = opened.request](std::uint64_t seed) { return plan_of_seed(request, seed); }};
}

std::vector<NamedTest> catalogue_tests(const Request& typed, bool is_search) {
  std::vector<NamedTest> tests;
  for (const scenario::ShippedFile& shipped : scenario::shipped_files()) {
    if (!shipped.is_in_catalogue()) continue;
    const std::string name(shipped.name);
    const Scenario file = read_named(name);
    if (is_for_other_workload(file, typed, is_search)) continue;
    const Request request = with_options_of(file, name, typed);
    const Result<TestPlan> plan = checked_plan(request);
    if (!plan && file.options.empty()) throw UsageError(plan.error().message);
    NamedTest& test = tests.emplace_back(
        named_test(name, {request, {.plan = plan ? *plan : TestPlan(), .random = true}}));
    test.is_of_api = is_of_api(file);
    if (!plan) {
      test.why_skipped = plan.error().message;
    } else {
      const auto obstacle = obstacle_of(file, *plan, typed);
      test.why_skipped = obstacle ? obstacle->what : missing_promise(file, *plan);
      if (!test.why_skipped.empty()) test.lacking_field = obstacle ? obstacle->field : "survives";
      if (test.why_skipped.empty() && !typed.has(&TestPlan::nodes, &TestPlan::machines))
        test.why_skipped = wrong_size(*plan);
    }
  }
  return tests;
}

}  // namespace faultline
