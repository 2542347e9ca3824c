// The verdict of a run. One table lists its checks, and one function combines what they found.
// `test`, `analyze`, `replay`, `shrink` and campaigns all get their verdicts here. Main thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/verdict/checked_run.hpp"

namespace faultline {

struct RunVerdict {
  // Each check that had something to say is a part. The findings and doubts are those of all parts,
  // the one that `reason` is about first. The facts are the injected faults, counted by kind.
  Report report;
  std::vector<std::string> notes;  // ends of nodes that are no failures, and missed goals
  std::map<std::string, std::int64_t> idle_faults;  // that did nothing, by kind
};

RunVerdict decide(const CheckedRun& run);

// Returns whether the verdict is unknown and the machine was too busy, so that another try may
// decide it.
bool was_too_busy(const Report& report);

}  // namespace faultline
