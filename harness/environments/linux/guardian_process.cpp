// The guardian's own main; see guardian.hpp.
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <map>

#include "harness/environments/linux/file_view.hpp"
#include "harness/environments/linux/guarded_node.hpp"
#include "harness/environments/linux/guarded_programs.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/own_namespaces.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::local {
namespace {

using nlohmann::json;

// Ends with the process that made us. That may have ended before this was asked for: then its end
// of the channel is closed.
void end_with_parent(const Channel& channel) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  pollfd end{channel.fd(), POLLIN, 0};
  if (::poll(&end, 1, 0) == 1 && (end.revents & POLLHUP) != 0) ::_exit(EXIT_FAILURE);
}

// Where a /proc is refused (some containers) nodes see the host's: nothing of ours depends on it.
Attempt<void> mount_own() {
  (void)mount_proc();
  return mount_data();
}

json refusal_for(const Obstacle& obstacle) {
  return {{"error", obstacle.cause}, {"remedy", obstacle.remedy}};
}

class Service {
 public:
  explicit Service(Channel channel, std::string host_directory = {})
      : channel_(std::move(channel)), host_directory_(std::move(host_directory)) {
    sigset_t child;
    ::sigemptyset(&child);
    ::sigaddset(&child, SIGCHLD);
    ::sigprocmask(SIG_BLOCK, &child, nullptr);
    children_ = FileDescriptor(::signalfd(-1, &child, SFD_CLOEXEC | SFD_NONBLOCK));
  }

  // Until the controller is gone.
  void serve() {
    using Clock = std::chrono::steady_clock;
    constexpr int kLookIntervalMs = 1000;
    auto heard = Clock::now();
    while (!is_on_host() || Clock::now() < heard + kSilence) {
      std::array<pollfd, 3> ready{pollfd{channel_.fd(), POLLIN, 0},
                                  pollfd{children_.get(), POLLIN, 0},
                                  pollfd{programs_.fd(), POLLIN, 0}};
      ::poll(ready.data(), ready.size(), is_on_host() ? kLookIntervalMs : -1);
      reap();
      programs_.serve();
      if (ready[0].revents == 0) continue;
      auto message = channel_.receive();
      if (!message || !answer(*message)) return;
      heard = Clock::now();
    }
  }

  // On the host nothing ends by itself. Returns only if there is nobody to succeed.
  void be_succeeded() {
    programs_.end();
    channel_ = Channel(FileDescriptor());
    if (successor_.empty()) return;
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    std::vector<char*> argv;
    for (std::string& word : successor_) argv.push_back(word.data());
    argv.push_back(nullptr);
    ::execv(argv[0], argv.data());
  }

 private:
  struct Reply {
    json body = json::object();
    std::vector<int> files;
    std::vector<FileDescriptor> owned;  // those of them that are not to be kept
  };

  void reap() {
    signalfd_siginfo ignored{};
    while (::read(children_.get(), &ignored, sizeof ignored) > 0) {
    }
    for (;;) {
      // A child's group is known only until it is reaped.
      siginfo_t ended{};
      if (::waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) != 0 || ended.si_pid == 0) break;
      const pid_t pid = ended.si_pid;
      const pid_t group = ::getpgid(pid);
      int status = 0;
      if (::waitpid(pid, &status, WNOHANG) != pid) break;
      if (programs_.reap(pid, status)) continue;
      for (auto& [id, node] : nodes_) {
        node.see_end_in_group(group, status);
        if (node.reap(pid, status)) break;
      }
    }
  }

  // False: the controller is gone.
  bool answer(Message& message) {
    Attempt<Reply> reply = Error{"the guardian received an invalid request"};
    try {
      if (message.body.at("do") == "start-program") {
        start_program(message);
        return true;
      }
      reply = carry_out(message);
    } catch (const json::exception& e) {
      reply = Error{fmt::format("the guardian received an invalid request: {}", e.what())};
    } catch (const std::exception& e) {
      reply = Error{fmt::format("the guardian is out of resources (ulimit -u?): {}", e.what())};
    }
    const auto sent = reply ? channel_.send(reply->body, reply->files)
                            : channel_.send(refusal_for(reply.error()));
    return sent.has_value();
  }

  Attempt<Reply> carry_out(Message& message) {
    const std::string what = message.body.at("do");
    if (what == "hello") return Reply{};
    if (what == "set-successor") {
      successor_ = message.body.at("argv").get<std::vector<std::string>>();
      return Reply{};
    }
    if (what == "ports") return open_ports(message.body);
    if (what == "view") return enter_view(message.body);
    if (what == "socket") return open_socket();
    if (what == "data") return open_data();
    const NodeId id = message.body.at("node");
    const auto found = nodes_.find(id);
    if (found == nodes_.end()) return Error{fmt::format("there is no node {}", id)};
    GuardedNode& node = found->second;
    if (what == "look")
      return Reply{{{"running", node.is_running()}, {"death", node.death()}}, {}, {}};
    if (what == "kill") return Reply{{{"changed", node.kill()}}, {}, {}};
    if (what == "terminate") return Reply{{{"changed", node.terminate()}}, {}, {}};
    if (what == "terminating") return Reply{{{"terminating", node.is_terminating()}}, {}, {}};
    if (what == "pause") return Reply{{{"changed", node.pause()}}, {}, {}};
    if (what == "resume") return Reply{{{"changed", node.resume()}}, {}, {}};
    if (what != "start") return Error{fmt::format("the guardian cannot '{}'", what)};
    const std::vector<std::string> argv = message.body.at("argv");
    NodeStreams streams;
    if (message.files.size() == 3) streams = {message.files[1].get(), message.files[2].get()};
    const auto started = node.start(argv, message.files.at(0).get(), streams);
    if (!started) return started.error();
    return Reply{};
  }

  Attempt<Reply> enter_view(const json& body) const {
    if (is_on_host()) return Error{"the guardian has no mounts of its own"};
    const auto entered = FileView().enter({body.at("sources"), body.at("shared")}, false);
    if (!entered) return entered.error();
    return Reply{};
  }

  Attempt<Reply> open_ports(const json& body) {
    if (!ports_.empty()) return Error{"the network already exists"};
    const std::vector<std::string> addresses = body.at("addresses");
    auto ports = local::open_ports(addresses, static_cast<PortKind>(body.at("kind").get<int>()));
    if (!ports) return ports.error();
    // All or nothing: it may be asked for again, of the other kind.
    std::map<NodeId, GuardedNode> nodes;
    Reply reply;
    reply.body["ports"] = json::array();
    for (std::size_t i = 0; i < ports->size(); ++i) {
      Port& port = (*ports)[i];
      reply.files.push_back(port.device.get());
      reply.owned.push_back(std::move(port.device));  // they are the switch's alone
      reply.body["ports"].push_back({{"mac", port.mac}, {"interface", port.interface_index}});
      if (i + 1 == ports->size()) break;  // the last is the clients'
      const auto id = static_cast<NodeId>(i);
      const std::string directory = node_directory(id);
      if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
        return system_failure(directory);
      nodes.emplace(id, GuardedNode(port.net_namespace.get(), directory));
    }
    if (::mkdir(node_directory(kClients).c_str(), 0700) != 0 && errno != EEXIST) {
      return system_failure(node_directory(kClients));
    }
    ports_ = std::move(*ports);
    nodes_ = std::move(nodes);
    return reply;
  }

  // Not answered: so the controller need not wait while processes are made.
  void start_program(Message& message) {
    Channel controller(std::move(message.files.at(0)));
    try {
      start_program(message, std::move(controller));
    } catch (const std::exception& e) {
      GuardedPrograms::refuse(controller, Error{e.what()});
    }
  }

  void start_program(Message& message, Channel&& controller) {
    const json& body = message.body;
    const NodeId host = body.at("host");
    ProcessStart start;
    if (is_on_host()) {
      start.directory = host_directory_;
    } else if (ports_.empty() || (host != kClients && !nodes_.contains(host))) {
      return GuardedPrograms::refuse(controller, Error{fmt::format("no {}", node_name(host))});
    } else {
      const Port& port = host == kClients ? ports_.back() : ports_[static_cast<std::size_t>(host)];
      start.net_namespace = port.net_namespace.get();
      start.directory = node_directory(host);
    }
    start.argv = body.at("argv");
    start.environment = body.at("environment");
    start.input = message.files.at(1).get();
    start.output = message.files.at(2).get();
    const bool has_log = message.files.size() > 3;
    LimitedLog log(has_log ? std::move(message.files[3]) : FileDescriptor());
    programs_.start(std::move(start), std::move(controller), std::move(log), body.at("label"));
  }

  Attempt<Reply> open_socket() const {
    if (ports_.empty()) return Error{"there is no network yet"};
    const FileDescriptor here(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
    if (!here.is_open()) return system_failure("/proc/self/ns/net");
    if (::setns(ports_.back().net_namespace.get(), CLONE_NEWNET) != 0) {
      return system_failure("the clients' network cannot be entered");
    }
    FileDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    const int error = errno;
    if (::setns(here.get(), CLONE_NEWNET) != 0) return system_failure("setns");
    errno = error;
    if (!socket.is_open()) return system_failure("a socket cannot be made");
    Reply reply;
    reply.files.push_back(socket.get());
    reply.owned.push_back(std::move(socket));
    return reply;
  }

  static Attempt<Reply> open_data() {
    FileDescriptor data(::open(kDataDirectory, O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (!data.is_open()) return system_failure(kDataDirectory);
    Reply reply;
    reply.files.push_back(data.get());
    reply.owned.push_back(std::move(data));
    return reply;
  }

  bool is_on_host() const { return !host_directory_.empty(); }

  Channel channel_;
  const std::string host_directory_;    // empty: it is in namespaces of its own
  std::vector<std::string> successor_;  // on the host: what it becomes
  FileDescriptor children_;             // tells of children that ended
  std::vector<Port> ports_;
  std::map<NodeId, GuardedNode> nodes_;
  GuardedPrograms programs_;
};

int refuse(Channel& channel, const Obstacle& obstacle) {
  (void)channel.receive();
  (void)channel.send(refusal_for(obstacle));
  return EXIT_FAILURE;
}

// As pid 1 of the namespace.
int be_guardian(Channel channel) {
  end_with_parent(channel);
  const auto mounted = mount_own();
  if (!mounted) return refuse(channel, mounted.error());
  Service(std::move(channel)).serve();
  return EXIT_SUCCESS;  // and with pid 1 every other process of the namespace ends
}

}  // namespace

std::string node_directory(NodeId node) {
  return fmt::format("{}/{}", kDataDirectory, node_name(node));
}

int guard(FileDescriptor end, const std::string& host_directory) {
  Channel channel(std::move(end));
  allow_many_files();
  ::fcntl(channel.fd(), F_SETFD, FD_CLOEXEC);
  // Signals are for the controller, which then heals and stops in order.
  ::setsid();
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::signal(signal, SIG_IGN);
  if (!host_directory.empty()) {
    Service service(std::move(channel), host_directory);
    service.serve();
    service.be_succeeded();
    return EXIT_SUCCESS;
  }
  end_with_parent(channel);
  const auto entered = enter_namespaces();
  if (!entered) return refuse(channel, entered.error());
  end_with_parent(channel);  // again: who gains rights, as in a user namespace, loses that
  const pid_t child = ::fork();
  if (child < 0) return refuse(channel, system_failure("fork"));
  if (child == 0) ::_exit(be_guardian(std::move(channel)));
  channel = Channel(FileDescriptor());
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_FAILURE;
}

}  // namespace faultline::local
