#include "harness/messages/wire/http1_reader.hpp"

#include <charconv>

#include "harness/core/tools/lower_ascii.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxHttpLineBytes = 64 << 10;

std::optional<std::uint64_t> leading_http_number(std::string_view text, int base) {
  std::uint64_t number = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return result.ec == std::errc() ? std::optional(number) : std::nullopt;
}

}  // namespace

bool Http1Reader::take_start_line(Side side, std::string_view line, Head& head) {
  head = {};
  const std::size_t space = line.find(' ');
  if (space == std::string_view::npos) return false;
  const std::string_view rest = line.substr(space + 1);
  if (side == Side::acceptor) {
    head.status = leading_http_number(rest, 10).value_or(0);
    return line.starts_with("HTTP/1.") && head.status >= 100;
  }
  const std::size_t version = rest.rfind(' ');
  head.request = {std::string(line.substr(0, space)), std::string(rest.substr(0, version))};
  return rest.substr(version + 1).starts_with("HTTP/1.");
}

bool Http1Reader::take_header(std::string_view line, Head& head) {
  const std::size_t colon = line.find(':');
  if (colon == std::string_view::npos) return line[0] == ' ' || line[0] == '\t';
  if (std::string_view("cCtT").find(line[0]) == std::string_view::npos) return true;
  const std::string name = lower_ascii(line.substr(0, colon));
  const std::string value =
      lower_ascii(line.substr(std::min(line.find_first_not_of(" \t", colon + 1), line.size())));
  if (name == "content-type") head.body.content_type = value;
  if (name == "content-encoding") head.body.content_encoding = value;
  if (name == "transfer-encoding") head.is_chunked = value.find("chunked") != std::string::npos;
  if (name != "content-length") return true;
  head.length = leading_http_number(value, 10);
  return head.length.has_value();
}

void Http1Reader::end_body(Direction& direction, WireMessages& out) {
  direction.body->finish(out);
  direction.body.reset();
  direction.state = State::start;
}

void Http1Reader::begin_body(Side side, WireMessages& out) {
  Direction& direction = directions_[index_of(side)];
  Head& head = direction.head;
  const bool is_reply = side == Side::acceptor;
  direction.state = State::start;
  if (!is_reply) {
    head.request.channel = ++requests_;
    unanswered_.push_back(head.request);
  } else if (head.status < 200 && head.status != 101) {
    return;  // The real reply follows "100 Continue".
  } else if (!unanswered_.empty()) {
    head.request = std::move(unanswered_.front());
    unanswered_.pop_front();
  }
  if (head.status == 101 || (head.request.method == "CONNECT" && head.status < 300)) {
    directions_[0].state = direction.state = State::tunnel;
    return;
  }
  head.body.target = std::move(head.request.target);
  head.body.channel = head.request.channel;
  head.body.is_reply = is_reply;
  head.body.is_failure = head.status >= 400;
  if (!head.is_chunked) head.body.end = head.length ? HttpBodyEnd::length : HttpBodyEnd::close;
  direction.body.emplace(std::move(head.body), schema_, envelopes_);
  // A reply without a length lasts until the connection is closed, which is not reported to us.
  direction.remaining = head.length.value_or(is_reply ? UINT64_MAX : 0);
  direction.state = head.is_chunked ? State::chunk_size : State::body;
  const bool has_no_body =
      is_reply && (head.request.method == "HEAD" || head.status == 204 || head.status == 304);
  if (has_no_body || (!head.is_chunked && direction.remaining == 0)) {
    end_body(direction, out);
  } else if (!head.is_chunked && !head.length && head.status >= 400) {
    direction.body->finish(out);
  }
}

bool Http1Reader::take_line(Side side, std::string_view line, WireMessages& out) {
  Direction& direction = directions_[index_of(side)];
  if (line.empty()) {
    // An empty line also follows each chunk, and some clients send one after a body.
    if (direction.state == State::headers) {
      begin_body(side, out);
    } else if (direction.state == State::trailers) {
      end_body(direction, out);
    }
    return true;
  }
  if (direction.state == State::start) {
    direction.state = State::headers;
    return take_start_line(side, line, direction.head);
  }
  if (direction.state == State::headers) return take_header(line, direction.head);
  if (direction.state == State::trailers) return true;
  const auto size = leading_http_number(line, 16);
  direction.remaining = size.value_or(0);
  direction.state = direction.remaining == 0 ? State::trailers : State::chunk;
  return size.has_value();
}

std::string Http1Reader::read(Side side, std::string_view& bytes, WireMessages& out) {
  Direction& direction = directions_[index_of(side)];
  while (!bytes.empty() && direction.state != State::tunnel) {
    if (direction.state == State::body || direction.state == State::chunk) {
      const std::string_view part = bytes.substr(0, direction.remaining);
      bytes.remove_prefix(part.size());
      direction.body->read(part, out);
      direction.remaining -= part.size();
      if (direction.remaining > 0) continue;
      if (direction.state == State::body) end_body(direction, out);
      if (direction.state == State::chunk) direction.state = State::chunk_size;
      continue;
    }
    const std::size_t end = bytes.find('\n');
    direction.line += bytes.substr(0, end);
    bytes.remove_prefix(end == std::string_view::npos ? bytes.size() : end + 1);
    if (direction.line.size() > kMaxHttpLineBytes) return "a line of HTTP is longer than 64 KB";
    if (end == std::string_view::npos) break;
    if (direction.line.ends_with('\r')) direction.line.pop_back();
    if (!take_line(side, direction.line, out)) return "a line is not valid HTTP";
    direction.line.clear();
    if (side == Side::opener && unanswered_.size() > kMaxOpenCalls) {
      return "too many requests of HTTP have no reply";
    }
  }
  return "";
}

bool Http1Reader::has_leftover(Side side) const {
  const Direction& direction = directions_[index_of(side)];
  if (direction.body) return direction.body->has_leftover();
  return direction.state == State::headers || !direction.line.empty();
}

std::string Http1Reader::unread(Side side) const {
  const Direction& direction = directions_[index_of(side)];
  return direction.body ? direction.body->unread() : "";
}

}  // namespace faultline::messages
