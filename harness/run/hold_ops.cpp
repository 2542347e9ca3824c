#include "harness/run/hold_ops.hpp"

#include <algorithm>
#include <map>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/tested_command.hpp"

namespace faultline {
namespace {

// In a changed run the thread may come this much earlier or later.
constexpr Duration kHoldLeeway = 50 * kMillisecond;

}  // namespace

// The nemesis does one thing at a time. So a hold that falls into another op is asked for before
// it.
std::vector<Op> with_holds_as_hit(const History& history, std::vector<Op> ops) {
  const auto asks = [](const Op& op) {
    return op.is_nemesis() && (op.f == kStartHolds || op.f == kHoldThread);
  };
  if (std::erase_if(ops, asks) == 0) return ops;
  // Clients send their operations at fixed times. But all of a tested command comes earlier if a
  // hold is left out.
  const bool has_fixed_times = std::ranges::count(ops, kRunCommand, &Op::f) == 0;
  std::map<Time, Time> busy_since;  // by the end of each op that took time
  std::vector<Op> all;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion) continue;
    const Op& done = history[*of.completion];
    if (done.time > history[of.invocation].time)
      busy_since[done.time] = history[of.invocation].time;
    std::optional<Hold> hold = Hold::of(done);
    if (!hold) continue;
    const bool may_begin_later = has_fixed_times && hold->visit == 0;
    const Time from = std::max(hold->from, may_begin_later ? hold->until - kHoldLeeway : 0);
    const auto busy = busy_since.upper_bound(from);
    const Time time = busy == busy_since.end() ? from : std::min(from, busy->second);
    hold->from = from - time;
    hold->until += kHoldLeeway - time;
    all.push_back({.time = time, .process = kNemesis, .f = kHoldThread, .value = hold->value()});
  }
  std::ranges::move(ops, std::back_inserter(all));
  return all;
}

std::optional<Time> time_of_hold(const Op& op) {
  const Result<Hold> asked =
      op.is_nemesis() && op.f == kHoldThread ? Hold::parse(op.value) : Error{};
  return asked ? std::optional(op.time + asked->until - kHoldLeeway) : std::nullopt;
}

}  // namespace faultline
