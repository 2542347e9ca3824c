#include "harness/api/grpc/grpc_transport.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <chrono>

#include "harness/api/grpc/grpc_session.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

using boost::system::error_code;

Reply grpc_failure(Reply::Kind kind, std::string_view status, std::string_view why) {
  return {kind, std::string(status), printable(why)};
}

Reply grpc_error(const GrpcSession::Answer& answer) {
  constexpr std::array<std::string_view, 8> kRefusals{
      "INVALID_ARGUMENT",    "NOT_FOUND",    "ALREADY_EXISTS", "PERMISSION_DENIED",
      "FAILED_PRECONDITION", "OUT_OF_RANGE", "UNIMPLEMENTED",  "UNAUTHENTICATED"};
  std::string_view name = "UNKNOWN";
  for (std::size_t code = 1; code < kGrpcStatuses.size(); ++code) {
    if (answer.status == std::to_string(code)) name = kGrpcStatuses[code];
  }
  const bool is_refusal = std::ranges::count(kRefusals, name) > 0;
  return grpc_failure(is_refusal ? Reply::Kind::refused : Reply::Kind::unknown, name, answer.error);
}

Reply grpc_reply(const GrpcSession::Answer& answer, const ProtoFiles& files,
                 const std::string& path, BytesAs bytes_as) {
  if (answer.status != "0") return grpc_error(answer);
  std::string why = "the answer is not one message, or is compressed with neither gzip nor deflate";
  if (const std::optional<std::string> message = answer.unpacked_message()) {
    Result<Json> body = decode_answer(files, path, *message, bytes_as);
    if (body) return {Reply::Kind::done, "OK", std::move(*body)};
    why = body.error().message;
  }
  return grpc_failure(Reply::Kind::unknown, "malformed-answer", why);
}

Reply grpc_silence(const error_code& error) {
  if (error == boost::beast::error::timeout) {
    return grpc_failure(Reply::Kind::silent, "timeout", "no answer in time");
  }
  return grpc_failure(Reply::Kind::silent, "connection-lost",
                      error ? error.message() : "the answer has no gRPC status");
}

// There is no grpc-timeout: the server's DEADLINE_EXCEEDED would hide a call that never ends.
GrpcHeaders request_headers(const std::string& authority, const std::string& path,
                            const GrpcHeaders& more) {
  GrpcHeaders all{{":method", "POST"},
                  {":scheme", "http"},
                  {":path", path},
                  {":authority", authority},
                  {"content-type", "application/grpc"},
                  {"te", "trailers"}};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

class GrpcTransport final : public Transport {
 public:
  GrpcTransport(LaunchingPower& launching, NodeId node, std::uint16_t port,
                std::shared_ptr<const ProtoFiles> files, GrpcHeaders headers)
      : connection_(launching, node, port, std::move(files), BytesAs::base64),
        headers_(std::move(headers)) {}

  Task<Reply> send(const Call& call, const Json& arguments, Duration timeout) override {
    return connection_.call(call.route.path, arguments, headers_, timeout);
  }

 private:
  GrpcConnection connection_;
  const GrpcHeaders headers_;
};

}  // namespace

struct GrpcConnection::Link {
  explicit Link(const asio::any_io_executor& executor) : stream(executor) {}

  // Reads what has come since the last call, such as a PING, a GOAWAY or the end of the connection.
  bool is_usable() {
    constexpr int kMaxReads = 16;
    for (int i = 0; i < kMaxReads; ++i) {
      const int fd = stream.socket().native_handle();
      const ssize_t size = ::recv(fd, buffer.data(), buffer.size(), MSG_DONTWAIT);
      if (size < 0) return errno == EAGAIN && session.can_call();
      if (size == 0 || !session.receive({buffer.data(), static_cast<std::size_t>(size)})) break;
    }
    return false;
  }

  // Sends and receives until the call is over, or until there is an error.
  Task<error_code> exchange() {
    error_code error;
    auto token = asio::redirect_error(asio::use_awaitable, error);
    sent_bytes = 0;
    while (!error) {
      const std::string output = session.take_output();
      if (!output.empty()) {
        const std::size_t sent = co_await asio::async_write(stream, asio::buffer(output), token);
        sent_bytes += sent;
      }
      if (error || session.answer().is_over) break;
      // A session that has found a violation of HTTP/2 ends once it has sent its GOAWAY.
      std::size_t size = 0;
      if (session.receive("")) size = co_await stream.async_read_some(asio::buffer(buffer), token);
      if (!error && !session.receive({buffer.data(), size})) {
        error = make_error_code(boost::system::errc::protocol_error);
      }
    }
    co_return error;
  }

  boost::beast::tcp_stream stream;
  GrpcSession session;
  std::array<char, 16'384> buffer{};
  std::size_t sent_bytes = 0;  // in the current call
};

GrpcConnection::GrpcConnection(LaunchingPower& launching, NodeId node, std::uint16_t port,
                               std::shared_ptr<const ProtoFiles> files, BytesAs bytes_as,
                               Duration connect_timeout)
    : launching_(launching),
      node_(node),
      port_(port),
      files_(std::move(files)),
      bytes_as_(bytes_as),
      connect_timeout_(connect_timeout) {}

GrpcConnection::~GrpcConnection() = default;

Task<std::string> GrpcConnection::connect(Duration timeout) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  auto link = std::make_unique<Link>(executor);
  error_code error;
  const asio::ip::tcp::endpoint node(asio::ip::make_address_v4(launching_.address(node_), error),
                                     port_);
  if (error) co_return error.message();
  const Result<int> fd = launching_.open_socket();
  if (!fd) co_return fd.error().message;
  // Closing resets the connection. Asio would undo that if it knew of the option.
  const linger reset{1, 0};
  const int on = 1;
  ::setsockopt(*fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
  ::setsockopt(*fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  link->stream.socket().assign(asio::ip::tcp::v4(), *fd, error);
  if (error) {
    ::close(*fd);
    co_return error.message();
  }
  link->stream.expires_after(std::chrono::nanoseconds(timeout));
  auto token = asio::redirect_error(asio::use_awaitable, error);
  co_await link->stream.async_connect(node, token);
  if (error) co_return error.message();
  link_ = std::move(link);
  co_return "";
}

Task<Reply> GrpcConnection::call(const std::string& path, const Json& request,
                                 const GrpcHeaders& headers, Duration timeout) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::nanoseconds(timeout);
  const Result<std::string> bytes = encode_request(*files_, path, request, bytes_as_);
  if (!bytes) co_return grpc_failure(Reply::Kind::refused, "bad-arguments", bytes.error().message);
  if (link_ && !link_->is_usable()) link_.reset();
  if (!link_) {
    const std::string why = co_await connect(std::min(connect_timeout_, timeout));
    if (!link_) co_return grpc_failure(Reply::Kind::unserved, "refused", why);
  }
  // The connection closes with this frame, unless it is put back after a whole answer.
  std::unique_ptr<Link> link = std::move(link_);
  const std::string authority = fmt::format("{}:{}", launching_.address(node_), port_);
  link->session.call(request_headers(authority, path, headers), *bytes);
  link->stream.expires_at(deadline);
  const error_code error = co_await link->exchange();
  const GrpcSession::Answer& answer = link->session.answer();
  // A write that has timed out is not taken as proof that nothing was sent.
  if (answer.is_unprocessed || (link->sent_bytes == 0 && error != boost::beast::error::timeout)) {
    co_return grpc_failure(Reply::Kind::unserved, "refused", "the node did not accept the call");
  }
  if (answer.status.empty()) co_return grpc_silence(error);
  if (!error) link_ = std::move(link);
  co_return grpc_reply(answer, *files_, path, bytes_as_);
}

bool is_grpc_status(std::string_view name) {
  return std::ranges::count(kGrpcStatuses, name) > 0;
}

std::unique_ptr<Transport> make_grpc_transport(LaunchingPower& launching, NodeId node,
                                               std::uint16_t port,
                                               std::shared_ptr<const ProtoFiles> files,
                                               GrpcHeaders headers) {
  return std::make_unique<GrpcTransport>(launching, node, port, std::move(files),
                                         std::move(headers));
}

}  // namespace faultline::api
