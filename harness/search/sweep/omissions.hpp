// Finds what the cases of cases.hpp leave out. It makes further cases where that is affordable, and
// counts the rest. Pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/run/point_coverage.hpp"
#include "harness/search/records/scope.hpp"
#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

inline constexpr std::size_t kFewVisitsInCluster = 12;

// Adds cases at the end, so that each visit of a point has each treatment that fits it. It does so
// for the points that have few visits in all surveys together: at most PointTable::kFewVisits for a
// single node, and else kFewVisitsInCluster. Returns the visits that still lack a case, and the
// calls at which no trap can strike.
Omissions add_other_visits(const std::vector<Survey>& surveys, std::vector<Case>& cases);

// KnownChanges has the changes of files that the surveys have listed.
class KnownChanges {
 public:
  KnownChanges() = default;
  explicit KnownChanges(const std::vector<Survey>& surveys);

  // Returns a few of the other changes that a run of this survey has made, such as those of a
  // recovery that only a strike causes.
  std::vector<std::string> others_in(const PointCoverage& run, const Survey& survey) const;

 private:
  std::set<std::string> known_;
};

}  // namespace faultline::sweep
