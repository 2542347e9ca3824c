// HostRoot: the files of a host that runs an image. Its root is an overlay on the image, and its
// volumes are folders of the world's disk. A host has one root for each of its images.
#pragma once

#include <csignal>
#include <set>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/environments/virtual/roots/user.hpp"

namespace faultline::virtual_time {

struct HostRoot {
  struct Part {
    enum class Kind : std::uint8_t { other, volume, memory };  // Memory is emptied at each start.
    std::string source;                                        // as the supervisor sees it
    std::string target;                                        // as programs do
    Kind kind = Kind::other;
    bool is_read_only = false;
    std::set<NodeId> other_writers = {};  // the other hosts that can write to a volume, except jobs
    // False for a folder in a volume that another host has bound. It differs only in its writers.
    bool is_mounted = true;
    std::string outer = {};  // the source of another bind mount, if that has this one's in it
  };

  std::string place;  // of the overlay
  std::string image;  // the image's folder in the cache
  // Where this text is equal, the same path leads to the same program.
  std::string code;
  std::vector<Part> parts;  // Each comes after those above it.
  User user;
  std::string directory;
  std::vector<std::string> environment;  // NAME=VALUE
  int stop_signal = SIGTERM;             // for the service's first process
  bool keeps_input_open = false;         // of that process

  // Makes this the root of all processes of our mount namespace, which must not be the
  // supervisor's. Without pivot_root only the caller gets it. Returns false if that fails.
  bool enter() const;

  void empty_memory() const;

  // Returns the volume of a file that programs know by this path, without links, or null.
  const Part* volume_of(const std::string& path) const;
  // Returns the path by which programs know a file of a volume, given the supervisor's. Other paths
  // stay as they are.
  std::string shown_path(const std::string& path) const;
};

bool is_at_or_below(const std::string& path, const std::string& folder);

// Leaves the calling process, from its next exec on, only the capabilities that are as strong in a
// user namespace as outside of one. So it makes no difference whether root runs the test.
void drop_capabilities();

}  // namespace faultline::virtual_time
