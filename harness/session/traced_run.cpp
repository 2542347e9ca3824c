#include "harness/session/traced_run.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <string_view>

#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/session/repetition.hpp"
#include "harness/session/single_run.hpp"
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

void ensure_trace(const RecordedRun& recorded, const History& history) {
  const RunDirectory& run = recorded.run;
  if (has_trace(run)) return;
  if (!recorded.plan.is_in_virtual_time()) {
    throw UsageError(fmt::format(
        "{}: only runs in virtual time have a trace of their messages; this one is of {}",
        run.path().string(), recorded.plan.environment));
  }
  RecordedRun restored = recorded;
  restore_secrets(restored);
  require_target(restored);
  const bool was_cut_short = stop_reason(history) == kInterrupted || !is_whole(history);
  const Repetition how =
      was_cut_short ? Repetition::of_unfinished(recorded, history) : Repetition{recorded.schedule};
  TestPlan plan = restored.plan;
  plan.trace = true;
  watch_signals();
  const ScratchFolder scratch("again", run.path().string());
  const RunDirectory again = begin_run(plan, scratch.path(), how.given(), how.start);
  record_into(again, plan, how.given());
  if (interrupted()) throw SystemError("the run with a trace was interrupted");
  if (!has_same_history(run, again, was_cut_short)) {
    throw UsageError(
        fmt::format("{}: the run goes differently when it is repeated, so its messages cannot be "
                    "shown; was it made by another version of faultline?",
                    run.path().string()));
  }
  require(rename_synced(again.file(sim::kTraceFile), run.file(sim::kTraceFile)));
}

}  // namespace faultline
