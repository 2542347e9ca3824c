// Conversation: puts the bytes of one connection together into messages with a kind and fields. It
// finds out the framing and the encoding from the first bytes. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/json/json_value.hpp"
#include "harness/messages/wire/frame_header.hpp"

namespace faultline::messages {

class ProtoSchema;  // proto_schema.hpp

// A larger message is not understood.
inline constexpr std::size_t kMaxMessageBytes = 16 << 20;

enum class Side : std::uint8_t { opener, acceptor };

struct WireMessage {
  // This is one printable word that is the same in every run: the path of an HTTP request without
  // its numbers, the method of a remote call, or the value of a field such as "type". It is empty
  // if the bytes name no kind. A reply has the kind of its request if the framing tells which.
  std::string kind = {};
  // Bytes are a binary value. Protocol Buffers without a schema are an object with the keys "1",
  // "2" and so on, in which a nested message stays binary; see read_protobuf().
  Json fields = Json::object();
  // A reply has the channel of its request. Each exchange of HTTP/1.1, stream of HTTP/2 and
  // numbered call has its own, and all messages of a plain stream have 0.
  std::uint64_t channel = 0;
  bool is_reply = false;     // The framing says so. A plain stream never does.
  bool is_failure = false;   // It is a reply with an error status or an error text.
  bool is_protobuf = false;  // A field that is missing is then zero.
  // If this is not empty, it says why the bytes are not understood, and there are no fields.
  std::string problem = {};
};

class Conversation {
 public:
  // The schema may be null. Otherwise it names the fields of Protocol Buffers, and must outlive
  // this object. Each message of both sides has the `header` in front, unless they speak HTTP.
  explicit Conversation(const ProtoSchema* schema = nullptr,
                        std::optional<FrameHeader> header = {});
  ~Conversation();

  // Takes the next bytes that one side has written, and returns the messages whose last value they
  // complete. If it loses the framing, it returns one message with a problem, and from then on
  // ignores that side. It never throws, and its cost is linear in the bytes.
  std::vector<WireMessage> read(Side side, std::string_view bytes);
  // Returns whether bytes have come, and none of them has been recognised so far.
  bool is_undecided() const;
  // Returns whether the side has written bytes that are part of no message or problem so far.
  bool has_leftover(Side side) const;
  // Returns why these bytes cannot be merely one incomplete message, such as a kill or the end of a
  // run leaves. Returns an empty text if they can. Its cost is linear in them, so call it once.
  std::string unread(Side side) const;

 private:
  class Reader;
  std::unique_ptr<Reader> reader_;
};

// Returns the messages in one datagram, or one message with a problem. A header is skipped.
std::vector<WireMessage> read_datagram(std::string_view bytes, const ProtoSchema* schema = nullptr,
                                       std::optional<FrameHeader> header = {});

}  // namespace faultline::messages
