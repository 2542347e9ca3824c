#include "harness/recordings/scenario_tests.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/assembly.hpp"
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

PlanOptions with_options_of(const Scenario& file, const std::string& name, PlanOptions options) {
  const Fields of_random_faults = flags_with(PlanOption::random_faults);
  for (const std::string& flag : of_random_faults) {
    if (options.is_typed(flag))
      throw UsageError(flag + ": with a scenario, its steps decide on the faults");
  }
  std::vector<std::string> known{"about", "needs", "lenient", "runs", "steps"};
  for (const std::string& flag : options.flags()) {
    if (!of_random_faults.contains(flag)) known.push_back(flag.substr(2));
  }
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
    const Result<void> taken = options.give_default("--" + option.name, text);
    if (!taken) refuse_at(name, option.position, taken.error().message);
  }
  // The file of a run names its seed. Those of older runs do not say how the clients were started.
  if (std::ranges::count(file.options, "seed", &scenario::Field::name) > 0 &&
      std::ranges::any_of(file.options, [](const scenario::Field& option) {
        return option.name == "env" &&
               traits_of(scenario::plain_text(option.value)).emulates_kernel;
      }))
    require(options.give_default("--no-warm-start", "true"));
  options.give_scenario(name, to_yaml(file.without_options()));
  return options;
}

// Returns the plan if it is valid apart from what the steps need.
Result<TestPlan> checked_plan(const PlanOptions& options) {
  try {
    TestPlan plan = options.plan();
    TestPlan calm = plan;
    if (calm.versions.size() < 2) calm.nemeses = {"none"};
    check_names(calm);
    options.refuse_idle_options(plan);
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
                                        const PlanOptions& typed) {
  const auto is_added = [&](const std::string& option) {
    return typed.is_typed("--" + option) &&
           std::ranges::count(file.options, option, &scenario::Field::name) == 0;
  };
  const bool is_gentle =
      is_added("gentle-kills") && std::ranges::count(file.needs, kPowerFailures) > 0;
  const bool is_off =
      is_added("power-failure") && plan.power_failure == "none" && needs_power_failures(file);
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
bool is_for_other_workload(const Scenario& file, const PlanOptions& typed, bool is_search) {
  if (!is_of_api(file)) return false;
  TestPlan plan = with_options_of({.steps = file.steps}, "all", typed).plan();
  const bool is_open = !typed.given().contains("--workload") && !has_foreign_nodes(plan);
  const Result<TargetEntry> target = find_target(plan.target);
  if (has_twin(file) && !(target && target->promises.contains(kApiWorkload))) return true;
  if (is_open && (is_search || !has_known_bugs_in_api(plan))) plan.workload = kApiWorkload;
  return !tests_api(plan);
}

}  // namespace

ScenarioTest open_scenario(const std::string& name, const PlanOptions& typed) {
  Scenario file = read_named(name);
  const PlanOptions options = with_options_of(file, name, typed);
  const Result<TestPlan> plan = checked_plan(options);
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
  return {options, {.plan = *plan, .random = true, .runs = file.runs}};
}

TestPlan plan_of_options(const std::string& name, const PlanOptions& typed) {
  return with_options_of(read_named(name), name, typed).plan();
}

NamedTest named_test(const std::string& name, const ScenarioTest& opened) {
  return {name, opened.test,
          [options = opened.options](std::uint64_t seed) { return options.plan(seed); }};
}

std::vector<NamedTest> catalogue_tests(const PlanOptions& typed, bool is_search) {
  std::vector<NamedTest> tests;
  for (const scenario::ShippedFile& shipped : scenario::shipped_files()) {
    if (!shipped.is_in_catalogue()) continue;
    const std::string name(shipped.name);
    const Scenario file = read_named(name);
    if (is_for_other_workload(file, typed, is_search)) continue;
    const PlanOptions options = with_options_of(file, name, typed);
    const Result<TestPlan> plan = checked_plan(options);
    if (!plan && file.options.empty()) throw UsageError(plan.error().message);
    NamedTest& test = tests.emplace_back(
        named_test(name, {options, {.plan = plan ? *plan : TestPlan(), .random = true}}));
    test.is_of_api = is_of_api(file);
    if (!plan) {
      test.why_skipped = plan.error().message;
    } else {
      const auto obstacle = obstacle_of(file, *plan, typed);
      test.why_skipped = obstacle ? obstacle->what : missing_promise(file, *plan);
      if (!test.why_skipped.empty()) test.lacking_field = obstacle ? obstacle->field : "survives";
      if (test.why_skipped.empty() && !typed.is_typed("--nodes"))
        test.why_skipped = wrong_size(*plan);
    }
  }
  return tests;
}

}  // namespace faultline
