// Sockets between the hosts of the virtual world, and within each: TCP, UDP, Unix sockets; and what
// they share with netlink's. Hosts
// have addresses of IPv4; of IPv6 each has ::1, for itself. What the network does to a packet is as
// in the simulator (sim/network.hpp); TCP sends again what was lost, as Linux does. One thread.
#pragma once

#include <sys/socket.h>

#include <boost/container/small_vector.hpp>
#include <compare>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/core/point.hpp"
#include "harness/core/protocol/message_filter.hpp"
#include "harness/environments/sim/network.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/environments/virtual/files/file.hpp"
#include "harness/environments/virtual/files/passed_file.hpp"
#include "harness/environments/virtual/network/socket_options.hpp"
#include "harness/environments/virtual/world.hpp"

namespace faultline::messages {
class MessageTap;  // harness/messages/message_tap.hpp
struct TappedConnection;
struct TappedWrite;
}  // namespace faultline::messages

namespace faultline::virtual_time {

// These are the writes that one packet or segment carries, as far as they were read.
using Writes = boost::container::small_vector<std::shared_ptr<messages::TappedWrite>, 1>;

struct Address {
  std::uint32_t ip = 0;  // 10.99.0.1 as a number; 0: any of the host's
  std::uint16_t port = 0;
  std::string path = {};  // of a Unix socket
  bool is_ipv6 = false;   // then `ip` is 0 or 127.0.0.1, for :: and ::1
  friend auto operator<=>(const Address&, const Address&) = default;
};

// The last three are Unix sockets: streams, packets by a connection (SOCK_SEQPACKET), datagrams.
enum class Transport : std::uint8_t { tcp, udp, netlink, local, local_packets, local_datagrams };
inline bool is_local(Transport transport) {
  return transport >= Transport::local;
}

class Socket;
class Stream;

// What a program sends by one call.
struct Message {
  std::string_view bytes;
  std::optional<Address> to = {};
  PassedFiles files = {};
  std::optional<ucred> sender = {};  // It is looked up only if the receiver may want it.
  bool has_more = false;             // MSG_MORE
  // Control messages replace the socket's own address and options by these.
  std::uint32_t source_ip = 0;
  std::optional<int> tos = {};
  std::optional<int> ttl = {};
  std::optional<int> segment_size = {};
};

// What another one gets by one call.
struct Received {
  std::string bytes;
  std::size_t size = 0;  // of the whole packet, the rest of which is lost
  Address from = {};
  PassedFiles files = {};
  ucred sender{0, ~0U, ~0U};
  Time arrived = kNever;  // in the time of the world, if the socket notes it
  // These are from the header of a UDP datagram.
  Address to = {};
  int tos = 0;
  int ttl = 0;
  int error = 0;  // of an entry in the queue of errors
};

// An operation of a host on a connection, at which a fault may strike.
struct Transmission {
  PointCall call;  // connect, accept or send
  NodeId host;
  NodeId other;
  std::string_view bytes = {};
  bool is_reply = false;  // The other host has opened the connection.
  std::string kind = {};  // These words name the message that the bytes complete, if it is known.
};

struct Fate {
  enum class Kind : std::uint8_t { usual, passes_cuts, dropped, reset };
  Kind kind = Kind::usual;
  Duration delay = 0;         // It arrives so much later.
  bool has_returned = false;  // The call was answered inside the program, and can no longer fail.
};

// The hosts as sockets see them: who listens where.
class Exchange {
 public:
  Exchange(World& the_world, sim::Network& the_links, int nodes);

  std::uint32_t ip_of(NodeId host) const { return ips_.at(host); }
  void set_ip(NodeId host, std::uint32_t ip) { ips_[host] = ip; }
  // The host that has the address, seen from another; nothing: it is nobody's.
  std::optional<NodeId> host_of(const Address& address, NodeId seen_from) const;
  // Returns the socket that receives what `sender` sends to that address of the host, or null. If
  // several share the address, each receives from its own senders.
  Socket* find(NodeId host, Transport transport, const Address& address,
               const Address& sender) const;
  long bind(Socket& socket, Address& address);  // gives a port if there is none
  // Lets another host reach a Unix socket by that path, as if it were one of its own.
  void share(Socket& socket, NodeId host, std::string path);
  // The host's address, as who is at `peer` sees it.
  std::uint32_t ip_for(NodeId host, const Address& peer) const;
  void release(Socket& socket);
  // Returns how long a new packet needs, or nullopt if it is lost or a host has no power.
  std::optional<Duration> delay(NodeId from, NodeId to, std::size_t bytes);
  // Returns how long each copy needs, the fastest first. Only a packet fault makes several.
  sim::Network::Delays delays(NodeId from, NodeId to, std::size_t bytes);
  // Returns whether a packet that is on its way would be lost if it arrived now.
  bool is_cut(NodeId from, NodeId to) const {
    return from != to && (links.is_cut(from, to) || !has_power(to));
  }
  Fate fate_of(const Transmission& transmission);

  // The host forgets its connections without a word to their other ends, and neither sends nor
  // answers anything. Call this before its programs' sockets are closed. The power returns with
  // restore_power(), or when a program of the host talks to another host.
  void cut_power(NodeId host);
  // Also resets the connections of the test's clients to the host, as their keepalive would if
  // they had one. A client that waited forever for a watch event would test nothing.
  void restore_power(NodeId host);
  bool has_power(NodeId host) const { return !without_power_.contains(host); }
  void add_connection(const std::shared_ptr<Stream>& end);  // between two hosts

  // For the trace, if there is one; what stays within a host is not in it.
  sim::Trace::MessageId note_sent(NodeId from, NodeId to, std::string_view bytes,
                                  const Writes& writes) const;
  void note_arrived(sim::Trace::MessageId message, const Writes& writes) const;
  void note_lost(sim::Trace::MessageId message, std::string_view why) const;
  const char* why_lost(NodeId from, NodeId to) const;  // if a packet did not get through

  // These are about single messages; see message_faults.cpp.
  using Connection = std::shared_ptr<messages::TappedConnection>;
  struct HeldDatagram {
    Writes writes;
    sim::Trace::MessageId traced;
    std::function<void()> arrive;
  };
  static constexpr std::size_t kNotForeseen = SIZE_MAX;
  // Reads the bytes of a send, and gives it its kind. The connection is null for a datagram. A send
  // that is only foreseen comes after so many others on its connection.
  Writes read(Transmission& send, const Connection& connection,
              std::size_t foreseen = kNotForeseen);
  void note_taken(const Writes& writes);  // The call that sends them has succeeded.
  void note_start(NodeId node) const;
  void set_message_rules(std::vector<MessageRule> rules);
  // These ask the filter.
  MessageFilter::Action decide(const Writes& writes);
  MessageFilter::Action reconsider(const Writes& writes);
  bool drops_all(const Writes& writes) const;
  void filter_datagram(HeldDatagram datagram, MessageFilter::Action action);
  // A held message outlives the program that has sent it.
  void keep_holding(std::shared_ptr<Stream> end) { holding_.push_back(std::move(end)); }

  World& world;
  sim::Network& links;
  std::shared_ptr<messages::MessageTap> tap;  // Without it, no message is read.
  std::function<Time()> run_time;             // It is set if there is a tap.
  MessageFilter filter;
  std::function<void()> at_next_count;  // If it is set, it is called once.
  bool filters_messages = false;
  Duration latency = 0;  // of a packet between hosts, on average
  int prefix = 24;       // the length of the subnet's
  sim::Trace* trace = nullptr;
  std::function<Fate(const Transmission&)> inject;  // It may be null.
  std::set<NodeId> offline;      // A host is taken out when it talks to another one.
  Duration resend_interval = 0;  // Unless it is 0, TCP does not back off beyond this.

 private:
  struct Place {
    NodeId host;
    Transport transport;
    Address address;
    friend auto operator<=>(const Place&, const Place&) = default;
  };
  bool is_taken(const Socket& socket, const Address& address) const;
  std::vector<std::string> kinds_in(const Writes& writes) const;

  std::map<NodeId, std::uint32_t> ips_;
  std::int64_t round_ = -1;  // whose chance the links have
  std::map<Place, std::vector<Socket*>> bound_;
  std::multimap<const Socket*, Place> shared_;  // These are further places of bound sockets.
  std::map<NodeId, std::uint16_t> next_ports_;
  std::set<NodeId> without_power_;
  std::vector<std::weak_ptr<Stream>> connections_;  // each end, even if its program has closed it
  std::vector<std::shared_ptr<Stream>> holding_;
  std::vector<HeldDatagram> held_datagrams_;
};

// What all sockets have.
class Socket : public File {
 public:
  Socket(Exchange& exchange, NodeId host, Transport transport)
      : exchange_(exchange), host_(host), transport_(transport) {}

  NodeId host() const { return host_; }
  Transport transport() const { return transport_; }
  const Address& bound() const { return bound_; }
  const Address& local() const { return local_; }
  const Address& peer() const { return peer_; }
  std::uint32_t mode() const override;

  virtual long bind(Address address);
  void be_reached_from(NodeId host, std::string path) {
    exchange_.share(*this, host, std::move(path));
  }
  virtual long connect(const Address& address) = 0;
  virtual long send(const Message& message) = 0;
  virtual long receive(Received& to, std::size_t most, bool only_look) = 0;  // of packets one
  // Takes an entry from the queue of errors that IP_RECVERR fills.
  virtual long receive_error(Received& /*to*/, std::size_t /*most*/) { return -EAGAIN; }
  virtual long shutdown(int how);
  // Returns whether the receiver of a message may ask who has sent it.
  virtual bool needs_sender() const { return false; }
  bool is_stream() const { return transport_ == Transport::tcp || transport_ == Transport::local; }
  // Returns an error number below 0 if this kind of socket has no options of that level.
  long check_level(int level, bool is_set) const;
  long set_option(int level, int name, std::string_view value);
  virtual bool has_peer() const { return peer_ != Address{}; }  // the peer may have no address
  virtual bool is_open() const { return true; }  // for what others send to its address
  int take_error() {
    forget();
    return std::exchange(error_, 0);
  }
  // Returns whether a read that found nothing gives 0 instead of waiting, because of shutdown().
  bool ends_reads() const { return in_ended_ && !nonblocking; }

  SocketOptions options;
  bool speaks_ipv6 = false;  // addresses of IPv4 have the form ::ffff:10.99.0.1 for it
  bool only_ipv6 = false;    // else who is bound to :: is reached by IPv4, too

  long read(std::string& to, std::size_t most) override;
  long write(std::string_view bytes) override { return send({bytes}); }

 protected:
  virtual void apply_options();  // It is called whenever `options` have changed.
  virtual void uncork() {}       // Sends what waits for more.
  // Returns the events that show which directions have ended, and a pending error.
  std::uint32_t ready_by_ends() const {
    return when(in_ended_, kReadable | kInputEnded) | when(in_ended_ && out_ended_, kHungUp) |
           when(error_ != 0, kBroken);
  }

  Exchange& exchange_;
  NodeId host_;
  Transport transport_;
  Address bound_;  // as it was asked for
  Address local_;  // as others see it, if it is connected
  Address peer_;
  int error_ = 0;
  bool in_ended_ = false;
  bool out_ended_ = false;
};

// A socket of UDP. Its code is in datagrams.cpp.
class Datagrams final : public Socket {
 public:
  using Socket::Socket;
  std::uint32_t ready() const override {
    return when(!queue_.empty(), kReadable) | kWritable | when(!errors_.empty(), kBroken) |
           ready_by_ends();
  }
  std::size_t unread() const override { return queue_.empty() ? 0 : queue_.front().bytes.size(); }
  long connect(const Address& address) override;
  void disconnect();
  long send(const Message& message) override;
  long receive(Received& to, std::size_t most, bool only_look) override;
  long receive_error(Received& to, std::size_t most) override;
  void close() override { exchange_.release(*this); }

 private:
  void uncork() override {
    if (corked_) send_corked();
  }
  long send_now(const Message& message);
  long send_corked();
  void transmit(Received datagram, NodeId receiver);
  void arrive(Received datagram);
  void be_refused(Received datagram);  // Nobody listens where it was sent.

  std::deque<Received> queue_;
  std::size_t queued_bytes_ = 0;  // as Linux counts them against SO_RCVBUF
  std::deque<Received> errors_;
  std::optional<Message> corked_;  // the first part of a datagram that is not complete yet
  std::string corked_bytes_;
};

}  // namespace faultline::virtual_time
