// Collects the facts at the top of report.html besides the verdict: what was tested, which options
// were not the default, which fault came last, and how to repeat the run.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/run_page.hpp"

namespace faultline {

// Facts and commands; `page` has its operations and its verdict.
void add_facts(const JudgedRun& judged, RunPage& page);
void add_facts(const JudgedFile& judged, RunPage& page);

// Returns the command that replays a stored run, if that is much shorter than `repeat`. The options
// of a run that a search has steered can fill many lines.
std::optional<std::string> shorter_replay(const std::string& repeat,
                                          const std::filesystem::path& run);

// Adds the last fault before the failure, if there was one.
void add_last_fault(RunPage& page);

// Why a violation may be nobody's fault: options by which the system was told to do less than it
// promises. Empty if there are none.
std::string caution(const TestPlan& plan);

}  // namespace faultline
