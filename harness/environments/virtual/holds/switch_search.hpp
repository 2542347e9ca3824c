// SwitchSearch: chooses the next thread by partial order sampling (POS; Yuan et al., CAV 2018). A
// thread that comes to a place gets a random priority, and the thread with the highest one goes on.
//
// It differs from the paper in five ways:
//  * POS draws a priority again after an event that races with it. We do not know which events
//    race, so all priorities are drawn again at random moments.
//  * Half of the bursts are closer to PCT (Burckhardt et al., ASPLOS 2010). Threads start in a
//    random order, and lose their priority only at some random places. All visits of such a place
//    have one priority, so that a hundred like threads can wait there together.
//  * In a third of those, a place ranks below all that were visited before it. So threads that run
//    the same code move in lockstep, however much code of libraries comes before their race.
//  * Sometimes a thread that starts others is not overtaken meanwhile, so that they begin together.
//  * A few visits are delayed for a fixed time, so that sleeping threads can overtake them, too.
//
// A visit costs two stops. So the search works in bursts, each with a budget and with settings of
// its own. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/environments/virtual/code/code_files.hpp"

namespace faultline::virtual_time {

// These two places have no address. Every thread and every program has them.
inline constexpr std::string_view kThreadStart = "thread start";
inline constexpr std::string_view kProgramExit = "program exit";

class SwitchSearch {
 public:
  struct Options {
    std::vector<NodeId> nodes;
    int switches = 0;         // The first burst may have so many.
    Duration delay = 0;       // This is the usual length of a delay.
    bool has_pauses = false;  // Otherwise each burst lasts until the next one, or its budget's end.
  };
  SwitchSearch(Options options, Time now);

  bool is_due(Time now) const { return now >= next_; }
  void begin_burst(Time now, Rng rng);
  // Returns the time from which the visits of this burst are counted.
  Time from() const { return burst_.from; }
  bool is_on(NodeId node, Time now) const;
  // Returns the places of the file that this burst watches.
  std::vector<const Place*> watch(CodeFile& file);
  bool watches(std::string_view place) const;

  struct Visit {
    std::int64_t number = 0;  // It counts the visits of its place in this burst, from 1.
    Duration delay = 0;       // Unless this is 0, the thread waits so long whatever its priority.
    std::uint64_t key = 0;    // Visits with the same key have the same priority; 0 has the highest.
    std::uint64_t lot = 0;    // This decides among them.
    bool is_urgent = false;   // The thread goes on whatever its priority.
  };
  Visit visit(std::string_view place, Time now, Rng rng, const Thread& thread);
  void note_start_by(const Thread& parent);
  std::pair<std::uint64_t, std::uint64_t> priority_of(const Visit& visit) const;
  void count_switch() { --switches_left_; }

 private:
  struct Burst {
    Time from = 0;
    Time until = 0;
    NodeId node = 0;
    std::uint64_t selection = 0;  // It seeds the choice of places.
    bool has_calls = false;
    bool has_accesses = false;
    bool ranks_places = false;
    bool is_in_lockstep = false;
    std::uint32_t places_per_watched = 1;
    int urgent_visits = 0;  // A thread has so many after it has started another.
    std::uint32_t visits_per_draw = 1;
    std::uint32_t visits_per_delay = 0;  // With 0 there are no delays.
    std::int64_t max_visits_of_place = 0;
  };

  const Options options_;
  const Time begun_;
  Time next_;
  Burst burst_;
  std::unordered_map<std::string_view, std::int64_t> visits_;  // by the watched places
  std::uint64_t draw_ = 0;                                     // It turns keys into priorities.
  std::unordered_map<std::uint64_t, std::uint64_t> ranks_;  // In lockstep, these replace the keys.
  std::int64_t switches_left_;
  std::int64_t visits_left_;
  Duration delayed_ = 0;
  const Thread* parent_ = nullptr;  // It has started the latest thread.
  int urgent_visits_left_ = 0;
};

}  // namespace faultline::virtual_time
