#include "harness/environments/ssh/ssh_environment.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <fstream>
#include <map>
#include <utility>

#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_loop.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/remote/own_address.hpp"
#include "harness/environments/remote/packet_delay.hpp"
#include "harness/environments/ssh/own_program.hpp"
#include "harness/environments/ssh/remote_program.hpp"
#include "harness/environments/ssh/remote_words.hpp"

namespace faultline::ssh {
namespace {

constexpr const char* kOwnExecutable = "/proc/self/exe";
constexpr Duration kProgramTimeout = 120 * kSecond;  // for each of its files

// Where data survive a restart of the machine. No other run has the same name.
std::string new_folder() {
  std::string name;
  std::ifstream("/proc/sys/kernel/random/uuid") >> name;
  return "/var/tmp/faultline_" + name.substr(0, name.find('-'));
}

bool is_ipv4(const std::string& text) {
  in_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1;
}

}  // namespace

SshEnvironment::SshEnvironment(SshOptions options)
    : options_(std::move(options)),
      folder_(new_folder()),
      loop_(1),
      work_(loop_.get_executor()),
      clock_(loop_),
      own_nodes_({loop_, clock_, *this, static_cast<int>(options_.machines.size()), options_.seed,
                  [this] { return own_program().command(folder_ + "/program"); }}) {
  nodes_.resize(options_.machines.size());
}

SshEnvironment::~SshEnvironment() {
  if (!nodes_.empty() && nodes_.front().machine != nullptr && !has_ended_) {
    run_loop(loop_, end_all());
  }
  guardian_.reset();
  std::error_code ignored;
  if (!scratch_.empty()) std::filesystem::remove_all(scratch_, ignored);
}

std::string SshEnvironment::name(NodeId node) const {
  return fmt::format("{} ({})", node_name(node),
                     text_of(options_.machines[static_cast<std::size_t>(node)]));
}

Result<void> SshEnvironment::prepare(const std::string& directory) {
  directory_ = directory;
  Result<void> done = open_logs();
  if (done) done = start_guardian();
  if (!done) return done;
  changes_.emplace(loop_.get_executor(), size(),
                   [this](NodeId node, const std::string& why) { note(node, "not done: " + why); });
  asio::co_spawn(loop_, tend_guardian(), asio::detached);
  const auto begin = [&]() -> Task<> {
    done = co_await begin_all();
    if (!done) co_await end_all();
  };
  run_loop(loop_, begin());
  return done;
}

Result<void> SshEnvironment::open_logs() {
  auto commands = local::LimitedLog::open(fmt::format("{}/{}", directory_, kCommandLog));
  if (!commands) return commands.error();
  commands_.emplace(std::move(*commands));
  for (NodeId node = 0; node < size(); ++node) {
    auto log = local::LimitedLog::open(fmt::format("{}/{}.log", directory_, node_name(node)));
    if (!log) return log.error();
    at(node).log.emplace(std::move(*log));
    Machine::Options options;
    options.login = options_.machines[static_cast<std::size_t>(node)];
    options.folder = folder_;
    options.sudo_password = options_.sudo_password;
    options.log = [this, node](const std::string& text) {
      commands_->append(fmt::format("{} {}", node_name(node), text));
    };
    at(node).machine = std::make_unique<Machine>(loop_, clock_, std::move(options));
  }
  return {};
}

// For the clients' programs.
Result<void> SshEnvironment::start_guardian() {
  std::string name = (std::filesystem::temp_directory_path() / "faultline-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) return local::system_failure(name);
  scratch_ = name;
  auto guardian = local::Guardian::launch_on_host(kOwnExecutable, scratch_, {});
  if (!guardian) return guardian.error();
  guardian_ = std::move(*guardian);
  guardian_->set_successor({"/bin/rm", "-rf", scratch_});
  programs_.emplace(*guardian_, clock_, directory_);
  return {};
}

// Error: all that keeps machines from being nodes.
Task<Result<void>> SshEnvironment::begin_all() {
  std::vector<Task<Result<void>>> all;
  for (NodeId node = 0; node < size(); ++node) all.push_back(begin(node));
  const std::vector<Result<void>> begun = co_await all_of(std::move(all));
  std::string faults;
  for (NodeId node = 0; node < size(); ++node) {
    const Result<void>& each = begun[static_cast<std::size_t>(node)];
    if (!each) faults += (faults.empty() ? "" : "\n") + name(node) + ": " + each.error().message;
  }
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  if (!faults.empty()) {
    done = Error{faults};
    co_return done;
  }
  rules_.name = std::filesystem::path(folder_).filename().string();
  const Machine::Facts& first = at(0).machine->facts();
  rules_.spared_port = first.port;
  rules_.firewall = first.firewall.value_or(remote::Firewall::nft);
  for (const Node& node : nodes_) {
    const Machine::Facts& facts = node.machine->facts();
    if (facts.firewall == first.firewall && facts.port == first.port) continue;
    done = Error{
        "the machines differ in the port of their sshd, or some have nft and others only iptables; "
        "configure them alike"};
    co_return done;
  }
  links_.emplace(*changes_, static_cast<remote::NodeShell&>(*this), rules_, size());
  // In this order the exit status is the firewall's.
  const std::string undoing = remote::unimpairing_script() + remote::healing_script(rules_);
  for (NodeId node = 0; node < size(); ++node) {
    if (!at(node).machine->facts().why_no_root.empty()) continue;  // there is nothing to undo
    changes_->add(node, [this, node, undoing] {
      return at(node).machine->undo_at_the_end("links", undoing);
    });
  }
  done = co_await changes_->settled(clock_);
  co_return done;
}

Task<Result<void>> SshEnvironment::begin(NodeId node) {
  Result<void> done = co_await at(node).machine->begin();
  if (!done) co_return done;
  at(node).is_in_reach = true;
  at(node).is_clean = false;
  asio::co_spawn(loop_, tend(node), asio::detached);
  done = co_await look_at(node);
  if (done && options_.hosts) done = co_await upload_program(node);
  if (!done) co_return done;
  at(node).machine->follow("log", [this, node](std::string_view bytes) { take_log(node, bytes); });
  co_return done;
}

Task<Result<void>> SshEnvironment::look_at(NodeId node) {
  const Machine::Facts& facts = at(node).machine->facts();
  Result<void> done;  // named: as above
  const auto is_usable = std::ranges::find_if(facts.addresses, is_ipv4);
  at(node).address = is_usable == facts.addresses.end() ? "" : *is_usable;
  note(node, fmt::format("it is {}, {}, at {}", name(node), facts.architecture, at(node).address));
  if (at(node).address.empty()) {
    done = Error{"it has no IPv4 address"};
  } else if (!facts.why_no_root.empty()) {
    note(node, "no rights to cut links: " + facts.why_no_root);
    if (options_.cuts) {
      done = Error{
          fmt::format("partitions need root there: {}; to test without them: --nemesis kill,pause",
                      facts.why_no_root)};
    }
  } else if (!facts.firewall) {
    done = Error{"it has neither nft nor iptables; on Debian: apt-get install nftables"};
  } else if (options_.impairs) {
    const auto probed = co_await at(node).machine->run_as_root(
        fmt::format("unshare --net sh -c '{}' 2>&1",
                    "ip link set lo up; tc qdisc add dev lo root "
                    "netem delay 1ms"));
    if (!probed) {
      done = Error{"packet: its kernel has no netem: " + probed.error().message +
                   "; on Debian it is in the usual kernels, and tc in iproute2"};
    }
  }
  co_return done;
}

Task<Result<void>> SshEnvironment::upload_program(NodeId node) {
  Machine& machine = *at(node).machine;
  Result<void> done;  // named: as above
  if (machine.facts().architecture != own_architecture()) {
    done = Error{fmt::format("it is {}, and this program is for {}", machine.facts().architecture,
                             own_architecture())};
    co_return done;
  }
  const OwnProgram own = own_program();
  for (const std::string& file : own.files) {
    const std::string to = folder_ + "/program/" + std::filesystem::path(file).filename().string();
    done = co_await machine.connection().put(file, to, 0755, kProgramTimeout);
    if (!done) co_return done;
  }
  std::vector<std::string> words = own.command(folder_ + "/program");
  words.insert(words.begin(), "run");
  words.emplace_back("--version");
  const auto said = co_await machine.tell(std::move(words));
  if (!said) {
    done = Error{"this program does not run there; is the machine too old for it? " +
                 said.error().message};
  }
  co_return done;
}

// A machine that is out of reach was not told to do anything: that is no success.
Task<Result<void>> SshEnvironment::settled() {
  Result<void> done = co_await changes_->settled(clock_);
  std::string away;
  for (NodeId node = 0; node < size(); ++node) {
    if (at(node).is_in_reach) continue;
    away += fmt::format("; {} is out of reach: {}", node_name(node), at(node).why_away);
  }
  if (!away.empty()) done = Error{(done ? "" : done.error().message + "; ") + away.substr(2)};
  co_return done;
}

void SshEnvironment::run(Task<> main) {
  if (!links_) throw std::logic_error("the environment ssh was not prepared");
  try {
    run_loop(loop_, run_and_end(std::move(main)));
  } catch (const Halted&) {
    has_ended_ = true;
    fmt::print(stderr, "note: the machines clean up by themselves in {} s\n", kSilence / kSecond);
    throw;
  }
}

Task<> SshEnvironment::run_and_end(Task<> main) {
  std::exception_ptr failure;
  try {
    co_await std::move(main);
  } catch (...) {
    failure = std::current_exception();
  }
  co_await end_all();
  if (failure) std::rethrow_exception(failure);
}

// What cannot be put right now is told, and changes no verdict.
Task<> SshEnvironment::end_all() {
  has_ended_ = true;
  std::vector<Task<Result<void>>> all;
  for (NodeId node = 0; node < size(); ++node) all.push_back(end(node));
  const std::vector<Result<void>> ended = co_await all_of(std::move(all));
  for (NodeId node = 0; node < size(); ++node) {
    const Result<void>& each = ended[static_cast<std::size_t>(node)];
    if (each) continue;
    fmt::print(stderr,
               "note: {} could not be cleaned up ({}); it does that by itself, {} s after its last "
               "contact with this program\n",
               name(node), each.error().message, kSilence / kSecond);
  }
}

Task<Result<void>> SshEnvironment::end(NodeId node) {
  Node& ended = at(node);
  Result<void> done;  // named: as above
  if (ended.is_clean) co_return done;
  if (!ended.is_in_reach) {
    done = Error{ended.why_away};
    co_return done;
  }
  if (!ended.argv.empty()) {
    // All that it printed is to be here before it is removed there.
    co_await ended.machine->tell(argv_of("kill"));
    const auto size = co_await ended.machine->tell(argv_of("size"));
    const std::uint64_t bytes = size ? std::strtoull(size->c_str(), nullptr, 10) : 0;
    const Time deadline = clock_.now() + 5 * kSecond;
    while (ended.log_bytes < bytes && clock_.now() < deadline) {
      co_await sleep_until(clock_, clock_.now() + 10 * kMillisecond);
    }
  }
  if (!ended.line.empty()) take_log(node, "\n");
  done = co_await ended.machine->end();
  co_return done;
}

// Whole lines, so that notes stand between them.
void SshEnvironment::take_log(NodeId node, std::string_view bytes) {
  Node& written = at(node);
  written.log_bytes += bytes.size();
  written.line += bytes;
  const std::size_t end = written.line.rfind('\n');
  if (end == std::string::npos) return;
  written.log->append(std::string_view(written.line).substr(0, end + 1));
  written.line.erase(0, end + 1);
}

void SshEnvironment::note(NodeId node, const std::string& what) {
  at(node).log->append(LogNote{clock_.now(), what}.line() + "\n");
}

std::vector<std::string> SshEnvironment::node_log(NodeId node) {
  std::vector<std::string> lines;
  std::ifstream file(fmt::format("{}/{}.log", directory_, node_name(node)));
  for (std::string line; std::getline(file, line);) lines.push_back(std::move(line));
  return lines;
}

std::string SshEnvironment::address(NodeId node) const {
  return at(node).address.empty() ? "0.0.0.0" : at(node).address;
}

std::string SshEnvironment::directory(NodeId node) const {
  return node == kClients ? scratch_ : folder_ + "/data";
}

Result<int> SshEnvironment::open_socket() {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd < 0) return local::system_failure("a socket cannot be made");
  return fd;
}

// Addresses that several have, as those of bridges for containers, say nothing.
remote::Addresses SshEnvironment::addresses() const {
  std::map<std::string, int> owners;
  for (const Node& node : nodes_) {
    for (const std::string& each : node.machine->facts().addresses) ++owners[each];
  }
  remote::Addresses all;
  for (const Node& node : nodes_) {
    std::vector<std::string>& own = all.nodes.emplace_back();
    std::ranges::copy_if(node.machine->facts().addresses, std::back_inserter(own),
                         [&](const std::string& each) { return owners[each] == 1; });
    all.clients.push_back(node.machine->facts().visitor);
    all.clients.push_back(remote::own_address_toward(node.address));
  }
  return all;
}

}  // namespace faultline::ssh
