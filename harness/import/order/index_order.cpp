#include "harness/import/order/index_order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

namespace faultline::formats {

Result<void> put_in_order(const Source& source, const std::vector<std::int64_t>& indices,
                          const EventOrder& order, RecordedHistory& history) {
  // -1 is Knossos's way to say that there is none.
  if (std::all_of(indices.begin(), indices.end(), [](auto index) { return index == -1; })) {
    return order.settle(source, history);
  }
  if (indices.size() < history.ops.size()) {
    history.notes.push_back(
        fmt::format("{} of {} ops have an :index, so the order of the file was used",
                    indices.size(), history.ops.size()));
    return order.settle(source, history);
  }
  std::vector<std::size_t> places(indices.size());
  std::iota(places.begin(), places.end(), std::size_t{0});
  const auto index_at = [&](std::size_t place) { return indices[place]; };
  const bool is_sorted = std::ranges::is_sorted(indices);
  if (!is_sorted) std::ranges::stable_sort(places, {}, index_at);
  if (const auto twice = std::ranges::adjacent_find(places, {}, index_at); twice != places.end()) {
    // Each client may have counted its own, and then times tell.
    if (!order.has_untimed() && order.has_times()) return order.settle(source, history);
    return Error{fmt::format("{}: expected each :index once, found {} twice: is it two histories?",
                             source.name(), indices[*twice])};
  }
  if (!is_sorted) reorder(history, places);
  const bool is_told = std::exchange(history.order_is_told, true);
  if (is_told || order.has_untimed()) return {};
  // Who numbered the ops of several files one after the other knew no more than their lines.
  EventOrder by_index;
  for (const Op& op : history.ops) by_index.see(op, true);
  return by_index.settle(source, history, true);
}

}  // namespace faultline::formats
