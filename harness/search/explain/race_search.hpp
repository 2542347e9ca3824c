// Many flaky tests need no delay at all, but only a certain order of their threads. Then there is
// nothing that an experiment could take away, so this search adds something: it looks for one short
// hold with which the test always fails, or always passes. That hold names one side of the race.
#pragma once

#include <optional>

#include "harness/core/hold.hpp"
#include "harness/search/explain/laboratory.hpp"
#include "harness/search/explain/original.hpp"

namespace faultline::explain {

struct Race {
  Hold hold;  // Its `until` is the time at which the thread came.
  Futures with;
  Futures without;
};

// Returns nullopt if the run is not one of `faultline run`, or if no such hold is found in time.
std::optional<Race> find_race(Original original, Laboratory& laboratory);

}  // namespace faultline::explain
