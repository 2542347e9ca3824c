// Calls on sockets.
#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>
#include <string>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/socket_addresses.hpp"
#include "harness/environments/virtual/network/local_datagrams.hpp"
#include "harness/environments/virtual/network/netlink.hpp"
#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {
namespace {

std::shared_ptr<Stream> stream_of(const Thread& thread) {
  return std::dynamic_pointer_cast<Stream>(socket_of(thread));
}

template <Reply (*kAnswer)(Supervisor&, Thread&, Stream&)>
Reply on_stream(Supervisor& supervisor, Thread& thread) {
  const auto stream = stream_of(thread);
  if (stream) return kAnswer(supervisor, thread, *stream);
  return socket_of(thread) ? Reply(-EOPNOTSUPP) : Reply::kernel();
}

std::shared_ptr<Socket> make_socket(Supervisor& supervisor, const Thread& thread, int family,
                                    int type) {
  const NodeId host = thread.process->host->node;
  const bool is_inet = family == AF_INET || family == AF_INET6;
  std::shared_ptr<Socket> socket;
  if (is_inet && type == SOCK_DGRAM) {
    socket = std::make_shared<Datagrams>(supervisor.network.exchange, host, Transport::udp);
  } else if (family == AF_NETLINK) {
    const auto number = static_cast<std::uint32_t>(thread.process->name.number);
    socket = std::make_shared<RouteSocket>(supervisor.network.exchange, host, number);
  } else if (is_inet && type == SOCK_STREAM) {
    socket = std::make_shared<Stream>(supervisor.network.exchange, host, Transport::tcp);
  } else if (family == AF_UNIX && type == SOCK_DGRAM) {
    socket = std::make_shared<LocalDatagrams>(supervisor.network.exchange, host);
  } else if (family == AF_UNIX && (type == SOCK_STREAM || type == SOCK_SEQPACKET)) {
    const Transport transport = type == SOCK_STREAM ? Transport::local : Transport::local_packets;
    socket = std::make_shared<Stream>(supervisor.network.exchange, host, transport);
  }
  if (socket) socket->speaks_ipv6 = family == AF_INET6;
  return socket;
}

Reply make(Supervisor& supervisor, Thread& thread) {
  constexpr int kFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;
  const auto family = static_cast<int>(thread.tracee.argument(0));
  const auto type = static_cast<int>(thread.tracee.argument(1));
  if (family == AF_NETLINK && thread.tracee.argument(2) == NETLINK_SOCK_DIAG) {
    return -EPROTONOSUPPORT;  // who asks for sockets reads the tables in /proc/net then
  }
  if (family == AF_NETLINK && thread.tracee.argument(2) != NETLINK_ROUTE) return Reply::kernel();
  const auto protocol = static_cast<int>(thread.tracee.argument(2));
  if ((family == AF_INET || family == AF_INET6) && (type & ~kFlags) != SOCK_RAW && protocol != 0 &&
      protocol != IPPROTO_TCP && protocol != IPPROTO_UDP) {
    return -EPROTONOSUPPORT;  // such as SCTP, Multipath TCP and ICMP
  }
  const auto socket = make_socket(supervisor, thread, family, type & ~kFlags);
  if (!socket) {
    supervisor.refuse(thread,
                      fmt::format("a socket of family {}, type {}", family, type & ~kFlags));
    return -EAFNOSUPPORT;
  }
  // The kernel may have no IPv6: one of IPv4 stands in its place.
  const std::uint64_t stands_in = family == AF_INET6 ? AF_INET : thread.tracee.argument(0);
  const long made = thread.tracee.carry_out(
      SYS_socket, {stands_in, thread.tracee.argument(1), thread.tracee.argument(2)});
  if (made < 0) return made;
  socket->nonblocking = (type & SOCK_NONBLOCK) != 0;
  thread.process->open(static_cast<int>(made), socket);
  return made;
}

std::array<std::shared_ptr<Socket>, 2> connected_sockets(Supervisor& supervisor,
                                                         const Thread& thread, int type) {
  const NodeId host = thread.process->host->node;
  if (type == SOCK_DGRAM) {
    const auto [one, other] = LocalDatagrams::make_pair(supervisor.network.exchange, host);
    return {one, other};
  }
  const Transport transport = type == SOCK_STREAM ? Transport::local : Transport::local_packets;
  const auto [one, other] = Stream::make_pair(supervisor.network.exchange, host, transport);
  one->peer_credentials = other->peer_credentials = credentials_of(thread);
  return {one, other};
}

Reply make_pair(Supervisor& supervisor, Thread& thread) {
  const auto type = static_cast<int>(thread.tracee.argument(1));
  const long made = thread.tracee.carry_out();
  if (made < 0) return made;
  const auto numbers = thread.tracee.value<std::array<int, 2>>(thread.tracee.argument(3));
  const auto ends = connected_sockets(supervisor, thread, type & 0xf);
  for (std::size_t i = 0; i < ends.size(); ++i) {
    ends.at(i)->nonblocking = (type & SOCK_NONBLOCK) != 0;
    thread.process->open(numbers.at(i), ends.at(i));
  }
  return made;
}

Reply bind(Supervisor& supervisor, Thread& thread, Socket& socket) {
  auto address = address_at(thread, thread.tracee.argument(1), thread.tracee.argument(2));
  if (!address) return -EINVAL;
  if (address->is_ipv6 && !socket.speaks_ipv6) return -EAFNOSUPPORT;
  if (!address->path.empty() && address->path[0] != '\0') {  // there is to be a file
    const long bound = thread.tracee.carry_out();
    if (bound < 0) return bound;
    for (auto& [host, path] : supervisor.files.roots.paths_on_others(socket.host(), address->path))
      socket.be_reached_from(host, std::move(path));
  }
  return socket.bind(std::move(*address));
}

Reply listen(Supervisor& /*supervisor*/, Thread& thread, Stream& stream) {
  stream.credentials = credentials_of(thread);
  return stream.listen();
}

// Returns whether the address is the path of a Unix socket, and nothing is there.
bool lacks_file(const Thread& thread, const Address& address) {
  return address.path.starts_with('/') &&
         ::access(our_path(thread, AT_FDCWD, address.path).c_str(), F_OK) != 0;
}

Reply connect(Supervisor& supervisor, Thread& thread, Socket& socket) {
  if (auto* const udp = dynamic_cast<Datagrams*>(&socket);
      udp != nullptr && thread.tracee.value<sa_family_t>(thread.tracee.argument(1)) == AF_UNSPEC) {
    udp->disconnect();
    return 0;
  }
  const auto address = address_at(thread, thread.tracee.argument(1), thread.tracee.argument(2));
  if (!address || (address->is_ipv6 && !socket.speaks_ipv6)) return -EAFNOSUPPORT;
  if (socket.only_ipv6 && !address->is_ipv6) return -ENETUNREACH;
  auto* const stream = dynamic_cast<Stream*>(&socket);
  if (thread.woken == Woken::not_yet) {
    if (stream != nullptr && is_local(socket.transport())) {
      stream->credentials = credentials_of(thread);
    }
    const long result = socket.connect(*address);
    if (result == -ECONNREFUSED && lacks_file(thread, *address)) return -ENOENT;
    if (result != -EINPROGRESS || socket.nonblocking) return result;
    const Duration longest = socket.longest_write;
    thread.deadline = longest > 0 ? own_now(supervisor, thread) + longest : kNever;
  }
  if (thread.woken == Woken::by_signal) return -EINTR;
  if (!stream->is_connecting()) return -socket.take_error();
  if (thread.woken == Woken::by_time) return -EINPROGRESS;
  socket.wait(thread, supervisor.processes.scheduler.sleep(thread, thread.deadline));
  return Reply::waits();
}

Reply accept(Supervisor& supervisor, Thread& thread, Stream& listener) {
  const std::uint64_t flags = thread.tracee.call() == SYS_accept4 ? thread.tracee.argument(3) : 0;
  if ((static_cast<int>(flags) & ~(SOCK_CLOEXEC | SOCK_NONBLOCK)) != 0) return -EINVAL;
  std::shared_ptr<Stream> accepted;
  const long result = listener.accept(accepted);
  if (result != 0) return or_wait(supervisor, thread, listener, result, listener.longest_read);
  const std::uint64_t address = thread.tracee.argument(1);
  const std::uint64_t length = thread.tracee.argument(2);
  const std::uint64_t command = (flags & SOCK_CLOEXEC) != 0 ? F_DUPFD_CLOEXEC : F_DUPFD;
  const long made = thread.tracee.carry_out(SYS_fcntl, {thread.tracee.argument(0), command});
  if (made < 0) return made;
  accepted->nonblocking = (flags & SOCK_NONBLOCK) != 0;
  put_address(thread, *accepted, accepted->peer(), address, length);
  thread.process->open(static_cast<int>(made), accepted);
  return made;
}

Reply shutdown(Supervisor& /*supervisor*/, Thread& thread, Socket& socket) {
  const auto how = static_cast<int>(thread.tracee.argument(1));
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  return socket.shutdown(how);
}

Reply local_name(Supervisor& /*supervisor*/, Thread& thread, Socket& socket) {
  put_address(thread, socket, socket.local(), thread.tracee.argument(1), thread.tracee.argument(2));
  return 0;
}

Reply peer_name(Supervisor& /*supervisor*/, Thread& thread, Socket& socket) {
  if (!socket.has_peer()) return -ENOTCONN;
  put_address(thread, socket, socket.peer(), thread.tracee.argument(1), thread.tracee.argument(2));
  return 0;
}

// The run's list of refusals gets the options that Linux may have.
long refuse_option(Supervisor& supervisor, const Thread& thread, long error) {
  supervisor.refuse(thread, fmt::format("socket option {} of level {}",
                                        static_cast<int>(thread.tracee.argument(2)),
                                        static_cast<int>(thread.tracee.argument(1))));
  return error;
}

Reply set_option(Supervisor& supervisor, Thread& thread, Socket& socket) {
  constexpr int kMaxLength = 256;
  const Tracee& tracee = thread.tracee;
  const auto level = static_cast<int>(tracee.argument(1));
  const auto name = static_cast<int>(tracee.argument(2));
  const auto length = static_cast<int>(tracee.argument(4));
  if (length < 0) return -EINVAL;
  std::string value(static_cast<std::size_t>(std::min(length, kMaxLength)), '\0');
  if (!tracee.read(tracee.argument(3), value.data(), value.size())) return -EFAULT;
  const long result = socket.set_option(level, name, value);
  return SocketOptions::is_known(level, name) ? result : refuse_option(supervisor, thread, result);
}

int domain_of(const Socket& socket) {
  if (socket.transport() == Transport::netlink) return AF_NETLINK;
  if (is_local(socket.transport())) return AF_UNIX;
  return socket.speaks_ipv6 ? AF_INET6 : AF_INET;
}

int protocol_of(const Socket& socket) {
  if (is_local(socket.transport()) || socket.transport() == Transport::netlink) return 0;
  return socket.transport() == Transport::udp ? IPPROTO_UDP : IPPROTO_TCP;
}

int type_of(const Socket& socket) {
  switch (socket.transport()) {
    case Transport::udp:
    case Transport::local_datagrams: return SOCK_DGRAM;
    case Transport::local_packets: return SOCK_SEQPACKET;
    case Transport::netlink: return SOCK_RAW;
    default: return SOCK_STREAM;
  }
}

// Returns an option that programs can only read, such as the type of the socket.
std::optional<int> state_of(Socket& socket, int name) {
  const auto* const stream = dynamic_cast<const Stream*>(&socket);
  switch (name) {
    case SO_ERROR: return socket.take_error();
    case SO_TYPE: return type_of(socket);
    case SO_DOMAIN: return domain_of(socket);
    case SO_PROTOCOL: return protocol_of(socket);
    case SO_ACCEPTCONN: return stream != nullptr && stream->is_open() ? 1 : 0;
    case SO_SNDLOWAT: return 1;
    case SO_MARK: return 0;
    default: return {};
  }
}

// Returns the bytes of any option that the socket has, or nullopt.
std::optional<std::string> value_of_option(const Exchange& exchange, Socket& socket, int level,
                                           int name) {
  const auto bytes = [](const auto& value) {
    return std::string(reinterpret_cast<const char*>(&value), sizeof value);
  };
  if (SocketOptions::is_known(level, name)) return socket.options.get(level, name);
  const auto* const stream = dynamic_cast<const Stream*>(&socket);
  if (level == IPPROTO_TCP && name == TCP_INFO) return stream->info();
  if (level == IPPROTO_IP && name == IP_OPTIONS) return "";
  if (level == IPPROTO_IP && name == IP_MTU && socket.has_peer()) {
    return bytes(exchange.host_of(socket.peer(), socket.host()) == socket.host() ? 65535 : 1500);
  }
  if (level != SOL_SOCKET) return std::nullopt;
  if (name == SO_BINDTODEVICE) return "";
  if (name == SO_PEERCRED) {
    return bytes(stream != nullptr ? stream->peer_credentials : Received().sender);
  }
  const std::optional<int> state = state_of(socket, name);
  return state ? std::optional(bytes(*state)) : std::nullopt;
}

Reply get_option(Supervisor& supervisor, Thread& thread, Socket& socket) {
  const Tracee& tracee = thread.tracee;
  const auto level = static_cast<int>(tracee.argument(1));
  if (const long error = socket.check_level(level, false); error != 0) return error;
  const auto room = tracee.value<int>(tracee.argument(4));
  if (room < 0) return -EINVAL;
  const auto found = value_of_option(supervisor.network.exchange, socket, level,
                                     static_cast<int>(tracee.argument(2)));
  if (!found) return refuse_option(supervisor, thread, -ENOPROTOOPT);
  const std::string value = found->substr(0, static_cast<std::size_t>(room));
  const bool is_written = tracee.write(tracee.argument(3), value.data(), value.size()) &&
                          tracee.put(tracee.argument(4), static_cast<socklen_t>(value.size()));
  return is_written ? 0L : -EFAULT;
}

}  // namespace

std::span<const Call> socket_calls() {
  static constexpr Call kCalls[] = {
      {SYS_socket, make},
      {SYS_socketpair, make_pair},
      {SYS_bind, on_socket<bind>},
      {SYS_listen, on_stream<listen>},
      {SYS_connect, on_socket<connect>},
      {SYS_accept, on_stream<accept>},
      {SYS_accept4, on_stream<accept>},
      {SYS_shutdown, on_socket<shutdown>},
      {SYS_getsockname, on_socket<local_name>},
      {SYS_getpeername, on_socket<peer_name>},
      {SYS_setsockopt, on_socket<set_option>},
      {SYS_getsockopt, on_socket<get_option>},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
