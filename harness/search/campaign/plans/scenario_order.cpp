#include "harness/search/campaign/plans/scenario_order.hpp"

#include <map>
#include <utility>

#include "harness/scenario/scenario_reader.hpp"

namespace faultline {

// The plans are ordered by the cost of their list up to their end, so that a costly one delays no
// cheap ones.
std::vector<TestPlan> in_equal_shares(std::vector<std::vector<TestPlan>> lists) {
  std::multimap<double, TestPlan*> turns;
  for (std::vector<TestPlan>& list : lists) {
    double total = 0;
    for (TestPlan& plan : list) {
      total += estimated_cost(plan) / (scenario::has_twin(plan) ? 2 : 1);
      turns.emplace(turns.empty() ? 0 : total, &plan);
    }
  }
  std::vector<TestPlan> all;
  all.reserve(turns.size());
  for (const auto& [turn, plan] : turns) all.push_back(std::move(*plan));
  return all;
}

}  // namespace faultline
