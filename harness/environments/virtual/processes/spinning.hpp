// Spinning: lets the world go on while a thread polls or computes, and never waits in a call.
//
// A thread that polls through something that stops it (`pause`, the clock, `rdtsc`, sched_yield(),
// a call that finds nothing) gives way there. If it goes on for long it rests between two turns, as
// if another program had its processor, so that virtual time passes cheaply.
//
// A thread that does not stop is inspected by single steps. The real clock says when, but the
// result does not depend on that (loop_analysis.hpp):
//  * A pure loop gets a breakpoint, at which the thread polls as above.
//  * A loop that counts needs that breakpoint from its first round on, so the run begins again.
//  * A computation goes on. Only after five seconds does the real clock interrupt it, and then the
//    run may not repeat. The same holds for a process that computes between rare calls.
//  * A computation that has read the clock several times may double its work until the clock shows
//    a millisecond or more for it. So before it is interrupted, the run begins again. The thread
//    then rests at each of these readings, each time twice as long.
// One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/environments/virtual/processes/counting_loop.hpp"
#include "harness/environments/virtual/processes/loop_analysis.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class Reply;
class Supervisor;

class Spinning {
 public:
  explicit Spinning(Supervisor& supervisor) : supervisor_(supervisor) {}

  // The thread is about to run, and gets its breakpoints.
  void prepare(Thread& thread);
  // Ends the turn of a thread that could go on.
  void give_way(Thread& thread);
  void note_reply(Thread& thread, const Reply& reply);
  // It has come to a stop, after working for so long.
  void note_turn(Thread& thread, Duration worked) const;
  // It has made a call at that time for which it would otherwise have stopped; see Shortcuts.
  void note_skipped_stop(Thread& thread, Time when);
  bool counts_stops_of(const Thread& thread) const {
    return thread.slow_readings_left > 0 || !counting_loops.empty();
  }
  // It has carried out the `pause` at that address.
  static void note_pause(Thread& thread, std::uint64_t address);

  // The time that a thread has run since its last stop, by the real clock.
  struct Stretch {
    Duration length = 0;
    Duration inspected = 0;  // its length at the last inspection
  };
  bool is_inspection_due(const Thread& thread, const Stretch& stretch) const;

  enum class Outcome : std::uint8_t {
    goes_on,
    gives_way,
    has_stopped,  // for another reason, which waitpid() has yet to report
  };
  Outcome inspect(Thread& thread, Stretch& stretch);  // The thread has been interrupted for that.
  // For a thread that has stopped with SIGTRAP. Returns nullopt if the signal is the program's own.
  std::optional<Outcome> take_breakpoint(Thread& thread);

  // The alarm has rung while the process ran. `used` returns its real time on a processor.
  void sample(const Process& process, const std::function<Duration()>& used);
  void pause_if_computing(Process& process);  // To be called after each stop.

  std::vector<CountingLoop> counting_loops;
  // Ends this attempt at the run, and does not return. Null: there can be no other attempt.
  std::function<void(const CountingLoop&)> begin_again;

 private:
  struct WatchedLoop {
    std::uint64_t address = 0;
    std::size_t length = 0;
  };
  struct Code {  // of an exec, which its forks share
    std::vector<WatchedLoop> loops;
    std::size_t counting_loops_seen = 0;
    std::size_t longest_loop = 0;
    bool computes = false;                      // The real clock has had to interrupt it.
    std::map<std::uint64_t, int> yields_after;  // by the address of a `pause`
  };

  struct Effort {                // of a process, since the world last made progress
    std::uint64_t progress = 0;  // Watchdog::progress() then
    std::optional<Duration> used_before;
    std::uint64_t calls_before = 0;
    Time begun = 0;
    bool has_rested = false;  // since the last sample
  };

  Duration rest_of(Thread& thread) const;
  Duration longest_computation(const Process& process) const;
  static void watch(Code& code, const WatchedLoop& loop);
  void take_counting_loop(const Thread& thread, const WaitingLoop& loop);
  void begin_again_if_calibrating(const Thread& thread, std::int64_t readings_in_turn);
  void note_forced(const Process& process);

  Supervisor& supervisor_;
  std::map<std::uint64_t, Code> code_;       // by Process::loaded
  std::map<std::uint32_t, Effort> efforts_;  // by Process::index
  const Process* computing_ = nullptr;       // It is to be paused at its next stop.
  Time resumed_ = 0;                         // when the running thread went on
  int allowed_readings_ = 0;                 // in its turn
};

}  // namespace faultline::virtual_time
