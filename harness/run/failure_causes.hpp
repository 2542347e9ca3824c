// FailureCauses: the failures of a campaign by their cause. Findings of one check that have the
// same kind and identity are one cause, and so are doubts of one kind. Plain values and pure
// functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/core/verdict.hpp"
#include "harness/run/campaign.hpp"

namespace faultline {

struct FailureCause {
  Verdict verdict = Verdict::invalid;
  std::size_t runs = 0;
  RunRecord first;   // the run of the lowest number that failed so, with this reason: an example
  std::string cell;  // the name of its cell
  std::string line = {};  // of the failure, for --known-failures; empty if it is not known
  std::string kind = {};  // of the finding; the same
};

// Invalid ones first, then the commonest first. A run in which several checks failed counts for the
// cause of each. `records`: one a run at most.
std::vector<FailureCause> causes_of(const Campaign& campaign,
                                    const std::vector<RunRecord>& records);

}  // namespace faultline
