// Sockets: addresses, connections, options, and what is sent beside the bytes.
#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "tests/harness/environments/virtual/probes/probe.hpp"
#include "tests/harness/environments/virtual/probes/socket_calls.hpp"

namespace faultline::virtual_time::probes {
namespace {

PROBE(SocketCallsRefuseOtherFiles) {
  const int udp = ::socket(AF_INET, SOCK_DGRAM, 0);
  const int tcp = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(::listen(make_file("file"), 1), -ENOTSOCK);
  GIVES(::listen(udp, 1), -EOPNOTSUPP);
  GIVES(::accept(tcp, nullptr, nullptr), -EINVAL);
  GIVES(::socket(AF_INET, SOCK_STREAM, IPPROTO_UDP), -EPROTONOSUPPORT);
  std::array<int, 2> ends{tcp, tcp};
  GIVES(::socketpair(AF_UNIX, SOCK_STREAM | O_APPEND, 0, ends.data()), -EINVAL);
  READS(take(tcp), "ENOTCONN");
  READS(take(udp, 0), "");
  GIVES(::shutdown(tcp, SHUT_WR), -ENOTCONN);
  GIVES(::shutdown(make_pair(SOCK_STREAM).in, 9), -EINVAL);
  READS(peer_of(tcp), "ENOTCONN");
  GIVES(put(udp, "x"), -EDESTADDRREQ);
  GIVES(put(::socket(AF_UNIX, SOCK_STREAM, 0), "x"), -ENOTCONN);
  GIVES(put(::socket(AF_UNIX, SOCK_DGRAM, 0), "x"), -ENOTCONN);
  GIVES(::bind(tcp, Name::inet("127.0.0.1").raw(), 1000), -EINVAL);
  GIVES(bind_to(tcp, Name::inet("::1")), -EAFNOSUPPORT);
  GIVES(connect_to(tcp, Name::inet("::1")), -EAFNOSUPPORT);
  GIVES(::bind(::socket(AF_UNIX, SOCK_STREAM, 0), Name::local("").raw(), 1), -EINVAL);
}

PROBE(AConnectionIsMadeOnceOrRefused) {
  const int listener = bound_socket(SOCK_STREAM);
  const Name door = Name::of(listener);
  GIVES(bind_to(listener, Name::inet("127.0.0.1")), -EINVAL);
  GIVES(bind_to(::socket(AF_INET, SOCK_STREAM, 0), door), -EADDRINUSE);
  const int client = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(connect_to(client, door), -ECONNREFUSED);
  READS(peer_of(client), "ENOTCONN");
  GIVES(::listen(listener, 4) + ::listen(listener, 4), 0);
  GIVES(connect_to(client, door), 0);
  GIVES(connect_to(client, door), -EISCONN);
  GIVES(::listen(client, 1), -EINVAL);
  const int server = ::accept(listener, nullptr, nullptr);
  READS(peer_of(server), Name::of(client).text());
  READS(peer_of(client), door.text());
  const int hasty = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  GIVES(connect_to(hasty, door), -EINPROGRESS);
  pollfd asked{listener, POLLIN, 0};
  GIVES(::poll(&asked, 1, -1), 1);
  {
    const NoDescriptors limit;
    GIVES(::accept(listener, nullptr, nullptr), -EMFILE);
  }
}

// Some clients, such as hiredis, call connect() again to learn how the first call ended.
PROBE(ASecondConnectReportsThatTheFirstWasRefused) {
  const Name door = Name::of(bound_socket(SOCK_STREAM));
  const int client = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  GIVES(connect_to(client, door), -EINPROGRESS);
  pollfd asked{client, POLLOUT, 0};
  GIVES(::poll(&asked, 1, -1), 1);
  GIVES(connect_to(client, door), -ECONNREFUSED);
  GIVES(connect_to(client, door), -EINPROGRESS);
}

PROBE(AListenerThatIsShutDownEndsItsAccept) {
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(bind_to(listener, Name::inet("127.0.0.1")) + ::listen(listener, 1), 0);
  GIVES_AFTER(::shutdown(listener, SHUT_RDWR), ::accept(listener, nullptr, nullptr), -EINVAL);
}

PROBE(AConnectedDatagramSocketHearsOnlyItsPeer) {
  const int socket = bound_socket(SOCK_DGRAM);
  const int peer = bound_socket(SOCK_DGRAM);
  const Name to = Name::of(socket);
  GIVES(connect_to(socket, Name::of(peer)), 0);
  GIVES(send_to(bound_socket(SOCK_DGRAM), "stranger", to), 8);
  settle();
  GIVES(send_to(peer, "peer", to), 4);
  READS(take(socket), "peer");
  GIVES(put(socket, std::string(70'000, 'x')), -EMSGSIZE);
}

PROBE(AUnixSocketHasAPathAnAbstractNameOrNone) {
  const auto make = [] { return ::socket(AF_UNIX, SOCK_STREAM, 0); };
  std::array<char, 100> folder{};
  HOLDS(::getcwd(folder.data(), folder.size()) != nullptr);
  const Name path = Name::local(folder.data() + std::string("/socket"));
  const int listener = make();
  GIVES(connect_to(make(), path), -ENOENT);
  GIVES(bind_to(listener, path), 0);
  GIVES(bind_to(make(), path), -EADDRINUSE);
  GIVES(connect_to(make(), path), -ECONNREFUSED);
  GIVES(Name::of(listener).size, path.size + 1);
  GIVES(::listen(listener, 1), 0);
  const int client = make();
  GIVES(connect_to(client, Name::local("./socket")), 0);
  const int server = ::accept(listener, nullptr, nullptr);
  READS(peer_of(client), path.text());
  READS(peer_of(server), "");
  READS(peer_of(make_pair(SOCK_STREAM).in) + peer_of(make_pair(SOCK_DGRAM).in), "");
  GIVES(option_of(server, SOL_SOCKET, SO_PEERCRED), ::getpid());
  GIVES(option_of(client, SOL_SOCKET, SO_PEERCRED), ::getpid());
  const int any = make();
  GIVES(bind_to(any, Name::local("")) + ::listen(any, 1), 0);
  GIVES(Name::of(any).size, sizeof(sa_family_t) + 6);
  GIVES(bind_to(make(), Name::of(any)), -EADDRINUSE);
  GIVES(connect_to(make(), Name::of(any)), 0);
}

PROBE(OptionsAreKeptAsLinuxKeepsThem) {
  const int tcp = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(::setsockopt(tcp, SOL_SOCKET, SO_KEEPALIVE, "x", 1), -EINVAL);
  GIVES(::setsockopt(tcp, SOL_SOCKET, SO_KEEPALIVE, nowhere(), 4), -EFAULT);
  GIVES(set_option(tcp, IPPROTO_TCP, TCP_KEEPCNT, 0), -EINVAL);
  GIVES(set_option(tcp, SOL_SOCKET, SO_KEEPALIVE, 7), 0);
  GIVES(option_of(tcp, SOL_SOCKET, SO_KEEPALIVE), 1);
  GIVES(set_option(tcp, SOL_SOCKET, SO_RCVBUF, 10'000), 0);
  GIVES(option_of(tcp, SOL_SOCKET, SO_RCVBUF), 20'000);
  const auto size_of = [&](int level, int name) {
    std::array<char, 64> value{};
    socklen_t size = value.size();
    ::getsockopt(tcp, level, name, value.data(), &size);
    return size;
  };
  GIVES(size_of(SOL_SOCKET, SO_LINGER), sizeof(linger));
  GIVES(size_of(SOL_SOCKET, SO_RCVTIMEO), sizeof(timeval));
  static_assert(IP_ORIGDSTADDR == SO_RCVTIMEO);
  GIVES(size_of(IPPROTO_IP, IP_ORIGDSTADDR), sizeof(int));
  const std::array<std::array<int, 3>, 5> kinds{{{AF_INET, SOCK_STREAM, IPPROTO_TCP},
                                                 {AF_INET, SOCK_DGRAM, IPPROTO_UDP},
                                                 {AF_UNIX, SOCK_SEQPACKET, 0},
                                                 {AF_UNIX, SOCK_DGRAM, 0},
                                                 {AF_NETLINK, SOCK_RAW, NETLINK_ROUTE}}};
  for (const auto& [family, type, protocol] : kinds) {
    const int socket = ::socket(family, type, protocol);
    GIVES(option_of(socket, SOL_SOCKET, SO_DOMAIN), family);
    GIVES(option_of(socket, SOL_SOCKET, SO_TYPE), type);
    GIVES(option_of(socket, SOL_SOCKET, SO_PROTOCOL), protocol);
  }
}

PROBE(AnOptionOfAnotherLevelIsNoTimeLimit) {
  const int socket = bound_socket(SOCK_DGRAM);
  const timeval moment{0, 1000};
  GIVES(::setsockopt(socket, IPPROTO_IP, IP_ORIGDSTADDR, &moment, sizeof moment), 0);
  char byte = 0;
  GIVES_AFTER(send_to(socket, "x", Name::of(socket)), ::recv(socket, &byte, 1, 0), 1);
  GIVES(::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &moment, sizeof moment), 0);
  GIVES(::recv(socket, &byte, 1, 0), -EAGAIN);
}

PROBE(FlagsDecideWhetherATransferWaits) {
  const Ends pair = make_pair(SOCK_STREAM);
  std::array<char, 4> bytes{};
  GIVES(::recv(pair.in, bytes.data(), 4, MSG_DONTWAIT), -EAGAIN);
  put(pair.out, "ab");
  GIVES_AFTER(put(pair.out, "cd"), ::recv(pair.in, bytes.data(), 4, MSG_WAITALL), 4);
  const std::string much(1 << 16, 'x');
  while (::send(pair.out, much.data(), much.size(), MSG_DONTWAIT) > 0) continue;
  GIVES(-errno, -EAGAIN);
  const auto drain = [&] {
    std::string all(1 << 20, '\0');
    ::recv(pair.in, all.data(), all.size(), MSG_DONTWAIT);
  };
  GIVES_AFTER(drain(), put(pair.out, "x"), 1);
  const Ends datagrams = make_pair(SOCK_DGRAM);
  ::shutdown(datagrams.in, SHUT_RD);
  GIVES(::recv(datagrams.in, bytes.data(), 4, 0), 0);
}

PROBE(ANetlinkSocketIsNamedByItsProcess) {
  const int socket = ::socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  sockaddr_nl name{AF_NETLINK};
  socklen_t size = sizeof name;
  GIVES(::bind(socket, reinterpret_cast<sockaddr*>(&name), size), 0);
  GIVES(::getsockname(socket, reinterpret_cast<sockaddr*>(&name), &size), 0);
  GIVES(name.nl_pid, ::getpid());
}

PROBE(InterfacesAreAskedForByNameOrAllAtOnce) {
  const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
  ifreq about{};
  std::strcpy(about.ifr_name, "lo");
  GIVES(::ioctl(socket, SIOCGIFINDEX, &about), 0);
  GIVES(about.ifr_ifindex, 1);
  GIVES(::ioctl(socket, TCGETS, &about), -ENOTTY);
  std::strcpy(about.ifr_name, "no-such-one");
  GIVES(::ioctl(socket, SIOCGIFINDEX, &about), -ENODEV);
  ifconf list{sizeof about, {static_cast<char*>(nowhere())}};
  GIVES(::ioctl(socket, SIOCGIFCONF, &list), -EFAULT);
}

VIRTUAL_PROBE(OnlyTheHostsOfTheWorldAreReached) {
  GIVES(::socket(AF_INET, SOCK_RAW, IPPROTO_ICMP), -EAFNOSUPPORT);
  GIVES(::socket(AF_NETLINK, SOCK_RAW, NETLINK_SOCK_DIAG), -EPROTONOSUPPORT);
  const int kernels = ::socket(AF_NETLINK, SOCK_RAW, NETLINK_USERSOCK);
  GIVES(option_of(kernels, SOL_SOCKET, SO_PROTOCOL), NETLINK_USERSOCK);
  const Name nobody = Name::inet("10.99.0.77", 80);
  const int udp = ::socket(AF_INET, SOCK_DGRAM, 0);
  GIVES(connect_to(udp, nobody), -ENETUNREACH);
  GIVES(send_to(udp, "x", nobody), -ENETUNREACH);
  GIVES(bind_to(udp, nobody), -EADDRNOTAVAIL);
  const int socket = ::socket(AF_INET6, SOCK_STREAM, 0);
  GIVES(connect_to(socket, Name::inet("fd00::1", 80)), -ENETUNREACH);
  Name unknown = nobody;
  unknown.storage.ss_family = AF_APPLETALK;
  GIVES(connect_to(socket, unknown), -EAFNOSUPPORT);
  GIVES(set_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 1), 0);
  GIVES(connect_to(socket, Name::inet("::ffff:127.0.0.1", 80)), -ENETUNREACH);
}

VIRTUAL_PROBE(SocketsWithoutAnAddressGetOne) {
  const int listener = ::socket(AF_INET6, SOCK_STREAM, 0);
  GIVES(bind_to(listener, Name::inet("::", 80)) + ::listen(listener, 4), 0);
  READS(Name::of(listener).text(), ":: 80");
  const int client = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(connect_to(client, Name::inet("0.0.0.0", 80)), 0);
  READS(peer_of(client), "127.0.0.1 80");
  READS(peer_of(::accept(listener, nullptr, nullptr)), "::ffff:127.0.0.1 32768");
  const int other = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(::listen(other, 1), 0);
  READS(Name::of(other).text(), "0.0.0.0 32769");
  const int udp = ::socket(AF_INET, SOCK_DGRAM, 0);
  GIVES(connect_to(udp, Name::inet("10.99.0.1", 53)), 0);
  READS(Name::of(udp).text(), "10.99.0.200 32770");
  socklen_t size = 99;
  connect_to(::socket(AF_INET, SOCK_STREAM, 0), Name::inet("127.0.0.1", 80));
  HOLDS(::accept(listener, nullptr, &size) >= 0 && size == 99);
  GIVES(connect_to(::socket(AF_INET6, SOCK_STREAM, 0), Name::inet("::1", 80)), 0);
  Name from;
  HOLDS(::accept(listener, &from.as<sockaddr>(), &from.size) >= 0);
  HOLDS(from.text().starts_with("::1 "));
}

VIRTUAL_PROBE(TheTablesInProcShowEachSocketOnce) {
  const int listener = ::socket(AF_INET6, SOCK_STREAM, 0);
  GIVES(bind_to(listener, Name::inet("::1", 1)) + ::listen(listener, 1), 0);
  ::dup(listener);
  GIVES(bind_to(::socket(AF_INET6, SOCK_DGRAM, 0), Name::inet("::ffff:127.0.0.1", 2)), 0);
  ::socket(AF_INET, SOCK_STREAM, 0);
  CONTAINS(text_at("/proc/net/tcp6"), "0: 00000000000000000000000001000000:0001 ");
  CONTAINS(text_at("/proc/net/udp6"), "0: 0000000000000000FFFF00000100007F:0002 ");
  CONTAINS(text_at("/proc/net/udp6"), ":0000 07 ");
  GIVES(std::ranges::count(text_at("/proc/net/tcp6"), '\n'), 2);
  GIVES(std::ranges::count(text_at("/proc/net/tcp"), '\n'), 1);
  make_file("tcp", "no table");
  READS(text_at("tcp"), "no table");
}

PROBE(TcpInfoHasTheStateOfAConnection) {
  const auto info = [](int socket) {
    tcp_info about{};
    socklen_t size = sizeof about;
    GIVES(::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &about, &size), 0);
    GIVES(size, sizeof about);
    return about;
  };
  const int door = bound_socket(SOCK_STREAM);
  GIVES(info(door).tcpi_state, TCP_CLOSE);
  ::listen(door, 5);
  const int client = ::socket(AF_INET, SOCK_STREAM, 0);
  GIVES(connect_to(client, Name::of(door)), 0);
  settle();
  GIVES(info(door).tcpi_state, TCP_LISTEN);
  GIVES(info(door).tcpi_unacked, 1);
  const tcp_info about = info(client);
  GIVES(about.tcpi_state, TCP_ESTABLISHED);
  HOLDS(about.tcpi_rtt > 0 && about.tcpi_rto >= 200'000 && about.tcpi_snd_mss > 0);
  const int server = ::accept(door, nullptr, nullptr);
  ::shutdown(client, SHUT_WR);
  READS(take(server), "");
  GIVES(info(server).tcpi_state, TCP_CLOSE_WAIT);
  GIVES(option_of(make_pair(SOCK_STREAM).in, IPPROTO_TCP, TCP_INFO), -EOPNOTSUPP);
}

}  // namespace
}  // namespace faultline::virtual_time::probes
