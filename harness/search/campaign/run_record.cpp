#include "harness/search/campaign/run_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "harness/core/api_driver.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline {
namespace {

void add_api_calls(const Report& check, RunCoverage& coverage) {
  for (const auto& [fact, calls] : check.facts) {
    if (check.checker != kApiWorkload || fact != kCallCounts) continue;
    for (const Value& call : calls.items())
      coverage.calls[call.items().at(0).text()] = call.items().at(1).integer();
  }
}

// Sets what the run itself has shown.
void add_outcome(const TestPlan& plan, const TrialOutcome& outcome, RunRecord& record) {
  const Report& report = outcome.report();
  record.verdict = report.verdict;
  record.reason = report.reason;
  record.seconds = outcome.wall_seconds;
  record.cpu_seconds = outcome.cpu_seconds;
  if (outcome.trouble != TrialOutcome::Trouble::none) return;
  if (const std::string& why = outcome.judgement.unsaved; !why.empty()) {
    record.verdict = worst(record.verdict, Verdict::unknown);
    record.reason = record.reason.empty()
                        ? why
                        : fmt::format("{} (it could not be stored: {})", record.reason, why);
  }
  record.system = outcome.system;
  record.ops = outcome.tally.total();
  record.coverage = outcome.tally.coverage(plan.nodes);
  // These include the kinds that were asked for in vain.
  for (const auto& [kind, count] : report.facts) record.coverage.faults[kind] = count.integer();
  for (const Report& part : report.parts) {
    const bool fails = report.verdict == Verdict::invalid && part.verdict == Verdict::invalid;
    if (fails && part.reason != report.reason) record.other_reasons.push_back(part.reason);
    add_api_calls(part, record.coverage);
  }
  record.coverage.situations = situations_of(report);
  record.coverage.rules = rule_coverage_of(report);
  record.last_strikes = outcome.judgement.last_strikes;
  record.failures = failures_of(plan, report);
  for (RunFailure& failure : record.failures.all) {
    for (const BugMatch& bug : outcome.judgement.known_bugs.named) {
      if (std::ranges::count(bug.reasons, failure.reason) > 0)
        failure.known_bugs.push_back(bug.name);
    }
  }
  for (const RequirementResult& each : outcome.judgement.requirements) {
    if (!each.is_met) record.broken.push_back({each.requirement, each.measured});
  }
}

}  // namespace

RunRecord record_of(const Campaign& campaign, const FinishedTrial& finished) {
  const CampaignRun run = campaign.run(finished.trial.id);
  RunRecord record{.number = run.number, .cell = run.cell, .seed = run.seed};
  record.ended = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  record.avoided = finished.trial.test.plan.avoided;
  add_outcome(finished.trial.test.plan, finished.outcome, record);
  return record;
}

}  // namespace faultline
