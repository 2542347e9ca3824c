#include "harness/api/node_link.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>

#include "harness/api/tls_session.hpp"
#include "harness/core/tools/deadline_watch.hpp"

namespace faultline::api {
namespace {

using boost::system::error_code;

constexpr std::size_t kMaxRecordBytes = 17'000;

NodeLink::Transfer transfer_of(std::size_t size, const error_code& error) {
  if (!error) return {size};
  return {size, error.message(), false, error == asio::error::eof};
}

// The options are set on the bare descriptor, since a socket of Asio that knows of SO_LINGER undoes
// it in its destructor. The size of the window can be agreed only before the connection is made.
void prepare_socket(int fd, int receive_buffer_bytes) {
  const linger reset{1, 0};
  const int on = 1;
  ::setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
  ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (receive_buffer_bytes > 0)
    ::setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &receive_buffer_bytes, sizeof receive_buffer_bytes);
}

}  // namespace

struct NodeLink::Parts {
  explicit Parts(const asio::any_io_executor& executor) : socket(executor) {}

  // While the result exists, the socket is closed at the deadline.
  DeadlineWatch watch() {
    return {socket.get_executor(), deadline, [this] {
              has_timed_out = true;
              error_code ignored;
              socket.close(ignored);
            }};
  }
  Transfer result(std::size_t size, const error_code& error) const {
    return has_timed_out ? Transfer{size, "no answer in time", true} : transfer_of(size, error);
  }

  asio::ip::tcp::socket socket;
  Deadline deadline;
  bool has_timed_out = false;
  std::optional<TlsSession> tls;
};

NodeLink::NodeLink() = default;
NodeLink::~NodeLink() = default;

Task<std::string> NodeLink::connect(LaunchingPower& launching, const Destination& destination,
                                    Duration timeout, Deadline deadline) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const std::string address = launching.address(destination.node);
  error_code error;
  const asio::ip::tcp::endpoint node(asio::ip::make_address_v4(address, error), destination.port);
  if (error) co_return error.message();
  const Result<int> fd = launching.open_socket();
  if (!fd) co_return fd.error().message;
  prepare_socket(*fd, destination.receive_buffer_bytes);
  parts_ = std::make_unique<Parts>(executor);
  parts_->socket.assign(asio::ip::tcp::v4(), *fd, error);
  if (error) {
    ::close(*fd);
    co_return error.message();
  }
  expire_at(std::chrono::steady_clock::now() + std::chrono::nanoseconds(timeout));
  auto token = asio::redirect_error(asio::use_awaitable, error);
  {
    const DeadlineWatch watch = parts_->watch();
    co_await parts_->socket.async_connect(node, token);
  }
  const Transfer made = parts_->result(0, error);
  if (!made.error.empty() || !destination.tls) co_return made.error;
  TlsSession& tls = parts_->tls.emplace(*destination.tls, address, destination.protocol);
  expire_at(deadline);
  while (!tls.shake_hands()) {
    const Transfer step = co_await exchange_records();
    if (!step.error.empty()) co_return step.error;
  }
  co_return "";
}

void NodeLink::expire_at(Deadline deadline) {
  parts_->deadline = deadline;
}

Task<NodeLink::Transfer> NodeLink::send(std::string_view bytes) {
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  const DeadlineWatch watch = parts_->watch();
  std::size_t sent = 0;
  while (!error && sent < bytes.size()) {
    const auto rest = asio::buffer(bytes.data() + sent, bytes.size() - sent);
    const std::size_t size = co_await parts_->socket.async_write_some(rest, token);
    sent += size;
  }
  co_return parts_->result(sent, error);
}

Task<NodeLink::Transfer> NodeLink::receive(std::span<char> buffer) {
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  const DeadlineWatch watch = parts_->watch();
  const auto room = asio::buffer(buffer.data(), buffer.size());
  const std::size_t size = co_await parts_->socket.async_read_some(room, token);
  co_return parts_->result(size, error);
}

// Sends what TLS has to say, and waits for more of the node's bytes.
Task<NodeLink::Transfer> NodeLink::exchange_records() {
  TlsSession& tls = *parts_->tls;
  if (tls.has_ended()) co_return transfer_of(0, asio::error::eof);
  std::string bytes = tls.take_output();
  Transfer step = co_await send(bytes);
  if (!tls.problem().empty()) step = {0, tls.problem()};
  if (!step.error.empty()) co_return step;
  bytes.resize(kMaxRecordBytes);
  step = co_await receive(bytes);
  tls.receive(std::string_view(bytes).substr(0, step.size));
  co_return step;
}

Task<NodeLink::Transfer> NodeLink::write(std::string_view bytes) {
  std::string records;
  if (parts_->tls) {
    parts_->tls->write(bytes);
    bytes = records = parts_->tls->take_output();
  }
  Transfer sent = co_await send(bytes);
  if (parts_->tls && !parts_->tls->problem().empty()) sent.error = parts_->tls->problem();
  co_return sent;
}

Task<NodeLink::Transfer> NodeLink::read_some(std::span<char> buffer) {
  Transfer step;
  if (!parts_->tls) step = co_await receive(buffer);
  while (parts_->tls && step.error.empty() && (step.size = parts_->tls->read(buffer)) == 0)
    step = co_await exchange_records();
  if (!step.error.empty()) step.size = 0;
  co_return step;
}

std::optional<std::size_t> NodeLink::receive_now(std::span<char> buffer, bool peeks) {
  const int fd = parts_->socket.native_handle();
  const ssize_t size =
      ::recv(fd, buffer.data(), buffer.size(), MSG_DONTWAIT | (peeks ? MSG_PEEK : 0));
  if (size > 0) return static_cast<std::size_t>(size);
  return size < 0 && errno == EAGAIN ? std::optional<std::size_t>(0) : std::nullopt;
}

std::optional<std::size_t> NodeLink::read_now(std::span<char> buffer, bool peeks) {
  if (!parts_->tls) return receive_now(buffer, peeks);
  TlsSession& tls = *parts_->tls;
  for (std::string records(kMaxRecordBytes, '\0');;) {
    if (const std::size_t size = tls.read(buffer, peeks); size > 0) return size;
    if (tls.has_ended() || !tls.problem().empty()) return std::nullopt;
    const std::optional<std::size_t> size = receive_now(records, false);
    if (size.value_or(0) == 0) return size;
    tls.receive(std::string_view(records).substr(0, *size));
  }
}

}  // namespace faultline::api
