// Says what a run did at points: which of them it reached, and which faults came before its
// violation. Nothing here changes a verdict.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/op.hpp"
#include "harness/run/point_coverage.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// Returns what points.json says. It is empty if that file is missing or damaged.
PointCoverage stored_points(const RunDirectory& run);

// Returns the time after which no fault can have caused the finding: when it became visible, or
// when the node that it is about first died in that way. Returns kNever if that is not known.
Time onset_of(const Finding& finding, const History& history);

// Returns the last few strikes before the first violation of an invalid run, the earliest first:
// "12.301 s  n2 was killed before it renamed `snapshot.new`".
std::vector<std::string> last_strikes(const History& history, const Report& report);
// Returns lines for the threads that were held during the operations of the first finding, or else
// for the last ones before it.
std::vector<std::string> last_holds(const History& history, const Report& report);

// Adds such lines to the evidence of the last check that is invalid, unless it has them all. `what`
// names them in their heading.
void add_to_evidence(std::string_view what, const std::vector<std::string>& lines, Report& report);
// Does the same under any heading.
void add_evidence_list(std::string_view heading, const std::vector<std::string>& lines,
                       Report& report);

// Returns at most `count` of these holds, in their order. It takes the latest ones, and prefers
// those whose call stack has a function of the program itself.
std::vector<Hold> holds_to_show(std::vector<Hold> holds, std::size_t count);
std::vector<Hold> holds_in(const History& history);

}  // namespace faultline
