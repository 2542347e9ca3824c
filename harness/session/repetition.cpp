#include "harness/session/repetition.hpp"

#include "harness/core/errors.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/session/stop_point.hpp"

namespace faultline {

Repetition Repetition::of_history(const History& history) {
  return {.schedule = schedule_of(history, Aims::as_given), .follows_history = true};
}

Repetition Repetition::of_unfinished(const RecordedRun& recorded, const History& history) {
  std::optional<StopPoint> point = stored_stop_point(recorded.run);
  // If the controller was ended before it noticed anything, its history is what the seed gives.
  const bool has_noticed = point || stop_reason(history) == kInterrupted;
  if (!has_noticed && traits_of(recorded.plan.environment).emulates_kernel) {
    point = StopPoint{.events = std::ssize(history)};
  }
  if (!point) return of_history(history);
  const auto store = [at = *point](const RunDirectory& run) { require(store_stop_point(run, at)); };
  return {recorded.schedule, {.created = store}};
}

}  // namespace faultline
