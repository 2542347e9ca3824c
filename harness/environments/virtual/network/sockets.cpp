#include "harness/environments/virtual/network/sockets.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "harness/environments/local/addresses.hpp"
#include "harness/environments/virtual/debugging/message_text.hpp"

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

sim::Trace::MessageId Exchange::note_sent(NodeId from, NodeId to, std::string_view bytes) const {
  if (trace == nullptr || from == to) return 0;
  return trace->sent_bytes(from, to, summarize_message(bytes), escape_message(bytes));
}

void Exchange::note_lost(sim::Trace::MessageId message, std::string_view why) const {
  if (message != 0) trace->lost(message, why);
}

const char* Exchange::why_lost(NodeId from, NodeId to) const {
  return is_cut(from, to) || is_cut(to, from) ? "the link is cut" : "lost on its way";
}

void Exchange::note_arrived(sim::Trace::MessageId message) const {
  if (message != 0) trace->arrived(message);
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

void Exchange::release(Socket& socket) {
  const auto found = bound_.find({socket.host(), socket.transport(), socket.bound()});
  if (found == bound_.end()) return;
  std::erase(found->second, &socket);
  if (found->second.empty()) bound_.erase(found);
}

std::optional<Duration> Exchange::delay(NodeId from, NodeId to, std::size_t bytes) {
  if (from == to) return kWithinHost;
  if (links.is_cut(from, to)) return {};
  if (std::exchange(round_, world.round()) != world.round()) {
    links.renew_chance(world.chance_of_round("network"));
  }
  if (from == kClients || to == kClients) return links.client_delay(from, to, world.now(), bytes);
  const auto delays = links.delays(from, to, world.now(), bytes);
  if (delays.empty()) return {};
  return *std::ranges::min_element(delays);
}

Fate Exchange::fate_of(const Transmission& transmission) {
  if (transmission.host == transmission.other) return {};
  offline.erase(transmission.host);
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

long Datagrams::connect(const Address& address) {
  if (!exchange_.host_of(address, host_)) return -ENETUNREACH;
  if (local_.port == 0) bind({});
  peer_ = address;
  local_.ip = exchange_.ip_for(host_, address);
  local_.is_ipv6 = address.is_ipv6;
  return 0;
}

long Datagrams::send(const Message& message) {
  constexpr std::size_t kLongest = 65507;
  const std::string_view bytes = message.bytes;
  if (error_ != 0) return -take_error();
  if (out_ended_) return -EPIPE;
  if (bytes.size() > kLongest) return -EMSGSIZE;
  const Address& address = message.to ? *message.to : peer_;
  if (address.port == 0) return -EDESTADDRREQ;
  const auto receiver = exchange_.host_of(address, host_);
  if (!receiver) return -ENETUNREACH;
  if (local_.port == 0) bind({});
  const Fate fate = exchange_.fate_of({PointCall::send, host_, *receiver, bytes});
  const bool is_dropped = fate.kind == Fate::Kind::dropped || fate.kind == Fate::Kind::reset;
  const auto traced = exchange_.note_sent(host_, *receiver, bytes);
  const auto delay = is_dropped ? std::nullopt : exchange_.delay(host_, *receiver, bytes.size());
  if (!delay) {
    exchange_.note_lost(traced, exchange_.why_lost(host_, *receiver));
    return std::ssize(bytes);
  }
  Datagram datagram{local_, std::string(bytes)};
  if (datagram.from.ip == 0) {
    datagram.from.ip = exchange_.ip_for(host_, address);
    datagram.from.is_ipv6 = address.is_ipv6;
  }
  const auto arrive = [&exchange = exchange_, weak = weak_from_this(), from = host_,
                       host = *receiver, address, traced, fate, datagram = std::move(datagram)] {
    if (exchange.is_cut(from, host) && fate.kind != Fate::Kind::passes_cuts) {
      return exchange.note_lost(traced, exchange.why_lost(from, host));
    }
    Socket* const socket = exchange.find(host, Transport::udp, address, datagram.from);
    socket != nullptr ? exchange.note_arrived(traced)
                      : exchange.note_lost(traced, "no program has that port");
    if (socket != nullptr) return static_cast<Datagrams*>(socket)->arrive(datagram);
    const auto back = exchange.delay(host, from, datagram.bytes.size());
    if (!back) return;
    exchange.world.after(*back, [weak, address] {
      const auto sender = std::static_pointer_cast<Datagrams>(weak.lock());
      if (sender) sender->be_refused(address);
    });
  };
  exchange_.world.after(*delay + fate.delay, arrive);
  return std::ssize(bytes);
}

// Only who is connected is told, as in Linux.
void Datagrams::be_refused(const Address& by) {
  if (peer_ != by) return;
  error_ = ECONNREFUSED;
  changed();
}

void Datagrams::arrive(Datagram datagram) {
  constexpr std::size_t kMostWaiting = 4096;
  const Address& from = datagram.from;
  const bool is_stranger =
      has_peer() && (from.port != peer_.port || (peer_.ip != 0 && from.ip != peer_.ip));
  if (is_stranger || queue_.size() >= kMostWaiting) return;
  queue_.push_back(std::move(datagram));
  changed();
}

long Datagrams::receive(Received& to, std::size_t most, bool only_look) {
  if (error_ != 0) return -take_error();
  if (queue_.empty()) return -EAGAIN;
  const Datagram& first = queue_.front();
  to.bytes = first.bytes.substr(0, most);
  to.size = first.bytes.size();
  to.from = first.from;
  if (!only_look) queue_.pop_front();
  return std::ssize(to.bytes);
}

}  // namespace faultline::virtual_time
