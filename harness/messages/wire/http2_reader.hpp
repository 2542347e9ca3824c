// Http2Reader: follows the streams of one connection of HTTP/2, and the calls of gRPC in them. One
// thread. libnghttp2 decompresses the headers.
#pragma once

#include "harness/messages/wire/http_body.hpp"

struct nghttp2_hd_inflater;

namespace faultline::messages {

class Http2Reader {
 public:
  // Both arguments must outlive this object, and the schema may be null.
  Http2Reader(const ProtoSchema* schema, RpcEnvelopes& envelopes);

  // Appends the messages that the bytes complete. The opener's bytes begin after its preface.
  // Returns why the framing is lost, or an empty text.
  std::string read(Side side, std::string_view bytes, WireMessages& out);
  // See Conversation for these two.
  bool has_leftover(Side side) const;
  std::string unread(Side side) const;

 private:
  struct Headers {
    std::string path, status, content_type, content_encoding, grpc_status;
  };
  struct Half {
    std::optional<HttpBodyReader> body;  // gRPC has none.
    std::string pending;                 // It holds an incomplete message of gRPC.
    std::uint64_t skipped = 0;           // A message that is too large has this many more bytes.
    bool is_ended = false;
  };
  struct Stream {
    std::string path;
    bool is_grpc = false;
    std::array<Half, 2> halves;
  };
  struct Direction {
    std::shared_ptr<nghttp2_hd_inflater> inflater;
    std::string pending;
    std::string header_block;
    bool block_ends_stream = false;
    bool block_is_promise = false;
  };
  struct Frame {
    unsigned type = 0;
    unsigned flags = 0;
    std::uint64_t stream = 0;
    std::string_view payload = {};
  };

  // Returns false if the frame is malformed.
  bool take_frame(Side side, const Frame& frame, WireMessages& out);
  static std::optional<Headers> inflate(Direction& direction);
  void take_headers(Side side, std::uint64_t id, Headers headers, WireMessages& out);
  void take_data(Side side, std::uint64_t id, std::string_view bytes, WireMessages& out);
  WireMessage grpc_payload(Side side, const Stream& stream, std::string_view bytes) const;
  void end_half(Side side, std::uint64_t id, WireMessages& out);

  const ProtoSchema* schema_;
  RpcEnvelopes& envelopes_;
  std::array<Direction, 2> directions_;
  std::map<std::uint64_t, Stream> streams_;
  std::uint64_t last_stream_ = 0;
};

}  // namespace faultline::messages
