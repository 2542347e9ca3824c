#include "harness/environments/linux/guardian.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <chrono>
#include <system_error>
#include <thread>

#include "harness/core/errors.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/environments/linux/boost_process.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/pipe.hpp"

namespace faultline::local {

using nlohmann::json;

struct Guardian::Process {
  bp::child child;
};

Attempt<std::unique_ptr<Guardian>> Guardian::launch(const std::string& program) {
  return launch(program, {}, {});
}

Attempt<std::unique_ptr<Guardian>> Guardian::launch_on_host(
    const std::string& program, const std::string& directory,
    const std::vector<FileDescriptor>& kept) {
  constexpr std::chrono::seconds kForSuccessor(60);
  auto guardian = launch(program, {"--on-host", directory}, kept);
  if (guardian) (*guardian)->patience_ = kForSuccessor;
  return guardian;
}

Attempt<std::unique_ptr<Guardian>> Guardian::launch(const std::string& program,
                                                    const std::vector<std::string>& arguments,
                                                    const std::vector<FileDescriptor>& kept) {
  auto ends = Channel::make_pair();
  if (!ends) return ends.error();
  const int theirs = ends->second.fd();
  const auto keep_open = [theirs, &kept](auto&) {
    ::fcntl(theirs, F_SETFD, 0);
    for (const FileDescriptor& file : kept) ::fcntl(file.get(), F_SETFD, 0);
  };
  std::vector<std::string> argv = {"guardian", "--channel", std::to_string(theirs)};
  argv.insert(argv.end(), arguments.begin(), arguments.end());
  // Programs with a main() of their own know only the arguments above.
  if (first_node_number() != 1) {
    argv.insert(argv.end(), {"--first-node", std::to_string(first_node_number())});
  }
  auto process = std::make_unique<Process>();
  std::error_code failed;
  process->child =
      bp::child(bp::exe = program, bp::args = argv, bp::std_in<bp::null, bp::std_out> bp::null,
                failed, bp::extend::on_exec_setup = keep_open);
  if (failed) {
    return Error{fmt::format("the guardian process cannot be started: {}", failed.message())};
  }
  std::unique_ptr<Guardian> guardian(new Guardian(std::move(ends->first), std::move(process)));
  ends->second = Channel(FileDescriptor());  // theirs alone now: when they end, we are told
  try {
    auto ready = guardian->request({{"do", "hello"}});
    if (!ready) return ready.error();
  } catch (const GuardianGone& gone) {
    return Error{gone.what()};
  }
  return guardian;
}

Guardian::Guardian(Channel channel, std::unique_ptr<Process> process)
    : channel_(std::move(channel)), process_(std::move(process)) {}

Guardian::~Guardian() {
  using Clock = std::chrono::steady_clock;
  channel_ = Channel(FileDescriptor());  // the sign to end
  const auto deadline = Clock::now() + patience_;
  std::error_code failed;
  // Not wait_for(): of a child that ended just before, it waits for the signal in vain.
  while (process_->child.running(failed) && Clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::microseconds(500));
  }
  if (process_->child.running(failed)) process_->child.terminate(failed);
}

Attempt<Message> Guardian::request(const json& body, const std::vector<int>& files) {
  const auto sent = channel_.send(body, files);
  if (!sent) throw GuardianGone("the guardian of the nodes has ended: " + sent.error().message);
  auto answer = channel_.receive();
  if (!answer) {
    throw GuardianGone("the guardian of the nodes has ended: " + answer.error().message);
  }
  const auto error = answer->body.find("error");
  if (error == answer->body.end()) return std::move(*answer);
  return Obstacle(error->get<std::string>(), answer->body.value("remedy", ""));
}

void Guardian::set_successor(const std::vector<std::string>& argv) {
  (void)request({{"do", "set-successor"}, {"argv", argv}});
}

Attempt<std::vector<Port>> Guardian::open_ports(const std::vector<std::string>& addresses,
                                                PortKind kind) {
  auto answer =
      request({{"do", "ports"}, {"addresses", addresses}, {"kind", static_cast<int>(kind)}});
  if (!answer) return answer.error();
  std::vector<Port> ports;
  for (std::size_t i = 0; i < answer->files.size(); ++i) {
    const json& described = answer->body.at("ports").at(i);
    Port port;
    port.device = std::move(answer->files[i]);
    port.kind = kind;
    port.mac = described.at("mac").get<decltype(port.mac)>();
    port.interface_index = described.at("interface").get<int>();
    ports.push_back(std::move(port));
  }
  return ports;
}

Result<void> Guardian::enter_view(const HostFolders& folders) {
  auto answer = request({{"do", "view"}, {"sources", folders.sources}, {"shared", folders.shared}});
  if (!answer) return answer.error();
  return {};
}

Result<void> Guardian::start(NodeId node, const std::vector<std::string>& argv, int log,
                             NodeStreams streams) {
  std::vector<int> files{log};
  if (streams.input >= 0) files.insert(files.end(), {streams.input, streams.output});
  auto answer = request({{"do", "start"}, {"node", node}, {"argv", argv}}, files);
  if (!answer) return answer.error();
  return {};
}

json Guardian::ask(NodeId node, const char* what) {
  auto answer = request({{"do", what}, {"node", node}});
  if (!answer) throw SystemError(answer.error().message);
  return std::move(answer->body);
}

bool Guardian::kill(NodeId node) {
  return ask(node, "kill").value("changed", false);
}
bool Guardian::pause(NodeId node) {
  return ask(node, "pause").value("changed", false);
}
bool Guardian::resume(NodeId node) {
  return ask(node, "resume").value("changed", false);
}

bool Guardian::terminate(NodeId node) {
  return ask(node, "terminate").value("changed", false);
}

bool Guardian::is_terminating(NodeId node) {
  return ask(node, "terminating").value("terminating", false);
}

bool Guardian::is_running(NodeId node) {
  return ask(node, "look").value("running", false);
}

std::string Guardian::death_of(NodeId node) {
  return ask(node, "look").value("death", std::string());
}

Result<FileDescriptor> Guardian::open_socket() {
  auto answer = request({{"do", "socket"}});
  if (!answer) return answer.error();
  if (answer->files.size() != 1) return Error{"the guardian sent no socket"};
  return std::move(answer->files.front());
}

Result<FileDescriptor> Guardian::open_data() {
  auto answer = request({{"do", "data"}});
  if (!answer) return answer.error();
  if (answer->files.size() != 1) return Error{"the guardian sent no directory"};
  return std::move(answer->files.front());
}

Result<Guardian::ProgramEnds> Guardian::start_program(const ProgramStart& start, int log) {
  if (start.argv.empty() || find_program(start.argv[0]).empty()) {
    return Error{fmt::format("there is no program {} (in PATH)",
                             start.argv.empty() ? "without a name" : start.argv[0])};
  }
  Result<Pipe> input = open_pipe();
  if (!input) return input.error();
  Result<Pipe> output = open_pipe();
  if (!output) return output.error();
  auto channel = Channel::make_pair();
  if (!channel) return channel.error();
  unblock(input->to);
  unblock(output->from);
  std::vector<int> theirs = {channel->second.fd(), input->from.get(), output->to.get()};
  if (log >= 0) theirs.push_back(log);
  const auto sent = channel_.send({{"do", "start-program"},
                                   {"host", start.host},
                                   {"argv", start.argv},
                                   {"environment", start.environment},
                                   {"label", start.label}},
                                  theirs);
  if (!sent) throw GuardianGone("the guardian of the nodes has ended: " + sent.error().message);
  return ProgramEnds{std::move(input->to), std::move(output->from), std::move(channel->first)};
}

}  // namespace faultline::local
