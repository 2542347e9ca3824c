#include "harness/api/draw/pool_values.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/tools/base64.hpp"

namespace faultline::api {

std::string pool_text(const Shape& shape, std::int64_t number) {
  const std::string& format = shape.format;
  if (format == "uuid") return fmt::format("00000000-0000-4000-8000-00000000000{}", number);
  if (format == "date-time") return fmt::format("2100-01-0{}T00:00:00Z", number);
  if (format == "date") return fmt::format("2100-01-0{}", number);
  if (format == "seconds") return fmt::format("{}s", number * 3'600);
  if (format == "duration") return fmt::format("PT{}H", number);
  if (format.find("int") != std::string::npos) return std::to_string(number);
  // A node may connect to an address that it is given, so these lead nowhere else.
  if (format == "ipv4") return fmt::format("127.0.0.{}", number);
  if (format == "ipv6") return "::1";
  if (format == "uri" || format == "url") return fmt::format("http://127.0.0.1:9/{}", number);
  if (format == "email") return fmt::format("user{}@example.invalid", number);
  const std::int64_t length = std::max(shape.min.value_or(0), std::min(shape.max.value_or(3), 3L));
  const std::string text(static_cast<std::size_t>(std::clamp(length, 0L, kLargeText)),
                         static_cast<char>('a' + number - 1));
  return format == "byte" ? base64_encode(text) : text;
}

bool has_address(const Json& example) {
  bool is_found = false;
  for_each_leaf(example, [&](const Leaf& /*leaf*/, const Json& value) {
    const std::string text = bare_text(value);
    const bool is_ipv4 = std::ranges::count(text, '.') == 3 &&
                         text.find_first_not_of("0123456789.:") == std::string::npos;
    is_found |=
        is_ipv4 || text.find("://") != std::string::npos || text.find('@') != std::string::npos;
  });
  return is_found;
}

}  // namespace faultline::api
