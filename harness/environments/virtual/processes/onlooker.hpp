// Onlooker: what the supervisor tells a debugger's part in the world. inspection/inspector.hpp
// implements it. Each call may block for as long as the user looks. One thread.
#pragma once

#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class Onlooker : public Tracee::Follower {
 public:
  virtual void begin_other_run() = 0;  // from a checkpoint
  // Returns the time of the world from which on the process must not leave out any stop.
  virtual Time end_of_shortcuts(const Process& process) = 0;
  // The thread runs between these two, up to a stop that the scheduler sees.
  virtual void begin_stretch(Thread& thread) = 0;
  virtual void end_stretch() = 0;
  // Gets each status of that thread. If it returns true, the stop was its own, and the thread has
  // gone on.
  virtual bool take_stop(int status) = 0;
  virtual void note_crash(int signal) = 0;  // That thread is about to get it.
  virtual void note_read(const Process& reader, const File& file) = 0;
};

}  // namespace faultline::virtual_time
