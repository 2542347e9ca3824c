#include "harness/environments/virtual/network/socket_table.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {
namespace {

struct Table {
  std::string_view name;
  Transport transport;
  bool is_ipv6;
};
constexpr std::array<Table, 4> kTables{{{"tcp", Transport::tcp, false},
                                        {"tcp6", Transport::tcp, true},
                                        {"udp", Transport::udp, false},
                                        {"udp6", Transport::udp, true}}};

// "0100007F:0050" for 127.0.0.1:80: each word as the machine has it in memory.
std::string text_of(const Address& address, bool is_ipv6) {
  std::string words = fmt::format("{:08X}", htonl(address.ip));
  if (is_ipv6 && address.is_ipv6) {
    words = std::string(24, '0') + (address.ip == 0 ? "00000000" : "01000000");
  } else if (is_ipv6) {
    words = (address.ip == 0 ? "000000000000000000000000" : "0000000000000000FFFF0000") + words;
  }
  return fmt::format("{}:{:04X}", words, address.port);
}

// The numbers of the kernel's states.
int state_of(const Socket& socket) {
  const auto* const stream = dynamic_cast<const Stream*>(&socket);
  return stream == nullptr ? TCP_CLOSE : stream->tcp_state();
}

}  // namespace

std::optional<std::string> told_of_sockets(Supervisor& supervisor, const std::string& path,
                                           const Host& host) {
  const std::size_t slash = path.rfind('/');
  const bool is_there = path.starts_with("/proc/") && path.find("/net/") + 4 == slash;
  const auto* const table = std::ranges::find(kTables, path.substr(slash + 1), &Table::name);
  if (!is_there || table == kTables.end()) return {};
  std::string text =
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout "
      "inode\n";
  std::set<const File*> told;
  for (const auto& process : supervisor.processes.all) {
    if (process->ended || process->host != &host) continue;
    for (const auto& [descriptor, file] : process->files) {
      const auto* const socket = dynamic_cast<const Socket*>(file.get());
      if (socket == nullptr || socket->transport() != table->transport ||
          socket->speaks_ipv6 != table->is_ipv6 || socket->local().port == 0 ||
          !told.insert(socket).second) {
        continue;
      }
      struct stat about {};
      ::stat(fmt::format("/proc/{}/fd/{}", process->number, descriptor).c_str(), &about);
      text += fmt::format(
          "{:4}: {} {} {:02X} 00000000:{:08X} 00:00000000 00000000     0        0 {} 1 "
          "0000000000000000 100 0 0 10 0\n",
          told.size() - 1, text_of(socket->local(), table->is_ipv6),
          text_of(socket->peer(), table->is_ipv6), state_of(*socket), socket->unread(),
          supervisor.files.numbers.stand_in(about.st_ino));
    }
  }
  return text;
}

}  // namespace faultline::virtual_time
