// WorkMeter: lets the work of a tested command take virtual time, if the command never waits.
//
// Usually a call takes a microsecond and computing takes nothing. A test that works until a
// deadline of two seconds would then need two million rounds. So after many calls without a wait,
// the instructions between some calls are counted by single steps. Each further call takes as long
// as those would on a fast processor, until the command waits again. Counts repeat, as a real clock
// would not. One thread.
#pragma once

#include <cstdint>
#include <string>

#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class WorkMeter {
 public:
  void note_idle() { busy_ = {}; }
  void note_file_read() { busy_.calls_at_read = busy_.calls; }
  // Returns the time of the work that has led to these calls.
  Duration charge(std::uint64_t calls);

  // Returns whether the running thread is to go on by a single step.
  bool wants_step() const { return busy_.steps_left > 0; }
  void note_step() { --busy_.steps_left; }

  // The real clock's alarm has rung. The running process has `used` so much real time for its own
  // code, and the next timer is `ahead` by so much. Nothing in the run may depend on this.
  void sample(const Process& process, Duration used, Duration ahead);
  // Returns a sentence if a timer would have fired during a computation, or else an empty text.
  const std::string& missed_timer() const { return missed_timer_; }

 private:
  // These are counted since all threads last waited.
  struct Busy {
    std::uint64_t calls = 0;
    std::uint64_t calls_at_read = 0;
    std::uint64_t calls_at_count = 0;  // The latest count of instructions began then.
    std::uint64_t steps_left = 0;
    bool is_counting = false;
    Duration cost = 0;  // Each call is charged so much.
    // This process has made few calls since it had used so much real time.
    const Process* computing = nullptr;
    Duration used_before = 0;
    std::uint64_t calls_at_ring = 0;
  };

  Busy busy_;
  std::string missed_timer_;
};

}  // namespace faultline::virtual_time
