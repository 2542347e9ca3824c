#include "harness/environments/local/local_environment.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_loop.hpp"
#include "harness/core/tools/shell_wrapper.hpp"
#include "harness/environments/linux/addresses.hpp"

namespace faultline::local {
namespace {

// This program, for its commands `guardian` and `node`.
constexpr const char* kThisProgram = "/proc/self/exe";

}  // namespace

LocalEnvironment::LocalEnvironment(const LocalOptions& options, const Rng& rng)
    : options_(options),
      rng_(rng),
      loop_(1),
      clock_(loop_),
      own_nodes_({loop_, clock_, *this, options.nodes, options.seed,
                  [] { return std::vector<std::string>{kThisProgram}; }}) {
  hosts_.resize(static_cast<std::size_t>(options_.nodes));
}

LocalEnvironment::~LocalEnvironment() = default;

std::string LocalEnvironment::address(NodeId node) const {
  return address_of(node);
}

Result<void> LocalEnvironment::prepare(const std::string& directory) {
  directory_ = directory;
  auto logs = NodeLogs::open(directory, size());
  if (!logs) return logs.error();
  logs_ = std::move(*logs);
  auto guardian = Guardian::launch(kThisProgram);
  if (!guardian) return guardian.error();
  guardian_ = std::move(*guardian);
  programs_.emplace(*guardian_, clock_, directory);
  auto ports = open_ports();
  if (!ports) return ports.error();
  auto data = guardian_->open_data();
  if (!data) return data.error();
  data_ = std::move(*data);
  std::unique_ptr<Capture> capture;
  if (options_.capture) {
    auto opened = Capture::create(fmt::format("{}/{}", directory, kCaptureFile));
    if (!opened) return opened.error();
    capture = std::move(*opened);
  }
  std::vector<SwitchPort> ends;
  for (std::size_t i = 0; i < ports->size(); ++i) {
    Port& port = (*ports)[i];
    const NodeId node = i < hosts_.size() ? static_cast<NodeId>(i) : kClients;
    ends.push_back({node, std::move(port.device), port.kind, port.mac, port.interface_index});
  }
  switch_ = std::make_unique<Switch>(std::move(ends), rng_.split("network"), std::move(capture));
  return {};
}

Result<std::vector<Port>> LocalEnvironment::open_ports() {
  const std::vector<std::string> addresses = addresses_of(size());
  auto tun = guardian_->open_ports(addresses, PortKind::tun);
  if (tun) return tun;
  auto packet = guardian_->open_ports(addresses, PortKind::packet);
  if (packet) return packet;
  const bool has_one_remedy = tun.error().remedy == packet.error().remedy;
  return Error{fmt::format("a private network cannot be made here: {}; nor without TUN: {}",
                           has_one_remedy ? tun.error().cause : tun.error().message,
                           packet.error().message)};
}

void LocalEnvironment::run(Task<> main) {
  if (!switch_) throw std::logic_error("the local environment was not prepared");
  run_loop(loop_, std::move(main));
  if (!write_counters()) {
    throw SystemError(fmt::format("{}/{} cannot be written", directory_, kCountersFile));
  }
}

// And tells if the capture is not whole.
bool LocalEnvironment::write_counters() const {
  nlohmann::ordered_json links;
  for (const auto& [link, counters] : switch_->counters()) {
    const auto& [from, to] = link;
    links[node_name(from) + ">" + node_name(to)] = {
        {"packets", counters.packets},
        {"bytes", counters.bytes},
        {"delivered", counters.delivered},
        {"cut", counters.cut},
        {"lost", counters.lost},
        {"duplicated", counters.duplicated},
        {"corrupted", counters.corrupted},
        {"reordered", counters.reordered},
        {"overflowed", counters.overflowed},
    };
  }
  const std::uint64_t missing = switch_->missing_in_capture();
  if (missing > 0) {
    fmt::print(stderr,
               "faultline: {} lacks {} packets: the disk is full or slow, or it grew too large\n",
               kCaptureFile, missing);
  }
  std::ofstream file(fmt::format("{}/{}", directory_, kCountersFile));
  file << links.dump(1) << std::endl;
  return file.good();
}

std::vector<std::string> LocalEnvironment::node_log(NodeId node) {
  return logs_->lines(node);
}

bool LocalEnvironment::kill(NodeId node) {
  if (!guardian_->kill(node)) return false;
  note(node, LogNote::killed());
  return true;
}

bool LocalEnvironment::terminate(NodeId node) {
  if (!guardian_->terminate(node)) return false;
  note(node, "sent SIGTERM");
  return true;
}

void LocalEnvironment::finish_termination(NodeId node) {
  const bool is_forced = !has_terminated(node);
  guardian_->kill(node);
  if (death(node).empty()) note(node, LogNote::shut_down(is_forced ? " by SIGKILL" : ""));
}

std::string LocalEnvironment::death(NodeId node) {
  std::string how = guardian_->death_of(node);
  if (how != at(node).death && !how.empty()) note(node, LogNote::ended(how));
  at(node).death = how;
  return how;
}

bool LocalEnvironment::start(NodeId node) {
  if (at(node).argv.empty() || guardian_->is_running(node)) return false;
  const auto started = launch(node, at(node).argv);
  if (!started) throw SystemError(started.error().message);
  return true;
}

bool LocalEnvironment::pause(NodeId node) {
  if (!guardian_->pause(node)) return false;
  note(node, "paused");
  return true;
}

bool LocalEnvironment::resume(NodeId node) {
  if (!guardian_->resume(node)) return false;
  note(node, "resumed");
  return true;
}

void LocalEnvironment::protect_machine() {
  const auto entered = guardian_->enter_view(options_.folders ? options_.folders() : HostFolders());
  if (!entered) fmt::print(stderr, "note: {}\n", entered.error().message);
}

Result<void> LocalEnvironment::launch(NodeId node, std::vector<std::string> argv) {
  if (!std::exchange(has_launched_, true)) protect_machine();
  note(node, LogNote::starting(" " + unwrapped_text(argv)));
  at(node).death.clear();  // so that the same end is noted again
  const auto started = start_with_streams(node, [&](NodeStreams streams) -> Result<bool> {
    const auto done = guardian_->start(node, argv, logs_->fd(node), streams);
    if (!done) return done.error();
    return true;
  });
  if (!started) {
    return Error{fmt::format("{} cannot be started: {}", node_name(node), started.error().message)};
  }
  at(node).argv = std::move(argv);
  return {};
}

std::string LocalEnvironment::path_of_directory(NodeId host) const {
  const std::string path = directory(host);
  return fmt::format("/proc/self/fd/{}{}", data_.get(), path.substr(path.rfind('/')));
}

Result<int> LocalEnvironment::open_socket() {
  auto socket = guardian_->open_socket();
  if (!socket) return socket.error();
  return socket->release();
}

}  // namespace faultline::local
