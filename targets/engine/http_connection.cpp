#include "targets/engine/http_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/read_size.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <chrono>
#include <optional>
#include <utility>

#include "harness/api/inflated.hpp"
#include "harness/core/tools/lower_ascii.hpp"

namespace faultline {
namespace {

namespace beast = boost::beast;
namespace http = boost::beast::http;
using api::NodeLink;
using ResponseParser = http::response_parser<http::string_body>;

constexpr std::uint64_t kBodyLimitBytes = 16 << 20;
constexpr std::uint32_t kHeaderLimitBytes = 1 << 20;

NodeLink::Deadline deadline_after(Duration timeout) {
  return std::chrono::steady_clock::now() + std::chrono::nanoseconds(timeout);
}

std::string chunk_of(const std::string& text) {
  return fmt::format("{:x}\r\n{}\r\n", text.size(), text);
}

// Returns the request up to its body. With `goes_on`, that follows in chunks.
std::string head_of(const HttpRequest& request, const std::string& address, std::uint16_t port,
                    bool goes_on = false) {
  const char* const usual = request.body.empty() ? "GET" : "POST";
  const std::string method = request.method.empty() ? usual : request.method;
  http::request<http::string_body> message;
  message.version(11);
  message.method_string(method);
  message.set(http::field::host, port == 80 ? address : address + ":" + std::to_string(port));
  if (!request.body.empty()) message.set(http::field::content_type, "application/json");
  for (const auto& [name, value] : request.headers) message.set(name, value);
  message.body() = request.body;
  message.prepare_payload();
  if (goes_on) {
    message.chunked(true);
    message.keep_alive(false);
  }
  std::string head = fmt::format("{} {} HTTP/1.1\r\n", method, request.path);
  for (const auto& field : message) {
    head += fmt::format("{}: {}\r\n", std::string_view(field.name_string()),
                        std::string_view(field.value()));
  }
  return head + "\r\n";
}

HttpAnswer unanswered(HttpAnswer::Kind kind, std::string reason) {
  HttpAnswer answer;
  answer.kind = kind;
  answer.reason = std::move(reason);
  return answer;
}

HttpAnswer after_sending(const NodeLink::Transfer& failed) {
  return unanswered(failed.has_timed_out ? HttpAnswer::Kind::timed_out : HttpAnswer::Kind::lost,
                    failed.error);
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
  for (const auto& field : response)
    answer.headers.emplace_back(lower_ascii(field.name_string()), field.value());
  answer.body = std::move(response.body());
  const auto coding = response[http::field::content_encoding];
  if (beast::iequals(coding, "gzip") || beast::iequals(coding, "x-gzip") ||
      beast::iequals(coding, "deflate")) {
    if (auto text = api::inflated(answer.body, kBodyLimitBytes)) answer.body = std::move(*text);
  }
  return answer;
}

}  // namespace

struct HttpConnection::Link : NodeLink {
  // Between two requests nothing is to be read: neither an end nor a byte that nobody asked for.
  bool is_quiet() {
    char byte = 0;
    return read_now({&byte, 1}, true) == 0U;
  }

  // Reads until the parser has got further.
  Task<Transfer> feed(ResponseParser& parser) {
    constexpr std::size_t kMaxReadBytes = 65'536;
    boost::system::error_code error;
    for (bool needs_more = buffer.size() == 0;; needs_more = true) {
      if (needs_more) {
        const auto room = buffer.prepare(beast::read_size(buffer, kMaxReadBytes));
        const std::span<char> bytes(static_cast<char*>(room.data()), room.size());
        const Transfer step = co_await read_some(bytes);
        buffer.commit(step.size);
        if (step.is_end && parser.got_some()) {
          error = {};
          parser.put_eof(error);
          break;
        }
        if (!step.error.empty()) co_return step;
      }
      buffer.consume(parser.put(buffer.data(), error));
      if (error != http::error::need_more) break;
    }
    Transfer done;
    if (error) done.error = error.message();
    co_return done;
  }

  beast::flat_buffer buffer;
};

HttpConnection::HttpConnection(LaunchingPower& launching, NodeId node, std::uint16_t port,
                               api::Tls tls)
    : launching_(launching), destination_{node, port, std::move(tls)} {}

HttpConnection::~HttpConnection() = default;

Task<std::string> HttpConnection::connect(HttpTimeouts timeouts, NodeLink::Deadline deadline) {
  auto link = std::make_unique<Link>();
  const Duration timeout = std::min(timeouts.connect, timeouts.answer);
  std::string reason = co_await link->connect(launching_, destination_, timeout, deadline);
  if (reason.empty()) link_ = std::move(link);
  co_return reason;
}

Task<HttpAnswer> HttpConnection::ask(HttpRequest request, HttpTimeouts timeouts) {
  const NodeLink::Deadline deadline = deadline_after(timeouts.answer);
  if (link_ && !link_->is_quiet()) link_.reset();
  if (!link_) {
    std::string reason = co_await connect(timeouts, deadline);
    if (!reason.empty()) co_return unanswered(HttpAnswer::Kind::refused, std::move(reason));
  }
  // From here on this frame has it: it closes unless it is put back after a whole answer.
  std::unique_ptr<Link> link = std::move(link_);
  const std::string message =
      head_of(request, launching_.address(destination_.node), destination_.port) + request.body;
  link->expire_at(deadline);
  NodeLink::Transfer step = co_await link->write(message);
  if (!step.error.empty() && step.size == 0)
    co_return unanswered(HttpAnswer::Kind::refused, step.error);

  std::optional<ResponseParser> parser;
  while (step.error.empty() && (!parser || is_interim(parser->get().result_int()))) {
    parser.emplace();
    parser->header_limit(kHeaderLimitBytes);
    parser->body_limit(kBodyLimitBytes);
    parser->skip(request.method == "HEAD");
    parser->eager(true);
    while (step.error.empty() && !parser->is_done()) step = co_await link->feed(*parser);
  }
  if (!step.error.empty()) co_return after_sending(step);
  const bool keeps_alive = parser->keep_alive();
  HttpAnswer answer = answer_of(parser->release());
  if (answer.kind != HttpAnswer::Kind::answered) co_return answer;
  // What is left over nobody asked for. It would be taken for the next answer.
  if (keeps_alive && link->buffer.size() == 0) link_ = std::move(link);
  co_return answer;
}

struct HttpStream::Reading {
  std::unique_ptr<HttpConnection::Link> link;
  ResponseParser parser;
};

HttpStream::HttpStream(LaunchingPower& launching, NodeId node, std::uint16_t port,
                       int receive_buffer_bytes)
    : connection_(launching, node, port) {
  connection_.destination_.receive_buffer_bytes = receive_buffer_bytes;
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
  const NodeLink::Deadline deadline = deadline_after(timeouts.answer);
  const std::string reason = co_await connection_.connect(timeouts, deadline);
  if (!reason.empty()) co_return false;
  auto reading = std::make_unique<Reading>();
  reading->link = std::move(connection_.link_);
  reading->parser.header_limit(kHeaderLimitBytes);
  reading->parser.body_limit(boost::none);
  const NodeLink::Destination& to = connection_.destination_;
  std::string bytes = head_of(request, connection_.launching_.address(to.node), to.port, goes_on);
  if (!goes_on) bytes += request.body;
  HttpConnection::Link& link = *reading->link;
  link.expire_at(deadline);
  NodeLink::Transfer step = co_await link.write(bytes);
  bytes = chunk_of(request.body);
  if (goes_on && step.error.empty()) step = co_await link.write(bytes);
  while (step.error.empty() && !reading->parser.is_header_done())
    step = co_await link.feed(reading->parser);
  if (!step.error.empty() || reading->parser.get().result_int() != 200) co_return false;
  reading_ = std::move(reading);
  co_return true;
}

Task<bool> HttpStream::send(std::string text, Duration timeout) {
  std::unique_ptr<Reading> reading = std::move(reading_);
  if (!reading) co_return false;
  reading->link->expire_at(deadline_after(timeout));
  const std::string chunk = chunk_of(text);
  const NodeLink::Transfer step = co_await reading->link->write(chunk);
  if (step.error.empty()) reading_ = std::move(reading);
  co_return is_open();
}

Task<std::string> HttpStream::read(Duration timeout) {
  std::string text;
  // From here on this frame has it: it closes unless it is put back.
  std::unique_ptr<Reading> reading = std::move(reading_);
  if (!reading) co_return text;
  std::string& body = reading->parser.get().body();
  reading->link->expire_at(deadline_after(timeout));
  while (body.empty() && !reading->parser.is_done()) {
    const NodeLink::Transfer step = co_await reading->link->feed(reading->parser);
    if (!step.error.empty()) co_return text;
  }
  text.swap(body);
  if (!text.empty()) reading_ = std::move(reading);
  co_return text;
}

}  // namespace faultline
