// Environment: where nodes run (sim: virtual time; local: processes on a private network;
// containers that are there already), and the powers it has over them. What an environment cannot
// do, it has no power for: the pointer is null.
//
// Powers return at once. Where a change takes its time, as a command to another machine does, it is
// made afterwards, in the order in which it was asked for, while the event loop goes on; settled()
// tells when.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/link_fault.hpp"
#include "harness/core/node.hpp"
#include "harness/core/result.hpp"

namespace faultline {

// Directed links: (from, to). Either end may be kClients. A grudge is a pure value, the links that
// are to be cut; see nemeses/ for the shapes.
using Links = std::vector<std::pair<NodeId, NodeId>>;
using Grudge = Links;

// Thrown when the environment itself is gone, and not only a node. Nothing can be healed then.
struct EnvironmentLost : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The power over links between nodes, and between nodes and clients. A link that is cut and
// impaired is cut.
class NetworkPower {
 public:
  virtual ~NetworkPower() = default;
  virtual void cut(const Grudge& links) = 0;  // these, and only these, are cut from now on
  virtual void heal() = 0;                    // no link is cut
  // These, and only these, behave so from now on; without links, none is impaired. What is under
  // way arrives as it would have.
  virtual void impair(const Links& links, const LinkFault& fault) = 0;
  // Empty, or why impair() cannot be done here: what is missing, and the remedy.
  virtual std::string why_no_impairing() { return {}; }
  // Loses the next message from one node to the other. Does nothing in real time.
  virtual void lose_next([[maybe_unused]] NodeId from, [[maybe_unused]] NodeId to) {}
};

// The power over node processes. Each is idempotent, and returns whether it changed anything: a
// dead node cannot be killed or paused.
class ProcessPower {
 public:
  virtual ~ProcessPower() = default;
  virtual bool kill(NodeId node) = 0;   // at once; what was not synced is lost, if it can be
  virtual bool start(NodeId node) = 0;  // a killed node begins a new life on its durable state
  virtual bool pause(NodeId node) = 0;  // stops running; its connections stay open
  virtual bool resume(NodeId node) = 0;
};

// The power over nodes' clocks.
class ClockPower {
 public:
  virtual ~ClockPower() = default;
  // So much passes for the node in a thousand ticks of true time, from now on; 1000 is a good
  // clock. permille > 0.
  virtual void set_rate(NodeId node, int permille) = 0;
  // Whether nodes know the time of day, too, by another clock than that which measures how much
  // time has passed: only the former can be set.
  virtual bool has_time_of_day() const { return false; }
  virtual void step(NodeId /*node*/, Duration /*by*/) {}  // from now on it is so much later
  virtual Duration ahead(NodeId /*node*/) { return Duration{0}; }  // of the true time of day
};

// How a request ended, as the one who sent it sees it.
struct Answer {
  enum class Kind { answered, refused, timeout };
  Kind kind = Kind::timeout;  // refused: nobody listened, so it certainly had no effect
  Bytes bytes;                // if answered
};

// A node program of our own: how it is made here, and what makes the same in another process:
// `faultline node ARGUMENTS...`.
struct HostedProgram {
  NodeFactory factory;
  std::vector<std::string> arguments;  // "raft", "--bug", "stale-read"
};

// The power to host Node programs of our own and to carry clients' requests to them.
class HostingPower {
 public:
  virtual ~HostingPower() = default;
  virtual Result<void> install(HostedProgram program) = 0;  // on every node, and starts them
  virtual Task<Answer> request(NodeId node, Bytes request, Duration timeout) = 0;
  virtual Task<std::optional<NodeStatus>> status(NodeId node) = 0;  // nothing: no answer
  // Asks the first `count` nodes for their status, all at once.
  virtual Task<std::vector<std::optional<NodeStatus>>> statuses(int count);
};

// The power to run real programs on nodes, each of which is a host of its own.
class LaunchingPower {
 public:
  virtual ~LaunchingPower() = default;
  // Starts `argv` on the node; so does ProcessPower::start after a kill. argv[0] is looked up in
  // PATH. What it prints goes to the node's log. Error: it cannot be started.
  virtual Result<void> launch(NodeId node, std::vector<std::string> argv) = 0;
  // Each node has a program already, as a container has: launch() starts that, whatever argv says.
  // How it was set up, and its data, are not ours.
  virtual bool has_own_programs() const { return false; }
  // Target::install() was done for its nodes before the run: Target::start() leaves it out.
  virtual bool is_installed() const { return false; }
  // Nodes have files of their own, and not those of this machine. Where programs of nodes are told
  // of a path in one of the folders that were brought, they are told of the copy there.
  virtual bool has_own_files() const { return false; }
  virtual Result<void> bring([[maybe_unused]] const std::vector<std::string>& folders) {
    return {};
  }
  // How its program ended by itself ("exited with status 2"); empty if it did not.
  virtual std::string death(NodeId node) = 0;
  virtual std::string address(NodeId node) const = 0;    // IPv4, "10.99.0.1"; all ports are its own
  virtual std::string directory(NodeId node) const = 0;  // as the node sees it; kept over kills
  // A TCP socket (IPv4, non-blocking, not connected) in the network of the clients; owned by the
  // caller.
  virtual Result<int> open_socket() = 0;
};

// A program that runs beside the nodes' own: a client's, or a command such as an operator gives.
// Refers to nothing of the environment, with which it ends at the latest. On the event loop.
class RunningProgram {
 public:
  struct End {
    int status = 0;          // its exit status, or 128 and the signal that ended it
    std::string last_lines;  // of its standard error: a few
  };

  // Ends it, with all that it started but what left its process group, as a daemon does.
  virtual ~RunningProgram() = default;
  // To its standard input. False: not all of it, since it has ended or does not read.
  virtual bool send(std::string_view bytes) = 0;
  virtual bool has_read() const = 0;  // all that was sent to it
  virtual void close_input() = 0;     // it reads the end of its input
  // A pipe from its standard output; non-blocking, and closed with this object.
  virtual int output() const = 0;
  virtual std::optional<End> ended() = 0;        // nothing while it runs
  virtual void note(std::string_view line) = 0;  // in its log, with the time
};

struct ProgramStart {
  // Whose network it runs in, and in whose directory: a node's (LaunchingPower::directory), or that
  // of the clients, which is in memory, too, is empty at first, and belongs to them together.
  NodeId host = kClients;
  // argv[0] is looked up in PATH, or it is a path, if relative from the controller's directory.
  std::vector<std::string> argv;
  std::vector<std::pair<std::string, std::string>> environment;  // besides the controller's own
  // The run's file to which standard error of the program is appended, until the file has 10 MB.
  // Empty: it is not kept. Several programs may share a file; `label` then says which one wrote a
  // line.
  std::string log;
  std::string label;
};

// The power to run programs that are not a node's, in the networks of the nodes and clients.
class ProgramPower {
 public:
  virtual ~ProgramPower() = default;
  // Does not wait until it runs. Error: there is no such program. Whatever else keeps it from
  // starting is told as its end, with status 127, as by a shell.
  virtual Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start) = 0;
};

class TerminationPower;  // termination_power.hpp

struct Powers {
  NetworkPower* network = nullptr;
  ProcessPower* processes = nullptr;
  ClockPower* clocks = nullptr;
  HostingPower* hosting = nullptr;
  LaunchingPower* launching = nullptr;
  ProgramPower* programs = nullptr;
  TerminationPower* termination = nullptr;
};

// A Promise that the nodes of a cluster have broken, and which of them, by what.
struct BrokenPromise {
  std::string promise;
  std::string how;
};

// A line that a node wrote to its log, or that was noted there.
struct LogLine {
  NodeId node;
  std::string text;
};

class Environment {
 public:
  virtual ~Environment() = default;  // nothing it started goes on
  virtual int size() const = 0;      // number of nodes
  virtual Clock& clock() = 0;
  virtual Powers powers() = 0;  // owned by the environment
  // Makes what nodes run on. `directory`, which exists, is for what is to be kept of them (logs,
  // captures). Called once, before run(). Error: what this machine lacks, and the remedy.
  virtual Result<void> prepare([[maybe_unused]] const std::string& directory) { return {}; }
  // When all that was asked of the powers is done. Error: what of it, since the last call, could
  // not be, and why; the log of the node has that, too.
  virtual Task<Result<void>> settled() {
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    co_return done;
  }
  // Those found since the last call, where nodes are looked into.
  virtual std::vector<BrokenPromise> take_broken_promises() { return {}; }
  // How many writes that were not synced nodes lost since the last call, as their power failed.
  virtual std::map<NodeId, std::uint64_t> take_lost_writes() { return {}; }
  // Whether it is known while the run goes on what nodes write to their logs.
  virtual bool hears_logs() const { return false; }
  // If so, the lines of all nodes since the last call, by node; in virtual time the same at the
  // same time.
  virtual std::vector<LogLine> take_log_lines() { return {}; }
  // Returns the longest time, since the last call, for which a program of this run was ready but
  // had no processor, all of its threads together. Returns nullopt if that is not known.
  virtual std::optional<Duration> take_processor_waits() { return std::nullopt; }
  // From now on this seed decides on latencies, the order of threads, and what programs draw. Does
  // nothing in real time.
  virtual void reseed([[maybe_unused]] std::uint64_t seed) {}
  // Runs `main` and everything it spawns on the event loop until it ends; rethrows what it throws.
  virtual void run(Task<> main) = 0;
  virtual std::vector<std::string> node_log(NodeId node) = 0;  // its lines so far
};

}  // namespace faultline
