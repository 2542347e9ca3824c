// start_process: how the guardian starts a program, a node's or another, in the network and
// directory it belongs to. One thread.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::local {

struct ProcessStart {
  int net_namespace = -1;  // a descriptor, as are the others; none: that of the caller
  std::string directory;
  std::vector<std::string> argv;  // argv[0] as find_program() takes it
  std::vector<std::pair<std::string, std::string>> environment;  // besides our own
  int input = -1;                                                // none: it reads nothing
  int output = -1;
  int errors = -1;
};

// With nothing else of ours open, as the leader of a process group of its own; without proxies,
// which nobody reaches from a private network. The caller waits for it. Error: it cannot be
// started.
Result<pid_t> start_process(const ProcessStart& start);

// Of this process, as of those that it starts: programs of many clients need them.
void allow_many_files();

// Whether this variable of the environment names a proxy, or says what to do without one.
bool names_proxy(std::string_view variable);

// "exited with status 2", of what waitpid() says.
std::string describe_end(int status);
// Returns whether such a status is that of a program which failed by itself, as by a segmentation
// fault or an abort().
bool is_crash(int status);

}  // namespace faultline::local
