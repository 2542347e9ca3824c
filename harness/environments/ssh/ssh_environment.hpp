// SshEnvironment: the nodes are machines that are reached over SSH; the target's programs are
// started there. Clients run on this machine. Nothing of a run stays on the machines, whatever
// becomes of us: see machine.hpp.
//
// On one event loop and thread, the one that prepare() was called on, which must outlive it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/tools/real_clock.hpp"
#include "harness/environments/linux/limited_log.hpp"
#include "harness/environments/linux/program_starter.hpp"
#include "harness/environments/local/own_nodes.hpp"
#include "harness/environments/remote/changes.hpp"
#include "harness/environments/remote/links.hpp"
#include "harness/environments/ssh/machine.hpp"

namespace faultline::ssh {

inline constexpr const char* kCommandLog = "ssh.log";  // of the run: all that machines were told

struct SshOptions {
  std::vector<Login> machines;  // by node
  std::string sudo_password;    // for when sudo asks; empty: it must not
  std::uint64_t seed = 1;       // of our own nodes
  bool hosts = false;           // this program is to run there
  bool cuts = false;            // links will be cut or impaired,
  bool impairs = false;         // that is, packets will be delayed and lost
};

class SshEnvironment final : public Environment,
                             private NetworkPower,
                             private ProcessPower,
                             private LaunchingPower,
                             private ProgramPower,
                             private remote::NodeShell {
 public:
  explicit SshEnvironment(SshOptions options);
  ~SshEnvironment() override;  // when the machines are as they were, or cannot be reached

  int size() const override { return static_cast<int>(options_.machines.size()); }
  Clock& clock() override { return clock_; }
  Powers powers() override { return {this, this, nullptr, &own_nodes_, this, this}; }
  Result<void> prepare(const std::string& directory) override;
  Task<Result<void>> settled() override;
  void run(Task<> main) override;
  std::vector<std::string> node_log(NodeId node) override;  // as its file in the directory has it

 private:
  void cut(const Grudge& links) override { links_->cut(links); }
  void heal() override { cut({}); }
  void impair(const Links& links, const LinkFault& fault) override { links_->impair(links, fault); }

  bool kill(NodeId node) override;
  bool start(NodeId node) override;
  bool pause(NodeId node) override;
  bool resume(NodeId node) override;

  Result<void> launch(NodeId node, std::vector<std::string> argv) override;
  bool has_own_files() const override { return true; }
  Result<void> bring(const std::vector<std::string>& folders) override;
  std::string death(NodeId node) override;
  std::string address(NodeId node) const override;
  std::string directory(NodeId node) const override;
  Result<int> open_socket() override;

  Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start) override;

  Task<Result<void>> run(NodeId node, std::string script) override;
  bool is_up(NodeId node) const override { return at(node).is_in_reach; }
  remote::Addresses addresses() const override;

  struct Node {
    std::unique_ptr<Machine> machine;
    std::optional<local::LimitedLog> log;
    std::string line;             // of its log, without its end yet
    std::uint64_t log_bytes = 0;  // taken so far
    std::string address;          // IPv4
    bool is_in_reach = false;
    std::string why_away;
    bool is_clean = true;           // nothing of the run is there: not yet, or no longer
    std::vector<std::string> argv;  // empty: nothing was launched
    std::uint64_t life = 0;         // of its program
    bool is_wanted_up = false;
    bool is_paused = false;
    std::string death;

    bool is_alive() const { return is_wanted_up && death.empty(); }
  };

  Result<void> open_logs();
  Result<void> start_guardian();
  Task<Result<void>> begin_all();
  Task<Result<void>> begin(NodeId node);
  Task<Result<void>> look_at(NodeId node);  // what begin() found
  Task<Result<void>> upload_program(NodeId node);
  Task<> run_and_end(Task<> main);
  Task<> end_all();
  Task<Result<void>> end(NodeId node);
  void take_log(NodeId node, std::string_view bytes);
  void note(NodeId node, const std::string& what);  // in its log, with the time
  std::string name(NodeId node) const;              // "n1 (root@10.0.0.1)"

  void change(NodeId node, const char* what);
  Task<Result<void>> start_program(NodeId node);
  Task<> pack(std::string folder, std::string name);
  Task<Result<void>> unpack(NodeId node, std::string name);
  std::string told_there(std::string word) const;  // with the paths of what was brought
  Task<> tend(NodeId node);
  Task<> tend_guardian();
  Task<> begin_again(NodeId node);
  void renew_links(NodeId node);  // whatever rules of ours it has
  void learn(NodeId node, const RemoteResult<std::string>& said, bool of_this_life);

  Node& at(NodeId node) { return nodes_[static_cast<std::size_t>(node)]; }
  const Node& at(NodeId node) const { return nodes_[static_cast<std::size_t>(node)]; }

  const SshOptions options_;
  const std::string folder_;  // on the machines
  std::string directory_;     // of the run, here
  std::string scratch_;       // of the clients, here
  asio::io_context loop_;
  asio::executor_work_guard<asio::io_context::executor_type> work_;  // connections have threads
  RealClock clock_;
  std::unique_ptr<local::Guardian> guardian_;
  std::optional<local::ProgramStarter> programs_;
  std::vector<std::pair<std::string, std::string>> brought_;              // folders here, and there
  std::map<std::string, std::shared_ptr<const local::LimitedLog>> logs_;  // of programs, by name
  std::optional<local::LimitedLog> commands_;
  std::optional<remote::Changes> changes_;
  std::vector<Node> nodes_;  // by node
  remote::PacketRules rules_;
  std::optional<remote::RemoteLinks> links_;
  local::OwnNodes own_nodes_;
  std::string lost_;  // what makes it senseless to go on
  bool has_ended_ = false;
};

}  // namespace faultline::ssh
