#include "harness/debug/listener.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::debug {
namespace {

template <class Address>
sockaddr* generic(Address& address) {
  return reinterpret_cast<sockaddr*>(&address);
}

// Returns an end of the connection as /proc/net/tcp has it.
std::string end_in_proc(const FileDescriptor& connection, decltype(::getsockname) ask) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  ask(connection.get(), generic(address), &size);
  return fmt::format("{:08X}:{:04X}", address.sin_addr.s_addr, ntohs(address.sin_port));
}

// A line has the number, the two ends, the state, the queues, the timer, the retries and the owner.
bool is_from_same_user(const FileDescriptor& connection) {
  const std::string ours = end_in_proc(connection, ::getsockname);
  const std::string theirs = end_in_proc(connection, ::getpeername);
  std::ifstream sockets("/proc/net/tcp");
  for (std::string line; std::getline(sockets, line);) {
    std::istringstream words(line);
    std::array<std::string, 8> fields;
    for (std::string& field : fields) words >> field;
    // A socket that is closed already shows root as its owner.
    if (fields[1] == theirs && fields[2] == ours)
      return fields[3] == "01" && fields[7] == std::to_string(::geteuid());
  }
  return false;
}

}  // namespace

Listener Listener::at_path(const std::string& path) {
  sockaddr_un address{AF_UNIX, {}};
  if (path.size() >= sizeof address.sun_path) {
    throw UsageError(fmt::format("{}: the path of a socket can have at most {} bytes",
                                 printable(path), sizeof address.sun_path - 1));
  }
  path.copy(address.sun_path, path.size());
  const FileDescriptor trial(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  std::error_code ignored;
  if (std::filesystem::is_socket(path, ignored) &&
      ::connect(trial.get(), generic(address), sizeof address) != 0 && errno == ECONNREFUSED) {
    ::unlink(path.c_str());
  }
  FileDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  // The file gets the mode of the socket.
  if (::fchmod(socket.get(), 0600) != 0 ||
      ::bind(socket.get(), generic(address), sizeof address) != 0 ||
      ::listen(socket.get(), 1) != 0) {
    throw UsageError(errno == EADDRINUSE ? printable(path) + ": it exists already"
                                         : local::system_failure(printable(path)).message);
  }
  return {std::move(socket), path, true};
}

Listener Listener::on_loopback() {
  sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  socklen_t size = sizeof address;
  FileDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::bind(socket.get(), generic(address), size) != 0 || ::listen(socket.get(), 1) != 0 ||
      ::getsockname(socket.get(), generic(address), &size) != 0) {
    throw SystemError(local::system_failure("a port on loopback").message);
  }
  return {std::move(socket), fmt::format("127.0.0.1:{}", ntohs(address.sin_port)), false};
}

Listener::~Listener() {
  if (has_path_) ::unlink(address_.c_str());
}

FileDescriptor Listener::accept(int until) {
  for (;;) {
    std::array<pollfd, 2> sources{{{socket_.get(), POLLIN, 0}, {until, POLLIN, 0}}};
    if (::poll(sources.data(), sources.size(), -1) < 0 || sources[1].revents != 0) return {};
    FileDescriptor connection(::accept4(socket_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (has_path_) return connection;
    if (!is_from_same_user(connection)) continue;
    const int on = 1;
    ::setsockopt(connection.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    socket_.close();
    return connection;
  }
}

}  // namespace faultline::debug
