// Holds: keeps a thread at a place in the code while all others go on.
//
// Each breakpoint is removed when it is reached, so hot code costs one stop and not one for each
// visit. A breakpoint at which no thread is held leaves no trace in the run. So the holds that a
// search has drawn give the same run when a schedule asks for them one by one. Holds at later
// visits are left to Switches. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "harness/core/hold.hpp"
#include "harness/environments/virtual/code/code_files.hpp"
#include "harness/environments/virtual/holds/hold_search.hpp"
#include "harness/environments/virtual/holds/place_points.hpp"
#include "harness/environments/virtual/holds/switches.hpp"

namespace faultline::virtual_time {

class Supervisor;

// Marks the thread as held, and notes in the hold where and when that was.
void begin_hold(Supervisor& supervisor, Thread& thread, bool is_after, Hold& hold);

class Holds {
 public:
  explicit Holds(Supervisor& supervisor) : supervisor_(supervisor) {}

  // These four carry out HoldPower.
  void add(Hold hold, std::vector<NodeId> nodes);
  void begin_search(std::vector<NodeId> nodes);
  void end();
  std::vector<Hold> take_done(std::size_t max_count);

  // Sets the breakpoints of a thread that is about to run. A new thread may be held instead.
  void prepare(Thread& thread);
  // For a thread that has stopped with SIGILL. Returns false if that is not our breakpoint.
  // Otherwise the thread has gone on, unless it is_held now: then it is put back when its time is
  // over.
  bool take_breakpoint(Thread& thread);
  // Returns whether no hold is searched for or wanted, so that the times of stops do not matter.
  bool is_idle() const {
    return !search_ && later_.empty() && wanted_.empty() && switches_.is_idle();
  }
  Switches& switches() { return switches_; }
  PlacePoints& place_points() { return place_points_; }

 private:
  struct Wanted {
    Hold hold;  // Its times are those of the run.
    std::vector<NodeId> nodes;
    bool is_drawn = false;
  };
  struct Memory {
    std::size_t files = 0;           // It had loaded so many,
    std::uint64_t next_wanted = 0;   // and has their breakpoints for the holds before this one.
    std::size_t searched_files = 0;  // These have one at each place that the search did not know.
    Time searched_since = kNever;
  };

  bool is_starting(const Process& process) const;
  void note_missing_places(const Thread& thread);
  void draw_holds();
  void draw_holds_before_kill();
  void set_wanted_breakpoints(const Thread& thread, Memory& memory);
  void set_unknown_breakpoints(const Thread& thread, Memory& memory);
  std::optional<Hold> take_wanted(const Thread& thread, const Place& place);
  Hold hold(Thread& thread, const Place& place, Hold hold);  // Returns it as it has begun.
  void release(Thread& thread);

  Supervisor& supervisor_;
  std::multimap<Time, Wanted> later_;
  std::map<std::uint64_t, Wanted> wanted_;  // by their numbers
  std::uint64_t next_wanted_ = 0;
  std::map<std::uint64_t, Memory> memories_;  // by Process::memory
  std::optional<HoldSearch> search_;
  std::vector<NodeId> searched_;
  std::map<const Process*, Time> starts_;  // of the programs that began during the search
  std::map<NodeId, Time> busy_until_;      // The search holds one thread of a node at a time.
  std::vector<Hold> done_;
  Switches switches_{supervisor_, done_};
  PlacePoints place_points_{supervisor_};
  std::set<std::uint64_t> checked_for_places_;  // by Process::loaded
  bool notes_missing_places_ = false;
  Time resumed_ = 0;              // The running thread went on then,
  std::uint64_t resumed_at_ = 0;  // and at this address if it had been held.
  bool awaits_kill_ = false;      // The next long hold that ends gets a fault.
};

}  // namespace faultline::virtual_time
