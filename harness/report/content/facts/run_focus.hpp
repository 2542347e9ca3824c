// Focus: the part of a run that report.html and `faultline diagram` show first. It is the same for
// every kind of finding: the time around the finding's events, or the window of its cause if the
// run was explained. Plain values and pure functions of what is stored.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/finding.hpp"
#include "harness/core/op.hpp"
#include "harness/report/explanation.hpp"
#include "harness/report/space_time.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

struct StoredFinding {
  std::string check;
  Finding finding;
};

// Returns the findings in results.json, without events that the history lacks. Whatever is of the
// wrong type is left out. Of an old run it returns one for each check that failed.
std::vector<StoredFinding> findings_in(const Json& results, const History& history);

// These two return the operation, and the events of clients, that show the first finding. If that
// is a crash, there are none: the operations that timed out after it are not what went wrong.
std::optional<std::size_t> failing_op_in(const Json& results, const History& history);
std::vector<std::size_t> shown_events(const Json& results, const History& history);

struct Focus {
  std::string title;  // "Around the failure"
  SpaceTime::Window window;
  std::vector<Time> moments;        // If events must be left out, those near to these stay.
  std::vector<std::size_t> events;  // to be marked, as positions in the history, ascending
  // The marks in the history that only record a finding, perhaps long after it happened.
  std::vector<std::size_t> records;
  // The first finding, and the first of each other check unless it came later.
  std::vector<Finding> findings;
  std::vector<Explanation::Line> story;
  bool is_of_cause = false;
};

// `explanation` may be null. A run without findings has its last fault as the focus, or its start.
Focus focus_of(const Json& results, const History& history, const Explanation* explanation);

}  // namespace faultline
