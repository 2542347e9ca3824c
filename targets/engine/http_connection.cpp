#include "targets/engine/http_connection.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>
#include <cassert>
#include <chrono>
#include <optional>
#include <utility>

#include "harness/api/inflated.hpp"

namespace faultline {
namespace {

namespace beast = boost::beast;
namespace http = boost::beast::http;
using boost::system::error_code;
using std::chrono::nanoseconds;
using std::chrono::steady_clock;

constexpr std::uint64_t kBodyLimitBytes = 16 << 20;
constexpr std::uint32_t kHeaderLimitBytes = 1 << 20;

// Closing resets. Set on the bare descriptor: a socket of Asio that knows of it undoes it in its
// destructor.
void prepare(int fd) {
  const linger reset{1, 0};
  const int on = 1;
  ::setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
  ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

http::request<http::string_body> message_of(HttpRequest&& request, const std::string& address,
                                            std::uint16_t port) {
  http::request<http::string_body> message;
  message.version(11);
  if (request.method.empty()) request.method = request.body.empty() ? "GET" : "POST";
  message.method_string(request.method);
  message.target(request.path);
  message.set(http::field::host, port == 80 ? address : address + ":" + std::to_string(port));
  if (!request.body.empty()) message.set(http::field::content_type, "application/json");
  for (const auto& [name, value] : request.headers) message.set(name, value);
  message.body() = std::move(request.body);
  message.prepare_payload();
  return message;
}

HttpAnswer unanswered(HttpAnswer::Kind kind, std::string reason) {
  HttpAnswer answer;
  answer.kind = kind;
  answer.reason = std::move(reason);
  return answer;
}

std::string reason_of(const error_code& error) {
  return error == beast::error::timeout ? "no answer in time" : error.message();
}

HttpAnswer after_sending(const error_code& error) {
  const bool timed_out = error == beast::error::timeout;
  return unanswered(timed_out ? HttpAnswer::Kind::timed_out : HttpAnswer::Kind::lost,
                    reason_of(error));
}

// An interim answer comes before the final one (RFC 9110, 15.2).
bool is_interim(unsigned status) {
  return status / 100 == 1 && status != 101;
}

// Without an Accept-Encoding in the request, a server may choose any (RFC 9110, 12.5.3).
HttpAnswer answer_of(http::response<http::string_body> response) {
  if (response.result_int() < 200) return unanswered(HttpAnswer::Kind::lost, "another protocol");
  HttpAnswer answer;
  answer.kind = HttpAnswer::Kind::answered;
  answer.status = static_cast<int>(response.result_int());
  answer.location = response[http::field::location];
  answer.body = std::move(response.body());
  const auto coding = response[http::field::content_encoding];
  if (beast::iequals(coding, "gzip") || beast::iequals(coding, "x-gzip") ||
      beast::iequals(coding, "deflate")) {
    if (auto text = api::inflated(answer.body, kBodyLimitBytes)) answer.body = std::move(*text);
  }
  return answer;
}

}  // namespace

struct HttpConnection::Link {
  explicit Link(asio::ip::tcp::socket socket) : stream(std::move(socket)) {}

  // Between two requests nothing is to be read: neither an end nor a byte that nobody asked for.
  bool is_quiet() {
    char byte = 0;
    const int fd = stream.socket().native_handle();
    const ssize_t got = ::recv(fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT);
    return got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
  }

  beast::tcp_stream stream;
  beast::flat_buffer buffer;
};

HttpConnection::HttpConnection(LaunchingPower& launching, NodeId node, std::uint16_t port)
    : launching_(launching), node_(node), port_(port) {}

HttpConnection::~HttpConnection() = default;

Task<std::string> HttpConnection::connect(Duration timeout) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const Result<int> fd = launching_.open_socket();
  if (!fd) co_return fd.error().message;
  prepare(*fd);
  if (receive_buffer_bytes_ > 0) {
    // Before it connects, since only then can the size of the window be agreed.
    ::setsockopt(*fd, SOL_SOCKET, SO_RCVBUF, &receive_buffer_bytes_, sizeof receive_buffer_bytes_);
  }
  asio::ip::tcp::socket socket(executor);
  error_code error;
  socket.assign(asio::ip::tcp::v4(), *fd, error);
  if (error) {
    ::close(*fd);
    co_return error.message();
  }
  link_ = std::make_unique<Link>(std::move(socket));
  const auto address = asio::ip::make_address_v4(launching_.address(node_), error);
  assert(!error && "an environment gives IPv4 addresses");
  const asio::ip::tcp::endpoint endpoint(address, port_);
  link_->stream.expires_after(nanoseconds(timeout));
  auto token = asio::redirect_error(asio::use_awaitable, error);
  co_await link_->stream.async_connect(endpoint, token);
  if (!error) co_return "";
  link_.reset();
  co_return reason_of(error);
}

Task<HttpAnswer> HttpConnection::ask(HttpRequest request, HttpTimeouts timeouts) {
  const auto deadline = steady_clock::now() + nanoseconds(timeouts.answer);
  if (link_ && !link_->is_quiet()) link_.reset();
  if (!link_) {
    std::string reason = co_await connect(std::min(timeouts.connect, timeouts.answer));
    if (!reason.empty()) co_return unanswered(HttpAnswer::Kind::refused, std::move(reason));
  }
  // From here on this frame has it: it closes unless it is put back after a whole answer.
  std::unique_ptr<Link> link = std::move(link_);
  const http::request<http::string_body> message =
      message_of(std::move(request), launching_.address(node_), port_);
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  link->stream.expires_at(deadline);
  const std::size_t sent_bytes = co_await http::async_write(link->stream, message, token);
  if (error && sent_bytes == 0) {
    co_return unanswered(HttpAnswer::Kind::refused, reason_of(error));
  }
  if (error) co_return after_sending(error);

  std::optional<http::response_parser<http::string_body>> parser;
  while (!parser || is_interim(parser->get().result_int())) {
    parser.emplace();
    parser->header_limit(kHeaderLimitBytes);
    parser->body_limit(kBodyLimitBytes);
    parser->skip(message.method() == http::verb::head);
    co_await http::async_read(link->stream, link->buffer, *parser, token);
    if (error) co_return after_sending(error);
  }
  const bool keeps_alive = parser->keep_alive();
  HttpAnswer answer = answer_of(parser->release());
  if (answer.kind != HttpAnswer::Kind::answered) co_return answer;
  // What is left over nobody asked for. It would be taken for the next answer.
  if (keeps_alive && link->buffer.size() == 0) link_ = std::move(link);
  co_return answer;
}

struct HttpStream::Reading {
  std::unique_ptr<HttpConnection::Link> link;
  http::response_parser<http::string_body> parser;
};

HttpStream::HttpStream(LaunchingPower& launching, NodeId node, std::uint16_t port,
                       int receive_buffer_bytes)
    : connection_(launching, node, port) {
  connection_.receive_buffer_bytes_ = receive_buffer_bytes;
}

HttpStream::~HttpStream() = default;

bool HttpStream::is_quiet() const {
  // The end of a chunk is read together with the head of the next one.
  constexpr std::size_t kEndOfChunk = 2;
  return reading_ && reading_->parser.get().body().empty() &&
         reading_->link->buffer.size() <= kEndOfChunk && reading_->link->is_quiet();
}

void HttpStream::close() {
  reading_.reset();
}

Task<bool> HttpStream::open(HttpRequest request, HttpTimeouts timeouts, bool goes_on) {
  reading_.reset();
  const auto deadline = steady_clock::now() + nanoseconds(timeouts.answer);
  const std::string reason =
      co_await connection_.connect(std::min(timeouts.connect, timeouts.answer));
  if (!reason.empty()) co_return false;
  auto reading = std::make_unique<Reading>();
  reading->link = std::move(connection_.link_);
  reading->parser.header_limit(kHeaderLimitBytes);
  reading->parser.body_limit(boost::none);
  http::request<http::string_body> message = message_of(
      std::move(request), connection_.launching_.address(connection_.node_), connection_.port_);
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  HttpConnection::Link& link = *reading->link;
  link.stream.expires_at(deadline);
  if (goes_on) {
    message.chunked(true);
    message.keep_alive(false);
    http::request_serializer<http::string_body> serializer(message);
    co_await http::async_write_header(link.stream, serializer, token);
    const auto chunk = http::make_chunk(asio::buffer(message.body()));
    if (!error) co_await asio::async_write(link.stream, chunk, token);
  } else {
    co_await http::async_write(link.stream, message, token);
  }
  if (error) co_return false;
  co_await http::async_read_header(link.stream, link.buffer, reading->parser, token);
  if (error || reading->parser.get().result_int() != 200) co_return false;
  reading_ = std::move(reading);
  co_return true;
}

Task<bool> HttpStream::send(std::string text, Duration timeout) {
  std::unique_ptr<Reading> reading = std::move(reading_);
  if (!reading) co_return false;
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  reading->link->stream.expires_after(nanoseconds(timeout));
  const auto chunk = http::make_chunk(asio::buffer(text));
  co_await asio::async_write(reading->link->stream, chunk, token);
  if (!error) reading_ = std::move(reading);
  co_return is_open();
}

Task<std::string> HttpStream::read(Duration timeout) {
  std::string text;
  // From here on this frame has it: it closes unless it is put back.
  std::unique_ptr<Reading> reading = std::move(reading_);
  if (!reading) co_return text;
  std::string& body = reading->parser.get().body();
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  HttpConnection::Link& link = *reading->link;
  link.stream.expires_after(nanoseconds(timeout));
  while (body.empty() && !reading->parser.is_done()) {
    co_await http::async_read_some(link.stream, link.buffer, reading->parser, token);
    if (error) co_return text;
  }
  text.swap(body);
  if (!text.empty()) reading_ = std::move(reading);
  co_return text;
}

}  // namespace faultline
