// RunningCommand: the supervisor's side of CommandPower. It starts the command, and wakes the
// controller when that has exited, is in a deadlock, or has used up its time. One thread.
#pragma once

#include <functional>

#include "harness/core/tested_command.hpp"

namespace faultline::virtual_time {

class Supervisor;
struct Process;

class RunningCommand {
 public:
  explicit RunningCommand(Supervisor& supervisor) : supervisor_(supervisor) {}

  // `ring` is called once, when end() is known. Returns an error if the command cannot be started.
  Result<void> start(const TestedCommand& command, Duration time_limit, const std::string& log,
                     std::function<void()> ring);
  const CommandEnd& end() const { return end_; }

  void note_exit(const Process& process);
  // No thread can run, and no timer or message of a program is pending. Returns whether that ends
  // the command.
  bool note_standstill() { return give_up(CommandEnd::kDeadlock); }

 private:
  bool give_up(const char* how);
  void finish();

  Supervisor& supervisor_;
  Process* program_ = nullptr;
  std::function<void()> ring_;
  CommandEnd end_;
  bool notes_delays_ = false;
};

}  // namespace faultline::virtual_time
