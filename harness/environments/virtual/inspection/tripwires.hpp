// Tripwires: lets a thread run with breakpoints, watchpoints or single steps, and leaves no trace
// of them. They are set only while the thread runs, so that no other part of the supervisor ever
// sees them, and neither does a checkpoint. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/virtual/inspection/trip.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class Tripwires {
 public:
  using Events = std::vector<inspection::Event>;
  struct Wanted {
    std::set<std::uint64_t> visits;
    std::set<inspection::Event> watchpoints;
    bool all_visits = false;
  };

  explicit Tripwires(const Thread& thread) : thread_(thread), tid_(thread.tracee.tid()) {}
  ~Tripwires();
  Tripwires(const Tripwires&) = delete;
  Tripwires& operator=(const Tripwires&) = delete;

  void resume(const Wanted& wanted, int signal);
  // It is false if the supervisor needs some of the debug registers for itself.
  bool watches_all() const { return registers_.size() == watched_.size(); }
  // For each status that waitpid() gives. Returns false if the stop is not ours. Otherwise the
  // thread is to be resumed, and `events` has what has happened, which may be nothing.
  bool take_stop(int status, Events& events);

  // These three are for a step that another part of the supervisor takes.
  Events before_step();
  void watch(const std::set<inspection::Event>& watchpoints);
  Events after_step();

 private:
  std::uint64_t instruction() const;
  void arrive(Events& events);
  void add_watched(Events& events);
  void set_breakpoints(const std::set<std::uint64_t>& addresses);
  void restore_code(const FileDescriptor& memory) const;
  void take_step();

  const Thread& thread_;
  const pid_t tid_;
  FileDescriptor memory_;
  std::map<std::uint64_t, std::uint8_t> replaced_;  // the bytes under the breakpoints
  std::uint64_t arrived_at_ = 0;  // This instruction was reported, and is not executed yet.
  bool is_stepping_ = false;
  std::uint64_t blocked_ = 0;  // These signals are blocked again after the step.
  std::set<inspection::Event> watched_;
  std::map<std::size_t, std::pair<inspection::Event, std::uint64_t>> registers_;  // with the value
};

}  // namespace faultline::virtual_time
