// Adds the parts with which report.html begins: the findings, the explanation, and the events
// around the failure or its cause.
#pragma once

#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/run_page.hpp"

namespace faultline {

// Adds the first finding of each check, and the known bugs that fit. The page must have its
// counterexample already, since the finding that is drawn there is left out.
void add_findings(const Json& results, const History& history, RunPage& page);

// Adds the explanation or the command that makes one, the states of the cluster, the space-time
// diagram, and the leaders that only a trace knows. If a file cannot be read, the page says so.
void add_cause(const JudgedRun& judged, RunPage& page);

// Adds the story of an invalid run. It uses the explanation and the leaders of add_cause().
void add_story(const JudgedRun& judged, RunPage& page);

}  // namespace faultline
