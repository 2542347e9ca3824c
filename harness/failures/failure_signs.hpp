// The signs of a failure are those of its findings that tell one bug from another. A search counts
// its runs by them, and a campaign makes its groups of them. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/failures/failure.hpp"

namespace faultline {

struct FailureSign {
  // It is the same in every run that fails in this way. A node that crashes, exits or stays down
  // has one key for all three, which differs by the message and the place of its end.
  std::string key;
  bool is_cause = false;  // A program failed by itself. Otherwise its answers or data were wrong.
  RunFailure failure;     // It has the known bugs of all findings that the sign stands for.
};

// Returns the signs of a run, none twice. A symptom that any bug can have, such as a cluster that
// does not recover, is a sign only if the run has no other.
std::vector<FailureSign> signs_of(const RunFailures& failures);

}  // namespace faultline
