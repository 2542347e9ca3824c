// FailureCauses: the failures of a campaign in groups, each of which should be one bug. Runs with
// the same sign (failure_signs.hpp) are one group, and so are doubts of one kind. Signs of
// different checks are joined if they mostly come together, and so are the anomalies of
// transactions in one combination. Groups are joined if their short tests have the same cause, if
// one short test has the findings of both, or if all their runs fit one known bug. Plain values and
// pure functions.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/core/verdict.hpp"
#include "harness/search/campaign/shared_traits.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

struct FailureCause {
  Verdict verdict = Verdict::invalid;
  std::size_t runs = 0;
  // This is the example, with the reason of that finding: the stored run with the fewest
  // operations. One that has a short test, or else fits no known bug, is preferred.
  RunRecord first;
  std::string cell;       // the name of its cell
  std::string line = {};  // of the failure, for --known-failures; empty if it is not known
  std::string kind = {};  // of the finding; the same
  std::vector<std::string> also = {};  // These are the lines of the group's other signs.
  std::map<std::string, std::size_t> known_bugs = {};  // So many of its runs fit each one.
  std::size_t runs_with_known_bug = 0;
  std::vector<SharedTrait> shared = {};
  std::string finding = {};  // of the example, as finding_name() has it

  // Returns the short test of the example, or null if it has none for this finding.
  const ShortTest* short_test() const;

  // Returns "2 of 3 runs may be etcd #14370" for each bug, and then how many runs fit none.
  std::vector<std::string> known_bug_lines() const;
};

// Invalid ones first, then the commonest first. A run counts for each group of which it has a sign.
// `records`: one a run at most.
std::vector<FailureCause> causes_of(const Campaign& campaign,
                                    const std::vector<RunRecord>& records);

}  // namespace faultline
