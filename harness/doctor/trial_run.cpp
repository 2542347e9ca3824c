#include "harness/doctor/trial_run.hpp"

#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/doctor/api_trial.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/store/source.hpp"

namespace faultline::doctor {

std::optional<TrialRun> play_trial_calls(TestPlan plan, const std::filesystem::path& directory,
                                         const std::string& results) {
  constexpr int kSeeds = 3;
  const Result<Source> file = Source::open(directory / kTrialCallsFile);
  if (!file) return std::nullopt;
  plan.workload = kApiWorkload;
  plan.scenario = file->text();
  plan.scenario_name = (directory / kTrialCallsFile).string();
  plan = require<UsageError>(complete_plan(
      Request::of(plan, option_set(&TestPlan::target, &TestPlan::environment, &TestPlan::nodes,
                                   &TestPlan::settings, &TestPlan::swarm, &TestPlan::workload,
                                   &TestPlan::scenario, &TestPlan::scenario_name))));
  if (const auto obstacle = find_obstacle(require<UsageError>(scenario::steps_of(plan)), plan))
    throw UsageError(obstacle->what);
  for (int tried = 1;; ++tried, ++plan.seed) {
    StoredRun stored = run_stored(plan, results);
    const bool has_failed = stored.judgement.report.verdict == Verdict::invalid;
    if (has_failed) store_failure_rate(stored.run, {1, tried});
    if (has_failed || tried == kSeeds || interrupted()) return TrialRun{plan, std::move(stored)};
    std::error_code ignored;
    remove_all(stored.run.path(), ignored);
  }
}

}  // namespace faultline::doctor
