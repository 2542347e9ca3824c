// The client of a workload of test commands (harness/core/test_commands.hpp): it carries out an
// operation by running the program of that name in the network of the clients. On the event loop;
// refers to the environment, which must outlive it.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "harness/core/client.hpp"
#include "harness/core/environment.hpp"

namespace faultline::folder {

// All clients of a run share this.
struct CommandRuns {
  std::string workload;
  std::string folder;  // of the commands, its full path
  // Returns why not all nodes are up, or an empty text.
  std::function<Task<std::string>()> why_not_ready;
  bool has_commands = true;
  Time end = 0;                   // of the main phase: drivers and `anytime_` commands stop then,
  Duration least = 10 * kSecond;  // but not before they have had so long
  Duration patience = 600 * kSecond;  // with the commands that run before and after that phase
  int starts = 0;
  bool has_stopped_driver = false;
};

std::unique_ptr<Client> make_command_client(Environment& environment, NodeId node, Process process,
                                            std::shared_ptr<CommandRuns> runs);

}  // namespace faultline::folder
