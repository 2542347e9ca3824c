#include "harness/search/engine/shared_budget.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace faultline {

void SharedBudget::charge(const RunSource& source, double cpu_seconds) {
  const auto share = std::ranges::find(shares_, &source, &Share::source);
  if (share == shares_.end()) return;
  share->cost += unit_ == Unit::runs ? 1 : cpu_seconds;
  ++share->ended;
}

// A run that is under way counts as an average one, or all jobs would go to the same source.
std::optional<Trial> SharedBudget::propose() {
  std::vector<std::size_t> order(shares_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [this](std::size_t index) {
    const Share& share = shares_[index];
    const double average = share.ended > 0 ? share.cost / share.ended : 1;
    return (share.cost + share.running * average) / share.weight;
  });
  for (const std::size_t index : order) {
    std::optional<Trial> trial = shares_[index].source->propose();
    if (!trial) continue;
    ++shares_[index].running;
    owners_[trial->id] = index;
    return trial;
  }
  return std::nullopt;
}

bool SharedBudget::see(FinishedTrial finished) {
  Share& share = shares_[owners_.extract(finished.trial.id).mapped()];
  --share.running;
  charge(*share.source, finished.outcome.cpu_seconds);
  return share.source->see(std::move(finished));
}

bool SharedBudget::awaits_others() const {
  return std::ranges::any_of(shares_, [](const Share& one) { return one.source->awaits_others(); });
}

}  // namespace faultline
