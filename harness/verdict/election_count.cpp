#include "harness/verdict/election_count.hpp"

#include <algorithm>

#include "harness/core/scenario_op.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"

namespace faultline {

void ElectionCount::see(const Op& op) {
  if (op.f == f::kLeader && op.type == OpType::invoke) see(op.value, controller_);
  if (op.f != kAwait || op.type == OpType::invoke) return;
  const std::optional<ClusterWait> wait = ClusterWait::of(op.value);
  if (wait && wait->what == "leader" && !wait->found.is_nothing()) see(wait->found, scenario_);
}

void ElectionCount::see(const Value& leader, Observer& observer) {
  if (observer.leader && observer.leader != leader) ++observer.changes;
  observer.leader = leader;
  const LeaderMark mark = LeaderMark::of(leader);
  if (!mark.term) return;
  if (terms_.emplace(*mark.term, mark.node).second && first_term_) ++new_terms_;
  if (!first_term_) first_term_ = mark.term;
}

std::optional<ElectionCount::Bounds> ElectionCount::take() {
  if (!controller_.leader && !scenario_.leader) return std::nullopt;
  Bounds count;
  const std::int64_t changes = std::max(controller_.changes, scenario_.changes);
  count.possible = count.seen = terms_.empty() ? changes : new_terms_;
  if (first_term_) {
    const std::uint64_t latest = terms_.rbegin()->first;
    const std::uint64_t rise = std::min<std::uint64_t>(latest - *first_term_, INT32_MAX);
    count.possible = std::max(count.seen, static_cast<std::int64_t>(rise));
    first_term_ = latest;
  }
  new_terms_ = controller_.changes = scenario_.changes = 0;
  if (controller_.leader) scenario_.leader = controller_.leader;
  return count;
}

}  // namespace faultline
