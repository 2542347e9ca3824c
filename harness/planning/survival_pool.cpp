#include "harness/planning/survival_pool.hpp"

#include <algorithm>

namespace faultline {

Pool fitted_to(const Survival& survival, Pool pool) {
  constexpr int kMinShare = 2;
  constexpr int kMinPercent = 15;
  std::erase_if(pool.nemeses, [&survival](const auto& one) { return survival.excludes(one.name); });
  for (Pool::Nemesis& one : pool.nemeses) {
    if (!survival.promises(one.name)) continue;
    one.share = std::max(one.share, kMinShare);
    one.percent = std::max(one.percent, kMinPercent);
  }
  pool.loses_writes = !survival.excludes(kAvoidedLoss);
  return pool;
}

std::vector<std::string> avoided_at_points(const Survival& survival, const TestPlan& plan) {
  std::vector<std::string> avoided = survival.with(plan.settings).excluded;
  if (plan.power_failure != "none") std::erase(avoided, avoided_name(Effect::power));
  avoided.insert(avoided.end(), plan.avoided.begin(), plan.avoided.end());
  return avoided;
}

void keep_damage_in_minority(std::vector<std::string>& nemeses) {
  for (const Hardship& hardship : hardships()) {
    const bool is_drawn =
        std::ranges::find_first_of(nemeses, hardship.ingredients) != nemeses.end();
    if (is_drawn && hardship.damages_data) std::erase(nemeses, "membership");
  }
}

}  // namespace faultline
