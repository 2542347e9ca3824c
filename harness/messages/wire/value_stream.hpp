// ValueStream: finds out the format of a stream of values, and then decodes it. One thread.
#pragma once

#include "harness/messages/wire/value_decoder.hpp"
#include "harness/messages/wire/waiting_writes.hpp"

namespace faultline::messages {

class ValueStream {
 public:
  // `expected` is tried first, and its first value may be anything, even empty. A body of HTTP may
  // also be one bare protobuf, so with `is_body` no format is tried that resembles one.
  ValueStream(const ProtoSchema* schema, std::optional<WireFormat> expected, bool is_body,
              std::optional<FrameHeader> header = {});

  // Appends the values that the bytes complete. After a problem, it ignores all bytes.
  void read(std::string_view bytes, WireMessages& out);

  // The format is known from the first value on.
  const std::optional<WireFormat>& format() const { return format_; }
  // This says why the bytes are not understood, or is empty.
  const std::string& problem() const { return problem_; }
  // These bytes are part of no value so far. They are all bytes while the format is unknown.
  std::string_view pending() const { return pending_; }
  // Returns whether the pending bytes begin one value, in any format that is not ruled out.
  Beginning beginning() const;
  // Returns why the pending bytes, which came in these writes, are not one incomplete value, or "".
  std::string unread(const WaitingWrites& writes) const;

 private:
  struct Candidate {
    WireFormat format;
    std::unique_ptr<ValueDecoder> decoder;  // It is null once the format is ruled out.
    std::size_t used = 0;
    WireMessages values = {};
    std::size_t decided_at = 0;  // This many bytes prove the format; it is 0 until then.
  };

  void add_candidate(WireFormat format, bool is_guess);
  void add_length_candidates(WireEncoding encoding, WireFormat::Length length);
  bool add_next_candidates();
  void advance(Candidate& candidate) const;
  void detect(WireMessages& out);

  const ProtoSchema* schema_;
  std::optional<WireFormat> expected_;
  bool is_body_;
  FrameHeader header_;
  int round_ = 0;
  std::vector<Candidate> candidates_;
  std::optional<WireFormat> format_;
  std::unique_ptr<ValueDecoder> decoder_;
  std::string pending_;
  std::string problem_;
};

// Reads bytes that are exactly one value in any encoding. Returns nullopt if they are not.
std::optional<WireMessage> read_bare_value(std::string_view bytes, const ProtoSchema* schema);

// Returns a problem that says what the bytes look like, such as "it is TLS".
std::string describe_unknown_bytes(std::string_view bytes);

}  // namespace faultline::messages
