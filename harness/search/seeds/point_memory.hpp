// PointMemory: remembers which points the runs of one test have reached and which faults have hit
// them, and gives each further run a short list of pairs of a point and a fault to try first. One
// thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "harness/plan/plan.hpp"
#include "harness/run/point_coverage.hpp"
#include "harness/search/seeds/lagging.hpp"

namespace faultline {

class PointMemory {
 public:
  static constexpr std::size_t kMaxPreferred = 12;

  explicit PointMemory(PointCoverage earlier = {})
      : known_(std::move(earlier)), recent_(2, known_.runs) {}

  bool is_ready() const { return recent_.is_ready(); }  // See Lagging.
  // Notes that a run begins, and sets `plan.preferred`. A plan that has such a list already, or
  // branches, is not changed. `run` is any number that no other run has.
  void begin(std::uint64_t run, TestPlan& plan);
  // Notes that a run has ended. `reached` is empty if it crashed or was cut short.
  void end(std::uint64_t run, PointCoverage reached) { recent_.end(run, std::move(reached)); }

  // Returns the sum of all runs that have ended.
  PointCoverage total() const;

 private:
  PointCoverage known_;
  Lagging<PointCoverage> recent_;  // These runs are not yet a part of `known_`.
};

}  // namespace faultline
