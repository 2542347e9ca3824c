#include "harness/messages/wire/http_body.hpp"

#include <charconv>

#include "harness/core/tools/lower_ascii.hpp"
#include "harness/messages/wire/protobuf.hpp"

namespace faultline::messages {
namespace {

// Returns the text before the first separator, and removes both from `text`.
std::string_view take_url_part(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

// "/v1/kv/17?wait=1" becomes "/v1/kv/#".
std::string kind_of_target(std::string_view target) {
  constexpr std::string_view kDigits = "0123456789";
  constexpr auto kNowhere = std::string_view::npos;
  if (target.starts_with("http://"))
    target.remove_prefix(std::min(target.find('/', 7), target.size()));
  std::string kind;
  for (std::string_view path = take_url_part(target, '?'); !path.empty();) {
    const bool has_slash = path.find('/') != kNowhere;
    const std::string_view segment = take_url_part(path, '/');
    const bool is_version = segment.starts_with('v') && segment.size() <= 3 &&
                            segment.find_first_not_of(kDigits, 1) == kNowhere;
    kind += is_version || segment.find_first_of(kDigits) == kNowhere ? segment : "#";
    if (has_slash) kind += '/';
  }
  return kind_word(kind);
}

Json url_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::uint8_t code = 0;
    const char* digits = text.data() + i + 1;
    if (text[i] == '%' && i + 2 < text.size() &&
        std::from_chars(digits, digits + 2, code, 16).ptr == digits + 2) {
      decoded += static_cast<char>(code);
      i += 2;
    } else {
      decoded += text[i] == '+' ? ' ' : text[i];
    }
  }
  return text_or_binary(decoded);
}

Json query_fields(std::string_view target) {
  take_url_part(target, '?');
  WireMembers members;
  while (!target.empty()) {
    std::string_view value = take_url_part(target, '&');
    const std::string_view name = take_url_part(value, '=');
    const std::optional<Json> number = read_json_value(value);
    if (name.empty()) continue;
    members.emplace_back(key_text(url_decoded(name)),
                         number && number->is_number() ? *number : url_decoded(value));
  }
  return object_of(std::move(members));
}

// Many servers answer a one-way message with this body, which says no more than the status does.
bool is_mere_ok(std::string_view body) {
  return body.size() < 8 && lower_ascii(without_spaces(body)) == "ok";
}

// These are the streams of etcd's rafthttp.
std::optional<WireFormat> format_of_body(const HttpBodyHead& head) {
  if (head.is_reply && head.target.starts_with("/raft/stream/msgapp/")) {
    return WireFormat{WireEncoding::etcd_msgapp};
  }
  if (head.target.starts_with(head.is_reply ? "/raft/stream/message/" : "/raft/snapshot")) {
    return WireFormat{WireEncoding::protobuf, WireFormat::Length::big8};
  }
  return std::nullopt;
}

}  // namespace

HttpBodyReader::HttpBodyReader(HttpBodyHead head, const ProtoSchema* schema,
                               RpcEnvelopes& envelopes)
    : head_(std::move(head)),
      kind_(kind_of_target(head_.target)),
      schema_(schema),
      envelopes_(&envelopes),
      values_(schema, format_of_body(head_), true) {}

void HttpBodyReader::emit(WireMessage message, WireMessages& out) {
  // The method of JSON-RPC and the type in a schema say more than a path that all calls share.
  if (!envelopes_->open_json_rpc(head_.is_reply ? Side::acceptor : Side::opener, message)) {
    message.kind = message.is_protobuf ? kind_of_fields(message.fields) : "";
  }
  if (message.kind.empty()) message.kind = kind_;
  message.channel = head_.channel;
  message.is_reply = head_.is_reply;
  message.is_failure = message.is_failure || head_.is_failure;
  is_done_ = is_done_ || !message.problem.empty();
  out.push_back(std::move(message));
}

void HttpBodyReader::read(std::string_view bytes, WireMessages& out) {
  if (is_done_ || head_.is_failure || bytes.empty()) return;
  if (!head_.content_encoding.empty() && head_.content_encoding != "identity") {
    return emit({.problem = "it is compressed with " + kind_word(head_.content_encoding)}, out);
  }
  if (!values_.problem().empty()) unread_ += bytes;
  WireMessages values;
  values_.read(bytes, values);
  if (!values.empty()) waiting_.see_message();
  if (!values_.pending().empty()) waiting_.see_write(bytes);
  for (WireMessage& value : values) emit(std::move(value), out);
  if (values_.format() && !values_.problem().empty()) {
    emit({.problem = values_.problem()}, out);
  } else if (values_.pending().size() + unread_.size() > kMaxMessageBytes) {
    emit({.problem = "a message is larger than 16 MB"}, out);
  }
}

WireMessage HttpBodyReader::whole_body() const {
  const std::string body = std::string(values_.pending()) + unread_;
  const bool says_protobuf = head_.content_type.find("protobuf") != std::string::npos;
  if (body.empty()) return {.fields = head_.is_reply ? Json::object() : query_fields(head_.target)};
  // A protobuf with only a string in field 1 can be all text, and begins with a line feed.
  if (says_protobuf || body[0] == '\n') {
    if (auto message = read_encoded(WireEncoding::protobuf, body, schema_)) return *message;
  }
  if (body.starts_with("{\"")) return {.problem = "its JSON is invalid or nested too deeply"};
  if (is_plain_text(body)) return {};
  if (auto message = read_bare_value(body, schema_)) return std::move(*message);
  return {.problem = describe_unknown_bytes(body)};
}

bool HttpBodyReader::has_leftover() const {
  const std::string_view pending = values_.pending();
  return !is_done_ && !without_spaces(pending).empty() && !(is_mere_ok(pending) && unread_.empty());
}

std::string HttpBodyReader::unread() const {
  if (!has_leftover() || head_.end == HttpBodyEnd::length) return "";
  if (values_.format()) return values_.unread(waiting_);
  const Beginning found = values_.beginning();
  if (found == Beginning::certain) return "";
  if (head_.end == HttpBodyEnd::close) {
    return "the reply to " + kind_ + " has no Content-Length, and its body does not end by itself";
  }
  const std::string body = std::string(values_.pending()) + unread_;
  const bool may_be_one = found == Beginning::possible || is_plain_text(body) ||
                          could_begin_protobuf(body, body.size());
  const std::string why = may_be_one ? waiting_.evidence() : "a body of HTTP gives no message";
  return why.empty() ? "" : why + "; " + describe_unknown_bytes(body);
}

void HttpBodyReader::finish(WireMessages& out) {
  if (std::exchange(is_done_, true)) return;
  if (!values_.format()) {
    emit(whole_body(), out);
  } else if (!values_.pending().empty()) {
    emit({.problem = "the body ends inside a value"}, out);
  }
}

}  // namespace faultline::messages
