// The files that a run of a scenario keeps besides the usual ones.
#pragma once

#include <string>
#include <string_view>

#include "harness/plan/plan.hpp"

namespace faultline {

// This has the steps with all options of the run, so `test --scenario` repeats the run from it.
inline constexpr std::string_view kScenarioFile = "scenario.yaml";
// This has a line for each step that was played, with its time and what came of it.
inline constexpr std::string_view kStepsFile = "steps.txt";
// A run with --survey has this; see harness/scenario/survey.hpp.
inline constexpr std::string_view kSurveyFile = "survey.jsonl";

// Returns the text of kScenarioFile for a test of so many runs. Throws UsageError if the plan has
// no scenario that can be read.
std::string scenario_text(TestPlan plan, int runs = 1);

// Returns whether the scenario of the plan is lenient, as a walk is, also one from a file.
bool plays_walk(const TestPlan& plan);

}  // namespace faultline
