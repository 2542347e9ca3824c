#include "harness/messages/wire/http1_reader.hpp"

#include <boost/beast/http/basic_parser.hpp>

#include "harness/core/tools/lower_ascii.hpp"

namespace faultline::messages {
namespace {

namespace http = boost::beast::http;

constexpr std::size_t kMaxHttpHeadBytes = 256 << 10;

// Moves the next line to `lines`, and returns whether it is complete. Beast wants CR LF, but Go's
// net/rpc and many small servers send only LF.
bool take_http_line(std::string_view& bytes, std::string& lines) {
  const std::size_t end = bytes.find('\n');
  lines += bytes.substr(0, end);
  bytes.remove_prefix(end == std::string_view::npos ? bytes.size() : end + 1);
  if (end == std::string_view::npos) return false;
  if (lines.ends_with('\r')) lines.pop_back();
  // Beast also wants the blank before the reason, which "HTTP/1.1 200" lacks.
  if (lines.size() == 12 && lines.starts_with("HTTP/1.")) lines += ' ';
  lines += "\r\n";
  return true;
}

}  // namespace

// It parses one request or reply, and keeps what we need of its head.
template <bool kIsRequest>
class Http1Reader::Parser final : public http::basic_parser<kIsRequest> {
 public:
  explicit Parser(bool has_no_body) {
    this->skip(has_no_body);
    this->header_limit(2 * kMaxHttpHeadBytes);
    this->body_limit(boost::none);
  }

  bool is_in_data() const { return this->is_header_done() && (!this->chunked() || in_chunk_ > 0); }

  // Removes what it has used from `bytes`. Returns why they are invalid, or an empty text.
  std::string take(std::string_view& bytes) {
    Code code;
    bytes.remove_prefix(this->put(boost::asio::const_buffer(bytes.data(), bytes.size()), code));
    return !code || code == http::error::need_more ? "" : "it is not valid HTTP: " + code.message();
  }

  Head head;

 private:
  using Code = boost::beast::error_code;
  using Text = boost::beast::string_view;

  void on_request_impl(http::verb /*verb*/, Text method, Text target, int /*version*/,
                       Code& /*code*/) override {
    head.request = {std::string(method), std::string(target)};
  }
  void on_response_impl(int status, Text /*reason*/, int /*version*/, Code& /*code*/) override {
    head.status = status;
  }
  void on_field_impl(http::field field, Text /*name*/, Text value, Code& /*code*/) override {
    if (field == http::field::content_type) head.body.content_type = lower_ascii(value);
    if (field == http::field::content_encoding) head.body.content_encoding = lower_ascii(value);
  }
  void on_header_impl(Code& /*code*/) override {
    head.body.end = this->chunked()    ? HttpBodyEnd::mark
                    : this->need_eof() ? HttpBodyEnd::close
                                       : HttpBodyEnd::length;
  }
  void on_body_init_impl(const boost::optional<std::uint64_t>& /*size*/, Code& /*code*/) override {}
  std::size_t on_body_impl(Text data, Code& /*code*/) override { return data.size(); }
  void on_chunk_header_impl(std::uint64_t size, Text /*extensions*/, Code& /*code*/) override {
    in_chunk_ = size;
  }
  std::size_t on_chunk_body_impl(std::uint64_t /*left*/, Text data, Code& /*code*/) override {
    in_chunk_ -= data.size();
    return data.size();
  }
  void on_finish_impl(Code& /*code*/) override {}

  std::uint64_t in_chunk_ = 0;  // The current chunk has this many more bytes.
};

struct Http1Reader::Parsers {
  std::optional<Parser<true>> request;
  std::optional<Parser<false>> reply;
};

Http1Reader::Http1Reader(const ProtoSchema* schema, RpcEnvelopes& envelopes)
    : schema_(schema), envelopes_(envelopes), parsers_(std::make_unique<Parsers>()) {}

Http1Reader::~Http1Reader() = default;

void Http1Reader::begin_body(Side side, Head head, WireMessages& out) {
  Direction& direction = directions_[index_of(side)];
  const bool is_reply = side == Side::acceptor;
  if (!is_reply) {
    head.request.channel = ++requests_;
    unanswered_.push_back(head.request);
  } else if (head.status / 100 == 1 && head.status != 101) {
    return;  // The real reply follows "100 Continue".
  } else if (!unanswered_.empty()) {
    head.request = std::move(unanswered_.front());
    unanswered_.pop_front();
  }
  if (head.status == 101 || (head.request.method == "CONNECT" && head.status < 300)) {
    directions_[0].is_tunnel = direction.is_tunnel = true;
    return;
  }
  head.body.target = std::move(head.request.target);
  head.body.channel = head.request.channel;
  head.body.is_reply = is_reply;
  head.body.is_failure = head.status >= 400;
  // The end of the connection is not reported to us, so a failure must not wait for it.
  const bool ends_now = head.body.is_failure && head.body.end == HttpBodyEnd::close;
  direction.body.emplace(std::move(head.body), schema_, envelopes_);
  if (ends_now) direction.body->finish(out);
}

template <bool kIsRequest>
std::string Http1Reader::read_with(std::optional<Parser<kIsRequest>>& parser,
                                   std::string_view& bytes, WireMessages& out) {
  constexpr Side kSide = kIsRequest ? Side::opener : Side::acceptor;
  Direction& direction = directions_[index_of(kSide)];
  if (!parser) {
    // Some clients send an empty line after a body.
    bytes.remove_prefix(std::min(bytes.find_first_not_of("\r\n"), bytes.size()));
    if (bytes.empty()) return "";
    if (bytes[0] < 'A' || bytes[0] > 'Z') return "it is not valid HTTP: a body has a wrong length";
    parser.emplace(!kIsRequest && !unanswered_.empty() && unanswered_.front().method == "HEAD");
    direction.is_in_head = true;
  }
  std::string problem;
  if (parser->is_in_data()) {
    const std::string_view before = bytes;
    problem = parser->take(bytes);
    direction.body->read(before.substr(0, before.size() - bytes.size()), out);
  } else {
    const bool is_whole = take_http_line(bytes, direction.lines);
    if (direction.lines.size() > kMaxHttpHeadBytes) return "a head of HTTP is longer than 256 KB";
    std::string_view lines = direction.lines;
    // The fields of the head are parsed together, once the empty line has come.
    const bool is_field =
        direction.is_in_head && parser->got_some() && lines != "\r\n" && !lines.ends_with("\n\r\n");
    if (!is_whole || is_field) return "";
    problem = parser->take(lines);
    direction.lines.erase(0, direction.lines.size() - lines.size());
  }
  if (!problem.empty()) return problem;
  if (parser->is_header_done() && std::exchange(direction.is_in_head, false)) {
    begin_body(kSide, std::move(parser->head), out);
  }
  if (!parser->is_done()) return "";
  if (direction.body) direction.body->finish(out);
  direction.body.reset();
  parser.reset();
  return "";
}

std::string Http1Reader::read(Side side, std::string_view& bytes, WireMessages& out) {
  while (!bytes.empty() && !is_tunnel(side)) {
    std::string problem = side == Side::opener ? read_with(parsers_->request, bytes, out)
                                               : read_with(parsers_->reply, bytes, out);
    if (!problem.empty()) return problem;
    if (side == Side::opener && unanswered_.size() > kMaxOpenCalls) {
      return "too many requests of HTTP have no reply";
    }
  }
  return "";
}

bool Http1Reader::has_leftover(Side side) const {
  const Direction& direction = directions_[index_of(side)];
  return direction.body ? direction.body->has_leftover() : direction.is_in_head;
}

std::string Http1Reader::unread(Side side) const {
  const Direction& direction = directions_[index_of(side)];
  return direction.body ? direction.body->unread() : "";
}

}  // namespace faultline::messages
