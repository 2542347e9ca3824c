#include "targets/engine/folder/port_probe.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <set>
#include <sstream>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/core/tools/run_command.hpp"

namespace faultline::folder {
namespace {

class OwnSocket {
 public:
  explicit OwnSocket(int fd) : fd_(fd) {}
  ~OwnSocket() { ::close(fd_); }
  OwnSocket(const OwnSocket&) = delete;
  OwnSocket& operator=(const OwnSocket&) = delete;

  bool has_ended_connecting() const {
    pollfd ready{fd_, POLLOUT, 0};
    return ::poll(&ready, 1, 0) == 1;
  }
  int error() const {  // of the connection, or 0
    int error = 0;
    socklen_t size = sizeof error;
    return ::getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
  }

 private:
  const int fd_;
};

std::string words_for(int error) {
  return error == 0 ? "" : std::generic_category().message(error);
}

// What stands in /proc/net/tcp and tcp6 for an address: words of 32 bits as this machine has them.
std::string address_of(std::string_view digits) {
  constexpr std::size_t kWord = 8;  // digits of it
  std::array<std::uint32_t, 4> words{};
  for (std::size_t i = 0; i < words.size() && (i + 1) * kWord <= digits.size(); ++i) {
    const char* const begin = digits.data() + i * kWord;
    std::from_chars(begin, begin + kWord, words[i], 16);
  }
  std::array<char, INET6_ADDRSTRLEN> text{};
  const int family = digits.size() > kWord ? AF_INET6 : AF_INET;
  return ::inet_ntop(family, words.data(), text.data(), text.size()) != nullptr ? text.data() : "";
}

// Nobody else can connect to it.
bool is_loopback(std::string_view address) {
  constexpr std::string_view kMapped = "::ffff:";
  if (address.starts_with(kMapped)) address.remove_prefix(kMapped.size());
  return address.starts_with("127.") || address == "::1";
}

struct Sockets {
  std::set<int> open;                            // ports that others reach
  std::set<std::pair<std::string, int>> closed;  // 127.0.0.1, 7000
};

// Of a line "  0: 0100007F:1B58 00000000:0000 0A ...": the local address and port, the other end,
// and the state, 0A if it listens.
Sockets read_listening(const std::string& table) {
  constexpr const char* kListens = "0A";
  Sockets found;
  std::istringstream lines(table);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string number, local, other, state;
    if (!(words >> number >> local >> other >> state) || state != kListens) continue;
    const std::size_t colon = local.rfind(':');
    const int port = std::stoi(local.substr(colon + 1), nullptr, 16);
    const std::string address = address_of(std::string_view(local).substr(0, colon));
    if (is_loopback(address)) {
      found.closed.emplace(address, port);
    } else {
      found.open.insert(port);
    }
  }
  return found;
}

}  // namespace

Task<std::string> why_closed(Environment& environment, NodeId node, std::uint16_t port,
                             Duration timeout) {
  constexpr Duration kLookInterval = 5 * kMillisecond;
  LaunchingPower& launching = *environment.powers().launching;
  Clock& clock = environment.clock();
  const Time deadline = clock.now() + timeout;
  const Result<int> fd = launching.open_socket();
  if (!fd) co_return fd.error().message;
  const OwnSocket socket(*fd);
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(port);
  const std::string address = launching.address(node);
  if (::inet_pton(AF_INET, address.c_str(), &to.sin_addr) != 1) co_return "no IPv4 address";
  const int connecting = ::connect(*fd, reinterpret_cast<const sockaddr*>(&to), sizeof to);
  if (connecting != 0 && errno != EINPROGRESS) co_return words_for(errno);
  while (!socket.has_ended_connecting()) {
    if (clock.now() >= deadline) co_return words_for(ETIMEDOUT);
    co_await sleep_until(clock, clock.now() + kLookInterval);
  }
  co_return words_for(socket.error());
}

Task<Listening> where_it_listens(Environment& environment, NodeId node) {
  ProgramStart start;
  start.host = node;
  start.argv = {"cat", "/proc/net/tcp", "/proc/net/tcp6"};
  const Result<Finished> read =
      co_await run_command(*environment.powers().programs, environment.clock(), start, kSecond);
  if (!read) co_return Listening{"its ports are not known", {}};  // An image may have no cat.
  const Sockets found = read_listening(read->output);
  Listening listening{"it listens on ", {}};
  std::string& text = listening.text;
  std::vector<std::string> closed;
  for (const auto& [address, port] : found.closed) {
    closed.push_back(fmt::format("{}:{}", address, port));
    if (!found.open.contains(port)) listening.on_loopback.insert(port);
  }
  if (!found.open.empty()) text += fmt::format("port {}", fmt::join(found.open, ", "));
  if (found.open.empty() && found.closed.empty()) text += "no port";
  if (!found.closed.empty()) {
    text += fmt::format(
        "{}{}, where other nodes and clients cannot reach it: it must listen on {{address}}, here "
        "{}, or on 0.0.0.0",
        found.open.empty() ? "" : " and on ", fmt::join(closed, ", "),
        environment.powers().launching->address(node));
  }
  co_return listening;
}

}  // namespace faultline::folder
