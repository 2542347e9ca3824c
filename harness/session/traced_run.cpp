#include "harness/session/traced_run.hpp"

#include <fmt/format.h>

#include "harness/core/errors.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/session/repetition.hpp"
#include "harness/session/second_run.hpp"

namespace faultline {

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
  repeat_with_trace(run, restored.plan, how.given(), how.start, was_cut_short);
}

}  // namespace faultline
