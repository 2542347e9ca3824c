// World: the virtual time of a run, its chance, and what is to happen when. One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/core/pace.hpp"
#include "harness/core/rng.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"

namespace faultline::virtual_time {

class World {
 public:
  World(WorldClock& clock, const Rng& chance)
      : all_chance_(chance), chance_(chance), clock_(clock) {}

  // As long as there is one, time stands still, at the first whole microsecond from `moment` on:
  // what is asked to happen so many microseconds from now happens exactly then.
  class Standstill {
   public:
    Standstill(World& world, Time moment) : world_(world), before_(world.clock_) {
      world_.clock_.now = (moment + kMicrosecond - 1) / kMicrosecond * kMicrosecond;
      world_.clock_.step = 0;
      world_.stands_still_ = true;
    }
    ~Standstill() {
      const Time now = std::max(before_.now, world_.now());  // it never goes back
      world_.clock_ = before_;
      world_.clock_.now = now;
      world_.stands_still_ = false;
    }
    Standstill(const Standstill&) = delete;
    Standstill& operator=(const Standstill&) = delete;

   private:
    World& world_;
    const WorldClock before_;
  };

  Time now() const { return clock_.now; }
  bool stands_still() const { return stands_still_; }
  void advance(Duration by) { clock_.now += stands_still_ ? 0 : by; }
  // How often programs may read the time before others get their turn.
  void allow_readings(int count) { clock_.readings_left = count; }
  std::int64_t readings_left() const { return clock_.readings_left; }
  void count_reading() {  // as the code in the programs does
    advance(kReading * slowness_of_reading(static_cast<std::uint8_t>(--clock_.readings_left)));
  }

  // Events of the same time happen in the order in which they were asked for.
  void at(Time when, std::function<void()> action);
  void after(Duration delay, std::function<void()> action) { at(now() + delay, std::move(action)); }
  // Like at(), but no program is stopped for it: it happens at the first stop from then on. This is
  // for the controller's timers. A stop changes what programs do, and a run from a seed has timers
  // that ring in vain, which the run from its schedule has not.
  void quietly_at(Time when, std::function<void()> action);
  // Like quietly_at(), but it comes before the other events of its time, whenever it is asked for.
  void quietly_first_at(Time when, std::function<void()> action);
  std::optional<Time> run_next_due();  // returns when it was to happen; nothing: none is due
  void run_quiet_due();                // those that come before all other events
  // Returns when the running program has to stop, which it does not for quiet events.
  Time next_event() const { return events_.empty() ? kNever : events_.front().when; }
  Time next_event_of_any_kind() const {
    return std::min(next_event(), quiet_events_.empty() ? kNever : quiet_events_.front().when);
  }
  bool skip_to_next();  // false: nothing is to happen any more

  // Chance begins anew in every round: what is left out of a run, or takes a moment longer, changes
  // little of what comes long after it. Rounds are counted from begin_rounds() on.
  void begin_rounds() {
    first_round_ = now();
    round_ = -1;
  }
  std::int64_t round() const { return (now() - first_round_) / kMillisecond; }
  Rng chance_of_round(std::string_view consumer) const;
  Rng& chance();  // the present round's
  void reseed(const Rng& chance) {
    all_chance_ = chance;
    round_ = -1;
  }
  // Returns a random delay of up to that much. With 0 it draws no random number.
  Duration delay_up_to(Duration most);

  Pace pace;
  bool has_pace_delayed = false;  // A timer, a sync or a message was late because of it.

 private:
  struct Event {
    Time when;
    std::uint64_t sequence;
    std::function<void()> action;
  };
  struct Later {
    bool operator()(const Event& a, const Event& b) const {
      return a.when != b.when ? a.when > b.when : a.sequence > b.sequence;
    }
  };
  using Events = std::vector<Event>;  // a heap by Later

  void add(Events& events, Time when, std::uint64_t sequence, std::function<void()> action) const;
  Events& with_earliest();  // of the two heaps; it is empty if both are

  Rng all_chance_;
  Rng chance_;
  std::int64_t round_ = -1;  // whose chance this is
  Time first_round_ = 0;
  WorldClock& clock_;
  bool stands_still_ = false;
  std::uint64_t next_sequence_ = 1;
  Events events_;
  Events quiet_events_;
};

}  // namespace faultline::virtual_time
