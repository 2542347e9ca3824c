#include "harness/session/judgement/run_check.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/registry/registry.hpp"
#include "harness/session/assertions/assertion_check.hpp"
#include "harness/session/crashes/crash_check.hpp"
#include "harness/session/judgement/injected_faults.hpp"
#include "harness/session/judgement/node_deaths.hpp"
#include "harness/session/judgement/standstill.hpp"
#include "harness/session/judgement/upgrades.hpp"
#include "harness/session/kept_data.hpp"
#include "harness/session/schedule_file.hpp"

namespace faultline {
namespace {

// The report has the worst verdict of its parts. Of equal ones the reason of the part that was
// there first stays, unless `is_cause`, and what the others say only follows from that.
void add(Report part, bool is_cause, Report& report) {
  const bool is_worse = part.verdict > report.verdict;
  const bool explains = part.verdict == report.verdict && part.verdict != Verdict::valid &&
                        is_cause && !has_own_reason(report);
  if (is_worse || explains) report.reason = part.reason;
  report.verdict = worst(report.verdict, part.verdict);
  report.parts.push_back(std::move(part));
}

// Adds what the target itself finds in a stored run.
void add_checks_of_target(const TestPlan& plan, const History& history, const RunDirectory& run,
                          Report& report) {
  const auto target = find_target(plan.target);
  if (!target || target->check_run == nullptr) return;
  for (Report& part : target->check_run(plan, history, run.path().string())) {
    // A finding that does no harm by itself, such as a line that is no message, is valid with a
    // text. It is taken for the cause if the run failed and nothing else says why.
    const bool is_cause = part.verdict == Verdict::valid && !part.text.empty() &&
                          report.verdict != Verdict::valid && !has_own_reason(report);
    if (is_cause) part.verdict = report.verdict;
    add(std::move(part), is_cause, report);
  }
}

}  // namespace

Result<RunCheck> check_run(const TestPlan& plan, const History& history, const RunDirectory* run,
                           const Watch& watch) {
  const auto checker = checker_of(plan);
  if (!checker) return checker.error();
  RunCheck all;
  all.report = check_safely(**checker, history, watch);
  all.report.checker = "all";
  Report service = check_service(history, plan.recovery_bound);
  if (service.verdict != Verdict::valid) add(std::move(service), false, all.report);
  if (run != nullptr && plan.environment != "sim") {
    CrashCheck crashes = check_crashes(plan, history, *run);
    all.notes = std::move(crashes.notes);
    add(std::move(crashes.report), true, all.report);
    explain_by_deaths(history, plan.nodes, all.report);
    add_checks_of_target(plan, history, *run, all.report);
    if (auto data = check_earlier_data(plan, *run, watch)) add(std::move(*data), false, all.report);
  }
  if (auto assertions = check_assertions(history)) {
    if (!assertions->note.empty()) all.notes.push_back(std::move(assertions->note));
    add(std::move(assertions->report), true, all.report);
  } else if (std::string why = why_assertions_are_missing(history); !why.empty()) {
    all.notes.push_back(std::move(why));  // most programs have none
  }
  std::error_code ignored;
  const bool scheduled =
      run != nullptr && std::filesystem::exists(run->file(kScheduleFile), ignored);
  if (auto upgrades = check_upgrades(plan, history, !scheduled)) {
    const bool is_cause = upgrades->verdict == Verdict::invalid;
    add(std::move(*upgrades), is_cause, all.report);
  }
  if (std::string note = note_on_mixed_cluster(plan, history); !note.empty()) {
    all.notes.push_back(std::move(note));
  }
  check_injected_faults(plan, history, scheduled ? FaultSource::schedule : FaultSource::random,
                        all.report);
  return all;
}

}  // namespace faultline
