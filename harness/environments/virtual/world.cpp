#include "harness/environments/virtual/world.hpp"

#include <algorithm>
#include <utility>

namespace faultline::virtual_time {

Rng World::chance_of_round(std::string_view consumer) const {
  return all_chance_.split(consumer).split(static_cast<std::uint64_t>(round()));
}

Rng& World::chance() {
  if (std::exchange(round_, round()) != round()) chance_ = chance_of_round("order");
  return chance_;
}

Duration World::delay_up_to(Duration most) {
  if (most <= 0) return 0;
  has_pace_delayed = true;
  return chance().between(0, most);
}

void World::add(Events& events, Time when, std::uint64_t sequence,
                std::function<void()> action) const {
  events.push_back({std::max(when, now()), sequence, std::move(action)});
  std::push_heap(events.begin(), events.end(), Later());
}

void World::at(Time when, std::function<void()> action) {
  add(events_, when, next_sequence_++, std::move(action));
}

void World::quietly_at(Time when, std::function<void()> action) {
  add(quiet_events_, when, next_sequence_++, std::move(action));
}

void World::quietly_first_at(Time when, std::function<void()> action) {
  add(quiet_events_, when, 0, std::move(action));
}

World::Events& World::with_earliest() {
  if (quiet_events_.empty()) return events_;
  const bool is_quiet = events_.empty() || Later()(events_.front(), quiet_events_.front());
  return is_quiet ? quiet_events_ : events_;
}

std::optional<Time> World::run_next_due() {
  Events& events = with_earliest();
  if (events.empty() || events.front().when > now()) return {};
  std::pop_heap(events.begin(), events.end(), Later());
  const Event event = std::move(events.back());
  events.pop_back();
  event.action();
  return event.when;
}

void World::run_quiet_due() {
  while (&with_earliest() == &quiet_events_ && run_next_due()) continue;
}

bool World::skip_to_next() {
  const Events& events = with_earliest();
  if (events.empty()) return false;
  clock_.now = std::max(clock_.now, events.front().when);
  return true;
}

}  // namespace faultline::virtual_time
