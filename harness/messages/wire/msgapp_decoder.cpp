// Reads etcd's "msgappv2" stream. It sends a full MsgApp, and after that only the entries and the
// commit index for as long as the term and the index follow from the earlier messages.
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

class MsgAppDecoder final : public ValueDecoder {
 public:
  explicit MsgAppDecoder(const ProtoSchema* schema) : schema_(schema) {}

  DecodedValue next(std::string_view bytes) override {
    if (bytes.empty()) return {};
    if (bytes[0] == 0) return {.used = 1};  // This is a heartbeat of the link.
    if (bytes[0] != 1 && bytes[0] != 2) return {.is_invalid = true};
    WireCursor in(bytes.substr(1));
    const std::uint64_t number = in.big_endian(8);
    if (number > kMaxMessageBytes) return {.is_invalid = true};
    if (in.is_short()) return {};
    if (bytes[0] == 1) return entries(bytes, number);
    const std::string_view full = in.take(number);
    if (in.is_short()) return {};
    follow(full);
    return decoded(full, 9 + number);
  }

 private:
  // These are the numbers of the fields in raftpb.Message and raftpb.Entry.
  static constexpr std::uint64_t kType = 1, kTerm = 4, kLogTerm = 5, kIndex = 6, kEntries = 7,
                                 kCommit = 8, kEntryIndex = 3, kMsgApp = 3;

  static void append_varint(std::string& out, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
    out += static_cast<char>(number);
  }

  DecodedValue decoded(std::string_view protobuf, std::size_t used) const {
    auto message = read_encoded(WireEncoding::protobuf, protobuf, schema_);
    if (!message) return {.is_invalid = true};
    return {used, std::move(message)};
  }

  void follow(std::string_view full) {
    const auto fields_of = [](std::string_view bytes) {
      return protobuf_fields(bytes).value_or(std::vector<ProtobufField>());
    };
    term_ = index_ = 0;
    std::string_view last_entry;
    for (const ProtobufField& field : fields_of(full)) {
      if (field.number == kTerm) term_ = field.value;
      if (field.number == kIndex) index_ = field.value;
      if (field.number == kEntries) last_entry = field.bytes;
    }
    for (const ProtobufField& field : fields_of(last_entry)) {
      if (field.number == kEntryIndex) index_ = field.value;
    }
  }

  // Encodes the full message again, so that a schema can name its fields like those of any other.
  DecodedValue entries(std::string_view bytes, std::uint64_t count) {
    WireCursor in(bytes.substr(at_));
    for (; entries_read_ < count; ++entries_read_) {
      const std::uint64_t size = in.big_endian(8);
      const std::string_view entry = in.take(size);
      if (in.is_short()) return {.is_invalid = size > kMaxMessageBytes};
      append_varint(encoded_, kEntries << 3 | 2);
      append_varint(encoded_, size);
      encoded_ += entry;
      at_ += 8 + size;
    }
    const std::uint64_t commit = in.big_endian(8);
    if (in.is_short()) return {};
    for (const auto& [field, value] :
         {std::pair(kType, kMsgApp), std::pair(kTerm, term_), std::pair(kLogTerm, term_),
          std::pair(kIndex, index_), std::pair(kCommit, commit)}) {
      append_varint(encoded_, field << 3);
      append_varint(encoded_, value);
    }
    index_ += std::exchange(entries_read_, 0);
    return decoded(std::exchange(encoded_, {}), std::exchange(at_, 9) + 8);
  }

  const ProtoSchema* schema_;
  std::uint64_t term_ = 0;
  std::uint64_t index_ = 0;
  // These hold what has been read of an incomplete message, after its type and its count.
  std::size_t at_ = 9;
  std::uint64_t entries_read_ = 0;
  std::string encoded_;
};

}  // namespace

std::unique_ptr<ValueDecoder> make_msgapp_decoder(const ProtoSchema* schema) {
  return std::make_unique<MsgAppDecoder>(schema);
}

}  // namespace faultline::messages
