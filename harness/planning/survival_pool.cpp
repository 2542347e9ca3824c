#include "harness/planning/survival_pool.hpp"

#include <algorithm>

namespace faultline {

Pool fitted_to(const Survival& survival, Pool pool) {
  constexpr int kMinShare = 2;
  constexpr int kMinPercent = 15;
  // `stop` stays in the pool only if it is promised. Each entry uses up a random number, even one
  // that is never drawn, so it would change the runs of the seeds of all other targets.
  std::erase_if(pool.nemeses, [&survival](const Pool::Nemesis& one) {
    return survival.excludes(one.name) || (one.name == "stop" && !survival.promises(one.name));
  });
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
