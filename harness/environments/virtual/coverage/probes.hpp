// Probes: finds out which lines the nodes' programs run, for --coverage. When a file of code is
// loaded, each line that no run of the search has reached gets a breakpoint, which is removed when
// it is hit.
//
// A hit must leave no trace in the run, since which breakpoints there are depends on other runs. So
// it is no stop for the scheduler, it never ends single steps, and what its SIGILL does to the
// program's signals is undone. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/coverage/shared_probes.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

// Like the breakpoint of a hold, this byte is no instruction. It is another one, so that a hold may
// take the place of a probe and neither removes the other.
inline constexpr std::uint8_t kProbeByte = 0x07;

// Undoes what the SIGILL of a breakpoint has done to the signals of the thread that has hit it.
void undo_illegal_signal(const Thread& thread);

class Probes {
 public:
  // `trial` is the id of the run under way, which changes at a checkpoint. It must outlive this.
  Probes(coverage::SharedProbes& shared, coverage::PathFilter paths, const std::uint64_t& trial)
      : shared_(shared), paths_(std::move(paths)), trial_(trial) {}

  // Sets the breakpoints in the process's mappings of code, from this one on.
  void arm(const Thread& thread, std::size_t first_mapping);
  // For a thread that has stopped with SIGILL. Returns false if the signal is not ours. Otherwise
  // the thread has gone on.
  bool take_breakpoint(const Thread& thread);
  // Removes the breakpoint at which the thread stands, before it takes a single step.
  void pass(const Thread& thread);
  void note_server(const Process& process);

 private:
  std::optional<coverage::ProgramProbes>& probes_of(const Process& process, const Mapping& mapping);
  bool reach_instruction(const Thread& thread);

  coverage::SharedProbes& shared_;
  const coverage::PathFilter paths_;
  const std::uint64_t& trial_;
  // This is by HostRoot::code and Mapping::version. It is nullopt for a file that is left alone.
  std::map<std::string, std::map<std::string, std::optional<coverage::ProgramProbes>>> files_;
  // A mapping has no breakpoints for so many entries of its log. This is by Process::memory and by
  // the mapping's address.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::size_t> cleared_;
};

}  // namespace faultline::virtual_time
