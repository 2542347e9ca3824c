// Pool: what can be drawn for a target with its number of nodes in an environment. A plain value.
#pragma once

#include <string>
#include <vector>

namespace faultline {

struct Pool {
  struct Nemesis {
    std::string name;
    int percent = 50;  // of the simulated runs that have it
    int share = 0;     // how often real programs have it; with 0 they get it only on request
    // It breaks nothing, as when an operator looks after the data.
    bool is_upkeep = false;
  };
  std::vector<Nemesis> nemeses;                    // that can be used there
  std::vector<std::vector<std::string>> settings;  // of each setting that may be drawn, all choices
  bool hands_over = false;                         // leadership, to whichever node it is told
  bool has_points = false;      // The nemesis `point` works there. It is not among `nemeses`.
  int min_threads_per_key = 2;  // With fewer, the workload's clients cannot contend for a key.
  bool loses_writes = true;     // A kill in virtual time may lose what was not synced.
  bool has_transactions = false;
  bool has_protocol = false;  // The target says which protocol its nodes speak.
  int nodes_with_clients = 0;
  bool needs_time = false;  // The system recovers slowly, or its workload runs commands.
  bool has_holds =
      false;  // The nemesis `hold` may be drawn in virtual time. It is not among `nemeses`.
  bool has_messages = false;  // The same goes for `message`, which the simulator has, too.
  bool has_own_load = false;  // The workload runs commands, which no step can direct.
  int walk_abilities = 0;     // See scenario::WalkSetup.
  bool has_api = false;       // The workload is `api`.
};

}  // namespace faultline
