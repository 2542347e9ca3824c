#include "targets/engine/folder/value_text.hpp"

#include <fmt/format.h>

#include <cctype>
#include <string_view>

#include "harness/json/json_value.hpp"

namespace faultline::folder {
namespace {

std::string as_json(const Value& value) {
  return to_json(value).dump(-1, ' ', false, Json::error_handler_t::replace);
}

// RFC 3986: all but the unreserved characters.
std::string percent_encoded(std::string_view text) {
  constexpr std::string_view kMarks = "-._~";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool unreserved =
        byte < 0x80 && (std::isalnum(byte) != 0 || kMarks.find(c) != std::string_view::npos);
    encoded += unreserved ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return encoded;
}

}  // namespace

std::string value_text(const Value& value, Quoting quoting) {
  if (quoting == Quoting::json) return as_json(value);
  std::string text = value.is_text() ? value.text() : as_json(value);
  if (quoting == Quoting::url) return percent_encoded(text);
  if (quoting == Quoting::none) return text;
  text = as_json(Value(text));
  return text.substr(1, text.size() - 2);
}

}  // namespace faultline::folder
