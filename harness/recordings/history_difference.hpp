// Compares the text of a replay's history with that of its recording. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "harness/core/op.hpp"

namespace faultline {

// The first line in which two histories differ.
struct HistoryDifference {
  std::size_t line = 0;
  std::string recorded;
  std::string replayed;
};

struct HistoryComparison {
  std::optional<HistoryDifference> difference;
  std::string note = {};  // what was not compared: ", as far as it was recorded"
};

// `history` is the recorded one. A run that was killed has recorded only a part of its history, and
// one that was interrupted says so at its end, which no schedule can repeat. A schedule has only
// times, so it may begin an operation before the end of another one in the same instant.
HistoryComparison compare_histories(const History& history, std::string_view recorded,
                                    std::string_view replayed, bool is_from_schedule);

}  // namespace faultline
