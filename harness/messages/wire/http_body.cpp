#include "harness/messages/wire/http_body.hpp"

#include "harness/core/tools/lower_ascii.hpp"
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/url_fields.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxFailureBytes = 4096;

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

// The fields of the body win over those of the query.
void add_query(std::string_view target, Json& fields) {
  const std::size_t mark = target.find('?');
  if (mark == std::string_view::npos || !fields.is_object()) return;
  constexpr std::size_t kMaxAdded = 64;  // Adding a field takes linear time.
  Json query = form_fields(target.substr(mark + 1));
  if (fields.empty()) return fields.swap(query);
  std::size_t added = 0;
  for (auto& [name, value] : query.get_ref<Json::object_t&>()) {
    if (added++ < kMaxAdded) fields.emplace(name, std::move(value));
  }
}

// The kind has a "#" for each of these parts of the path, which may name a group.
void add_numbered_parts(std::string_view target, Json& fields) {
  if (kind_of_target(target).find('#') == std::string::npos) return;
  std::string parts;
  for (std::string_view rest = target.substr(0, target.find('?')); !rest.empty();) {
    const std::string_view part = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(rest.size(), part.size() + 1));
    if (part.find_first_of("0123456789") != std::string_view::npos)
      parts.append(parts.empty() ? "" : "/").append(part);
  }
  if (fields.is_object() && fields.size() > 1) fields["#"] = kind_word(parts);
}

// Text that has no fields becomes a single value, so that it does not pass for an empty message.
WireMessage text_message(std::string_view text) {
  text = without_spaces(text);
  if (text.empty() || is_mere_ok(text)) return {};
  if (text.starts_with("<?xml") || text.starts_with("<method")) return {.problem = "it is XML"};
  if (auto scalar = read_json_value(text); scalar && !scalar->is_null()) {
    return {.fields = std::move(*scalar)};
  }
  if (looks_like_form(text)) return {.fields = form_fields(text)};
  if (auto message = read_worded_json_value(text)) return std::move(*message);
  return {.fields = text == "null" ? Json::object() : Json(std::string(text))};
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
  const Side side = head_.is_reply ? Side::acceptor : Side::opener;
  WireMessages batch = envelopes_->open_json_rpc_batch(side, message);
  for (WireMessage& item : batch) {
    // Replies to the calls of a batch may come in any order, so each needs a channel of its own.
    const std::uint64_t own = item.channel * 0x9e3779b97f4a7c15 | std::uint64_t{1} << 63;
    item.channel = item.channel == 0 ? head_.channel : own ^ head_.channel;
    append(std::move(item), out);
  }
  if (!batch.empty()) return;
  // The method of JSON-RPC and the name of a type say more than a path that all calls share, but a
  // type byte says less.
  if (values_.format() && values_.format()->type_byte != WireFormat::TypeByte::none) {
    message.kind.clear();
  }
  if (!envelopes_->open_json_rpc(side, message) && message.is_protobuf) {
    message.kind = kind_of_fields(message.fields);
  }
  if (!head_.is_reply && !message.is_protobuf && message.problem.empty()) {
    add_query(head_.target, message.fields);
    add_numbered_parts(head_.target, message.fields);
  }
  message.channel = head_.channel;
  is_done_ = is_done_ || !message.problem.empty();
  append(std::move(message), out);
}

void HttpBodyReader::append(WireMessage message, WireMessages& out) const {
  if (message.kind.empty()) message.kind = kind_;
  message.is_reply = head_.is_reply;
  message.is_failure = message.is_failure || head_.is_failure;
  out.push_back(std::move(message));
}

void HttpBodyReader::read(std::string_view bytes, WireMessages& out) {
  if (is_done_ || bytes.empty()) return;
  if (head_.is_failure) {
    if (unread_.size() <= kMaxFailureBytes) unread_ += bytes.substr(0, kMaxFailureBytes);
    return;
  }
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
  if (body.empty()) return {};
  if (head_.is_failure) {
    // A refusal may have the status 409 and a term. Other pages of errors are of no use.
    std::optional<Json> fields = read_json_value(body);
    return {.fields = fields && fields->is_object() ? std::move(*fields) : Json::object()};
  }
  // A protobuf with only a string in field 1 can be all text, and begins with a line feed.
  if (says_protobuf || body[0] == '\n') {
    if (auto message = read_encoded(WireEncoding::protobuf, body, schema_)) return *message;
  }
  if (body.starts_with("{\"")) return {.problem = "its JSON is invalid or nested too deeply"};
  if (is_plain_text(body)) return text_message(body);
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
