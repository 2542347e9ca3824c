#include "harness/session/stop_point.hpp"

#include <nlohmann/json.hpp>

#include "harness/core/tools/interruption.hpp"

namespace faultline {
namespace {

constexpr const char* kStopPointFile = "interrupted.json";

}  // namespace

Result<void> store_stop_point(const RunDirectory& run, const StopPoint& point) {
  return run.write_json(kStopPointFile, Json{{"events", point.events}, {"time", point.time}});
}

std::optional<StopPoint> stored_stop_point(const RunDirectory& run) {
  const auto stored = run.read_json(kStopPointFile);
  if (!stored || !stored->is_object()) return std::nullopt;
  const Json events = stored->value("events", Json());
  const Json time = stored->value("time", Json());
  if (!events.is_number_integer() || !time.is_number_integer()) return std::nullopt;
  return StopPoint{events.get<std::int64_t>(), time.get<Time>()};
}

bool StopPointWatch::has_come(const Clock& clock) {
  if (run_ == nullptr) return interrupted();
  if (has_come_) return true;
  reached_.time = clock.now();
  has_come_ = interrupted() || (due_ && reached_.has_reached(*due_));
  // If the disk is full, a replay follows the recorded operations.
  if (has_come_) (void)store_stop_point(*run_, reached_);
  return has_come_;
}

}  // namespace faultline
