// Service: what the controller, itself a program of the virtual world, has done to that world:
// nodes started, killed and paused, links cut, clocks skewed, programs run beside the nodes'.
// Requests and answers are JSON; see virtual_environment.cpp, which makes them. One thread.
#pragma once

#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/environments/linux/error_stream.hpp"
#include "harness/environments/virtual/checkpoints/keeper.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

class Service {
 public:
  // `environment`: of programs, NAME=VALUE. `installed`: LaunchingPower::is_installed().
  // `backups`: a folder for copies of what was installed on the nodes; empty if none is ever wiped.
  Service(Supervisor& supervisor, Keeper& keeper, int nodes, std::vector<std::string> environment,
          bool installed, std::string backups)
      : supervisor_(supervisor),
        keeper_(keeper),
        node_count_(nodes),
        environment_(std::move(environment)),
        installed_(installed),
        backups_(std::move(backups)) {}

  void serve(Process& controller);

 private:
  struct Helper {  // a program beside the nodes' own
    Process* process = nullptr;
    std::unique_ptr<local::ErrorStream> errors;
  };

  std::string answer(std::string_view request);
  nlohmann::json carry_out(const nlohmann::json& request);
  nlohmann::json on_node(NodeId node, const std::string& what, const nlohmann::json& request);
  nlohmann::json launch(NodeId node, const nlohmann::json& request);
  nlohmann::json clock(NodeId node, const std::string& what, const nlohmann::json& request);
  nlohmann::json change(NodeId node, const std::string& what);
  nlohmann::json at_points(const std::string& what, const nlohmann::json& request);
  nlohmann::json damage(NodeId node, const std::string& how);
  nlohmann::json wipe(NodeId node);
  nlohmann::json terminate(NodeId node, const std::string& step);
  std::string death(NodeId node);                        // see LaunchingPower
  nlohmann::json details_of_death(NodeId node);          // how, when and where
  bool is_node(NodeId host) const { return host != kClients && host < node_count_; }
  void note(NodeId node, std::string_view state) const;  // in the trace
  nlohmann::json start(const nlohmann::json& request);
  nlohmann::json look_at(int number);
  std::vector<std::string> folders_of(NodeId node) const;  // on its disk

  Supervisor& supervisor_;
  Keeper& keeper_;
  const int node_count_;  // The further hosts are helpers.
  const std::vector<std::string> environment_;
  const bool installed_;
  const std::string backups_;
  std::set<NodeId> backed_up_;
  Process* controller_ = nullptr;
  bool has_offered_ = false;          // a checkpoint, so the run is under way
  std::map<NodeId, Process*> nodes_;  // as last started; null: killed
  std::set<NodeId> with_cache_;       // These were killed without a power failure.
  std::set<NodeId> launched_;
  std::map<NodeId, bool> ended_offline_;  // See ProgramEnd::was_offline.
  struct Termination {
    std::vector<Process*> processes;  // These were running when it got its signal.
    int signal = SIGTERM;
    bool is_forced = false;           // The node's program then got SIGKILL.
  };
  std::map<NodeId, Termination> terminated_;  // for the nodes that were stopped in this life
  std::map<int, Helper> helpers_;
  int next_helper_ = 1;
};

}  // namespace faultline::virtual_time
