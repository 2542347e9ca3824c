#include "harness/messages/wire/wire_bytes.hpp"

#include <bit>

namespace faultline::messages {
namespace {

bool is_valid_utf8(std::string_view bytes) {
  constexpr std::uint32_t kLeastOfWidth[] = {0, 0, 0x80, 0x800, 0x10000};
  for (std::size_t at = 0; at < bytes.size();) {
    const auto first = static_cast<std::uint8_t>(bytes[at++]);
    if (first < 0x80) continue;
    const int width = std::countl_one(first);
    if (width < 2 || width > 4) return false;
    std::uint32_t code = first & (0x7fU >> width);
    for (int i = 1; i < width; ++i) {
      if (at == bytes.size() || (bytes[at] & 0xc0) != 0x80) return false;
      code = code << 6 | (bytes[at++] & 0x3f);
    }
    if (code < kLeastOfWidth[width] || code > 0x10ffff || code >> 11 == 0x1b) return false;
  }
  return true;
}

}  // namespace

Json object_of(WireMembers&& members) {
  Json object = Json::object();
  auto& stored = object.get_ref<Json::object_t&>();
  stored.reserve(members.size());  // Growing would copy the values, because the keys are const.
  for (auto& [key, value] : members) stored.emplace_back(std::move(key), std::move(value));
  return object;
}

Json binary_of(std::string_view bytes) {
  return Json::binary(std::vector<std::uint8_t>(bytes.begin(), bytes.end()));
}

Json text_or_binary(std::string_view bytes) {
  return is_valid_utf8(bytes) ? Json(std::string(bytes)) : binary_of(bytes);
}

std::string_view bytes_of(const Json& value) {
  if (!value.is_binary()) return {};
  return {reinterpret_cast<const char*>(value.get_binary().data()), value.get_binary().size()};
}

std::string key_text(Json key) {
  if (key.is_string()) return std::move(key.get_ref<std::string&>());
  if (key.is_binary()) return kind_word(bytes_of(key));
  // Keys inside of keys are cut, since each level would double the backslashes.
  return key.is_structured() ? kind_word(key.dump(-1, ' ', true)) : key.dump();
}

bool is_plain_text(std::string_view bytes) {
  const auto is_control = [](unsigned char c) {
    return c < ' ' && c != '\n' && c != '\r' && c != '\t';
  };
  return std::ranges::none_of(bytes, is_control) && is_valid_utf8(bytes);
}

std::string_view without_spaces(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kWireSpaces), text.size()));
  return text.substr(0, text.find_last_not_of(kWireSpaces) + 1);
}

std::string kind_word(std::string_view text) {
  std::string word(text.substr(0, kMaxKindChars));
  std::ranges::replace_if(
      word, [](unsigned char c) { return c <= ' ' || c > '~' || c == ','; }, '_');
  return word;
}

}  // namespace faultline::messages
