#include "harness/run/quiet_periods.hpp"

#include <algorithm>
#include <fstream>
#include <memory>
#include <system_error>
#include <utility>

#include "harness/core/directory_power.hpp"
#include "harness/core/test_commands.hpp"

namespace faultline {
namespace {

constexpr Duration kRequestPollInterval = 50 * kMillisecond;
constexpr double kMaxQuietSeconds = 1e6;

// A request is a file with the seconds in it. It is empty for a moment, and ignored meanwhile.
constexpr const char* kStopFaultsScript = R"(#!/bin/sh
case ${1:-} in
  '' | . | *[!0-9.]* | *.*.*) echo "usage: \$ANTITHESIS_STOP_FAULTS SECONDS" >&2; exit 2 ;;
esac
request=$(mktemp "$0.XXXXXX") && echo "$1" >"$request" || exit
while [ -e "$request" ]; do sleep 0.05; done
)";

}  // namespace

class QuietPeriods::Guard final : public Generator {
 public:
  Guard(const QuietPeriods& periods, Gen faults) : periods_(periods), faults_(std::move(faults)) {}

  Next next(const Gen& self, const Context& context) const override {
    if (periods_.is_asked_) return heal(self, context);
    if (context.time < periods_.end_) return Next::wait(self, periods_.end_);
    Next upcoming = faultline::next(faults_, context);
    upcoming.rest = periods_.around(std::move(upcoming.rest));
    return upcoming;
  }

  Gen update(const Gen& self, const Context& context, const Op& event) const override {
    Gen updated = faultline::update(faults_, context, event);
    return updated == faults_ ? self : periods_.around(std::move(updated));
  }

 private:
  Next heal(const Gen& self, const Context& context) const {
    if (context.time < periods_.next_heal_) return Next::wait(self, periods_.next_heal_);
    std::vector<Op> heals = periods_.parts_.nemesis->healing();
    if (heals.empty()) return Next::wait(self, context.time + kRequestPollInterval);
    return fill_in(std::move(heals.front()), self, self, context);
  }

  const QuietPeriods& periods_;
  const Gen faults_;
};

void QuietPeriods::begin() {
  if (std::ranges::count(parts_.workload->functions(), test_commands::kNodesReady) == 0) return;
  const LaunchingPower* const launching = parts_.environment->powers().launching;
  if (launching == nullptr) return;
  const std::filesystem::path program =
      std::filesystem::path(path_of_clients(*launching)) / test_commands::kStopFaults;
  folder_ = program.parent_path();
  std::filesystem::create_directories(folder_);
  std::ofstream(program) << kStopFaultsScript;
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  look();
}

void QuietPeriods::look() {
  if (folder_.empty()) return;
  Clock& clock = parts_.environment->clock();
  const bool is_healed = !is_nemesis_busy_ && parts_.nemesis->healing().empty();
  const bool was_asked = std::exchange(is_asked_, false);
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, ignored)) {
    double seconds = 0;
    if (!(std::ifstream(entry.path()) >> seconds)) continue;
    is_asked_ = !is_healed;
    if (!is_healed) break;
    // The program sees only at its next look that the period has begun.
    const auto length = static_cast<Duration>(std::min(seconds, kMaxQuietSeconds) * kSecond);
    end_ = std::max(end_, clock.now() + length + 2 * kRequestPollInterval);
    std::filesystem::remove(entry.path(), ignored);
  }
  if (is_asked_ && !was_asked) wake_();
  clock.call_at(clock.now() + kRequestPollInterval, [this] { look(); });
}

void QuietPeriods::see(const Op& op) {
  is_nemesis_busy_ = op.type == OpType::invoke;
  if (!op.error.empty()) next_heal_ = op.time + kSecond;
}

Gen QuietPeriods::around(Gen faults) const {
  if (folder_.empty() || faults == nullptr) return faults;
  return std::make_shared<Guard>(*this, std::move(faults));
}

}  // namespace faultline
