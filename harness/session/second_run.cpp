#include "harness/session/second_run.hpp"

#include <fmt/format.h>

#include <optional>
#include <stdexcept>
#include <string_view>

#include "harness/core/cluster_secrets.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/environment_switch.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

std::string_view without_last_line(std::string_view text) {
  return text.substr(0, text.rfind('\n', text.empty() ? 0 : text.size() - 2) + 1);
}

// The last line of a run that was cut short says so, or is not whole.
bool has_same_history(const RunDirectory& first, const RunDirectory& second, bool was_cut_short) {
  const Source before = require<UsageError>(Source::open(first.file(kHistoryFile)));
  const Source now = require(Source::open(second.file(kHistoryFile)));
  return was_cut_short ? now.text().starts_with(without_last_line(before.text()))
                       : now.text() == before.text();
}

}  // namespace

void repeat_with_trace(const RunDirectory& run, TestPlan plan, const Schedule* schedule,
                       const RunStart& start, bool was_cut_short) {
  plan.trace = true;
  watch_signals();
  const ScratchFolder scratch("again", run.path().string());
  const RunDirectory again = begin_run(plan, scratch.path(), schedule, start);
  record_into(again, plan, schedule);
  if (interrupted()) throw SystemError("the run with a trace was interrupted");
  if (!has_same_history(run, again, was_cut_short)) {
    throw UsageError(
        fmt::format("{}: the run goes differently when it is repeated, so its messages cannot be "
                    "shown; was it made by another version of faultline?",
                    run.path().string()));
  }
  require(rename_synced(again.file(sim::kTraceFile), run.file(sim::kTraceFile)));
}

void add_messages_to_report(const StoredRun& done, const TestPlan& plan) {
  constexpr double kMaxCpuSeconds = 30;
  constexpr std::size_t kMaxEvents = 100'000;
  if (is_switched_on("FAULTLINE_NO_MESSAGES")) return;
  const Judgement& judgement = done.judgement;
  if (judgement.report.verdict != Verdict::invalid || !judgement.unsaved.empty() ||
      !plan.is_in_virtual_time() || has_trace(done.run) || interrupted())
    return;
  std::error_code ignored;
  if (done.cpu_seconds > kMaxCpuSeconds || judgement.events > kMaxEvents ||
      exists(done.run.file(kSecretsFile), ignored))
    return;
  try {
    const History history = read_history(done.run).ops;
    if (history.empty() || history.back().error == kInterrupted) return;
    std::optional<ScheduledTest> scheduled;
    if (const Result<Source> file = Source::open(done.run.file(kScheduleFile)))
      scheduled = require<UsageError>(read_schedule(*file, plan.versions));
    repeat_with_trace(done.run, plan, scheduled ? scheduled->given() : nullptr);
    save_report(judgement, plan, done.run, history);
  } catch (const std::runtime_error& error) {  // The verdict stands without them.
    if (!interrupted())
      fmt::print(stderr, "faultline: warning: the report has no messages: {}\n", error.what());
  }
}

}  // namespace faultline
