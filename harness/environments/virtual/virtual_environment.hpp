// VirtualEnvironment: unmodified programs in virtual time: the same seed gives the same run, byte
// for byte. The controller is a program of that world itself (see virtual_run.hpp), so its clients,
// its event loop and its clock are as in any other environment; what it does to the world it asks
// the supervisor for. Outside of the world it can be made, to see what it could do, but not
// prepared.
//
// On one event loop, one thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/checkpoint_power.hpp"
#include "harness/core/disk_power.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/point_power.hpp"
#include "harness/core/slow_disk_op.hpp"
#include "harness/core/syscall_power.hpp"
#include "harness/core/termination_power.hpp"
#include "harness/core/thread_power.hpp"
#include "harness/core/tools/real_clock.hpp"
#include "harness/environments/linux/node_logs.hpp"
#include "harness/environments/linux/stream_power.hpp"
#include "harness/environments/local/own_nodes.hpp"
#include "harness/environments/virtual/command/command_requests.hpp"
#include "harness/environments/virtual/holds/hold_requests.hpp"
#include "harness/environments/virtual/network/message_requests.hpp"

namespace faultline::stack {
struct Stack;
}  // namespace faultline::stack

namespace faultline::virtual_time {

class Bell;
class StackLauncher;

class VirtualEnvironment final : public Environment,
                                 public CheckpointPower,
                                 public DiskPower,
                                 public SlowDiskPower,
                                 public CorruptionPower,
                                 public DamagePower,
                                 public ThreadPower,
                                 public PointPower,
                                 public SyscallPower,
                                 public RequestedHolds,
                                 public RequestedMessages,
                                 public RequestedCommand,
                                 public local::StreamPower,
                                 public ProcessPower,  // by which those above are found
                                 private NetworkPower,
                                 private ClockPower,
                                 private LaunchingPower,
                                 private ProgramPower,
                                 private TerminationPower {
 public:
  // With a stack, programs run in its images.
  VirtualEnvironment(int nodes, std::uint64_t seed,
                     std::shared_ptr<const stack::Stack> stack = nullptr);
  ~VirtualEnvironment() override;

  int size() const override { return nodes_; }
  Clock& clock() override { return clock_; }
  Powers powers() override;
  Result<void> prepare(const std::string& directory) override;
  void reseed(std::uint64_t seed) override;
  void run(Task<> main) override;
  std::vector<std::string> node_log(NodeId node) override { return logs_->lines(node); }
  std::map<NodeId, std::uint64_t> take_lost_writes() override { return std::exchange(lost_, {}); }
  StackLauncher* launcher() { return launcher_.get(); }  // null without a stack
  bool hears_logs() const override { return true; }
  std::vector<LogLine> take_log_lines() override { return logs_->take_lines(); }

 private:
  friend class StackLauncher;

  void cut(const Grudge& links) override;
  void heal() override { cut({}); }
  void impair(const Links& links, const LinkFault& fault) override;
  void lose_next(NodeId from, NodeId to) override;

  bool kill(NodeId node) override;
  bool start(NodeId node) override;
  bool pause(NodeId node) override { return change(node, "pause", "paused"); }
  bool resume(NodeId node) override { return change(node, "resume", "resumed"); }

  bool terminate(NodeId node) override;
  std::optional<Duration> grace_period(NodeId node) const override;
  bool has_terminated(NodeId node) override;
  void finish_termination(NodeId node) override;

  void set_rate(NodeId node, int permille) override;
  bool has_time_of_day() const override { return true; }
  void step(NodeId node, Duration by) override;
  Duration ahead(NodeId node) override;

  void impair(NodeId node, DiskFault fault) override;
  void slow_down_disk(NodeId node, Duration longest_sync) override;
  std::vector<std::string> files_with_lost_writes(NodeId node) const override;
  std::vector<LostChange> take_lost_changes(NodeId node) override {
    return std::exchange(lost_changes_[node], {});
  }
  void start_corruption(NodeId node, DiskDamage damage) override;
  std::uint64_t stop_corruption(NodeId node) override;
  bool has_synced_file(NodeId node) override;
  void damage_file(NodeId node, FileDamage damage) override;
  void wipe(NodeId node) override;
  std::set<NodeId> damaged_nodes() const override { return damaged_; }
  void interrupt_threads(bool are_interrupted) override;

  std::int64_t count_syscalls() const override;
  Crossing offer_checkpoint() override;
  bool wake_at_next_count(const std::function<void()>& wake) override;

  std::vector<PointCount> points() override;
  Task<std::optional<Strike>> await_trap(Trap trap, Time deadline) override;
  void cancel_trap() override { cancel_trap_(); }
  std::vector<PointVisit> take_visits() override;
  void survey_places() override;
  bool kill_processes(NodeId node) override;

  Result<void> launch(NodeId node, std::vector<std::string> argv) override;
  std::string death(NodeId node) override;
  std::string address(NodeId node) const override;
  std::string directory(NodeId node) const override;
  bool is_installed() const override { return begun_ && *begun_; }
  Result<int> open_socket() override;

  Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start) override {
    return start_beside(start, false);
  }
  Result<std::unique_ptr<RunningProgram>> start_beside(const ProgramStart& start, bool logs_output);

  Result<bool> start_program(NodeId node, const std::vector<std::string>& argv);  // false: it runs
  bool change(NodeId node, const char* what, const char* note);
  void note(NodeId node, std::string_view what) const { logs_->note(node, clock_, what); }

  const int nodes_;
  const std::shared_ptr<const stack::Stack> stack_;
  // Whether the target is installed, or why there is no virtual time: asked before the clock is
  // made, which is to show the same in every run.
  const Result<bool> begun_;
  std::string directory_;  // of the run
  asio::io_context loop_;
  RealClock clock_;
  std::optional<local::NodeLogs> logs_;
  std::map<NodeId, std::vector<std::string>> launched_;
  std::map<NodeId, std::string> deaths_;  // as last seen
  std::map<NodeId, std::uint64_t> alive_;  // The node lived when so many processes had ended.
  std::map<NodeId, std::uint64_t> lost_;  // writes, since they were told
  std::map<NodeId, std::vector<std::string>> lost_files_;
  std::map<NodeId, std::vector<LostChange>> lost_changes_;
  std::set<NodeId> damaged_;
  std::function<void()> cancel_trap_ = [] {};
  std::unique_ptr<Bell> message_bell_;  // It is made when a step first waits for a message.
  local::OwnNodes own_nodes_;
  std::unique_ptr<StackLauncher> launcher_;  // if there is a stack
};

}  // namespace faultline::virtual_time
