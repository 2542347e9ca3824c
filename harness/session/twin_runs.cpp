#include "harness/session/twin_runs.hpp"

#include <algorithm>
#include <optional>

#include "harness/api/compare/outcome.hpp"
#include "harness/api/twin/failing_calls.hpp"
#include "harness/api/twin/twin_check.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/recordings/client_nodes.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/failing_calls_file.hpp"
#include "harness/session/single_run.hpp"
#include "harness/session/twin_file.hpp"

namespace faultline {
namespace {

// The twin has the start of the run, and the same past up to the cut.
ScheduledTest test_of_twin(TestPlan plan, const History& history, const api::TwinRun& twin) {
  plan.scenario = {};
  plan.scenario_name.clear();
  plan.keep_data = plan.trace = false;
  const History past(history.begin(), history.begin() + static_cast<std::ptrdiff_t>(twin.cut));
  Schedule schedule{.main = schedule_of(past, Aims::as_given).main,
                    .ending = Schedule::Ending::at_once};
  schedule.main.ops.insert(schedule.main.ops.end(), twin.calls.begin(), twin.calls.end());
  schedule.main.end = schedule.main.ops.back().time;
  const auto is_later = [&](const auto& turn) { return turn.time >= twin.reseeded; };
  std::erase_if(plan.reseeds, is_later);
  std::erase_if(plan.lost_messages, is_later);
  if (twin.variant != 0) plan.reseeds.push_back({twin.reseeded, plan.seed + twin.variant});
  return {std::move(plan), std::move(schedule)};
}

bool has_anomaly(const Op& event) {
  const std::optional<api::Outcome> outcome = api::Outcome::of(event);
  return outcome && !outcome->anomalies.empty();
}

}  // namespace

void consult_twin(const TestPlan& plan, const std::string& directory, const Recorder& record) {
  if (!tests_api(plan) || interrupted()) return;
  const RunDirectory run = require(RunDirectory::open("", directory));
  const History history = read_history(run).ops;
  if (!asks_for_twin(history) && !has_failing_calls(history)) return;
  // The checkpoints of a search have the start of the cluster already.
  const Checkpoints::Use* const outer = Checkpoints::Use::current();
  std::optional<Checkpoints> own;
  if (outer == nullptr || outer->shelf() == nullptr)
    own.emplace(Checkpoints::default_max_bytes(), 1);
  const auto play = [&](const api::TwinRun& twin) {
    const ScheduledTest test = test_of_twin(plan, history, twin);
    const Checkpoints::Use use(own ? *own : outer->checkpoints(), twin.checkpoints);
    const ScratchFolder folder("twin");
    const RunDirectory its = begin_run(test.plan, folder.path(), &test.schedule);
    // The check then misses the answers, and says so.
    return record(test.plan, its.path().string()) ? read_history(its).ops : History();
  };
  const auto api = api_of(plan);
  if (has_failing_calls(history)) {
    const std::vector<TriedCall> tried = try_failing_calls(history, *api, play);
    if (!interrupted()) store_tried_calls(tried, run);
  }
  if (!asks_for_twin(history)) return;
  // If the nodes disagree, no order explains their answers, and it takes many twins to show that.
  if (plan.fail_fast && plan.syscall_limit > 0 && std::ranges::any_of(history, has_anomaly))
    return store_twin_outcome({.doubt = "the comparison of the answers has failed first"}, run);
  store_twin_outcome(check_with_twin(history, api::TwinSetup{*api, play, plan.serializable,
                                                             nodes_with_clients(plan, run)}),
                     run);
}

}  // namespace faultline
