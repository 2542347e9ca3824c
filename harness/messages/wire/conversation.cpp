#include "harness/messages/wire/conversation.hpp"

#include "harness/messages/wire/http1_reader.hpp"
#include "harness/messages/wire/http2_reader.hpp"
#include "harness/messages/wire/waiting_writes.hpp"

namespace faultline::messages {

enum class WireFraming : std::uint8_t { undecided, http1, http2, plain, lost };

namespace {

constexpr std::string_view kHttp2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

bool may_become(std::string_view bytes, std::string_view start) {
  return bytes.substr(0, start.size()) == start.substr(0, bytes.size());
}

WireFraming framing_of_opener(std::string_view bytes) {
  for (const std::string_view start :
       {kHttp2Preface.data(), "GET /", "POST /", "PUT /", "DELETE /", "HEAD /", "PATCH /",
        "OPTIONS ", "CONNECT ", "GET http:", "POST http:", "PUT http:"}) {
    if (!may_become(bytes, start)) continue;
    if (bytes.size() < start.size()) return WireFraming::undecided;
    return start == kHttp2Preface ? WireFraming::http2 : WireFraming::http1;
  }
  return WireFraming::plain;
}

// A server of HTTP/2 may send its frame of SETTINGS before the client has sent anything.
WireFraming framing_of_early_acceptor(std::string_view bytes) {
  std::string settings("\0\0\0\4\0\0\0\0\0", 9);
  if (bytes.size() > 2 && static_cast<std::uint8_t>(bytes[2]) % 6 == 0) settings[2] = bytes[2];
  for (const std::string_view start : {std::string_view(settings), std::string_view("HTTP/1.")}) {
    if (!may_become(bytes, start)) continue;
    if (bytes.size() < start.size()) return WireFraming::undecided;
    return start == settings ? WireFraming::http2 : WireFraming::http1;
  }
  return WireFraming::plain;
}

}  // namespace

class Conversation::Reader {
 public:
  Reader(const ProtoSchema* schema, std::optional<FrameHeader> header)
      : schema_(schema), header_(header) {}

  WireMessages read(Side side, std::string_view bytes) {
    Direction& direction = directions_[index_of(side)];
    if (bytes.empty()) return {};
    directions_[1 - index_of(side)].waiting.see_other_side();
    if (direction.framing == WireFraming::lost) return {};
    has_bytes_ = true;
    std::string first_bytes;
    if (direction.framing == WireFraming::undecided) {
      direction.first_bytes += bytes;
      direction.framing = framing_of(side, direction.first_bytes);
      if (direction.framing == WireFraming::undecided) return {};
      first_bytes = std::move(direction.first_bytes);
      bytes = first_bytes;
      if (side == Side::opener && direction.framing == WireFraming::http2) {
        bytes.remove_prefix(kHttp2Preface.size());
      }
    }
    WireMessages out;
    std::string problem = read_framed(side, bytes, out);
    if (!problem.empty()) {
      out.push_back({.problem = std::move(problem)});
      direction.framing = WireFraming::lost;
      direction.values.reset();
    }
    return out;
  }

  bool is_undecided() const { return has_bytes_ && !is_recognised_; }

  bool has_leftover(Side side) const {
    const Direction& direction = directions_[index_of(side)];
    switch (direction.framing) {
      case WireFraming::undecided: return !direction.first_bytes.empty();
      case WireFraming::http1: return http1_->has_leftover(side);
      case WireFraming::http2: return http2_->has_leftover(side);
      case WireFraming::plain: return !without_spaces(direction.values->pending()).empty();
      default: return false;
    }
  }

  std::string unread(Side side) const {
    const Direction& direction = directions_[index_of(side)];
    if (!has_leftover(side)) return "";
    switch (direction.framing) {
      case WireFraming::http1: return http1_->unread(side);
      case WireFraming::http2: return http2_->unread(side);
      case WireFraming::plain: return direction.values->unread(direction.waiting);
      default: return "";
    }
  }

 private:
  struct Direction {
    WireFraming framing = WireFraming::undecided;
    std::string first_bytes;
    std::optional<ValueStream> values;
    WaitingWrites waiting;
  };

  WireFraming framing_of(Side side, std::string_view bytes) const {
    if (side == Side::opener) return framing_of_opener(bytes);
    if (http2_) return WireFraming::http2;
    if (http1_) return WireFraming::http1;
    return plain_format_ ? WireFraming::plain : framing_of_early_acceptor(bytes);
  }

  // Returns why the framing is lost, or an empty text.
  std::string read_framed(Side side, std::string_view bytes, WireMessages& out) {
    Direction& direction = directions_[index_of(side)];
    if (direction.framing != WireFraming::plain) is_recognised_ = true;
    if (direction.framing == WireFraming::http2) {
      if (!http2_) http2_.emplace(schema_, envelopes_);
      return http2_->read(side, bytes, out);
    }
    if (direction.framing == WireFraming::http1) {
      if (!http1_) http1_.emplace(schema_, envelopes_);
      std::string problem = http1_->read(side, bytes, out);
      if (!problem.empty() || !http1_->is_tunnel(side) || bytes.empty()) return problem;
      direction.framing = WireFraming::plain;
    }
    if (!direction.values) {
      direction.values.emplace(schema_, plain_format_, false, http1_ ? std::nullopt : header_);
    }
    WireMessages values;
    direction.values->read(bytes, values);
    if (!values.empty()) direction.waiting.see_message();
    if (!direction.values->pending().empty()) direction.waiting.see_write(bytes);
    for (WireMessage& value : values) {
      plain_format_ = direction.values->format();
      is_recognised_ = true;
      envelopes_.add(side, *plain_format_, std::move(value), out);
    }
    return direction.values->problem();
  }

  const ProtoSchema* schema_;
  std::optional<FrameHeader> header_;
  RpcEnvelopes envelopes_;
  std::array<Direction, 2> directions_;
  std::optional<Http1Reader> http1_;
  std::optional<Http2Reader> http2_;
  std::optional<WireFormat> plain_format_;
  bool has_bytes_ = false;
  bool is_recognised_ = false;
};

Conversation::Conversation(const ProtoSchema* schema, std::optional<FrameHeader> header)
    : reader_(std::make_unique<Reader>(schema, header)) {}

Conversation::~Conversation() = default;

std::vector<WireMessage> Conversation::read(Side side, std::string_view bytes) {
  return reader_->read(side, bytes);
}

bool Conversation::is_undecided() const {
  return reader_->is_undecided();
}

bool Conversation::has_leftover(Side side) const {
  return reader_->has_leftover(side);
}

std::string Conversation::unread(Side side) const {
  return reader_->unread(side);
}

std::vector<WireMessage> read_datagram(std::string_view bytes, const ProtoSchema* schema,
                                       std::optional<FrameHeader> header) {
  if (header && bytes.size() < header->bytes) return {{.problem = "it is shorter than its header"}};
  if (header) bytes.remove_prefix(header->bytes);
  WireMessages values;
  WireFormat format;
  const bool is_text = is_plain_text(bytes);
  // A bare value comes first, because a protobuf can also pass for a length and a payload.
  if (auto bare = is_text ? std::nullopt : read_bare_value(bytes, schema)) {
    if (!bare->is_protobuf) format.encoding = WireEncoding::msgpack;
    if (bare->fields.is_structured()) values.push_back(std::move(*bare));
  }
  if (values.empty()) {
    ValueStream stream(schema, std::nullopt, false);
    stream.read(bytes, values);
    // A text with its length in front may still end in a line break, or in a netstring's comma.
    if (stream.pending().find_first_not_of(is_text ? "\r\n," : "") != std::string_view::npos)
      values.clear();
    format = stream.format().value_or(format);
  }
  // One byte often names the type of the value that follows it.
  if (values.empty() && !is_text) {
    if (auto bare = read_bare_value(bytes.substr(1), schema); bare && bare->fields.is_object()) {
      bare->kind = "type-" + std::to_string(static_cast<std::uint8_t>(bytes[0]));
      values.push_back(std::move(*bare));
    }
  }
  WireMessages out;
  RpcEnvelopes envelopes;
  for (WireMessage& value : values) envelopes.add(Side::opener, format, std::move(value), out);
  if (out.empty())
    out.push_back({.problem = bytes.empty() ? "it is empty" : describe_unknown_bytes(bytes)});
  return out;
}

}  // namespace faultline::messages
