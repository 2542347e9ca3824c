// index_order: the order of ops of which some or all say which one they are (:index). A pure
// function.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/store/order/event_order.hpp"

namespace faultline::formats {

// `indices`: of those ops that have one. `order` has seen all ops; their times count no more than
// their indices if the history's order is told already.
Result<void> put_in_order(const Source& source, const std::vector<std::int64_t>& indices,
                          const EventOrder& order, RecordedHistory& history);

}  // namespace faultline::formats
