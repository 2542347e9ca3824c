// ProgramView: shows a debugger the programs as they would be without us. Code that we have
// patched reads as in its file, and a thread in our code seems to stand at its call. It only reads.
// One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/virtual/inspection/trip.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

// Returns whether the address is in the program's own code, and neither in ours nor in a detour.
bool is_own_code(const Process& process, std::uint64_t address);

class ProgramView {
 public:
  explicit ProgramView(const KnownAnswers& answers) : answers_(answers) {}

  bool fits(const Process& process, const inspection::Selection& selection);
  std::uint64_t executable_of(const Process& process);
  // Returns 0 if the process has not loaded that file.
  std::uint64_t address_of(const Process& process, const inspection::Site& site);

  // Answers a question about the process; see Replay::ask(). `running` is the thread that has
  // stopped within a stretch, or null. `file` gets a file that goes with the answer.
  nlohmann::json answer(const nlohmann::json& question, const Process& process,
                        const Thread* running, FileDescriptor& file);

 private:
  std::uint64_t hash_of(const Process& process, const Mapping& mapping);
  nlohmann::json site_at(const Process& process, std::uint64_t address);
  std::string registers_of(const Thread& thread, bool is_running) const;

  const KnownAnswers& answers_;
  std::map<std::pair<const HostRoot*, std::string>, std::uint64_t> hashes_;  // by Mapping::version
};

}  // namespace faultline::virtual_time
