// This guesses the order of the additions to a counter that only grows. The values that were read
// cut the order into gaps, and the amounts in each gap must have a known sum. A walk fills a gap
// with a crashed addition whenever that is the nearest way out, and pays for it hundreds of
// operations later. So this beam search follows many ways at once, and prefers those whose crashed
// additions have the least sum. Its result is only a hint, so no verdict depends on it.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <vector>

namespace faultline::guided {

struct TimedNumber {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;    // It is kNone if the operation crashed.
  std::int64_t number = 0;  // This is a positive amount, or the total that a completed read found.
};

// A plan says for some totals which amount to add next.
using CounterPlan = boost::unordered_flat_map<std::int64_t, std::int64_t>;

// The additions must be sorted by `begin`. The plan ends where the search gave up.
CounterPlan plan_additions(std::int64_t initial, const std::vector<TimedNumber>& additions,
                           std::vector<TimedNumber> reads);

}  // namespace faultline::guided
