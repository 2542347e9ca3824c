// Switches: holds a thread at any visit of a place, and not only at the next one.
//
// A watched place keeps its breakpoint, and its visits are counted. A thread that SwitchSearch puts
// behind another waits there until it is chosen. That is recorded as a hold with the number of the
// visit, and with the length that it turned out to have. Counting and choosing leave no other
// trace, so a schedule of these holds gives the same run. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/hold.hpp"
#include "harness/environments/virtual/holds/switch_search.hpp"

namespace faultline::virtual_time {

class Supervisor;

class Switches {
 public:
  // Each hold is added to `done` when it is over.
  Switches(Supervisor& supervisor, std::vector<Hold>& done)
      : supervisor_(supervisor), done_(done) {}

  void add(Hold hold, std::vector<NodeId> nodes);  // Its times are those of the run.
  void begin_search(std::vector<NodeId> nodes);
  void end();
  // Ends the holds that are over by this time of the run, and those whose threads have ended.
  void finish(Time time);

  // The thread is about to run at this time. A new thread may be held instead.
  void prepare(Thread& thread, Time now);
  void note_start_by(const Thread& parent);  // It has just started a thread.
  // Counts a visit, and perhaps holds the thread. Returns whether the place keeps its breakpoint.
  bool visit(Thread& thread, std::string_view place, bool is_after);
  // The thread has left the place of its last visit. Until then it may stop there several times.
  void note_passed() { unfinished_.erase(last_visit_); }

  // Lets the thread with the highest priority go on, once its rivals have all come to a place.
  void choose();
  bool is_idle() const { return !search_ && edition_ == 0 && later_.empty(); }
  bool holds_any() const { return !held_.empty(); }

 private:
  struct Wanted {
    Hold hold;
    std::vector<NodeId> nodes;
    std::int64_t visits = 0;
  };
  struct Held {
    Thread* thread = nullptr;
    Hold hold;
    std::optional<SwitchSearch::Visit> ranked;  // It waits to be chosen.
    bool is_chosen = false;
  };
  struct Watched {
    std::uint64_t edition = 0;
    std::size_t files = 0;
  };
  // A goroutine may go on in another thread, so a visit is known by its memory, address and stack.
  using VisitKey = std::array<std::uint64_t, 3>;

  // Sets the breakpoints that the thread's process lacks.
  void watch(const Thread& thread);
  bool visit_wanted(Thread& thread, std::string_view place, bool is_after, Time counted);
  void visit_searched(Thread& thread, std::string_view place, bool is_after);
  bool must_give_way(const Thread& thread, const SwitchSearch::Visit& visit) const;
  void hold(Thread& thread, bool is_after, Hold hold);
  void set_timer(const Hold& hold);

  Supervisor& supervisor_;
  std::vector<Hold>& done_;
  std::optional<SwitchSearch> search_;
  std::multimap<Time, Wanted> later_;
  std::map<std::string, std::vector<Wanted>> wanted_;  // by Hold::place
  std::vector<Held> held_;
  std::uint64_t edition_ = 0;                 // It grows when more places are to be watched.
  std::map<std::uint64_t, Watched> watched_;  // by Process::memory
  std::map<VisitKey, Time> unfinished_;       // These visits were counted at these times.
  VisitKey last_visit_{};
  Time resumed_ = 0;
};

}  // namespace faultline::virtual_time
