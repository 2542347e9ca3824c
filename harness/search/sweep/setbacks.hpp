// Setbacks: says which runs of a sweep are likely to fail as earlier ones have, or to cost much. A
// search with a budget puts those off. A plain value.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

class Setbacks {
 public:
  void see_failed_scenario(const TestPlan& plan);
  void see(const Case& one, bool has_passed);
  void see_cost(std::size_t survey, double cpu_seconds);

  // Returns whether these steps have failed on as many nodes, perhaps with other settings.
  bool awaits(const TestPlan& scenario) const;
  // Returns whether cases have often failed in this scenario, or with this fault and either this
  // sequel or this point.
  bool awaits(const Case& one) const;
  // Returns whether the case's survey has cost many times as much as a usual one.
  bool is_costly(const Case& one) const;

 private:
  struct Count {
    int tried = 0;
    int failed = 0;
  };

  std::set<std::pair<std::string, int>> scenarios_;  // the steps, and the number of nodes
  std::map<std::string, Count> counts_;
  std::map<std::size_t, double> costs_;  // The CPU seconds of the surveys, by position.
  double median_cost_ = 0;
};

}  // namespace faultline::sweep
