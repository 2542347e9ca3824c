#include "harness/messages/wire/http2_reader.hpp"

#include <nghttp2/nghttp2.h>

#include "harness/messages/wire/proto_schema.hpp"
#include "harness/messages/wire/protobuf.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxHttp2HeaderBytes = 1 << 20;
constexpr std::size_t kMaxHttp2ValueBytes = 4096;

WireMessage in_grpc_call(WireMessage message, Side side, std::uint64_t id, std::string_view path) {
  message.kind = kind_word(path.substr(path.rfind('/') + 1));
  message.channel = id;
  message.is_reply = side == Side::acceptor;
  return message;
}

}  // namespace

Http2Reader::Http2Reader(const ProtoSchema* schema, RpcEnvelopes& envelopes)
    : schema_(schema), envelopes_(envelopes) {
  for (Direction& direction : directions_) {
    nghttp2_hd_inflater* inflater = nullptr;
    if (nghttp2_hd_inflate_new(&inflater) != 0) continue;
    direction.inflater.reset(inflater, nghttp2_hd_inflate_del);
    // SETTINGS_HEADER_TABLE_SIZE only limits the size that an encoder announces in its headers. We
    // allow any size, because we cannot know when the encoder has received the setting.
    nghttp2_hd_inflate_change_table_size(inflater, kMaxMessageBytes);
  }
}

std::optional<Http2Reader::Headers> Http2Reader::inflate(Direction& direction) {
  if (!direction.inflater) return std::nullopt;
  const std::string block = std::exchange(direction.header_block, {});
  Headers headers;
  for (std::size_t at = 0;;) {
    nghttp2_nv header{};
    int flags = 0;
    const auto used = nghttp2_hd_inflate_hd2(
        direction.inflater.get(), &header, &flags,
        reinterpret_cast<const std::uint8_t*>(block.data()) + at, block.size() - at, 1);
    if (used < 0) return std::nullopt;
    at += static_cast<std::size_t>(used);
    if ((flags & NGHTTP2_HD_INFLATE_FINAL) != 0) break;
    if ((flags & NGHTTP2_HD_INFLATE_EMIT) == 0) return std::nullopt;
    const std::string_view name(reinterpret_cast<const char*>(header.name), header.namelen);
    const std::string_view value(reinterpret_cast<const char*>(header.value),
                                 std::min(header.valuelen, kMaxHttp2ValueBytes));
    if (name == ":path") headers.path = value;
    if (name == ":status") headers.status = value;
    if (name == "content-type") headers.content_type = value;
    if (name == "content-encoding") headers.content_encoding = value;
    if (name == "grpc-status") headers.grpc_status = value;
  }
  nghttp2_hd_inflate_end_headers(direction.inflater.get());
  return headers;
}

void Http2Reader::take_headers(Side side, std::uint64_t id, Headers headers, WireMessages& out) {
  if (side == Side::opener && id > last_stream_) {
    last_stream_ = id;
    // The oldest streams are spared, because a streaming call may last as long as the connection.
    if (streams_.size() >= kMaxOpenCalls) streams_.erase(std::next(streams_.begin(), 64));
    streams_[id] = {headers.path, headers.content_type.starts_with("application/grpc"), {}};
  }
  const auto found = streams_.find(id);
  if (found == streams_.end() || headers.status.starts_with('1')) return;
  Stream& stream = found->second;
  Half& half = stream.halves[index_of(side)];
  const bool is_failure = headers.status >= "400";
  if (stream.is_grpc) {
    if (!is_failure && (headers.grpc_status.empty() || headers.grpc_status == "0")) return;
    out.push_back(in_grpc_call({.is_failure = true}, side, id, stream.path));
    streams_.erase(found);
  } else if (!half.body) {
    half.body.emplace(
        HttpBodyHead{stream.path, id, side == Side::acceptor, is_failure,
                     std::move(headers.content_type), std::move(headers.content_encoding)},
        schema_, envelopes_);
  }
}

WireMessage Http2Reader::grpc_payload(Side side, const Stream& stream,
                                      std::string_view bytes) const {
  const bool is_json = bytes.starts_with('{');
  std::optional<Json> fields;
  if (is_json) {
    fields = read_json_value(bytes);
  } else if (schema_ != nullptr) {
    fields = schema_->read(schema_->type_of_call(stream.path, side == Side::acceptor), bytes);
  } else {
    fields = read_protobuf(bytes);
  }
  if (!fields) return {.problem = describe_unknown_bytes(bytes)};
  return {.fields = std::move(*fields), .is_protobuf = !is_json};
}

void Http2Reader::take_data(Side side, std::uint64_t id, std::string_view bytes,
                            WireMessages& out) {
  const auto found = streams_.find(id);
  if (found == streams_.end()) return;
  Stream& stream = found->second;
  Half& half = stream.halves[index_of(side)];
  if (half.body) half.body->read(bytes, out);
  if (!stream.is_grpc) return;
  half.pending += bytes;
  std::string_view rest = half.pending;
  while (true) {
    const std::size_t skip = std::min<std::uint64_t>(half.skipped, rest.size());
    half.skipped -= skip;
    rest.remove_prefix(skip);
    WireCursor in(rest);
    const bool is_compressed = in.byte() != 0;
    const std::uint64_t size = in.big_endian(4);
    const std::string_view payload = in.take(size > kMaxMessageBytes ? 0 : size);
    if (in.is_short()) break;
    rest = in.rest();
    half.skipped = size - payload.size();
    WireMessage message = half.skipped > 0 ? WireMessage{.problem = "it is larger than 16 MB"}
                          : is_compressed  ? WireMessage{.problem = "it is compressed"}
                                           : grpc_payload(side, stream, payload);
    out.push_back(in_grpc_call(std::move(message), side, id, stream.path));
  }
  half.pending.erase(0, half.pending.size() - rest.size());
}

void Http2Reader::end_half(Side side, std::uint64_t id, WireMessages& out) {
  const auto found = streams_.find(id);
  if (found == streams_.end()) return;
  auto& halves = found->second.halves;
  Half& half = halves[index_of(side)];
  if (half.body) half.body->finish(out);
  if (!std::exchange(half.pending, {}).empty()) {
    out.push_back(
        in_grpc_call({.problem = "the call ends inside a message"}, side, id, found->second.path));
  }
  half.is_ended = true;
  if (halves[0].is_ended && halves[1].is_ended) streams_.erase(found);
}

bool Http2Reader::take_frame(Side side, const Frame& frame, WireMessages& out) {
  Direction& direction = directions_[index_of(side)];
  const auto has = [&](unsigned flag) { return (frame.flags & flag) != 0; };
  std::string_view content = frame.payload;
  if (frame.type == NGHTTP2_DATA || frame.type == NGHTTP2_HEADERS ||
      frame.type == NGHTTP2_PUSH_PROMISE) {
    WireCursor in(content);
    const std::size_t padding = has(NGHTTP2_FLAG_PADDED) ? in.byte() : 0;
    if (frame.type == NGHTTP2_HEADERS && has(NGHTTP2_FLAG_PRIORITY)) in.take(5);
    if (frame.type == NGHTTP2_PUSH_PROMISE) in.take(4);
    if (in.is_short() || padding > in.rest().size()) return false;
    content = in.take(in.rest().size() - padding);
  } else if (frame.type != NGHTTP2_CONTINUATION) {
    if (frame.type == NGHTTP2_RST_STREAM) streams_.erase(frame.stream);
    return true;
  }
  if (frame.type == NGHTTP2_DATA) {
    take_data(side, frame.stream, content, out);
    if (has(NGHTTP2_FLAG_END_STREAM)) end_half(side, frame.stream, out);
    return true;
  }
  if (frame.type != NGHTTP2_CONTINUATION) {
    direction.block_ends_stream = has(NGHTTP2_FLAG_END_STREAM);
    direction.block_is_promise = frame.type == NGHTTP2_PUSH_PROMISE;
  }
  direction.header_block += content;
  if (!has(NGHTTP2_FLAG_END_HEADERS)) return direction.header_block.size() <= kMaxHttp2HeaderBytes;
  std::optional<Headers> headers = inflate(direction);
  if (!headers || direction.block_is_promise) return headers.has_value();
  take_headers(side, frame.stream, std::move(*headers), out);
  if (direction.block_ends_stream) end_half(side, frame.stream, out);
  return true;
}

std::string Http2Reader::read(Side side, std::string_view bytes, WireMessages& out) {
  std::string& pending = directions_[index_of(side)].pending;
  pending += bytes;
  std::string_view rest = pending;
  while (true) {
    WireCursor in(rest);
    const std::uint64_t size = in.big_endian(3);
    const Frame frame{in.byte(), in.byte(), in.big_endian(4) & 0x7fffffff, in.take(size)};
    if (in.is_short()) break;
    if (!take_frame(side, frame, out)) return "a frame of HTTP/2 is malformed";
    rest = in.rest();
  }
  pending.erase(0, pending.size() - rest.size());
  return "";
}

bool Http2Reader::has_leftover(Side side) const {
  const auto is_waiting = [&](const auto& stream) {
    const Half& half = stream.second.halves[index_of(side)];
    return !half.pending.empty() || (half.body && half.body->has_leftover());
  };
  return !directions_[index_of(side)].pending.empty() || std::ranges::any_of(streams_, is_waiting);
}

std::string Http2Reader::unread(Side side) const {
  for (const auto& [id, stream] : streams_) {
    const auto& body = stream.halves[index_of(side)].body;
    if (std::string why = body ? body->unread() : ""; !why.empty()) return why;
  }
  return "";
}

}  // namespace faultline::messages
