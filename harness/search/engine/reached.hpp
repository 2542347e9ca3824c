// Reached: the state to which a run led a cluster, as far as the assertions of its nodes tell:
// which outcomes they had, and how close a goal was. So a run that did something new can be told
// from the many that did not. No verdict depends on it. A plain value and a pure function.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/core/time.hpp"

namespace faultline {

struct Reached {
  std::uint64_t what = 0;  // the same in every run and on every machine
  Time time = 0;           // when it was reached first
  int faults = 0;          // and heals, that there were before
  // Guidance says how close the program was to the limit of an assertion; greater is closer. With a
  // score, `what` is the same as when the goal of that assertion is reached.
  std::optional<double> score = std::nullopt;
  friend bool operator==(const Reached&, const Reached&) = default;
};

// Returns the outcomes of assertions and the steps of their guidance, as far as they have a time
// before all was healed.
std::vector<Reached> asserted_in(const History& history);

}  // namespace faultline
