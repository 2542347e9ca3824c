#include "harness/search/campaign/fair_shares.hpp"

#include <algorithm>

namespace faultline {

void FairShares::end(Kind kind, double cost) {
  Share& share = shares_.at(kind);
  share.cost += cost;
  ++share.ended;
  share.running = std::max(share.running - 1, 0);
}

// A run that is under way counts as an average one, or all jobs would go to the same kind.
std::array<FairShares::Kind, FairShares::kinds> FairShares::order() const {
  std::array<Kind, kinds> order{scenarios, seeds, cases};
  std::ranges::stable_sort(order, {}, [this](Kind kind) {
    const Share& share = shares_.at(kind);
    return share.cost + share.running * (share.ended > 0 ? share.cost / share.ended : 1);
  });
  return order;
}

}  // namespace faultline
