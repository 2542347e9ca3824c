// Guardian: the process under which nodes run, and the requests the controller makes of it.
//
// It is pid 1 of a PID namespace of its own, so the kernel ends every node with it, and it ends
// with the controller, however that ends (kill -9 included). In its user namespace (only if we are
// not root), network and mount namespaces it makes what nodes need: nothing of it can be seen from,
// or left behind on, the host.
//
// The methods wait for the answer, a fraction of a millisecond as a rule. They throw GuardianGone
// if the guardian ended. One thread: the one that called launch(), which must outlive the guardian
// (the kernel ends it with that thread).
#pragma once

#include <chrono>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/result.hpp"
#include "harness/environments/linux/channel.hpp"
#include "harness/environments/linux/host_folders.hpp"
#include "harness/environments/linux/network_namespace.hpp"
#include "harness/environments/linux/obstacle.hpp"
#include "harness/environments/linux/stream_power.hpp"

namespace faultline::local {

struct GuardianGone : EnvironmentLost {
  using EnvironmentLost::EnvironmentLost;
};

// Where nodes (and clients) keep their data, as they see it: in memory, gone with the guardian.
std::string node_directory(NodeId node);

// After which a guardian on the host takes the controller for gone: it was stopped, or hangs.
inline constexpr std::chrono::seconds kSilence(30);

class Guardian {
 public:
  // Runs `program guardian`. Error: what the machine refuses, and the remedy.
  static Attempt<std::unique_ptr<Guardian>> launch(const std::string& program);
  // The same for start_program() alone, on the host's network: no namespaces, no nodes, no rights.
  // What it starts runs in `directory`, and ends with the controller as long as it does not leave
  // its process group. `kept` stay open until the guardian has ended.
  static Attempt<std::unique_ptr<Guardian>> launch_on_host(const std::string& program,
                                                           const std::string& directory,
                                                           const std::vector<FileDescriptor>& kept);
  ~Guardian();  // ends it and all nodes, and waits until they are gone
  Guardian(const Guardian&) = delete;
  Guardian& operator=(const Guardian&) = delete;

  // Makes the network: a port for each address, of nodes 0, 1, ... and, the last, of the clients.
  // The namespaces stay with the guardian, the devices are the caller's.
  Attempt<std::vector<Port>> open_ports(const std::vector<std::string>& addresses, PortKind kind);
  // All programs that are started from now on have a FileView. An error is a note for the user.
  Result<void> enter_view(const HostFolders& folders);
  // Starts a node's program in its namespace and directory; what it prints is appended to `log`.
  Result<void> start(NodeId node, const std::vector<std::string>& argv, int log,
                     NodeStreams streams = {});
  bool kill(NodeId node);  // these: whether it changed anything
  bool pause(NodeId node);
  bool resume(NodeId node);
  bool terminate(NodeId node);  // see GuardedNode
  bool is_terminating(NodeId node);
  bool is_running(NodeId node);  // or paused
  // How it ended by itself ("exited with status 1"); empty if it runs, was killed, or never
  // started.
  std::string death_of(NodeId node);
  Result<FileDescriptor> open_socket();  // TCP, non-blocking, in the clients' network
  Result<FileDescriptor> open_data();    // the directory that has those of all hosts
  // Starts a program beside the nodes' own, without waiting for that; `log` may be none (-1). It
  // ends when the channel is closed. Error: there is no such program.
  struct ProgramEnds {
    FileDescriptor input;   // where to write what it reads; neither blocks
    FileDescriptor output;  // where to read what it writes
    Channel channel;        // how it ended by itself: see GuardedPrograms
  };
  Result<ProgramEnds> start_program(const ProgramStart& start, int log);

  // On the host only: the program that the guardian becomes when the controller is gone, or was not
  // heard of for kSilence, and everything else was ended. argv[0] is a path.
  void set_successor(const std::vector<std::string>& argv);
  void beat() { (void)request({{"do", "hello"}}); }

 private:
  struct Process;

  Guardian(Channel channel, std::unique_ptr<Process> process);
  static Attempt<std::unique_ptr<Guardian>> launch(const std::string& program,
                                                   const std::vector<std::string>& arguments,
                                                   const std::vector<FileDescriptor>& kept);
  Attempt<Message> request(const nlohmann::json& body, const std::vector<int>& files = {});
  nlohmann::json ask(NodeId node, const char* what);

  Channel channel_;
  std::unique_ptr<Process> process_;
  std::chrono::seconds patience_{3};  // with its end
};

// The guardian's own main: serves the controller, by our `end` of the channel, until that is gone.
// Returns its exit code. With a directory it is one on the host.
int guard(FileDescriptor end, const std::string& host_directory = {});

}  // namespace faultline::local
