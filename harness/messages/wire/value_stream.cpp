#include "harness/messages/wire/value_stream.hpp"

#include <fmt/format.h>

namespace faultline::messages {
namespace {

bool begins_like_tls(std::string_view bytes) {
  return bytes.size() >= 3 && bytes[0] >= 0x14 && bytes[0] <= 0x17 && bytes[1] == 3 &&
         static_cast<std::uint8_t>(bytes[2]) <= 4;
}

}  // namespace

ValueStream::ValueStream(const ProtoSchema* schema, std::optional<WireFormat> expected,
                         bool is_body, std::optional<FrameHeader> header)
    : schema_(schema),
      expected_(expected),
      is_body_(is_body),
      header_(header.value_or(FrameHeader{})) {}

void ValueStream::add_candidate(WireFormat format, bool is_guess) {
  format.header = header_;
  candidates_.push_back({format, make_decoder(format, is_guess, schema_)});
}

void ValueStream::add_length_candidates(WireEncoding encoding, WireFormat::Length length) {
  using TypeByte = WireFormat::TypeByte;
  // The bare protobuf "0a 02 08 01" is also a type byte, a varint and another protobuf.
  if (is_body_ && length >= WireFormat::Length::big2 && encoding == WireEncoding::protobuf) return;
  // A length of 4 or 8 bytes puts a zero among the first 5 bytes, which most bodies lack.
  const std::string_view start = pending().substr(std::min(header_.bytes, pending_.size()), 5);
  const bool may_be_wide = start.size() < 5 || start.find('\0') < 5;
  if (length < WireFormat::Length::big2 && !may_be_wide) return;
  for (const bool counts_itself : {false, true}) {
    add_candidate({encoding, length, TypeByte::none, counts_itself}, true);
    if (is_body_ && length == WireFormat::Length::varint) return;
    for (const TypeByte type_byte : {TypeByte::before, TypeByte::after}) {
      add_candidate({encoding, length, type_byte, counts_itself, false}, true);
      add_candidate({encoding, length, type_byte, counts_itself, true}, true);
    }
  }
}

// Each round begins only when the one before it is ruled out. Returns false after the last.
bool ValueStream::add_next_candidates() {
  using enum WireFormat::Length;
  using enum WireEncoding;
  const int round = round_++;
  if (round == 0 && expected_) add_candidate(*expected_, false);
  if (header_.length_bytes > 0) {
    if (round != 1) return round == 0;
    for (const WireEncoding encoding : {json, worded_json, gob, msgpack, protobuf}) {
      add_candidate({encoding, in_header, WireFormat::TypeByte::none, header_.counts_header}, true);
    }
    return true;
  }
  if (round == 1 && pending_[0] == '{') add_candidate({json}, true);
  if (round == 2) {
    candidates_.reserve(256);
    // The more specific format comes first, because it wins a tie.
    add_candidate({gob}, true);
    for (const WireEncoding encoding : {json, gob, msgpack, protobuf}) {
      for (const auto length : {big8, little8, big4, little4, big2, varint}) {
        add_length_candidates(encoding, length);
      }
    }
    if (!is_body_) add_candidate({json, digits}, true);
    add_candidate({json}, true);
    if (!is_body_ || (pending_[0] & 0x80) != 0) add_candidate({msgpack}, true);
    if (is_body_) return true;  // Any text may be a body, and is read when it has ended.
    add_candidate({worded_json}, true);
    for (const auto length : {big4, little4, big2}) add_candidate({worded_json, length}, true);
  }
  return round <= 2;
}

void ValueStream::advance(Candidate& candidate) const {
  const WireFormat& format = candidate.format;
  while (candidate.decided_at == 0) {
    DecodedValue decoded = candidate.decoder->next(pending().substr(candidate.used));
    if (decoded.is_invalid) candidate.decoder = nullptr;
    if (decoded.used == 0) return;
    candidate.used += decoded.used;
    // Gob begins with the definition of a type. That is a proof, and must count as one, since the
    // same bytes can also pass for a length, a type byte and a map of MessagePack.
    if (format.encoding == WireEncoding::etcd_msgapp ||
        (format.encoding == WireEncoding::gob && format.length == WireFormat::Length::none))
      candidate.decided_at = candidate.used;
    if (!decoded.message) continue;
    const bool is_proof = decoded.message->fields.is_structured() ||
                          format.encoding == WireEncoding::gob ||
                          format.length != WireFormat::Length::none;
    candidate.values.push_back(std::move(*decoded.message));
    if (is_proof) candidate.decided_at = candidate.used;
    const bool is_protobuf = format.encoding == WireEncoding::protobuf;
    const bool is_weak = is_protobuf || format.encoding == WireEncoding::msgpack;
    if (round_ == 1 || !is_weak || format.length <= WireFormat::Length::in_header) continue;
    // A protobuf is often still valid without its last fields. So a length that counts itself is
    // believed only once the longer payload has arrived, and has turned out to be invalid.
    if (is_protobuf && format.counts_itself) {
      candidate.decided_at += format.length <= WireFormat::Length::little8 ? 9 : 5;
    }
    // A short payload proves little: "02 00 00 00 20 10 .." has a type byte and 32 bytes, or else
    // a little-endian length and 2 bytes. What has come after it must therefore fit, too.
    const std::string_view after = pending().substr(candidate.used);
    if (make_decoder(format, false, schema_)->next(after).is_invalid) {
      candidate.decoder = nullptr;
    }
  }
}

// The format whose first value ends first wins.
void ValueStream::detect(WireMessages& out) {
  Candidate* best = nullptr;
  do {
    if (header_.bytes == 0 && begins_like_tls(pending_)) break;
    for (Candidate& candidate : candidates_) advance(candidate);
    std::erase_if(candidates_, [](const Candidate& candidate) { return !candidate.decoder; });
    for (Candidate& candidate : candidates_) {
      if (candidate.decided_at == 0 || candidate.decided_at > pending_.size()) continue;
      if (best == nullptr || candidate.decided_at < best->decided_at) best = &candidate;
    }
    if (!candidates_.empty() && best == nullptr) return;
  } while (best == nullptr && add_next_candidates());
  if (best == nullptr) {
    problem_ = describe_unknown_bytes(pending_);
  } else {
    format_ = best->format;
    decoder_ = std::move(best->decoder);
    std::ranges::move(best->values, std::back_inserter(out));
    pending_.erase(0, best->used);
  }
  candidates_ = std::vector<Candidate>();
}

void ValueStream::read(std::string_view bytes, WireMessages& out) {
  if (bytes.empty() || !problem_.empty()) return;
  pending_ += bytes;
  if (!decoder_) detect(out);
  std::size_t used = 0;
  while (decoder_ && used < pending_.size()) {
    DecodedValue decoded = decoder_->next(pending().substr(used));
    if (decoded.is_invalid) problem_ = "the bytes do not go on in the format that they began in";
    if (decoded.used == 0) break;
    used += decoded.used;
    if (decoded.message) out.push_back(std::move(*decoded.message));
  }
  pending_.erase(0, used);
  if (pending_.size() > kMaxMessageBytes) problem_ = "a message is larger than 16 MB";
}

Beginning ValueStream::beginning() const {
  if (!problem_.empty()) return Beginning::impossible;
  if (decoder_) return decoder_->beginning(pending_);
  Beginning best = Beginning::impossible;
  for (const Candidate& candidate : candidates_) {
    best = std::max(best, candidate.decoder->beginning(pending().substr(candidate.used)));
  }
  return best;
}

std::string ValueStream::unread(const WaitingWrites& writes) const {
  const Beginning found = beginning();
  if (found == Beginning::certain) return "";
  const std::string why = found == Beginning::possible
                              ? writes.evidence()
                              : fmt::format("{} bytes complete no message", pending_.size());
  return why.empty() ? "" : why + "; " + describe_unknown_bytes(pending_);
}

std::optional<WireMessage> read_bare_value(std::string_view bytes, const ProtoSchema* schema) {
  using enum WireEncoding;
  if (bytes.empty()) return std::nullopt;
  // MessagePack's containers have the high bit set, which the first tag of a protobuf rarely has.
  const bool is_high = (bytes[0] & 0x80) != 0;
  for (const auto encoding :
       {json, gob, is_high ? msgpack : protobuf, is_high ? protobuf : msgpack}) {
    if (auto message = read_encoded(encoding, bytes, schema)) return message;
  }
  return std::nullopt;
}

std::string describe_unknown_bytes(std::string_view bytes) {
  if (begins_like_tls(bytes)) return "it is TLS";
  if (bytes.starts_with("\x1f\x8b")) return "it is compressed with gzip";
  const std::string_view start = bytes.substr(0, 12);
  if (is_plain_text(start)) return "it is text in an unknown format: " + kind_word(start);
  std::string problem = "it is in an unknown format that begins with";
  for (const unsigned char c : start) problem += fmt::format(" {:02x}", c);
  return problem;
}

}  // namespace faultline::messages
