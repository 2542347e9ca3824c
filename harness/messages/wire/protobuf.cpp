#include "harness/messages/wire/protobuf.hpp"

#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

constexpr std::uint64_t kMaxProtobufNumber = (1 << 29) - 1;
constexpr std::uint64_t kMaxUsualProtobufNumber = 2047;

ProtobufField next_protobuf_field(WireCursor& in) {
  const std::uint64_t tag = in.varint();
  ProtobufField field{.number = tag >> 3, .has_length = (tag & 7) == 2};
  switch (tag & 7) {
    case 0: field.value = in.varint(); break;
    case 1: field.value = in.little_endian(8); break;
    case 2: field.bytes = in.take(in.varint()); break;
    case 5: field.value = in.little_endian(4); break;
    default: in.fail();
  }
  if (field.number == 0 || field.number > kMaxProtobufNumber) in.fail();
  return field;
}

}  // namespace

std::optional<std::vector<ProtobufField>> protobuf_fields(std::string_view bytes) {
  std::vector<ProtobufField> fields;
  fields.reserve(16);
  for (WireCursor in(bytes); in.has_more();) {
    fields.push_back(next_protobuf_field(in));
    if (!in.is_ok() || fields.size() > kMaxWireValues) return std::nullopt;
  }
  const auto is_before = [](const auto& a, const auto& b) { return a.number < b.number; };
  if (!std::is_sorted(fields.begin(), fields.end(), is_before)) {
    std::stable_sort(fields.begin(), fields.end(), is_before);
  }
  return fields;
}

std::optional<Json> read_protobuf(std::string_view bytes) {
  const auto fields = protobuf_fields(bytes);
  if (!fields) return std::nullopt;
  WireMembers members;
  std::uint64_t last_number = 0;
  for (const ProtobufField& field : *fields) {
    Json value = field.has_length ? binary_of(field.bytes) : Json(field.value);
    if (std::exchange(last_number, field.number) != field.number) {
      members.emplace_back(std::to_string(field.number), std::move(value));
      continue;
    }
    Json& repeated = members.back().second;
    if (!repeated.is_array()) repeated = Json::array({std::move(repeated)});
    repeated.push_back(std::move(value));
  }
  return object_of(std::move(members));
}

bool could_begin_protobuf(std::string_view bytes, std::size_t sample) {
  for (WireCursor in(bytes.substr(0, sample)); in.has_more();) {
    const bool has_whole_tag = static_cast<std::uint8_t>(in.rest()[0]) < 0x80;
    const std::uint64_t number = next_protobuf_field(in).number;
    if (number > kMaxUsualProtobufNumber || (has_whole_tag && number == 0)) return false;
    if (!in.is_ok()) return in.is_short();
  }
  return true;
}

std::size_t count_usual_fields(std::string_view bytes) {
  constexpr std::uint64_t kMaxFirst = 3;
  constexpr std::uint64_t kMaxStep = 8;
  std::size_t count = 0;
  std::uint64_t last = 0;
  for (WireCursor in(bytes); in.has_more(); ++count) {
    const std::uint64_t number = next_protobuf_field(in).number;
    if (!in.is_ok() || number < last || number > (count == 0 ? kMaxFirst : last + kMaxStep)) {
      return 0;
    }
    last = number;
  }
  return count;
}

}  // namespace faultline::messages
