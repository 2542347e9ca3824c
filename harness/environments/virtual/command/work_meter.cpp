#include "harness/environments/virtual/command/work_meter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

namespace faultline::virtual_time {

// A count costs up to a second of real time. So it is repeated only when the calls have doubled,
// and comes late for a program that reads files, as one does that starts.
Duration WorkMeter::charge(std::uint64_t calls) {
  constexpr std::uint64_t kFreeCalls = 20'000;
  constexpr std::uint64_t kFreeCallsWithFiles = 100'000;
  constexpr std::uint64_t kMaxSteps = 1 << 17;
  constexpr std::uint64_t kMaxCountedCalls = 32;
  constexpr std::uint64_t kStepsPerMicrosecond = 2048;
  // Even without any work between its calls, a test is to reach a deadline of half a minute.
  constexpr std::uint64_t kStorm = 1'000'000;
  constexpr Duration kCostInStorm = 8 * kMicrosecond;
  busy_.calls += calls;
  const std::uint64_t counted = busy_.calls - busy_.calls_at_count;
  if (busy_.is_counting && (busy_.steps_left == 0 || counted >= kMaxCountedCalls)) {
    // The C library has other code for other processors, so the result is rounded coarsely.
    const std::uint64_t steps = kMaxSteps - std::exchange(busy_.steps_left, 0);
    busy_.cost = static_cast<Duration>(std::bit_floor(steps / counted / kStepsPerMicrosecond)) *
                 kMicrosecond;
    busy_.is_counting = false;
  }
  const bool is_busy =
      busy_.calls - busy_.calls_at_read >= kFreeCalls || busy_.calls >= kFreeCallsWithFiles;
  if (is_busy && counted >= busy_.calls_at_count) {
    busy_.calls_at_count = busy_.calls;
    busy_.steps_left = kMaxSteps;
    busy_.is_counting = true;
  }
  return static_cast<Duration>(calls) *
         std::max(busy_.cost, busy_.calls > kStorm ? kCostInStorm : 0);
}

void WorkMeter::sample(const Process& process, Duration used, Duration ahead) {
  constexpr std::uint64_t kMaxCallsPerRing = 200;
  constexpr Duration kMinComputation = 30 * kMillisecond;
  const std::uint64_t calls = busy_.calls - std::exchange(busy_.calls_at_ring, busy_.calls);
  if (std::exchange(busy_.computing, &process) != &process || calls > kMaxCallsPerRing)
    busy_.used_before = used;
  if (used - busy_.used_before < std::max(kMinComputation, ahead)) return;
  missed_timer_ = fmt::format(
      "a possible cause is that computing takes no virtual time. The command computed for about {} "
      "ms while a timer was due in {:.0f} ms; on Linux that timer would have fired meanwhile",
      (used - busy_.used_before) / kMillisecond, to_seconds(std::max<Duration>(ahead, 0)) * 1000);
}

}  // namespace faultline::virtual_time
