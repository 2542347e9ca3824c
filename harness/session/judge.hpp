// Judging a stored run: checks its history, and writes results.json. What `test` does at its end
// and `analyze` does alone. Called from the main thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/failures/bug_matches.hpp"
#include "harness/plan/plan.hpp"
#include "harness/report/results.hpp"
#include "harness/session/performance.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// In a run directory, if the verdict has evidence that a person can read.
inline constexpr const char* kCounterexampleFile = "counterexample.txt";

struct Judgement {
  Report report;
  std::size_t events = 0;  // in the history
  std::vector<std::string> notes;
  std::vector<std::string> last_strikes;            // before the violation; see run_points.hpp
  std::map<std::string, std::int64_t> idle_faults;  // that did nothing, by kind
  bool proved = false;  // there is evidence for the verdict
  std::string unsaved;  // why the results could not be written; empty if they were
  BugMatches known_bugs;  // of the target, that its findings fit
  Performance performance;
  std::vector<RequirementResult> requirements;  // those of the plan

  bool meets_requirements() const;
};

// Writes results.json, evidence.jsonl and counterexample.txt, or removes the last if it is from a
// judgement that said otherwise. Error: the plan names what there is not.
Result<Judgement> judge(const TestPlan& plan, const RunDirectory& run,
                        const RecordedHistory& history, const Watch& watch);

// These are the three steps of judge(). The first one writes nothing. The second one sets
// `judgement.unsaved` if it fails, and the third one only warns.
Result<Judgement> judge_unsaved(const TestPlan& plan, const RunDirectory& run,
                                const RecordedHistory& history, const Watch& watch);
void save_judgement(Judgement& judgement, const TestPlan& plan, const RunDirectory& run);
void save_report(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run,
                 const History& history);

Json results_json(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run);

// The command that does the run again, as a user types it, and keeps it in the same place: by its
// plan, or by its schedule if it had one.
std::string repeat_command(const TestPlan& plan, const RunDirectory& run);
// `test` with these arguments, as a user types it, and with runs kept where `run` is.
std::string test_command(const std::string& arguments, const RunDirectory& run);

// Returns the version that was noted during the run, since another one may be installed by now.
// Empty: the program is ours, or nobody noted its version.
std::string target_version(const RunDirectory& run);

}  // namespace faultline
