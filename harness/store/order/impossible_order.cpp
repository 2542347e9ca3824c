#include "harness/store/order/impossible_order.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <numeric>

namespace faultline {
namespace {

using Order = std::vector<std::size_t>;

// Whether each process does one thing after the other, and ends nothing that it did not begin.
bool is_possible(const History& ops, const Order& order) {
  boost::unordered_flat_map<Process, const Op*> open;
  return std::ranges::all_of(order, [&](std::size_t i) {
    const Op& op = ops[i];
    if (op.is_nemesis()) return true;
    const Op*& begun = open[op.process];
    const bool fits =
        op.type == OpType::invoke ? begun == nullptr : begun != nullptr && begun->f == op.f;
    begun = op.type == OpType::invoke ? &op : nullptr;
    return fits;
  });
}

}  // namespace

std::optional<Order> order_instead(const History& ops) {
  Order order(ops.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (is_possible(ops, order)) return std::nullopt;
  const auto is_later = [](const Op& a, const Op& b) { return a.time > b.time; };
  // Of the same time, too, the newest came first then.
  if (std::ranges::is_sorted(ops, is_later)) std::ranges::reverse(order);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return ops[i].time; });
  return is_possible(ops, order) ? std::optional(std::move(order)) : std::nullopt;
}

}  // namespace faultline
