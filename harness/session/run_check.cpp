#include "harness/session/run_check.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "harness/plan/node_naming.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/stored_target.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/events/log_lines.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/session/failing_calls_file.hpp"
#include "harness/session/halt.hpp"
#include "harness/session/kept_data.hpp"
#include "harness/session/twin_file.hpp"
#include "harness/verdict/crashes/crash_check.hpp"
#include "harness/verdict/kinds.hpp"
#include "harness/verdict/notes/run_notes.hpp"

namespace faultline {
namespace {

void add_stored_run(const RunDirectory& run, CheckedRun& checked) {
  std::error_code ignored;
  checked.directory = run.path();
  checked.has_schedule = std::filesystem::exists(run.file(kScheduleFile), ignored);
  if (!checked.has_programs()) return;
  if (const auto halt = stored_halt(run)) checked.why_halted = halt->reason;
  checked.check_earlier_data = [&] { return check_earlier_data(checked.plan, run, checked.watch); };
  checked.check_twin = [&] { return check_twin_outcome(checked.history, run); };
  checked.check_failing_calls = [&] { return check_failing_calls(checked.history, run); };
  checked.time_of_line = [&](const std::string& node, std::size_t line) {
    return time_of_log_line(run, node + ".log", line);
  };
  const auto file = target_file_of(run);
  if (file) checked.rules = rules_in(*file);
  checked.rules.restarted_nodes = hosts_with(run, "restarts");
  checked.rules.awaiting_nodes = hosts_with(run, "awaits-others");
  checked.rules.upgraded_nodes = hosts_with(run, "upgraded");
  if (file) return;
  const auto target = find_target(checked.plan.target);
  if (!target) return;
  checked.rules.uses_tcp = target->enclose == nullptr;
  checked.rules.needs_only_majority = target->survival.promises(kMinorityDown);
  checked.rules.needs_only_connected_majority = target->survival.promises(kPartialPartitions);
  checked.rules.may_stay_down_after = target->may_stay_down_after;
  if (target->check_run == nullptr) return;
  checked.check_target = [&, check = target->check_run] {
    return check(checked.plan, checked.history, run.path().string());
  };
}

}  // namespace

Result<RunVerdict> check_run(const TestPlan& plan, const History& history, const RunDirectory* run,
                             const Watch& watch, Notes notes) {
  name_nodes_as_in(plan);
  const auto workload = checker_of(plan);
  if (!workload) return workload.error();
  CheckedRun checked{.plan = plan, .history = history, .workload = workload->get(), .watch = watch};
  const WorkloadEntry* const entry = find_workload(plan.workload);
  checked.shares_data = entry != nullptr && entry->min_threads_per_key > 0;
  checked.situations = scenario::situations_of(plan);
  if (run != nullptr) add_stored_run(*run, checked);
  RunVerdict verdict = decide(checked);
  if (notes == Notes::all) verdict.notes = notes_on(checked, verdict);
  return verdict;
}

bool has_crashed(const TestPlan& plan, const History& history, const RunDirectory& run) {
  CheckedRun checked{.plan = plan, .history = history};
  add_stored_run(run, checked);
  std::vector<std::string> notes;
  const Report report = check_crashes(checked, Excuses(checked), notes);
  return std::ranges::count(report.findings, run_kind::kNodeCrashed, &Finding::kind) > 0;
}

}  // namespace faultline
