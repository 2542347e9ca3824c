#include "harness/messages/wire/payload.hpp"

#include "harness/core/tools/base64.hpp"
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

std::optional<Json> json_container_in(std::string_view bytes) {
  const std::size_t first = bytes.find_first_not_of(kWireSpaces);
  if (first == std::string_view::npos || (bytes[first] != '{' && bytes[first] != '[')) return {};
  return read_json_value(bytes);
}

std::optional<Json> document_in(std::string_view bytes) {
  if (auto json = json_container_in(bytes)) return json;
  for (const WireEncoding encoding : {WireEncoding::gob, WireEncoding::msgpack}) {
    auto message = read_encoded(encoding, bytes, nullptr);
    if (message && message->fields.is_structured()) return std::move(message->fields);
  }
  return std::nullopt;
}

// Words such as "kill", "Leader12" and "INFO" are valid Base64, and some even hold a valid value.
bool is_word_in_one_case(std::string_view text) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto is_lower = [&](char c) { return is_digit(c) || (c >= 'a' && c <= 'z'); };
  const auto is_upper = [&](char c) { return is_digit(c) || (c >= 'A' && c <= 'Z'); };
  return std::ranges::all_of(text.substr(1), is_lower) || std::ranges::all_of(text, is_upper);
}

}  // namespace

std::optional<Json> read_payload(const Json& value) {
  if (value.is_binary()) {
    const std::string_view bytes = bytes_of(value);
    if (bytes.size() > kMaxMessageBytes) return std::nullopt;
    if (auto document = document_in(bytes)) return document;
    return read_protobuf(bytes);
  }
  if (!value.is_string()) return std::nullopt;
  const std::string& text = value.get_ref<const std::string&>();
  if (text.empty() || text.size() > kMaxMessageBytes) return std::nullopt;
  if (auto json = json_container_in(text)) return json;
  if (text.size() % 4 != 0 || is_word_in_one_case(text)) return std::nullopt;
  const std::optional<std::string> bytes = base64_decode(text);
  if (!bytes) return std::nullopt;
  if (auto document = document_in(*bytes)) return document;
  return count_usual_fields(*bytes) > 0 ? read_protobuf(*bytes) : std::nullopt;
}

}  // namespace faultline::messages
