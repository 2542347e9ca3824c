#include "harness/environments/virtual/network/sockets.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "harness/environments/linux/addresses.hpp"

namespace faultline::virtual_time {
namespace {

constexpr Duration kWithinHost = 10 * kMicrosecond;
constexpr std::uint32_t kLoopback = 0x7f000001;

bool is_loopback(std::uint32_t ip) {
  return ip >> 24 == 127;
}

bool is_reached_by_ipv4(const Socket& socket, const Address& address) {
  return !address.is_ipv6 || (address.ip == 0 && !socket.only_ipv6);
}

bool may_share(const Socket& one, const Socket& other) {
  const auto both = [&](int option) {
    return one.options.number(SOL_SOCKET, option) != 0 &&
           other.options.number(SOL_SOCKET, option) != 0;
  };
  return both(SO_REUSEPORT) || (one.transport() == Transport::udp && both(SO_REUSEADDR));
}

}  // namespace

Exchange::Exchange(World& the_world, sim::Network& the_links, int nodes)
    : world(the_world), links(the_links) {
  for (NodeId host = kClients; host < nodes; ++host) {
    ips_[host] = local::kNetwork + local::host_number(host);
  }
}

void Exchange::note_lost(sim::Trace::MessageId message, std::string_view why) const {
  if (message != 0) trace->lost(message, why);
}

const char* Exchange::why_lost(NodeId from, NodeId to) const {
  if (!has_power(to)) return "the receiver has no power";
  return links.is_cut(from, to) || links.is_cut(to, from) ? "the link is cut" : "lost on its way";
}

std::optional<NodeId> Exchange::host_of(const Address& address, NodeId seen_from) const {
  if (!address.path.empty() || address.ip == 0 || is_loopback(address.ip)) return seen_from;
  for (const auto& [host, ip] : ips_) {
    if (ip == address.ip) return host;
  }
  return {};
}

Socket* Exchange::find(NodeId host, Transport transport, const Address& address,
                       const Address& sender) const {
  const auto choose = [&](const std::vector<Socket*>& bound) -> Socket* {
    std::vector<Socket*> open;
    std::ranges::copy_if(bound, std::back_inserter(open), &Socket::is_open);
    if (open.empty()) return nullptr;
    const bool has_turns = open.back()->options.number(SOL_SOCKET, SO_REUSEPORT) != 0;
    return has_turns ? open[sender.port % open.size()] : open.back();
  };
  const auto exact = bound_.find({host, transport, address});
  if (exact != bound_.end()) return choose(exact->second);
  for (const bool is_ipv6 : {address.is_ipv6, true}) {
    const auto any = bound_.find({host, transport, {0, address.port, address.path, is_ipv6}});
    if (any == bound_.end()) continue;
    if (address.is_ipv6 || is_reached_by_ipv4(*any->second.front(), any->first.address)) {
      return choose(any->second);
    }
  }
  return nullptr;
}

bool Exchange::is_taken(const Socket& socket, const Address& address) const {
  return std::ranges::any_of(bound_, [&](const auto& entry) {
    const auto& [place, others] = entry;
    const Address& its = place.address;
    if (place.host != socket.host() || place.transport != socket.transport()) return false;
    if (its.port != address.port || its.path != address.path) return false;
    if (its.ip != address.ip && its.ip != 0 && address.ip != 0) return false;
    if (std::ranges::all_of(others, [&](const Socket* o) { return may_share(*o, socket); })) {
      return false;
    }
    return its.is_ipv6 == address.is_ipv6 ||
           (is_reached_by_ipv4(*others.front(), its) && is_reached_by_ipv4(socket, address));
  });
}

long Exchange::bind(Socket& socket, Address& address) {
  constexpr std::uint16_t kFirstFree = 32768;
  const auto owner = host_of(address, socket.host());
  if (!owner || *owner != socket.host()) return -EADDRNOTAVAIL;
  std::uint16_t& next = next_ports_.try_emplace(socket.host(), kFirstFree).first->second;
  if (is_local(socket.transport())) {
    if (address.path.empty()) {  // any, of no file
      address.path = fmt::format("{:c}{:05x}", '\0', next++);
    } else if (address.path[0] == '\0' && is_taken(socket, address)) {
      return -EADDRINUSE;
    }  // else the kernel made the file, or would not have it
  } else if (address.port == 0) {
    do {
      address.port = next;
      next = next == UINT16_MAX ? kFirstFree : static_cast<std::uint16_t>(next + 1);
    } while (is_taken(socket, address));
  } else if (is_taken(socket, address)) {
    return -EADDRINUSE;
  }
  bound_[{socket.host(), socket.transport(), address}].push_back(&socket);
  return 0;
}

std::uint32_t Exchange::ip_for(NodeId host, const Address& peer) const {
  return peer.ip == 0 || is_loopback(peer.ip) ? kLoopback : ip_of(host);
}

void Exchange::share(Socket& socket, NodeId host, std::string path) {
  const Place place{host, socket.transport(), {.path = std::move(path)}};
  bound_[place].push_back(&socket);
  shared_.emplace(&socket, place);
}

void Exchange::release(Socket& socket) {
  const auto leave = [&](const Place& place) {
    const auto found = bound_.find(place);
    if (found == bound_.end()) return;
    std::erase(found->second, &socket);
    if (found->second.empty()) bound_.erase(found);
  };
  leave({socket.host(), socket.transport(), socket.bound()});
  while (const auto further = shared_.extract(&socket)) leave(further.mapped());
}

sim::Network::Delays Exchange::delays(NodeId from, NodeId to, std::size_t bytes) {
  if (from == to) return {kWithinHost};
  if (is_cut(from, to) || !has_power(from)) return {};
  if (std::exchange(round_, world.round()) != world.round()) {
    links.renew_chance(world.chance_of_round("network"));
  }
  if (from == kClients || to == kClients) {
    const std::optional<Duration> only = links.client_delay(from, to, world.now(), bytes);
    if (!only) return {};
    return {*only};
  }
  sim::Network::Delays copies = links.delays(from, to, world.now(), bytes);
  std::sort(copies.begin(), copies.end());
  if (copies.size() > 1 && links.fault_of(from, to).duplicate_chance == 0) copies.resize(1);
  return copies;
}

std::optional<Duration> Exchange::delay(NodeId from, NodeId to, std::size_t bytes) {
  const sim::Network::Delays copies = delays(from, to, bytes);
  if (copies.empty()) return {};
  return copies.front();
}

Fate Exchange::fate_of(const Transmission& transmission) {
  if (transmission.host == transmission.other) return {};
  offline.erase(transmission.host);
  restore_power(transmission.host);
  return inject ? inject(transmission) : Fate();
}

std::uint32_t Socket::mode() const {
  return S_IFSOCK | 0777;
}

long Socket::bind(Address address) {
  if (bound_ != Address{}) return -EINVAL;
  const long bound = exchange_.bind(*this, address);
  if (bound == 0) local_ = bound_ = std::move(address);
  return bound;
}

long Socket::read(std::string& to, std::size_t most) {
  if (most == 0) return 0;  // unlike recv(), it neither waits nor takes a packet
  Received received;
  const long result = receive(received, most, false);
  to = std::move(received.bytes);
  return result == -EAGAIN && ends_reads() ? 0 : result;
}

long Socket::shutdown(int how) {
  if (how != SHUT_WR) in_ended_ = true;
  if (how != SHUT_RD) out_ended_ = true;
  changed();
  return 0;
}

long Socket::check_level(int level, bool is_set) const {
  if (level == SOL_SOCKET) return 0;
  if (is_local(transport_)) return -EOPNOTSUPP;
  if (transport_ == Transport::netlink) return level == SOL_NETLINK ? 0 : -ENOPROTOOPT;
  const int own = transport_ == Transport::tcp ? IPPROTO_TCP : IPPROTO_UDP;
  if (level == own || level == IPPROTO_IP || (level == IPPROTO_IPV6 && speaks_ipv6)) return 0;
  return is_set || speaks_ipv6 ? -ENOPROTOOPT : -EOPNOTSUPP;
}

long Socket::set_option(int level, int name, std::string_view value) {
  if (const long error = check_level(level, true); error != 0) return error;
  if (level == IPPROTO_IPV6 && name == IPV6_V6ONLY && local_.port != 0) return -EINVAL;
  const long result = options.set(level, name, value);
  if (result != 0) return result;
  apply_options();
  const bool is_cork =
      level == IPPROTO_TCP ? name == TCP_CORK : level == IPPROTO_UDP && name == UDP_CORK;
  const bool is_no_delay = level == IPPROTO_TCP && name == TCP_NODELAY;
  if (options.is_on(level, name) ? is_no_delay : is_cork) uncork();
  return 0;
}

void Socket::apply_options() {
  only_ipv6 = options.is_on(IPPROTO_IPV6, IPV6_V6ONLY);
  longest_read = options.timeout(SO_RCVTIMEO);
  longest_write = options.timeout(SO_SNDTIMEO);
}

}  // namespace faultline::virtual_time
