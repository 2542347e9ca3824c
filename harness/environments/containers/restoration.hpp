// Restoration: puts containers back into the state in which a run found them: what was paused,
// killed, cut off or given packet rules since then. It looks at what is, not at what was done; so a
// process of its own can do it when the run has been killed. Blocks.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/containers/container.hpp"
#include "harness/environments/containers/entrance.hpp"

namespace faultline::containers {

struct Restoration {
  std::string tool;
  std::vector<Container> before;
  std::vector<std::string> entrance;  // its prefix; empty: there were no packet rules
  std::string healing;                // the script that removes them
  bool has_copies = false;            // there may be copies of the containers (copy.hpp)
  // The daemon goes on with these requests when the run is killed, so they must be waited for.
  bool is_stopping = false;                // all containers
  std::vector<std::string> being_created;  // the names of copies

  // In a directory, which belongs to it; the file names no more than is needed.
  Result<void> write(const std::string& directory) const;
  static Result<Restoration> read(const std::string& directory);
};

// The arguments by which a container gets an end in a network as it had one.
std::vector<std::string> connecting(const Attachment& attachment, const std::string& container);

// Returns the command that stops the containers at the same time, each with its own grace period.
std::vector<std::string> stop_command(const std::string& tool,
                                      const std::vector<Container>& containers);
// Returns how long that command may take.
std::chrono::seconds stop_patience(const std::vector<Container>& containers);

// Removes the copies of these containers. Returns whether there were any.
Result<bool> remove_copies(const std::string& tool, const std::vector<Container>& originals);
// Removes the volumes that such copies had. Returns an error, with the remedy, if one may be left.
Result<void> remove_volumes_of_copies(const std::string& tool,
                                      const std::vector<Container>& originals);

// Also undoes what was still under way when it was called. What could not be undone, each with what
// to do about it; empty if all is as it was.
std::vector<std::string> restore(const Restoration& restoration);

}  // namespace faultline::containers
