#include "harness/search/campaign/trigger_runs.hpp"

#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/errors.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/search/shrink/trigger.hpp"

namespace faultline {
namespace {

bool is_of_api(const RunRecord& record) {
  return !record.coverage.calls.empty();
}

Triggers::Run run_of(const RunRecord& record) {
  return {signs_of(record.failures), record.avoided};
}

}  // namespace

void show_to_triggers(const RunRecord& record, Triggers& triggers) {
  if (!is_of_api(record)) return;
  triggers.see(run_of(record));
  if (record.trigger) triggers.add(run_of(record), *record.trigger);
}

void add_trigger(const TrialOutcome& outcome, const Triggers& triggers, RunnerOptions options,
                 RunRecord& record) {
  if (!is_of_api(record) || outcome.directory.empty() || !triggers.wants_trigger(run_of(record)))
    return;
  // Each run that the twin finds invalid costs a dozen twins.
  const SameFailure failure = SameFailure::of(outcome.report());
  if (failure.name.check == kTwinOccasion) return;
  Runner runner(std::move(options));
  try {
    RecordedRun recorded = open_recorded("campaign", "", outcome.directory);
    if (!traits_of(recorded.plan.environment).emulates_kernel) return;
    History history = history_of(recorded).ops;
    std::vector<std::string> names = find_trigger(
        failed_run(std::move(recorded), std::move(history), outcome.report(), failure), runner);
    if (runner.is_stopped()) return;
    record.trigger = std::move(names);
    record.trigger_cpu_seconds = runner.cost().cpu_seconds;
  } catch (const UsageError&) {  // The run could not be stored whole.
    return;
  } catch (const SystemError&) {  // It could not be read. The campaign can do without a trigger.
    return;
  }
}

}  // namespace faultline
