// SharedProbes: the probes of all programs of a search, and which of them have been reached. They
// are in memory that all later forks share: workers, the supervisors of worlds, and checkpoints. So
// a line costs one breakpoint in a whole search, and a node that is killed loses nothing. There are
// no locks, since any of those processes may be killed at any time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "harness/coverage/line_table.hpp"
#include "harness/coverage/source_coverage.hpp"

namespace faultline::coverage {

// The probes of one file of code. It is a view of the shared memory.
class ProgramProbes {
 public:
  struct Header;
  explicit ProgramProbes(Header& header) : header_(&header) {}

  std::span<const Probe> probes() const;  // in the order of their offsets
  Obstacle obstacle() const;
  bool is_reached(std::size_t probe) const;
  // Does nothing if the probe has been reached before.
  void reach(std::size_t probe, std::uint64_t trial);
  // Returns the probes in the order in which they were reached, each plus one. An entry is 0 while
  // it is being written.
  std::span<const std::uint32_t> log() const;
  // A program without probes is worth a note if it is a server, unlike a shell that starts one.
  void note_server();

 private:
  friend class SharedProbes;
  void add_to(SourceCoverage& coverage) const;

  Header* header_;
};

class SharedProbes {
 public:
  // While this exists, the runs of this process and of its forks are measured. `paths` replace
  // those of their targets, unless there are none. Throws SystemError.
  explicit SharedProbes(PathFilter paths);
  ~SharedProbes();
  SharedProbes(const SharedProbes&) = delete;
  SharedProbes& operator=(const SharedProbes&) = delete;

  static SharedProbes* current();  // It is null if nothing is measured.

  const PathFilter& paths() const { return paths_; }
  // The key tells a file from all others, also from earlier ones at its path.
  std::optional<ProgramProbes> find(std::uint64_t key) const;
  // The probes must be in the order of their offsets. Returns nullopt if the memory is used up.
  std::optional<ProgramProbes> add(std::uint64_t key, const std::string& name,
                                   const LineTable& table);
  SourceCoverage collect() const;

  std::uint64_t trial = 0;  // This process is carrying out the trial with this id.

 private:
  struct Directory;
  std::vector<ProgramProbes> programs() const;

  const PathFilter paths_;
  Directory* directory_ = nullptr;
};

}  // namespace faultline::coverage
