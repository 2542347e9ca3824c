#include "harness/import/order/index_order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultline::formats {
namespace {

// Puts ops into the order of their indices. False, with `twice` set, if an index occurs twice: two
// histories in one file, which must not be shuffled into each other.
bool sort_by_index(RecordedHistory& history, const std::vector<std::int64_t>& indices,
                   std::int64_t& twice) {
  std::vector<std::size_t> order(history.ops.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  const auto before = [&](std::size_t a, std::size_t b) { return indices[a] < indices[b]; };
  const bool is_sorted = std::is_sorted(order.begin(), order.end(), before);
  if (!is_sorted) std::stable_sort(order.begin(), order.end(), before);
  const auto same =
      std::adjacent_find(order.begin(), order.end(),
                         [&](std::size_t a, std::size_t b) { return indices[a] == indices[b]; });
  if (same == order.end()) {
    if (!is_sorted) reorder(history, order);
    return true;
  }
  twice = indices[*same];
  return false;
}

}  // namespace

Result<void> put_in_order(const Source& source, const std::vector<std::int64_t>& indices,
                          const EventOrder& order, RecordedHistory& history) {
  // -1 is Knossos's way to say that there is none.
  if (std::all_of(indices.begin(), indices.end(), [](auto index) { return index == -1; })) {
    return order.settle(source, history);
  }
  if (indices.size() < history.ops.size()) {
    history.notes.push_back(
        fmt::format("{} of {} ops have an :index, so the order of the file was taken",
                    indices.size(), history.ops.size()));
    return order.settle(source, history);
  }
  std::int64_t twice = 0;
  if (!sort_by_index(history, indices, twice)) {
    // Each client may have counted its own, and then times tell.
    if (!order.has_untimed() && order.has_times()) return order.settle(source, history);
    return Error{fmt::format("{}: expected each :index once, found {} twice: is it two histories?",
                             source.name(), twice)};
  }
  const bool is_told = std::exchange(history.order_is_told, true);
  if (is_told || order.has_untimed()) return {};
  // Who numbered the ops of several files one after the other knew no more than their lines.
  EventOrder by_index;
  for (const Op& op : history.ops) by_index.see(op, true);
  return by_index.settle(source, history, true);
}

}  // namespace faultline::formats
