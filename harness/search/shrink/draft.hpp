// Draft: a scenario test while `shrink` works on it. It has the steps of one turn and the options
// of the run, and gives the plan for any seed. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/options.hpp"
#include "harness/search/shrink/step_edits.hpp"

namespace faultline {

struct Draft {
  TestPlan options;
  OptionSet given;  // the options that count; the others follow from the steps
  scenario::Scenario scenario;
  int turns = 0;  // see in_loop(); with 0 the steps are played just as they are

  // Returns a draft with all options that `plan` has for these steps, or nullopt if it cannot play
  // them. The plan must be complete, and only the `kept` options are taken from it.
  static std::optional<Draft> of(const TestPlan& plan, OptionSet kept, scenario::Scenario scenario);

  std::size_t size() const { return count_steps(scenario.steps); }
  Draft with_steps(StepList steps) const;
  // Returns nullopt if the target cannot play the draft.
  std::optional<TestPlan> plan(std::uint64_t seed) const;
};

// Returns the options of a plan with steps that a draft keeps: all but those that only describe one
// run, or draw random faults.
OptionSet options_of_scenario();

// Returns the draft with fewer nodes, with fewer clients, and without each option that has an
// effect. An option stays if a correct system could fail without it.
std::vector<Draft> with_one_option_less(const Draft& draft);

// Names what a shrunk test needs, so that two failures with one cause can be grouped:
// its faults, the calls that write, and its settings. It is empty if there is no fault and no call.
std::string cause_of(const Draft& draft);

}  // namespace faultline
