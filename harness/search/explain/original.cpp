#include "harness/search/explain/original.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <map>
#include <utility>

#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/run/hold_ops.hpp"
#include "harness/search/shrink/shrink_beginnings.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"

namespace faultline::explain {
namespace {

void erase_invocation(const Op& invoked, ScheduledPhase& phase) {
  const auto found = std::ranges::find_if(phase.ops, [&](const Op& op) {
    return op.time == invoked.time && op.process == invoked.process && op.f == invoked.f;
  });
  if (found != phase.ops.end()) phase.ops.erase(found);
}

// Returns when the faults that are in force at `time` are healed, or have lasted long enough. If
// they were healed at once, a future would blame the operation that delays its final phase.
Time end_of_faults(const History& history, Time time) {
  constexpr Duration kMaxRest = 3 * kSecond;
  Time end = time;
  for (const FaultPeriod& period : fault_periods(history)) {
    if (period.kind != nullptr && !period.kind->has(FaultKind::is_own) &&
        period.kind->name == kHoldNemesis)
      continue;
    if (period.from <= time) end = std::max(end, std::min(period.to, time + kMaxRest));
  }
  for (const Op& op : history) {
    const std::optional<Hold> hold = Hold::of(op);
    if (hold && hold->until <= time) end = std::max(end, hold->until + hold->length + kMicrosecond);
  }
  return end;
}

}  // namespace

Time just_before(Time time) {
  return std::max<Time>(0, time - 1) / kMicrosecond * kMicrosecond;
}

Time just_after(Time time) {
  return (time / kMicrosecond + 1) * kMicrosecond;
}

ScheduledTest Original::ending_at(Time time) const {
  if (time > test.schedule.main.end && test.schedule.last) return test;
  ScheduledTest result{test.plan, {test.schedule.main, std::nullopt}};
  ScheduledPhase& main = result.schedule.main;
  main.end = std::min(main.end, end_of_faults(history, time));
  std::erase_if(main.ops, [&](const Op& op) {
    return op.time > (op.is_nemesis() && is_cure(op.f) ? main.end : time);
  });
  // A hold whose thread has not come yet would be a later fault.
  std::erase_if(main.ops,
                [&](const Op& op) { return aims == Aims::as_hit && time_of_hold(op) > time; });
  // A strike that still waits for its point would be a later fault, and a wait would delay the
  // heal.
  for (const NemesisOp& op : nemesis_ops(history)) {
    const Op& invoked = history[op.invocation];
    if (is_of_trap(invoked) && invoked.time > time)
      std::erase_if(main.ops, [](const Op& one) { return one.f == kSetTrap; });
    const bool waits = invoked.f == kStrike || !is_fault_or_cure(invoked.f);
    if (waits && invoked.time <= time && op.completion && history[*op.completion].time > time) {
      erase_invocation(invoked, main);
    }
  }
  return result;
}

bool Original::can_omit(const RunEvent& event) const {
  if (event.kind == RunEvent::Kind::message) {
    const auto is_node = [](const std::string& name) { return node_named(name).value_or(-1) >= 0; };
    return event.copies > 0 && is_node(event.from) && is_node(event.to) && event.from != event.to;
  }
  if (!event.position || event.at > test.schedule.main.end) return false;
  const Op& op = history[*event.position];
  if (event.kind == RunEvent::Kind::operation)
    return op.type == OpType::invoke && op.f != kRunCommand;
  if (op.f == kThreadHeld) return aims == Aims::as_hit;
  if (op.f == kStartHolds || op.f == kHoldThread) return aims == Aims::as_given;
  return event.kind == RunEvent::Kind::fault && !is_cure(op.f);
}

ScheduledTest Original::without(const RunEvent& event, ScheduledTest from) const {
  if (const auto hold = event.position ? Hold::of(history[*event.position]) : std::nullopt) {
    std::erase_if(from.schedule.main.ops,
                  [&](const Op& op) { return time_of_hold(op) == hold->until; });
  } else if (event.position && is_of_trap(history[invocation_of(*event.position)])) {
    std::erase_if(from.schedule.main.ops, [](const Op& op) { return op.f == kSetTrap; });
    from.plan.first_strike.clear();
  } else if (event.position) {
    erase_invocation(history[invocation_of(*event.position)], from.schedule.main);
  } else {
    from.plan.lost_messages.push_back({just_before(event.at), event.from, event.to});
  }
  return from;
}

Time Original::fork_of(const RunEvent& event) const {
  if (!event.position) return just_after(event.at);
  const Op& invoked = history[invocation_of(*event.position)];
  if (invoked.f == kThreadHeld) return just_before(event.at);
  // Until a strike hits, it only waits. One that is not named by its hit may draw another point.
  return just_before(invoked.f == kStrike && aims == Aims::as_hit ? event.at : invoked.time);
}

std::size_t Original::invocation_of(std::size_t position) const {
  const Op& event = history[position];
  for (std::size_t i = position + 1; i-- > 0;) {
    const Op& op = history[i];
    if (op.type == OpType::invoke && op.process == event.process && op.f == event.f) return i;
  }
  return position;
}

void date_faults_by_their_start(const History& history, std::vector<RunEvent>& events) {
  constexpr Duration kLong = 100 * kMillisecond;
  std::map<std::size_t, Time> starts;
  for (const NemesisOp& op : nemesis_ops(history)) {
    const Op& invoked = history[op.invocation];
    if (op.completion && invoked.f != kStrike) starts[*op.completion] = invoked.time;
  }
  for (RunEvent& event : events) {
    if (const auto hold = event.position ? Hold::of(history[*event.position]) : std::nullopt) {
      event.kind = RunEvent::Kind::fault;
      event.at = hold->until;
      continue;
    }
    const auto start = starts.find(event.position.value_or(0));
    if (event.kind != RunEvent::Kind::fault || start == starts.end()) continue;
    if (event.at - start->second > kLong) {
      event.text += fmt::format("  [ended at {:.6f} s]", to_seconds(event.at));
    }
    event.at = start->second;
  }
  // A fault comes before the lines and messages of its instant.
  std::ranges::stable_sort(events, {}, [](const RunEvent& event) {
    return std::pair(event.at, event.kind != RunEvent::Kind::fault);
  });
}

void note_finding(const FoundFailure& found, Original& original) {
  const History& history = original.history;
  original.named = ops_named(*found.part, history);
  // Evidence has only what its proof needs. The finding also names a write that was lost.
  for (const std::size_t event : found.finding().events) {
    if (event >= history.size() || history[event].is_nemesis()) continue;
    const std::size_t op = original.invocation_of(event);
    const auto place = std::ranges::lower_bound(original.named, op);
    if (place == original.named.end() || *place != op) original.named.insert(place, op);
  }
  Time visible = found.finding().time.value_or(0);
  for (const std::size_t op : original.named) {
    const Op* const done = completion_of(history, op);
    visible = std::max(
        visible, done != nullptr && done->type != OpType::info ? done->time : history[op].time);
  }
  original.visible = visible == 0 ? history.back().time : visible;
}

ScheduledTest future_of(const ScheduledTest& test, Time time, int number) {
  // Futures at different moments have different seeds, so that they are independent.
  const std::uint64_t seed =
      Rng(static_cast<std::uint64_t>(time)).split(static_cast<std::uint64_t>(number)).next();
  return reseeded(test, {time, seed % 1'000'000'000});
}

// A schedule may give the events of one instant in another order, so their order does not count.
std::string fingerprint_of(const History& history) {
  std::size_t hash = 0;
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    hash += boost::hash_value(std::pair(op.time, to_string(op)));
  }
  return fmt::format("{:016x}", hash);
}

}  // namespace faultline::explain
