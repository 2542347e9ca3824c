// SeedSearch: makes the plans of one test's seeds, and remembers what their runs have shown. Later
// runs avoid what a frequent failure needs.
// `test --test-count` has one such search, and a campaign has one for each combination. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/search/sources/failure_memory.hpp"
#include "harness/search/sources/lagging.hpp"

namespace faultline {

class SeedSearch {
 public:
  // Returns the plan that a seed has by itself, without what is to be avoided.
  using Draw = std::function<TestPlan(std::uint64_t seed, const std::vector<std::string>& avoided)>;
  struct Options {
    // Returns the seed at a position of the search.
    std::function<std::uint64_t(std::size_t position)> seed_at;
    std::size_t runs_per_start = 1;  // So many seeds in a row share the start of the first of them.
    bool steers = false;             // Runs are steered away from frequent failures.
    bool wants_all_failures = false;  // A run goes on after its first violation.
  };
  // May put another plan in the place of the seed's.
  using Guidance = std::function<TestPlan(const TestPlan& fresh)>;

  SeedSearch(Draw draw, Options options, PointCoverage earlier = {});

  // Returns whether all runs have ended from which the next one should learn.
  bool is_ready() const { return recent_.is_ready(); }
  // Notes that the run at that position begins, and returns its plan. Positions only grow.
  TestPlan begin(std::size_t position, const Guidance& guidance = nullptr);
  // Notes that it has ended. Returns the ingredients that a campaign stores for remember().
  Ingredients end(std::size_t position, const TestPlan& plan, const TrialOutcome& outcome);
  // Takes a run from the journal of a campaign that is resumed. Call it before begin().
  void remember(const RunFailures& failures, Ingredients ingredients);

  // While this is on, runs avoid the workloads that mostly fail.
  void spare_failures(bool spares) { spares_failures_ = spares; }
  // A campaign fills these. Its scenarios avoid them, too.
  Triggers& triggers() { return triggers_; }
  const PointCoverage& points() const { return points_; }
  void add_points(const PointCoverage& reached) { points_.add(reached); }
  // Returns a sentence for each failure that runs were steered away from. The second function
  // returns only those that it has not returned before.
  std::vector<std::string> steerings() const;
  std::vector<std::string> take_new_steerings();

 private:
  bool is_avoidable(const std::string& ingredient, std::uint64_t seed);

  Draw draw_;
  Options options_;
  PointCoverage points_;
  FailureMemory failures_;
  Triggers triggers_;
  bool spares_failures_ = false;
  Lagging<FailureMemory::Run> recent_{4};  // These runs are not yet in `failures_`.
  std::map<std::string, bool> avoidable_;
  std::vector<std::string> announced_;  // The user has heard of the steering for these signs,
  std::size_t announced_triggers_ = 0;  // and of so many triggers.
};

}  // namespace faultline
