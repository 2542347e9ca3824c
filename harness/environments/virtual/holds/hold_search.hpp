// HoldSearch: chooses where and for how long threads are held. As in probabilistic concurrency
// testing (Burckhardt et al., ASPLOS 2010), a few long delays do more than many switches. It draws
// among places and not among their visits, so hot code gets no more holds than rare code. One
// thread.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "harness/core/pace.hpp"
#include "harness/core/rng.hpp"
#include "harness/environments/virtual/code/places.hpp"

namespace faultline::virtual_time {

class HoldSearch {
 public:
  HoldSearch(Rng rng, Time now, int nodes, const Pace& pace);

  bool knows(const Place& place) const { return numbers_.contains(&place); }
  // Takes a place that a thread has reached for the first time. Some code runs only once, so this
  // sometimes returns how long the thread is to be held right now.
  std::optional<Duration> discover(const Place& place, Time now, bool is_starting, Rng rng);
  // A thread has come to the place after a hold had waited there for so long.
  void note_visit(const Place& place, Duration waited, bool is_starting);

  struct Choice {
    const Place* place = nullptr;
    Duration length = 0;
  };
  bool is_due(Time now) const { return now >= next_ && !known_.empty(); }
  // Returns the next hold, or nullopt if one waits at each place already.
  std::optional<Choice> draw(Time now, Rng& rng);
  // Returns holds that are to end in a kill.
  std::vector<Choice> draw_before_kill(Rng& rng);

 private:
  struct KnownPlace {
    const Place* place = nullptr;
    Duration waited = 0;       // for its latest visit
    bool is_of_start = false;  // So far, only a process that was starting has been there.
    std::uint32_t tries = 0;
    Time taken_until = 0;  // A hold waits there until then.
  };
  std::uint32_t weight_of(const KnownPlace& known) const;
  Duration draw_length(Rng& rng) const;

  const Time begun_;
  const int nodes_;
  std::int64_t gaps_;
  Duration usual_length_;
  const std::uint32_t first_visits_per_hold_;
  const bool prefers_rare_;
  Time next_;
  int draws_ = 0;
  std::vector<KnownPlace> known_;
  std::unordered_map<const Place*, std::size_t> numbers_;
};

}  // namespace faultline::virtual_time
