// Reads Protocol Buffers by a ProtoSchema. The schema itself is made in proto_definitions.cpp.
#include "harness/messages/wire/proto_schema.hpp"

#include <bit>
#include <span>

#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {

class ProtoSchema::FieldReader {
 public:
  explicit FieldReader(const ProtoSchema& schema) : schema_(schema) {}

  bool is_ok() const { return is_ok_; }
  // Returns whether a number has come where the schema has bytes, or the other way round.
  bool is_other_type() const { return is_other_type_; }

  Json message(const std::vector<Field>& fields, std::string_view bytes, int depth) {
    const auto sent = protobuf_fields(bytes);
    values_ += fields.size() + (sent ? sent->size() : 0);
    is_ok_ = is_ok_ && sent && depth < kMaxWireDepth && values_ <= kMaxWireValues;
    if (!is_ok_) return nullptr;
    WireMembers members;
    members.reserve(fields.size());
    for (const Field& field : fields) {
      const auto is_before = [](const auto& a, const auto& b) { return a.number < b.number; };
      const auto [first, last] = std::equal_range(sent->begin(), sent->end(), field, is_before);
      if (field.is_repeated) {
        members.emplace_back(field.name, list(field, {first, last}, depth));
      } else if (first != last) {
        members.emplace_back(field.name, value(field.type, *(last - 1), depth));
      } else if (!field.is_in_oneof && !field.declared_default.is_null()) {
        members.emplace_back(field.name, field.declared_default);
      } else if (!field.is_in_oneof && !field.type.empty() && !is_message(field.type)) {
        members.emplace_back(field.name, zero(field.type));
      }
    }
    return object_of(std::move(members));
  }

 private:
  bool is_message(std::string_view type) const { return schema_.messages_.contains(type); }

  Json zero(std::string_view type) const {
    if (type == "string") return "";
    if (type == "bytes") return binary_of({});
    const auto values = schema_.enums_.find(type);
    const std::int64_t first = values == schema_.enums_.end() ? 0 : values->second.first;
    return number(type, static_cast<std::uint64_t>(first));
  }

  Json list(const Field& field, std::span<const ProtobufField> sent, int depth) {
    const std::string_view type = field.type;
    const bool is_number =
        !type.empty() && type != "string" && type != "bytes" && !is_message(type);
    const std::size_t width = type == "double" || type == "fixed64" || type == "sfixed64"  ? 8
                              : type == "float" || type == "fixed32" || type == "sfixed32" ? 4
                                                                                           : 0;
    Json items = Json::array();
    for (const ProtobufField& one : sent) {
      if (!is_number || !one.has_length) {
        items.push_back(value(type, one, depth));
        continue;
      }
      for (WireCursor packed(one.bytes); is_ok_ && packed.has_more();) {
        items.push_back(number(type, width == 0 ? packed.varint() : packed.little_endian(width)));
        is_ok_ = packed.is_ok() && ++values_ <= kMaxWireValues;
      }
    }
    const auto item_type = schema_.messages_.find(type);
    if (item_type == schema_.messages_.end() || !item_type->second.is_map_entry || !is_ok_) {
      return items;
    }
    WireMembers members;
    for (Json& entry : items) {
      if (entry.is_object())
        members.emplace_back(key_text(entry["key"]), std::move(entry["value"]));
    }
    return object_of(std::move(members));
  }

  Json value(std::string_view type, const ProtobufField& sent, int depth) {
    const auto nested = schema_.messages_.find(type);
    const bool is_nested = nested != schema_.messages_.end();
    const bool needs_length = is_nested || type == "string" || type == "bytes";
    if (!type.empty() && needs_length != sent.has_length) is_other_type_ = true;
    if (!sent.has_length) return number(type, sent.value);
    if (!is_nested) return type == "string" ? text_or_binary(sent.bytes) : binary_of(sent.bytes);
    Json fields = message(nested->second.fields, sent.bytes, depth + 1);
    return std::move(nested->second.is_wrapper && is_ok_ ? fields.front() : fields);
  }

  Json number(std::string_view type, std::uint64_t bits) const {
    // A number that is not negative is unsigned, as it is in every other encoding.
    const auto integer = [](std::int64_t n) {
      return n < 0 ? Json(n) : Json(static_cast<std::uint64_t>(n));
    };
    if (type == "bool") return bits != 0;
    if (type == "double") return std::bit_cast<double>(bits);
    if (type == "float") return std::bit_cast<float>(static_cast<std::uint32_t>(bits));
    if (type == "int32" || type == "sfixed32") return integer(static_cast<std::int32_t>(bits));
    if (type == "int64" || type == "sfixed64") return integer(static_cast<std::int64_t>(bits));
    if (type == "sint32" || type == "sint64") {
      return integer(static_cast<std::int64_t>((bits >> 1) ^ (0 - (bits & 1))));
    }
    const auto names = schema_.enums_.find(type);
    if (names == schema_.enums_.end()) return bits;
    const auto name = names->second.names.find(static_cast<std::int32_t>(bits));
    if (name == names->second.names.end()) return integer(static_cast<std::int32_t>(bits));
    return name->second;
  }

  const ProtoSchema& schema_;
  std::size_t values_ = 0;
  bool is_ok_ = true;
  bool is_other_type_ = false;
};

std::string_view ProtoSchema::type_of_call(std::string_view path, bool is_reply) const {
  if (path.starts_with('/')) path.remove_prefix(1);
  const auto method = methods_.find(path);
  if (method == methods_.end()) return {};
  return is_reply ? method->second.reply : method->second.request;
}

std::optional<Json> ProtoSchema::read(std::string_view type, std::string_view bytes) const {
  const auto fields = messages_.find(type);
  if (fields == messages_.end()) return read_protobuf(bytes);
  FieldReader reader(*this);
  Json message = reader.message(fields->second.fields, bytes, 0);
  if (reader.is_other_type()) return read_protobuf(bytes);
  if (!reader.is_ok()) return std::nullopt;
  return message;
}

}  // namespace faultline::messages
