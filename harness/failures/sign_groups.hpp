// Puts the signs of many failing runs (failure_signs.hpp) into groups, each of which should be one
// bug. Plain values and a pure function.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "harness/failures/failure.hpp"

namespace faultline {

// These runs have one sign, each with its own finding.
struct RunsWithSign {
  bool is_cause = false;
  std::map<std::size_t, RunFailure> runs = {};  // The key tells the runs apart.
  std::set<std::size_t> cells = {};             // The runs have tested these combinations.

  const RunFailure& failure() const { return runs.begin()->second; }
};

using SignGroup = std::vector<const RunsWithSign*>;  // The commonest sign is first.

// A group never has two causes, since those are told apart by the programs' own words.
std::vector<SignGroup> groups_of(SignGroup signs);

}  // namespace faultline
