#include "harness/search/shrink/first_drafts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "harness/api/compare/quiet.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/registry/registry.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"
#include "harness/search/shrink/retelling.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

using scenario::Scenario;
using scenario::Verb;

// A few steps are read as a whole. A longer list is a walk or a retelling, with one round after
// another.
constexpr std::size_t kMaxWhole = 16;

Time time_of_failure(const FailedRun& run) {
  const FoundFailure found = run.failure.find_in(run.report);
  return found ? found.finding().time.value_or(kNever) : kNever;
}

// Leaves out the steps that began after the failure, and the many heals of a walk that had nothing
// to do. Each line of kStepsFile begins with the time at which a step ended, and with its number.
StepList played_steps(const FailedRun& run, const Scenario& scenario) {
  std::ifstream file(run.recorded.run.file(kStepsFile));
  const Time failure = time_of_failure(run);
  std::set<std::size_t> played;
  for (std::string line; std::getline(file, line);) {
    double seconds = 0;
    std::string unit;
    std::size_t number = 0;
    if (!(std::istringstream(line) >> seconds >> unit >> number)) continue;
    played.insert(number);
    if (seconds > to_seconds(failure) + to_seconds(kMillisecond)) break;
  }
  // The step during which a trap snaps has no line, and with another seed it may be a later one.
  if (played.empty() || std::ranges::count(scenario.steps, Verb::trap, &scenario::Step::verb) > 0)
    return scenario.steps;
  StepList steps;
  for (std::size_t i = 0; i < std::min(*played.rbegin(), scenario.steps.size()); ++i) {
    const bool is_heal = verb_of(scenario.steps[i]).kind == scenario::VerbForm::Kind::heal;
    if (played.contains(i + 1) || !is_heal || scenario.steps.size() <= kMaxWhole ||
        run.failure.name.kind == run_kind::kUnmetExpectation)
      steps.push_back(scenario.steps[i]);
  }
  return steps;
}

class DraftList {
 public:
  explicit DraftList(TestPlan plan) : plan_(std::move(plan)) {}

  void add_as_it_is(const Scenario& scenario, OptionSet kept) {
    if (auto draft = Draft::of(plan_, kept, scenario)) all_.push_back(std::move(*draft));
  }

  // A failure mostly needs only the last few rounds. Its cause may also lie long before it, as that
  // of a lost write does. The first steps stay if they start the load or the holds.
  void add_loops(Scenario scenario, OptionSet kept) {
    constexpr std::size_t kFirstSteps = 2;
    constexpr std::size_t kShortestEnd = 12;
    constexpr std::size_t kWindow = 48;
    scenario.is_lenient = true;
    std::optional<Draft> whole = Draft::of(plan_, kept, scenario);
    if (!whole || !can_loop(scenario.steps)) return;
    whole->turns = 1;
    const std::vector<const scenario::Step*> all = all_steps(scenario.steps);
    const auto add_part = [&](std::size_t from, std::size_t to) {
      all_.push_back(whole->with_steps(kept_steps(scenario.steps, [&](std::size_t position) {
        return (position < kFirstSteps && all[position]->verb != Verb::writes) ||
               (from <= position && position < to);
      })));
    };
    const std::size_t size = whole->size();
    for (std::size_t length = kShortestEnd; length + length / 4 < size; length += length * 2 / 5)
      add_part(size - length, size);
    all_.push_back(*whole);
    for (std::size_t end = size; end > kWindow;) {
      end -= kWindow * 2 / 3;
      add_part(end - std::min(end, kWindow), end);
    }
  }

  // Only a lenient scenario can do without some of its steps, but it waits for less.
  void add_forms(Scenario scenario, OptionSet kept) {
    if (destroys_data(scenario.steps)) return add_as_it_is(scenario, kept);
    const Scenario strict = scenario;
    scenario.is_lenient = true;
    const bool is_whole = !strict.is_lenient || count_steps(scenario.steps) <= kMaxWhole;
    if (is_whole || !can_loop(scenario.steps)) add_as_it_is(scenario, kept);
    if (!strict.is_lenient) add_as_it_is(strict, kept);
    add_loops(std::move(scenario), kept);
  }

  void add_retellings(const History& history, bool needs_load) {
    for (const StepList& steps : retellings_of(plan_, history)) {
      const bool has_load = steps.front().verb == Verb::load;
      OptionSet kept = options_of_system();
      if (has_load) kept |= option_set(&TestPlan::rate, &TestPlan::values);
      if (!needs_load) add_forms({.steps = steps}, kept);
      if (needs_load && has_load) add_loops({.steps = steps}, kept);
    }
  }

  // The cheapest scenario comes first: the calls, and only the comparison that has failed.
  void add_calls(const History& history, bool is_of_twin) {
    StepList all = retold_calls(plan_, history);
    if (is_of_twin) all.back() = {Verb::compare, {{"across", kTwinOccasion}}};
    const auto with_only = [&all](std::initializer_list<Verb::Known> verbs) {
      StepList some = all;
      std::erase_if(some, [&](const auto& step) { return !step.verb.is_among(verbs); });
      if (some.empty() || some.back().verb != Verb::compare) some.push_back(all.back());
      return some;
    };
    std::vector<StepList> forms{with_only({Verb::call}), with_only({Verb::call, Verb::compare}),
                                all};
    // Unless a snapshot is forced, many calls may be needed only to fill the log.
    if (std::ranges::count(given_target(plan_.target).own_faults, api::kSnapshotFault) > 0 &&
        !is_of_twin) {
      forms.insert(forms.begin(), with_only({Verb::call}));
      forms.front().back() = {Verb::compare, {{"across", "snapshot"}}};
    }
    const OptionSet kept = options_of_system();
    const bool all_lead = std::exchange(plan_.all_lead, false);
    for (const StepList& steps : forms) add_as_it_is({.steps = steps, .is_lenient = true}, kept);
    plan_.all_lead = all_lead;
  }

  void add_catalogue(const History& history) {
    const std::map<std::string, Time> faults = latest_faults(history, kNever);
    for (const Shipped& shipped : catalogue(std::max(plan_.nodes, 3))) {
      if (std::ranges::equal(shipped.draft.options.nemeses, faults, {}, {}, name_of))
        add_forms(shipped.scenario, options_of_system());
    }
  }

  // Those come first whose kinds of faults have all struck shortly before the failure.
  void add_stand_ins(const History& history, Time failure) {
    const std::map<std::string, Time> faults = latest_faults(history, failure);
    std::multimap<Time, Draft, std::greater<>> ranked;
    for (Shipped& shipped : catalogue(3)) {
      Time since = kNever;
      for (const std::string& kind : shipped.draft.options.nemeses)
        since = std::min(since, faults.contains(kind) ? faults.at(kind) : 0);
      shipped.draft.scenario.about = fmt::format(
          "Made of {} in the catalogue. It has the run's finding, but perhaps another cause",
          shipped.name);
      if (!destroys_data(shipped.scenario.steps)) ranked.emplace(since, shipped.draft);
    }
    for (auto& [since, draft] : ranked) all_.push_back(std::move(draft));
  }

  std::vector<Draft> take() && { return std::move(all_); }

 private:
  struct Shipped {
    std::string name;
    Scenario scenario;
    Draft draft;
  };

  static const std::string& name_of(const std::pair<const std::string, Time>& fault) {
    return fault.first;
  }

  // Returns when each kind of fault began for the last time before `end`.
  static std::map<std::string, Time> latest_faults(const History& history, Time end) {
    std::map<std::string, Time> faults;
    for (const FaultPeriod& fault : fault_periods(history)) {
      if (fault.kind != nullptr && fault.from <= end)
        faults[std::string(fault.kind->name)] = fault.from;
    }
    return faults;
  }

  // Returns the scenarios that the target has promised to pass, without their expectations.
  std::vector<Shipped> catalogue(int nodes) {
    plan_.nodes = nodes;
    std::vector<Shipped> all;
    for (const scenario::ShippedFile& file : scenario::shipped_files()) {
      if (!file.is_in_catalogue()) continue;
      Scenario shipped = require(scenario::read_scenario(file.text));
      if (is_of_api(shipped)) continue;
      shipped = shipped.without_options();
      shipped.steps = without_expectations(shipped.steps);
      std::optional<Draft> draft = Draft::of(plan_, options_of_system(), shipped);
      if (draft && missing_promise(shipped, draft->options).empty())
        all.push_back({std::string(file.name), std::move(shipped), std::move(*draft)});
    }
    return all;
  }

  static OptionSet options_of_system() {
    return options_with(PlanOption::of_cluster | PlanOption::of_system);
  }

  TestPlan plan_;
  std::vector<Draft> all_;
};

// A harmless edit changes the context of a call on a file, such as "after sync".
Scenario with_lasting_points(Scenario scenario) {
  for (scenario::Step& step : scenario.steps) {
    for (scenario::Field& field : step.fields) {
      if (step.verb != Verb::strike || field.name != "at" || !field.value.is_text()) continue;
      const std::string point = field.value.text();
      if (is_on_file(call_of(point).value_or(PointCall::send)))
        field.value = call_and_subject(point);
    }
  }
  return scenario;
}

// The steps of a test that `shrink` has written are in a loop already.
Scenario without_loop(Scenario scenario) {
  if (scenario.steps.size() == 1 && scenario.steps.front().verb == Verb::repeat)
    scenario.steps = StepList(scenario.steps.front().steps);
  return scenario;
}

}  // namespace

std::vector<Draft> drafts_of_run(const FailedRun& run) {
  const TestPlan& plan = run.recorded.plan;
  DraftList drafts(plan);
  Scenario own;
  if (!run.scenario.empty() && !run.recorded.schedule) {
    own = require<UsageError>(scenario::read_scenario(run.scenario));
    const StepList all = own.steps;
    own.steps = played_steps(run, own);
    if (run.failure.name.kind == run_kind::kUnmetExpectation) {
      // Only the steps after the expectation can go.
      drafts.add_as_it_is(own, options_of_scenario());
      own.steps = all;
      drafts.add_as_it_is(own, options_of_scenario());
      return std::move(drafts).take();
    }
    own.steps = without_expectations(own.steps);
  }
  if (tests_api(plan)) drafts.add_calls(run.history, run.failure.name.check == kTwinOccasion);
  if (!plan.is_in_virtual_time()) return std::move(drafts).take();
  if (!own.steps.empty()) {
    const Scenario lasting = with_lasting_points(without_loop(own));
    if (to_yaml(lasting) != to_yaml(without_loop(own)))
      drafts.add_forms(lasting, options_of_scenario());
    drafts.add_forms(without_loop(own), options_of_scenario());
    if (without_loop(own).steps.size() != own.steps.size())
      drafts.add_as_it_is(own, options_of_scenario());
  }
  // A trap cannot be in a loop, but a strike at the same point can.
  if (std::ranges::count(own.steps, Verb::trap, &scenario::Step::verb) > 0) {
    History history = run.history;
    std::erase_if(history, [end = time_of_failure(run)](const Op& op) { return op.time > end; });
    drafts.add_retellings(history, true);
  }
  return std::move(drafts).take();
}

std::vector<Draft> stand_ins_for(const FailedRun& run) {
  const TestPlan& plan = run.recorded.plan;
  if (!plan.is_walk() || !plan.is_in_virtual_time() || tests_api(plan) || plan.nodes < 3) return {};
  DraftList drafts(plan);
  drafts.add_stand_ins(run.history, time_of_failure(run));
  return std::move(drafts).take();
}

std::vector<Draft> drafts_of_schedule(const FailedRun& run, int nodes, const History& history) {
  TestPlan plan = run.recorded.plan;
  plan.nodes = nodes;
  if (plan.target == kCommandTarget) return {};
  DraftList drafts(plan);
  if (tests_api(plan)) {
    drafts.add_calls(history, run.failure.name.check == kTwinOccasion);
  } else {
    drafts.add_retellings(history, false);
    if (plan.is_in_virtual_time()) drafts.add_catalogue(history);
  }
  return std::move(drafts).take();
}

}  // namespace faultline
