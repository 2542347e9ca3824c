// GuardedNode: a node's program as the guardian sees it, a child process with descendants. One
// thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/linux/stream_power.hpp"

namespace faultline::local {

class GuardedNode {
 public:
  // Where it runs: its network namespace (a descriptor that stays open) and its directory.
  GuardedNode(int net_namespace, std::string directory)
      : net_namespace_(net_namespace), directory_(std::move(directory)) {}

  // Error: it runs already, or cannot be started.
  Result<void> start(const std::vector<std::string>& argv, int log, NodeStreams streams = {});
  // The whole process group (what leaves it, as a daemon does, ends with the guardian only). True
  // if that changed anything.
  bool kill();  // and waits until it is gone
  bool pause();
  bool resume();
  // Sends SIGTERM to the group. Until kill() is called, the others in it may outlive the program.
  bool terminate();
  bool is_terminating() const;  // a process of the group is left after terminate()
  // Takes note of the end of a child; true if it was this node's.
  bool reap(pid_t pid, int status);
  // After terminate(), a crash of any process of the group is the node's death: the shell that
  // would have passed it on has ended already.
  void see_end_in_group(pid_t group, int status);
  bool is_running() const { return pid_ > 0; }  // or paused
  // How it ended by itself; empty if it runs, was killed, or was not started.
  const std::string& death() const { return death_; }

 private:
  int net_namespace_;
  std::string directory_;
  pid_t pid_ = 0;
  pid_t terminated_ = 0;  // the group that has got SIGTERM, or 0
  bool paused_ = false;
  std::uint64_t memory_kills_ = 0;  // when it was started
  std::string death_;
};

}  // namespace faultline::local
