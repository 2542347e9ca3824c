#include "harness/api/draw/pool_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/api/draw/pattern_texts.hpp"
#include "harness/api/names.hpp"
#include "harness/core/tools/base64.hpp"

namespace faultline::api {

std::string pool_text(const Shape& shape, std::int64_t number) {
  const std::string& format = shape.format;
  if (!shape.matches.empty())
    return shape.matches[std::min(static_cast<std::size_t>(number), shape.matches.size()) - 1];
  if (format.starts_with("uuid") || format == "guid") {
    const char version = format.size() == 5 ? format.back() : '4';
    return fmt::format("00000000-0000-{}000-8000-00000000000{}", version, number);
  }
  if (format == "time") return fmt::format("0{}:00:00Z", number);
  if (format == "partial-time" || format == "time-local") return fmt::format("0{}:00:00", number);
  if (format == "date-time") return fmt::format("2100-01-0{}T00:00:00Z", number);
  if (format == "date") return fmt::format("2100-01-0{}", number);
  if (format == "seconds") return fmt::format("{}s", number * 3'600);
  if (format == "duration") return fmt::format("PT{}H", number);
  if (format.ends_with("json-pointer")) return fmt::format("/{}", number);
  if (format.find("int") != std::string::npos || format == "decimal") return std::to_string(number);
  // A node may connect to an address that it is given, so these lead nowhere else.
  if (format == "ipv4" || format == "ipvanyaddress") return fmt::format("127.0.0.{}", number);
  if (format == "ipv4network" || format == "cidr") return fmt::format("127.0.{}.0/24", number);
  if (format == "ipv6") return "::1";
  if (format == "uri" || format == "url" || format == "iri")
    return fmt::format("http://127.0.0.1:9/{}", number);
  // This domain takes no mail (RFC 2606, RFC 7505). Validators refuse those that end in ".invalid".
  if (format.ends_with("email")) return fmt::format("user{}@example.com", number);
  const std::int64_t length = std::max(shape.min.value_or(0), std::min(shape.max.value_or(3), 3L));
  const std::string text(static_cast<std::size_t>(std::clamp(length, 0L, kLargeText)),
                         static_cast<char>('a' + number - 1));
  return format == "byte" ? base64_encode(text) : text;
}

std::string in_form(std::string form, const std::string& name) {
  for (std::size_t at = 0; (at = form.find('*', at)) != std::string::npos; at += name.size())
    form.replace(at, form.find_first_not_of('*', at) - at, name);
  return form.empty() ? name : form;
}

std::vector<std::vector<Json>> other_styles(const Shape& shape) {
  std::vector<std::vector<Json>> styles;
  const auto add = [&](std::vector<Json> texts) {
    std::erase_if(texts, [&shape](const Json& one) {
      const std::int64_t size = std::ssize(bare_text(one));
      return size < shape.min.value_or(0) || size > shape.max.value_or(size);
    });
    if (!texts.empty()) styles.push_back(std::move(texts));
  };
  if (shape.format == "date") add({"2000-01-01", "2000-01-02"});
  if (shape.format == "date-time") add({"2000-01-01T00:00:00Z", "2000-01-02T00:00:00Z"});
  if (shape.format == "time") add({"01:00:00", "02:00:00"});
  if (shape.format == "duration") add({"1h", "2h"});
  if (shape.kind != Shape::Kind::text || (!shape.format.empty() && shape.format != "password"))
    return styles;
  for (const std::string& quoted : shape.quoted) {
    if (!has_address(quoted)) add({quoted});
  }
  add({"aaaaaaaaaaaa", "bbbbbbbbbbbb", "cccccccccccc"});
  add({"Aaa-1111-aaa!", "Bbb-2222-bbb!", "Ccc-3333-ccc!"});
  add({"US", "DE", "FR"});
  add({"USD", "EUR", "GBP"});
  add({"/aaa", "/bbb", "/ccc"});
  add({"1", "2", "3"});
  return styles;
}

void fill_patterns(Api& api) {
  using Wish = std::tuple<std::string, std::int64_t, std::int64_t, std::string>;
  constexpr std::size_t kMaxPatterns = 2'000;
  std::map<Wish, std::vector<std::string>> known;
  for (Shape& shape : api.shapes) {
    if (shape.pattern.empty() || known.size() == kMaxPatterns) continue;
    const Wish wish(shape.pattern, shape.min.value_or(0), shape.max.value_or(kLargeText),
                    shape.format);
    const auto [entry, is_new] = known.try_emplace(wish);
    if (is_new) {
      std::vector<std::string> usual;
      for (const char* const format : {shape.format.c_str(), "email", "uri", "ipv4", "date"}) {
        for (const int number : {1, 2, 3, kUnusedNumber})
          usual.push_back(
              pool_text({.min = shape.min, .max = shape.max, .format = format}, number));
      }
      entry->second = texts_matching(shape.pattern, std::get<1>(wish), std::get<2>(wish), usual);
      std::erase_if(entry->second, [&usual](const std::string& text) {
        return has_address(text) && std::ranges::count(usual, text) == 0;
      });
    }
    shape.matches = entry->second;
  }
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
