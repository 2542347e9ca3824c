// Scheduler: which thread of all programs runs next: one at a time, by chance. One thread.
#pragma once

#include <deque>
#include <vector>

#include "harness/environments/virtual/processes/alarms.hpp"
#include "harness/environments/virtual/processes/process.hpp"
#include "harness/environments/virtual/world.hpp"

namespace faultline::virtual_time {

class Scheduler {
 public:
  Scheduler(World& world, Alarms& alarms) : world_(world), alarms_(alarms) {}

  void add(Thread& thread);  // it can run
  Thread* next();            // and it is not among them any more; null: all sleep
  Thread* next_timeless();  // the same for those whose work takes no time, which next() leaves out
  bool has_timeless() const { return !timeless_.empty(); }
  const std::vector<Thread*>& ready() const { return ready_; }  // Some may have ended.
  // Returns whether a compiler of a JVM can run. It goes first: a loop in Java that waits for
  // another thread cannot be told from a computation until it is compiled (spinning.hpp).
  bool has_compiler() const { return compiler() != ready_.end(); }
  // Until it is woken, or its host's clock shows `deadline`. Returns the number of the wait.
  std::uint64_t sleep(Thread& thread, Time deadline, Dial dial = Dial::uptime);
  void wake(Thread& thread, Woken why);  // if it sleeps
  void pause(Process& process, Pause why);
  void resume(Process& process, Pause why);  // if there is no other reason

 private:
  std::vector<Thread*>::const_iterator compiler() const;

  World& world_;
  Alarms& alarms_;
  std::vector<Thread*> ready_;
  std::deque<Thread*> timeless_;
  bool has_seen_compiler_ = false;
};

}  // namespace faultline::virtual_time
