// UDP: how datagrams are put together, cut into segments, delivered and refused.
#include <netinet/in.h>
#include <netinet/udp.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "harness/environments/virtual/network/sockets.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::size_t kMaxDatagram = 65507;
constexpr std::size_t kMaxQueued = 4096;
constexpr std::size_t kDatagramOverhead = 768;  // about what Linux adds to the size of each

void cut_off(Received& datagram, std::size_t most) {
  if (datagram.bytes.size() > most) datagram.bytes.resize(most);
}

// Within a host Linux delivers a datagram before the call returns.
void after_delay(Exchange& exchange, bool is_within_host, Duration delay,
                 std::function<void()> action) {
  is_within_host ? action() : exchange.world.after(delay, std::move(action));
}

}  // namespace

long Datagrams::connect(const Address& address) {
  if (!exchange_.host_of(address, host_)) return -ENETUNREACH;
  if (local_.port == 0) bind({.is_ipv6 = speaks_ipv6});
  peer_ = address;
  local_.ip = bound_.ip != 0 ? bound_.ip : exchange_.ip_for(host_, address);
  local_.is_ipv6 = address.is_ipv6;
  return 0;
}

void Datagrams::disconnect() {
  peer_ = {};
  local_ = bound_;
}

long Datagrams::send(const Message& message) {
  if (error_ != 0) return -take_error();
  if (out_ended_) return -EPIPE;
  if (corked_bytes_.size() + message.bytes.size() > kMaxDatagram) {
    corked_.reset();
    corked_bytes_.clear();
    return -EMSGSIZE;
  }
  if (!corked_ && message.to.value_or(peer_).port == 0) return message.to ? -EINVAL : -EDESTADDRREQ;
  const bool has_more = message.has_more || options.is_on(IPPROTO_UDP, UDP_CORK);
  if (!corked_ && !has_more) return send_now(message);
  if (!corked_) corked_ = message;
  corked_bytes_ += message.bytes;
  const long sent = has_more ? 0 : send_corked();
  return sent < 0 ? sent : std::ssize(message.bytes);
}

long Datagrams::send_corked() {
  const std::string bytes = std::exchange(corked_bytes_, {});
  Message whole = std::exchange(corked_, std::nullopt).value();
  whole.bytes = bytes;
  return send_now(whole);
}

long Datagrams::send_now(const Message& message) {
  constexpr std::size_t kMaxSegments = 64;
  constexpr std::size_t kMaxUnfragmented = 1500 - 28;  // on eth0, without the headers
  constexpr std::size_t kMaxOnLoopback6 = 65536 - 48;
  Received header{.from = local_, .to = message.to.value_or(peer_)};
  const auto receiver = exchange_.host_of(header.to, host_);
  if (!receiver || exchange_.host_of({message.source_ip}, host_) != host_) return -ENETUNREACH;
  const std::size_t size = message.bytes.size();
  const bool is_ipv6 = header.to.is_ipv6;
  const std::size_t max_packet = is_ipv6              ? kMaxOnLoopback6
                                 : *receiver == host_ ? kMaxDatagram
                                                      : kMaxUnfragmented;
  auto segment = static_cast<std::size_t>(
      message.segment_size.value_or(options.number(IPPROTO_UDP, UDP_SEGMENT)));
  if (segment > max_packet || (segment > 0 && size > segment * kMaxSegments)) return -EINVAL;
  if (segment == 0 || segment > size) segment = size;
  const int discovery = is_ipv6 ? options.number(IPPROTO_IPV6, IPV6_MTU_DISCOVER)
                                : options.number(IPPROTO_IP, IP_MTU_DISCOVER);
  const bool may_fragment = (discovery < IP_PMTUDISC_DO || discovery == IP_PMTUDISC_OMIT) &&
                            !(is_ipv6 && options.is_on(IPPROTO_IPV6, IPV6_DONTFRAG));
  if (segment > max_packet && !may_fragment) return -EMSGSIZE;

  if (local_.port == 0) bind({.is_ipv6 = speaks_ipv6});
  if (header.to.ip == 0) header.to.ip = exchange_.ip_for(host_, header.to);
  header.from = {message.source_ip != 0 ? message.source_ip : local_.ip, local_.port, {}, is_ipv6};
  if (header.from.ip == 0) header.from.ip = exchange_.ip_for(host_, header.to);
  header.tos = message.tos.value_or(is_ipv6 ? options.number(IPPROTO_IPV6, IPV6_TCLASS)
                                            : options.number(IPPROTO_IP, IP_TOS));
  header.ttl = message.ttl.value_or(is_ipv6 ? options.number(IPPROTO_IPV6, IPV6_UNICAST_HOPS)
                                            : options.number(IPPROTO_IP, IP_TTL));
  for (std::size_t at = 0; at == 0 || at < size; at += std::max<std::size_t>(segment, 1)) {
    Received datagram = header;
    datagram.bytes = message.bytes.substr(at, segment);
    datagram.size = datagram.bytes.size();
    transmit(std::move(datagram), *receiver);
  }
  return static_cast<long>(size);
}

void Datagrams::transmit(Received datagram, NodeId receiver) {
  const std::string_view bytes = datagram.bytes;
  Transmission transmission{PointCall::send, host_, receiver, bytes};
  const Writes writes = exchange_.read(transmission, nullptr);
  const Fate fate = exchange_.fate_of(transmission);
  const bool is_dropped = fate.kind == Fate::Kind::dropped || fate.kind == Fate::Kind::reset;
  const auto traced = exchange_.note_sent(host_, receiver, bytes, writes);
  if (!is_dropped) exchange_.note_taken(writes);
  const auto delays =
      is_dropped ? sim::Network::Delays() : exchange_.delays(host_, receiver, bytes.size());
  if (delays.empty()) return exchange_.note_lost(traced, exchange_.why_lost(host_, receiver));
  auto deliver = [&exchange = exchange_, weak = weak_from_this(), from = host_, receiver, traced,
                  fate, writes, datagram = std::move(datagram)] {
    if (exchange.is_cut(from, receiver) && fate.kind != Fate::Kind::passes_cuts) {
      return exchange.note_lost(traced, exchange.why_lost(from, receiver));
    }
    Socket* const socket = exchange.find(receiver, Transport::udp, datagram.to, datagram.from);
    socket != nullptr ? exchange.note_arrived(traced, writes)
                      : exchange.note_lost(traced, "no program has that port");
    if (socket != nullptr) return static_cast<Datagrams*>(socket)->arrive(datagram);
    const auto back = exchange.delay(receiver, from, datagram.bytes.size());
    if (!back) return;
    after_delay(exchange, from == receiver, *back, [weak, datagram] {
      const auto sender = std::static_pointer_cast<Datagrams>(weak.lock());
      if (sender) sender->be_refused(datagram);
    });
  };
  std::function<void()> arrive = std::move(deliver);
  if (exchange_.filters_messages && !writes.empty()) {
    arrive = [&exchange = exchange_,
              held = Exchange::HeldDatagram{writes, traced, std::move(arrive)}] {
      exchange.filter_datagram(held, exchange.decide(held.writes));
    };
  }
  for (std::size_t i = 1; i < delays.size(); ++i)
    after_delay(exchange_, false, delays[i] + fate.delay, arrive);
  after_delay(exchange_, receiver == host_, delays.front() + fate.delay, std::move(arrive));
}

// As in Linux, a socket learns of it only if it is connected, or has IP_RECVERR.
void Datagrams::be_refused(Received datagram) {
  const Address& by = datagram.to;
  const bool is_peer = by.port == peer_.port && (peer_.ip == 0 || by.ip == peer_.ip);
  const bool has_queue = by.is_ipv6 ? options.is_on(IPPROTO_IPV6, IPV6_RECVERR)
                                    : options.is_on(IPPROTO_IP, IP_RECVERR);
  if (has_peer() ? !is_peer : !has_queue) return;
  error_ = ECONNREFUSED;
  if (has_queue && errors_.size() < kMaxQueued) {
    std::swap(datagram.from, datagram.to);
    datagram.error = error_;
    datagram.arrived = exchange_.world.now();
    errors_.push_back(std::move(datagram));
  }
  changed();
}

void Datagrams::arrive(Received datagram) {
  const Address& from = datagram.from;
  const bool is_stranger =
      has_peer() && (from.port != peer_.port || (peer_.ip != 0 && from.ip != peer_.ip));
  const bool is_full = options.is_set(SOL_SOCKET, SO_RCVBUF) &&
                       std::cmp_greater(queued_bytes_, options.number(SOL_SOCKET, SO_RCVBUF));
  if (is_stranger || is_full || queue_.size() >= kMaxQueued) return;
  datagram.arrived = exchange_.world.now();
  queued_bytes_ += datagram.size + kDatagramOverhead;
  queue_.push_back(std::move(datagram));
  changed();
}

long Datagrams::receive(Received& to, std::size_t most, bool only_look) {
  if (error_ != 0) return -take_error();
  if (queue_.empty()) return -EAGAIN;
  to = queue_.front();
  cut_off(to, most);
  if (!only_look) {
    queued_bytes_ -= to.size + kDatagramOverhead;
    queue_.pop_front();
  }
  return std::ssize(to.bytes);
}

long Datagrams::receive_error(Received& to, std::size_t most) {
  if (errors_.empty()) return -EAGAIN;
  to = std::move(errors_.front());
  errors_.pop_front();
  cut_off(to, most);
  error_ = errors_.empty() ? 0 : errors_.front().error;
  return std::ssize(to.bytes);
}

}  // namespace faultline::virtual_time
