#include "harness/search/campaign/drawn_runs.hpp"

#include <functional>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/plan/draw.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/repeat_arguments.hpp"

namespace faultline {

// Without a guide, a walk of the workload `api` stays a walk, since a timed run would not compare
// the answers after each fault.
TestPlan DrawnRuns::plan_of(std::size_t cell, TestPlan fresh) const {
  if (!timed_.empty() && fresh.is_walk() && (guide_ != nullptr || fresh.workload != kApiWorkload)) {
    const auto start_seed = fresh.start_seed;
    fresh = timed_[cell](fresh.seed, fresh.avoided);
    fresh.start_seed = start_seed;
  }
  return guide_ != nullptr ? guide_->choose(cell, fresh) : fresh;
}

std::optional<Trial> DrawnRuns::propose() {
  const Campaign& campaign = seeds_.campaign;
  std::size_t& next = seeds_.next;
  while (next < campaign.size() && (!campaign.has(next) || seeds_.finished.contains(next))) ++next;
  if (next == campaign.size()) return std::nullopt;
  const CampaignRun run = campaign.run(next);
  SeedSearch& its = seeds_.searches[run.cell];
  if (seeds_.are_in_step && !its.is_ready()) return std::nullopt;
  ++next;
  const auto guidance = std::bind_front(&DrawnRuns::plan_of, this, run.cell);
  return Trial{.test = {its.begin(run.position, guidance), {}, true}, .id = run.number};
}

bool DrawnRuns::see(FinishedTrial finished) {
  const TestPlan& plan = finished.trial.test.plan;
  const TrialOutcome& outcome = finished.outcome;
  const CampaignRun run = seeds_.campaign.run(finished.trial.id);
  RunRecord record = record_of(seeds_.campaign, finished);
  record.is_walk = plan.is_walk();
  record.repeat = repeat_arguments(plan);
  if (traits_of(plan.environment).emulates_kernel) record.dimensions = dimensions_of(plan);
  record.ingredients = seeds_.searches[run.cell].end(run.position, plan, outcome);
  if (guide_ != nullptr && outcome.trouble == TrialOutcome::Trouble::none) {
    // A failure that was found need not be found again.
    const bool is_found = record.verdict == Verdict::invalid;
    record.first_reached = static_cast<std::int64_t>(
        guide_->learn(run.cell, plan, is_found ? std::vector<Reached>() : outcome.reached));
  }
  keep_(finished, std::move(record));
  return true;
}

}  // namespace faultline
