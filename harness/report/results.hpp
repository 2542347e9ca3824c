// Results: what a command found out, as JUnit and the Markdown summary give it form; and what of a
// checker's report belongs there. Plain values and pure functions.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/checker.hpp"

namespace faultline {

// The fact of a run that says how many faults of each kind were injected: "kill 3, partition 0".
inline constexpr const char* kFaultsFact = "faults";

struct CheckResult {
  std::string name;
  Verdict verdict = Verdict::unknown;
  std::string reason;
  std::string facts;  // "ops 411, ok 316", shortened
};

// What came of a limit that --require sets. It says nothing about the verdict.
struct RequirementResult {
  std::string requirement;  // "p99 < 200ms"
  std::string measured;     // "312.0 ms", or why nothing was measured
  bool is_met = false;

  std::string reason() const { return requirement + ": " + measured; }
};

// One judged history. Without checks it was not judged, and `reason` says why.
struct RunResult {
  std::string name;  // "raft-register seed 1", or a file
  Verdict verdict = Verdict::unknown;
  std::string reason = {};
  double seconds = 0;  // on the wall; 0 if nothing was run
  std::vector<CheckResult> checks = {};
  std::vector<std::pair<std::string, std::string>> facts = {};  // "events", "868"
  std::string counterexample = {};                              // many lines; may be empty
  std::string repeat = {};                                      // a command; may be empty
  std::vector<RequirementResult> requirements = {};
  // Whether it failed only in ways that are known (--known-failures): then it passes.
  bool is_known_failure = false;
  std::string story = {};  // These lines tell the steps that led to the failure, if there is one.

  bool passes() const;
};

struct Results {
  std::string command;  // "faultline test"
  // Of it all, so never better than that of a run.
  Verdict verdict = Verdict::unknown;
  std::string reason;
  std::vector<RunResult> runs;
};

// The texts of those parts whose verdict is that of all, for people; with all details, or not.
std::string evidence_text(const Report& report);
std::string brief_evidence(const Report& report);
// One text without its details.
std::string_view without_details(std::string_view text);

// Is it no news that `checker` could not decide? A run that stopped at its violation is incomplete
// for that reason.
bool is_beside_the_point(Verdict of_all, std::string_view checker, Verdict verdict);

// Verdict, reason, checks and counterexample of a composed report.
RunResult result_of(std::string name, const Report& report);

// Returns "VALID: reason".
std::string verdict_line(Verdict verdict, const std::string& reason);

}  // namespace faultline
