#include "harness/environments/containers/containers_environment.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/run_loop.hpp"
#include "harness/environments/containers/claim.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/remote/own_address.hpp"
#include "harness/environments/remote/packet_delay.hpp"

namespace faultline::containers {
namespace {

constexpr const char* kThisProgram = "/proc/self/exe";
constexpr Duration kPatienceWithRules = 10 * kSecond;
constexpr std::chrono::minutes kPatienceWithOthers(10);

std::vector<std::string> ids_of(const std::vector<Container>& containers) {
  std::vector<std::string> ids;
  for (const Container& each : containers) ids.push_back(each.id);
  return ids;
}

// A run whose guardian was lost, as in a reboot, has left its copies, and the originals stopped.
Result<void> undo_earlier_copies(const std::string& tool, const std::vector<Container>& originals) {
  if (tool != "docker") return {};
  const Result<bool> had_copies = remove_copies(tool, originals);
  if (!had_copies) return had_copies.error();
  if (*had_copies) {
    fmt::print(stderr,
               "note: an earlier run left copies of the containers; they are removed, and your "
               "containers are started again\n");
    for (const Container& each : originals) {
      if (const auto started = ask(tool, {"start", each.id}); !started) return started.error();
    }
  }
  const Result<void> removed = remove_volumes_of_copies(tool, originals);
  if (!removed) fmt::print(stderr, "note: {}\n", removed.error().message);
  return {};
}

}  // namespace

ContainersEnvironment::ContainersEnvironment(Selection selection, int nodes)
    : selection_(std::move(selection)), nodes_(nodes), loop_(1), clock_(loop_) {}

ContainersEnvironment::~ContainersEnvironment() {
  guardian_.reset();  // and so the containers are put right
  std::error_code ignored;
  if (scratch_.empty() || !std::filesystem::exists(scratch_, ignored)) return;
  // Somebody has ended the guardian.
  for (const std::string& failure : restore(restoration_)) {
    fmt::print(stderr, "faultline: {}\n", failure);
  }
  std::filesystem::remove_all(scratch_, ignored);
}

Result<void> ContainersEnvironment::prepare(const std::string& directory) {
  changes_.emplace(loop_.get_executor(), nodes_,
                   [this](NodeId node, const std::string& why) { note(node, "not done: " + why); });
  Result<void> done = find_nodes();
  if (done) done = start_guardian(directory);
  if (done) done = start_containers();
  if (done) done = enter_networks();
  return done;
}

Result<void> ContainersEnvironment::find_nodes() {
  auto found = find_containers(selection_);
  if (!found) return found.error();
  tool_ = found->tool;
  if (std::ssize(found->containers) != nodes_) {
    return Error{fmt::format("there are {} containers, but the test is for {} nodes",
                             found->containers.size(), nodes_)};
  }
  network_ = shared_network(found->containers);
  for (const Container& each : found->containers) {
    if (!each.borrowed_network.empty()) {
      return Error{
          fmt::format("the container {} has no network of its own (network_mode: {}): a partition "
                      "would cut that network, too; give it a network in the Compose file",
                      each.name, each.borrowed_network)};
    }
    Node node;
    node.before = node.current = each;
    all_.push_back(std::move(node));
  }
  if (network_.empty()) {
    return Error{"the containers have no network in common; do they belong to one cluster?"};
  }
  return {};
}

// From now on nothing outlives us; and whoever went before has put things right.
Result<void> ContainersEnvironment::start_guardian(const std::string& directory) {
  std::vector<Container> before;
  for (const Node& node : all_) before.push_back(node.before);
  const auto claims = claim(ids_of(before), kPatienceWithOthers);
  if (!claims) return claims.error();
  if (Result<void> undone = undo_earlier_copies(tool_, before); !undone) return undone;
  const auto now = inspect(tool_, ids_of(before));
  if (!now) return now.error();
  if (now->size() != all_.size()) return Error{"a container has just been removed"};
  for (std::size_t i = 0; i < all_.size(); ++i) {
    all_[i].before = all_[i].current = before[i] = (*now)[i];
    if (!before[i].paused) continue;
    return Error{fmt::format("the container {0} is paused; first run: {1} unpause {0}",
                             before[i].name, tool_)};
  }
  std::string name = (std::filesystem::temp_directory_path() / "faultline-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) return local::system_failure(name);
  scratch_ = name;
  restoration_.tool = tool_;
  restoration_.before = std::move(before);
  auto written = restoration_.write(scratch_);
  if (!written) return written;
  auto guardian = local::Guardian::launch_on_host(kThisProgram, scratch_, *claims);
  if (!guardian) return guardian.error();
  guardian_ = std::move(*guardian);
  guardian_->set_successor({kThisProgram, "restore-containers", scratch_});
  programs_.emplace(*guardian_, clock_, directory);
  return {};
}

Result<void> ContainersEnvironment::start_containers() {
  std::vector<std::string> ids = ids_of(restoration_.before);
  for (const Container& each : restoration_.before) {
    if (each.running) continue;
    tell_guardian_that_we_live();
    const auto started = ask(tool_, {"start", each.id});
    if (!started) return started.error();
  }
  const auto now = inspect(tool_, ids);
  if (!now) return now.error();
  for (NodeId node = 0; node < nodes_ && node < std::ssize(*now); ++node) {
    const Container& each = (*now)[static_cast<std::size_t>(node)];
    at(node).now = each;  // so that learn() sees no new life
    learn(node, each);
    note(node, fmt::format("it is the container {}, image {}, at {}", each.name, each.image,
                           at(node).address));
    if (at(node).address.empty()) {
      return Error{
          fmt::format("the container {0} has no address in the network {1}; see: {2} logs "
                      "{0}",
                      each.name, network_, tool_)};
    }
    std::string own = remote::own_address_toward(at(node).address);
    if (!own.empty()) own_addresses_.push_back(std::move(own));
  }
  return {};
}

// Without rights there are fewer faults, and the user is told.
Result<void> ContainersEnvironment::enter_networks() {
  auto entrance = find_entrance(all_.front().now.pid, all_.front().address);
  if (!entrance) {
    fmt::print(stderr,
               "note: {}; so a partition takes containers out of their networks as a whole, "
               "clients included; more faults are available as root\n",
               entrance.error().message);
    return {};
  }
  entrance_ = std::move(*entrance);
  remote::PacketRules rules;
  rules.firewall = entrance_->firewall;
  restoration_.entrance = entrance_->prefix;
  // The firewall's comes last, for its status is that of both.
  restoration_.healing = remote::unimpairing_script() + remote::healing_script(rules);
  links_.emplace(*changes_, static_cast<remote::NodeShell&>(*this), rules, nodes_);
  return restoration_.write(scratch_);
}

void ContainersEnvironment::tell_guardian_that_we_live() {
  try {
    if (!is_lost_) guardian_->beat();
  } catch (const local::GuardianGone&) {
    is_lost_ = true;
  }
}

Task<Result<void>> ContainersEnvironment::settled() {
  Result<void> done = co_await changes_->settled(clock_);
  if (is_lost_) {
    throw EnvironmentLost(
        fmt::format("the process that watches over the containers has ended; it restores them and "
                    "exits when Faultline is stopped or hangs for {} s",
                    local::kSilence.count()));
  }
  if (!copy_failure_.empty()) throw EnvironmentLost(copy_failure_);
  co_return done;
}

void ContainersEnvironment::run(Task<> main) {
  if (links_) links_->remove_old_cuts();
  asio::co_spawn(loop_, watch(), asio::detached);
  run_loop(loop_, std::move(main));
}

void ContainersEnvironment::note(NodeId node, const std::string& what) {
  at(node).notes.push_back({time_of_day(), LogNote{clock_.now(), what}.line()});
}

std::vector<std::string> ContainersEnvironment::node_log(NodeId node) {
  if (node >= std::ssize(all_)) return {};
  const auto log_of = [this](const std::string& id) {
    if (guardian_) tell_guardian_that_we_live();
    // Only the end of a long log is kept.
    const auto printed =
        local::run_program({"env", "TZ=UTC", tool_, "logs", "--timestamps", "--tail", "20000", id},
                           std::chrono::seconds(30));
    return printed ? printed->output : printed.error().message + "\n";
  };
  for (const std::string& id : std::exchange(at(node).replaced, {})) {
    at(node).earlier_log += log_of(id);
  }
  std::vector<std::string> lines =
      merge_log(at(node).earlier_log + log_of(at(node).current.id), at(node).notes);
  const Container& container = at(node).before;
  lines.insert(lines.begin(), fmt::format("-- faultline: the container {}, image {}",
                                          container.name, container.image));
  return lines;
}

std::optional<Duration> ContainersEnvironment::take_processor_waits() {
  std::vector<pid_t> processes = {::getpid()};
  for (const Node& node : all_) {
    if (node.now.pid > 0) processes.push_back(node.now.pid);
  }
  return waits_.take(processes);
}

std::string ContainersEnvironment::address(NodeId node) const {
  return all_.empty() ? "0.0.0.0" : at(node).address;
}

Result<int> ContainersEnvironment::open_socket() {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd < 0) return local::system_failure("a socket cannot be made");
  return fd;
}

// In the network of a node, with the files of this machine; without rights in that of the clients.
Result<std::unique_ptr<RunningProgram>> ContainersEnvironment::start(const ProgramStart& start) {
  const bool enters = start.host != kClients && entrance_ && entrance_->prefix[0] == "nsenter";
  const std::string program = start.argv.empty() ? "" : local::find_program(start.argv[0]);
  if (!enters || program.empty()) return programs_->start(start);
  ProgramStart inside = start;
  inside.argv[0] = std::filesystem::absolute(program).string();
  inside.argv = entrance_->enter(at(start.host).now.pid, inside.argv);
  return programs_->start(inside);
}

Task<Result<void>> ContainersEnvironment::run(NodeId node, std::string script) {
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  ProgramStart start;
  start.argv = entrance_->enter_with_script(at(node).now.pid, at(node).address, script);
  const Result<Finished> run = co_await run_command(*this, clock_, start, kPatienceWithRules);
  if (!run) {
    done = run.error();
  } else if (run->status != 0) {
    done = Error{fmt::format("its packet rules cannot be changed (status {}): {}", run->status,
                             run->errors)};
  }
  co_return done;
}

remote::Addresses ContainersEnvironment::addresses() const {
  remote::Addresses all;
  all.clients = own_addresses_;
  for (const Node& node : all_) {
    std::vector<std::string>& own = all.nodes.emplace_back();
    for (const Attachment& each : node.now.attachments) {
      if (!each.address.empty()) own.push_back(each.address);
      if (!each.ipv6.empty()) own.push_back(each.ipv6);
    }
  }
  return all;
}

}  // namespace faultline::containers
