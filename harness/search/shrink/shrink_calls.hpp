// Shrinks a run of the workload `api` as a scenario. Most of its failures need certain calls in a
// certain order, and no exact times. So whole steps can be left out, and then single arguments.
#pragma once

#include <functional>
#include <optional>

#include "harness/search/engine/runner.hpp"
#include "harness/search/shrink/shrink_search.hpp"

namespace faultline {

struct ShrunkCalls {
  TestPlan plan;  // It has the scenario.
  History history;
  int runs = 0;
};

// Returns nullopt if the run's steps do not fail without their times.
std::optional<ShrunkCalls> shrink_calls(const FailedRun& run, Runner& runner);

}  // namespace faultline
