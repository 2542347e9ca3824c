// LocalEnvironment: nodes as processes of this machine, each in a network namespace of its own,
// joined by a switch that lives in this program; real time, real sockets, real kernels. Needs no
// root where users may make namespaces. Nothing of it outlives the program, kill -9 included: see
// guardian.hpp. Nodes keep their data in memory. From the launch of the first node on, no program
// can change the files of this machine (file_view.hpp); what a target installs before that can.
//
// On one event loop and thread, the one that prepare() was called on, which must outlive it; the
// switch has a thread of its own.
#pragma once

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/directory_power.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/termination_power.hpp"
#include "harness/core/tools/real_clock.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/node_logs.hpp"
#include "harness/environments/linux/processor_waits.hpp"
#include "harness/environments/linux/program_starter.hpp"
#include "harness/environments/linux/stream_power.hpp"
#include "harness/environments/local/own_nodes.hpp"
#include "harness/environments/local/switch.hpp"

namespace faultline::local {

inline constexpr const char* kCaptureFile = "network.pcap";
inline constexpr const char* kCountersFile = "network.json";  // per link, written at the end

struct LocalOptions {
  int nodes = 5;
  std::uint64_t seed = 1;  // of our own nodes
  bool capture = false;    // of all packets delivered, in kCaptureFile
  // It is asked once, when the first node is launched. Null: no folder is shared.
  std::function<HostFolders()> folders = nullptr;
};

class LocalEnvironment final : public Environment,
                               public StreamPower,
                               public ProcessPower,  // by which that is found
                               private NetworkPower,
                               private DirectoryPower,
                               private ProgramPower,
                               private TerminationPower {
 public:
  LocalEnvironment(const LocalOptions& options, const Rng& rng);
  ~LocalEnvironment() override;

  int size() const override { return options_.nodes; }
  Clock& clock() override { return clock_; }
  Powers powers() override { return {this, this, nullptr, &own_nodes_, this, this, this}; }
  Result<void> prepare(const std::string& directory) override;
  void run(Task<> main) override;
  std::vector<std::string> node_log(NodeId node) override;  // as its file in the directory has it
  bool hears_logs() const override { return true; }
  std::vector<LogLine> take_log_lines() override { return logs_->take_lines(); }
  std::optional<Duration> take_processor_waits() override { return waits_.take({::getpid()}); }

 private:
  void cut(const Grudge& links) override { switch_->cut(links); }
  void heal() override { switch_->cut({}); }
  void impair(const Links& links, const LinkFault& fault) override {
    switch_->impair(links, fault);
  }

  bool kill(NodeId node) override;
  bool start(NodeId node) override;
  bool pause(NodeId node) override;
  bool resume(NodeId node) override;

  bool terminate(NodeId node) override;
  bool has_terminated(NodeId node) override { return !guardian_->is_terminating(node); }
  void finish_termination(NodeId node) override;

  Result<void> launch(NodeId node, std::vector<std::string> argv) override;
  std::string death(NodeId node) override;
  std::string address(NodeId node) const override;
  std::string directory(NodeId node) const override { return node_directory(node); }
  std::string path_of_directory(NodeId host) const override;
  Result<int> open_socket() override;

  Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start) override {
    return programs_->start(start);
  }

  struct Host {
    std::string death;              // as it was last seen
    std::vector<std::string> argv;  // empty: nothing was launched
  };

  Result<std::vector<Port>> open_ports();
  void note(NodeId node, std::string_view what) const { logs_->note(node, clock_, what); }
  void protect_machine();
  bool write_counters() const;
  Host& at(NodeId node) { return hosts_[static_cast<std::size_t>(node)]; }

  const LocalOptions options_;
  const Rng rng_;
  std::string directory_;  // of the run
  asio::io_context loop_;
  RealClock clock_;
  std::unique_ptr<Guardian> guardian_;
  FileDescriptor data_;  // the directory, in the guardian's namespace, that has those of all hosts
  std::unique_ptr<Switch> switch_;
  std::vector<Host> hosts_;  // by node
  std::optional<ProgramStarter> programs_;
  std::optional<NodeLogs> logs_;
  OwnNodes own_nodes_;
  ProcessorWaits waits_;
  bool has_launched_ = false;
};

}  // namespace faultline::local
