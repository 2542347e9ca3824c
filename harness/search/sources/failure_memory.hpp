// FailureMemory: steers a search away from the failures that end many of its runs, so that they do
// not hide the others. It compares the ingredients of the runs that failed in one way with those of
// all runs, and lets most further runs avoid the few that explain these failures best. If the
// failure comes back all the same, those runs point to other ingredients. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/failures/failure_signs.hpp"
#include "harness/search/engine/trial.hpp"
#include "harness/search/sources/triggers.hpp"

namespace faultline {

class FailureMemory {
 public:
  struct Run {
    std::vector<FailureSign> signs;
    Ingredients ingredients;  // It has only those that a run can avoid.
  };
  // Says what was done about one failure.
  struct Steering {
    RunFailure failure;
    std::vector<std::string> avoided;  // by the latest run that was steered
    std::size_t runs = 0;              // So many were steered away from it.
    bool is_in_vain = false;  // Nearly all runs had it even so, and none is steered any more.
  };

  void add(Run run);
  // Returns what the run of that seed is to avoid, in the order of the alphabet. A failure is
  // avoided while it has ended at least two of the latest runs, and more than a tenth of them. One
  // run in sixteen may have it even then, since another bug may need the same ingredients.
  // The triggers take the place of its own guesses.
  std::vector<std::string> choose(std::uint64_t seed, const Triggers& triggers = {});

  // Returns the workloads of which at least three runs have failed, and more than half, in any way.
  std::vector<std::string> failing_workloads() const;

  const std::map<std::string, Steering>& steerings() const { return steerings_; }  // by sign

 private:
  std::vector<std::string> needs_of(const std::string& sign, Rng rng) const;

  std::deque<Run> runs_;
  std::map<std::string, Steering> steerings_;
};

}  // namespace faultline
