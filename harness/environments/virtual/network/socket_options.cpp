#include "harness/environments/virtual/network/socket_options.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace faultline::virtual_time {
namespace {

constexpr int kBuffer = 212'992;  // net.core.rmem_max and wmem_max

struct Known {
  int level = 0;
  int name = 0;
  int initial = 0;  // its default
  enum class Kind : std::uint8_t { number, flag, positive } kind = Kind::number;
};

constexpr Known kKnown[] = {
    {SOL_SOCKET, SO_KEEPALIVE, 0, Known::Kind::flag},
    {SOL_SOCKET, SO_REUSEADDR, 0, Known::Kind::flag},
    {SOL_SOCKET, SO_REUSEPORT, 0, Known::Kind::flag},
    {SOL_SOCKET, SO_BROADCAST, 0, Known::Kind::flag},
    {SOL_SOCKET, SO_PASSCRED, 0, Known::Kind::flag},
    {SOL_SOCKET, SO_OOBINLINE, 0, Known::Kind::flag},
    {SOL_SOCKET, SO_RCVLOWAT, 1},
    {SOL_SOCKET, SO_SNDLOWAT, 1},
    {SOL_SOCKET, SO_RCVBUF, 256 << 10},
    {SOL_SOCKET, SO_SNDBUF, 256 << 10},
    {IPPROTO_TCP, TCP_NODELAY, 0, Known::Kind::flag},
    {IPPROTO_TCP, TCP_MAXSEG, 1448},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200, Known::Kind::positive},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75, Known::Kind::positive},
    {IPPROTO_TCP, TCP_KEEPCNT, 9, Known::Kind::positive},
    {IPPROTO_TCP, TCP_SYNCNT, 6, Known::Kind::positive},
    {IPPROTO_TCP, TCP_QUICKACK, 1, Known::Kind::flag},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, 64},
};

const Known* find(int level, int name) {
  const auto* const found = std::ranges::find_if(
      kKnown, [&](const Known& known) { return known.level == level && known.name == name; });
  return found == std::end(kKnown) ? nullptr : found;
}

std::string bytes_of(int number) {
  return {reinterpret_cast<const char*>(&number), sizeof number};
}

// Options that are structures have zeros as their default.
std::string unset(int level, int name) {
  if (level == IPPROTO_TCP && name == TCP_CONGESTION) return std::string("cubic").append(11, '\0');
  if (level != SOL_SOCKET) return bytes_of(0);
  if (name == SO_LINGER) return std::string(sizeof(linger), '\0');
  const bool is_time = name == SO_RCVTIMEO || name == SO_SNDTIMEO;
  return is_time ? std::string(sizeof(timeval), '\0') : bytes_of(0);
}

}  // namespace

long SocketOptions::set(int level, int name, std::string_view value) {
  const Known* const known = find(level, name);
  std::string stored(value);
  if (known != nullptr) {
    int number = 0;
    if (value.size() < sizeof number) return -EINVAL;
    std::memcpy(&number, value.data(), sizeof number);
    if (known->kind == Known::Kind::positive && number < 1) return -EINVAL;
    if (known->kind == Known::Kind::flag) number = number != 0 ? 1 : 0;
    const bool is_buffer = level == SOL_SOCKET && (name == SO_RCVBUF || name == SO_SNDBUF);
    if (is_buffer) number = 2 * std::min(number, kBuffer);  // Linux counts its own data, too
    stored = bytes_of(number);
  }
  values_[{level, name}] = std::move(stored);
  return 0;
}

std::string SocketOptions::get(int level, int name) const {
  const auto found = values_.find({level, name});
  if (found != values_.end()) return found->second;
  const Known* const known = find(level, name);
  return known != nullptr ? bytes_of(known->initial) : unset(level, name);
}

int SocketOptions::number(int level, int name) const {
  const std::string bytes = get(level, name);
  int number = 0;
  std::memcpy(&number, bytes.data(), std::min(bytes.size(), sizeof number));
  return number;
}

}  // namespace faultline::virtual_time
