#include "harness/search/explain/cast.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/node.hpp"

namespace faultline::explain {
namespace {

// A node that reacts to a message does so within this time, with a sync of its disk.
constexpr Duration kReaction = 20 * kMillisecond;

}  // namespace

const RunEvent* event_at(const Original& original, std::size_t position) {
  const auto found = std::ranges::find(original.events, position, &RunEvent::position);
  return found == original.events.end() ? nullptr : &*found;
}

Cast::Cast(const Original& original, const Rarity& rarity)
    : original_(original), rarity_(rarity), echoes_(echoes_of_faults(original.events)) {}

// An operation is shown at its invocation.
void Cast::add(const RunEvent* event) {
  if (event != nullptr && event->kind == RunEvent::Kind::operation) {
    event = event_at(original_, original_.invocation_of(event->position.value_or(0)));
  }
  if (event != nullptr && !echoes_.contains(event)) chosen_.try_emplace(event);
}

void Cast::add_with_neighbours(const RunEvent& event) {
  add(&event);
  if (event.kind != RunEvent::Kind::message) return;
  add_trigger(event);
  add_reaction(event);
}

void Cast::add_cause(const RunEvent& event, std::string evidence) {
  if (!has_twin(event)) add_with_neighbours(event);
  chosen_[&event] = std::move(evidence);
  add_key_moment(event.at);
}

void Cast::add_rise(const Rise& rise) {
  constexpr std::size_t kFew = 12;
  key_moments_.push_back({std::max(rise.from, rise.to - kLongestWindow), rise.to});
  std::vector<const RunEvent*> within;
  for (const RunEvent& event : original_.events) {
    const auto is_within = [&](Time time) { return rise.from <= time && time < rise.to; };
    if (is_within(event.at) || (event.copies > 0 && is_within(event.ended)))
      within.push_back(&event);
  }
  if (within.size() > kFew) return;
  for (const RunEvent* event : within) {
    if (!has_twin(*event) && !is_of_clients(*event)) add_with_neighbours(*event);
  }
}

void Cast::add_faults(const Window& window) {
  constexpr std::size_t kMaxFaults = 4;
  for (const FaultPeriod& period : fault_periods(original_.history)) {
    if (period.from > window.to || period.to < window.from) continue;
    add(event_at(original_, period.completion.value_or(period.invocation)));
  }
  std::vector<const RunEvent*> faults;
  for (const RunEvent& event : original_.events) {
    if (event.kind != RunEvent::Kind::fault || event.at < window.from - kLongestWindow) continue;
    if (event.at <= original_.visible) faults.push_back(&event);
    if (event.at > window.to) break;
  }
  for (std::size_t i = faults.size() - std::min(faults.size(), kMaxFaults); i < faults.size();
       ++i) {
    add(faults[i]);
  }
}

void Cast::add_context(RunEvent::Kind kind, const Window& window, int most) {
  constexpr int kMaxAlike = 3;
  constexpr Duration kNear = 10 * kMillisecond;
  std::vector<std::pair<double, const RunEvent*>> ranked;
  for (const RunEvent& event : original_.events) {
    if (event.kind != kind || event.at < window.from || event.at > window.to) continue;
    if (is_of_clients(event) || echoes_.contains(&event)) continue;
    const Duration distance = distance_from_key_moments(event);
    const int count = rarity_.count_like(event);
    if (distance > kLongestWindow && count > 1) continue;
    ranked.emplace_back(to_seconds(distance + kNear) * count, &event);
  }
  std::ranges::sort(ranked);
  std::map<std::string, int> alike;
  int triggers = most / 3;
  for (const auto& [dullness, event] : ranked) {
    if (has_twin(*event)) continue;
    const int count = ++alike[pattern_of(*event)];
    if (count > kMaxAlike) continue;
    if (most-- == 0) return;
    add(event);
    if (kind == RunEvent::Kind::log) add_faults_at(event->at);
    if (kind != RunEvent::Kind::log || count > 1 || triggers-- <= 0) continue;
    add_trigger(*event);
    add_sequel(*event);
  }
}

void Cast::add_symptom() {
  constexpr std::size_t kMaxNamed = 8;
  const std::vector<std::size_t>& named = original_.named;
  for (std::size_t i = named.size() - std::min(named.size(), kMaxNamed); i < named.size(); ++i) {
    add(event_at(original_, named[i]));
  }
}

// A line such as "starts with 183 entries" needs the fault that caused it.
void Cast::add_faults_at(Time time) {
  auto event = std::ranges::lower_bound(original_.events, time, {}, &RunEvent::at);
  for (; event != original_.events.end() && event->at == time; ++event) {
    if (event->kind == RunEvent::Kind::fault) add(&*event);
  }
}

// Adds the last message that the event's node received from another node, if that was just before.
void Cast::add_trigger(const RunEvent& event) {
  const RunEvent* last = nullptr;
  for (const RunEvent& one : original_.events) {
    if (one.at > event.at) break;
    const bool is_received = one.copies > 0 && one.to == event.from && one.ended <= event.at;
    if (is_received && (last == nullptr || one.ended >= last->ended)) last = &one;
  }
  const Duration soon = event.kind == RunEvent::Kind::log ? kMillisecond : kReaction;
  if (last != nullptr && !is_of_clients(*last) && event.at - last->ended < soon) add(last);
}

// Adds the next line of the same log, if it follows at once.
void Cast::add_sequel(const RunEvent& line) {
  const RunEvent* const end = original_.events.data() + original_.events.size();
  for (const RunEvent* next = &line + 1; next != end && next->at < line.at + kMillisecond; ++next) {
    if (next->kind == RunEvent::Kind::log && next->from == line.from) return add(next);
  }
}

// Adds the next message that the receiver sends to the sender.
void Cast::add_reaction(const RunEvent& message) {
  if (message.copies == 0 || is_of_clients(message)) return;
  const auto reaction = std::ranges::find_if(original_.events, [&](const RunEvent& one) {
    return one.at >= message.ended && one.from == message.to && one.to == message.from;
  });
  if (reaction != original_.events.end() && reaction->at < message.ended + kReaction)
    add(&*reaction);
}

// Returns whether the event is chosen, or the same message to another node.
bool Cast::has_twin(const RunEvent& event) const {
  return std::ranges::any_of(chosen_, [&](const auto& one) {
    const RunEvent& other = *one.first;
    return other.at == event.at && other.from == event.from && other.text == event.text;
  });
}

Duration Cast::distance_from_key_moments(const RunEvent& event) const {
  Duration distance = kNever - kSecond;
  for (const auto& [from, to] : key_moments_) {
    distance = std::min(distance, std::abs(event.at - std::clamp(event.at, from, to)));
  }
  return distance;
}

}  // namespace faultline::explain
