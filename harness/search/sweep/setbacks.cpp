#include "harness/search/sweep/setbacks.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <vector>

namespace faultline::sweep {
namespace {

std::array<std::string, 3> likenesses_of(const Case& one) {
  const std::string& fault = one.treatment->fault;
  return {fault + " and " + one.treatment->sequel, fault + " at " + one.site->point,
          one.survey->plan.scenario_name};
}

}  // namespace

void Setbacks::see(const Case& one, bool has_passed) {
  for (const std::string& part : likenesses_of(one)) {
    Count& count = counts_[part];
    ++count.tried;
    count.failed += has_passed ? 0 : 1;
  }
}

void Setbacks::see_cost(std::size_t survey, double cpu_seconds) {
  costs_[survey] = cpu_seconds;
  auto all = costs_ | std::views::values | std::ranges::to<std::vector>();
  std::ranges::sort(all);
  median_cost_ = all[all.size() / 2];
}

bool Setbacks::is_costly(const Case& one) const {
  constexpr double kFactor = 8;
  const auto cost = costs_.find(one.survey->position);
  return cost != costs_.end() && cost->second > kFactor * median_cost_;
}

void Setbacks::see_failed_scenario(const TestPlan& plan) {
  scenarios_.emplace(plan.scenario.text(), plan.nodes);
}

bool Setbacks::awaits(const TestPlan& scenario) const {
  return scenarios_.contains({scenario.scenario.text(), scenario.nodes});
}

bool Setbacks::awaits(const Case& one) const {
  const auto fails_often = [&](const std::string& part) {
    const auto count = counts_.find(part);
    return count != counts_.end() && count->second.failed >= 2 &&
           4 * count->second.failed > count->second.tried;
  };
  return std::ranges::any_of(likenesses_of(one), fails_often);
}

}  // namespace faultline::sweep
