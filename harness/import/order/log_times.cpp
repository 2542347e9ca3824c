#include "harness/import/order/log_times.hpp"

#include <algorithm>

#include "harness/store/order/event_order.hpp"

namespace faultline {

Result<void> LogTimes::finish(const Source& source, RecordedHistory& history) const {
  History& ops = history.ops;
  const auto first =
      std::find_if(ops.begin(), ops.end(), [](const Op& op) { return op.time != kNone; });
  if (first == ops.end() || stamps_.mixed()) {
    for (Op& op : ops) op.time = 0;
    return {};
  }
  std::for_each(ops.begin(), first, [&](Op& op) { op.time = first->time; });
  EventOrder order;
  for (const Op& op : ops) order.see(op, true);
  if (const auto settled = order.settle(source, history); !settled) return settled;
  const Time begin = std::min_element(ops.begin(), ops.end(), [](const Op& a, const Op& b) {
                       return a.time < b.time;
                     })->time;
  for (Op& op : ops) op.time -= begin;
  return {};
}

}  // namespace faultline
