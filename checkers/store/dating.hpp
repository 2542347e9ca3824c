// Dating: finds out which revision each change got, also those whose answer was lost, by the values
// that others were told of. No value is written twice, so each names the transaction that put it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/findings.hpp"
#include "checkers/store/records.hpp"

namespace faultline::revisions {

// A value of a key that an answer showed.
struct Sight {
  std::uint32_t at = 0;  // the position of the answer in the history
  const Operation* by = nullptr;
  Entry entry;
};

// Returns them in the order of the history. They point into `records`.
std::vector<Sight> sights_in(const Records& records);

// Fills in `revision` and `held` of transactions whose outcome is unknown. Returns the first thing
// that is wrong whatever else happened: a value that nobody put, or that has two revisions; two
// changes with one revision; a revision that is older than what was known when it was asked for.
// Error: a value was put twice.
OpResult<std::optional<Violation>> date_changes(const History& history, Records& records);

}  // namespace faultline::revisions
