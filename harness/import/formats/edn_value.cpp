#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/formats/edn.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/formats/edn_token.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// Returns whether a double holds all digits: 1797748591.123456001 and its neighbours become one.
bool is_exact(std::string_view number, double as_double) {
  constexpr std::size_t kExact = 16;  // characters, with the point, that a double always holds
  const std::size_t point = number.find('.');
  if (number.size() <= kExact || number.find_first_of("eE") != std::string_view::npos) return true;
  return fmt::format("{:.{}f}", as_double, number.size() - point - 1) == number;
}

// Makes 1.50 the same as 1.5. In EDN, 1.0 is not the integer 1.
std::string_view without_last_zeros(std::string_view number) {
  const std::size_t point = number.find('.');
  if (point == std::string_view::npos || number.find_first_of("eE") != std::string_view::npos) {
    return number;
  }
  return number.substr(0, std::max(number.find_last_not_of('0'), point + 1) + 1);
}

// Clojure reads 0x10 and 2r10000 as 16.
std::optional<std::int64_t> in_other_base(std::string_view text) {
  const std::string sign = text.starts_with('-') ? "-" : "";
  text.remove_prefix(sign.size());
  const std::size_t mark = text.find_first_of("xXr");
  int base = text.starts_with("0x") || text.starts_with("0X") ? 16 : 0;
  if (mark == std::string_view::npos) return std::nullopt;
  if (text[mark] == 'r') (void)std::from_chars(text.data(), text.data() + mark, base);
  if (base < 2 || base > 36) return std::nullopt;
  const std::string digits = sign + std::string(text.substr(mark + 1));
  const char* const end = digits.data() + digits.size();
  std::int64_t number = 0;
  const auto [at, error] = std::from_chars(digits.data(), end, number, base);
  return error == std::errc{} && at == end ? std::optional(number) : std::nullopt;
}

Value value_of_decimal(std::string_view source) {
  constexpr double kExact = 0x1p53;  // from there on a double leaves some integers out
  double number = 0;
  const auto read = std::from_chars(source.data(), source.data() + source.size(), number);
  if (read.ec != std::errc{} || !is_exact(source, number)) return Value(source);
  const bool is_whole = std::abs(number) < kExact && std::trunc(number) == number;
  return is_whole ? Value(static_cast<std::int64_t>(number)) : Value(fmt::to_string(number));
}

}  // namespace

std::string_view Edn::keyword() const {
  if (kind != Kind::keyword) return {};
  return source.substr(1);
}

std::string Edn::quoted() const {
  return excerpt(kind == Kind::text ? '"' + std::string(source) + '"' : std::string(source));
}

std::string Edn::text() const {
  if (kind == Kind::text) return std::string(source);
  if (kind != Kind::string) return {};
  return unescape(source.substr(1, source.size() - 2));
}

std::optional<std::int64_t> Edn::integer() const {
  if (kind == Kind::decimal) {
    const Value number = value_of_decimal(source);
    return number.is_integer() ? std::optional(number.integer()) : std::nullopt;
  }
  if (kind != Kind::number) return std::nullopt;
  std::string_view digits = source;
  if (digits.ends_with('N')) digits.remove_suffix(1);
  if (digits.starts_with('+')) digits.remove_prefix(1);
  std::int64_t number = 0;
  // As most are: too short to overflow.
  constexpr std::size_t kShort = 18;
  const bool is_negative = digits.starts_with('-');
  const std::string_view plain = digits.substr(is_negative ? 1 : 0);
  if (!plain.empty() && plain.size() <= kShort) {
    for (const char c : plain) {
      if (c < '0' || c > '9') return in_other_base(digits);
      number = 10 * number + (c - '0');
    }
    return is_negative ? -number : number;
  }
  const auto end = digits.data() + digits.size();
  const auto [ptr, error] = std::from_chars(digits.data(), end, number);
  if (error != std::errc{} || ptr != end) return in_other_base(digits);
  return number;
}

Value Edn::value() const {
  // Millions of transactions share these texts.
  static const Value kSteps[] = {"r", "w"};
  if (source.size() <= 3 && (name() == "r" || name() == "w")) return kSteps[name() == "w" ? 1 : 0];
  switch (kind) {
    case Kind::nil: return {};
    case Kind::string:
      return source.find('\\') == std::string_view::npos ? Value(name()) : Value(text());
    case Kind::decimal: return value_of_decimal(source);
    case Kind::keyword: return Value(keyword());
    case Kind::character: return Value(std::string_view(character_text(source.substr(1))));
    case Kind::boolean:
    case Kind::text:
    case Kind::symbol: return Value(source);
    case Kind::tagged: return untagged().value();
    case Kind::number: {
      const std::optional<std::int64_t> number = integer();
      return number ? Value(*number) : Value(without_last_zeros(source));
    }
    case Kind::list:
    case Kind::vector:
    case Kind::set:
    case Kind::map: break;
  }
  if (is_sequence() && items.size() == 2) {  // the value of most cas, without a list on the heap
    const std::optional<std::int64_t> first = items[0].integer();
    const std::optional<std::int64_t> second = items[1].integer();
    if (first && second) return Value(*first, *second);
  }
  Value::List values;
  values.reserve(items.size());
  if (kind == Kind::map) {
    for (std::size_t i = 0; i + 1 < items.size(); i += 2) {
      values.emplace_back(Value::List{items[i].value(), items[i + 1].value()});
    }
  } else {
    for (const Edn& item : items) values.push_back(item.value());
  }
  if (!is_sequence()) std::sort(values.begin(), values.end());
  return Value(std::move(values));
}

std::string word_of(const Edn& edn) {
  switch (edn.kind) {
    case Edn::Kind::keyword: return std::string(edn.keyword());
    case Edn::Kind::text:
    case Edn::Kind::string: {
      std::string text = edn.text();
      if (text.size() > 1 && text.starts_with(':')) text.erase(0, 1);
      return text;
    }
    case Edn::Kind::symbol: return std::string(edn.source);
    default: return {};
  }
}

std::optional<OpType> type_in(const Edn& word) {
  const std::optional<OpType> type = op_type(word.name());
  return type ? type : op_type(word_of(word));
}

const Edn* find_keyword(const Edn& map, std::string_view name) {
  if (map.kind != Edn::Kind::map) return nullptr;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].name() == name) return &map.items[i + 1];
  }
  return nullptr;
}

const Edn& field_of(const Edn& map, std::string_view name) {
  static const Edn kNil;
  const Edn* const found = find_keyword(map, name);
  return found == nullptr ? kNil : *found;
}

Symbol error_symbol(std::string_view text) {
  constexpr std::size_t kMost = 200;
  std::string line;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = std::max<std::size_t>(utf8_length(text.substr(at)), 1);
    if (line.size() + length > kMost) break;
    if (static_cast<unsigned char>(text[at]) <= ' ') {
      if (!line.empty() && line.back() != ' ') line += ' ';
    } else {
      line.append(text.substr(at, length));
    }
    at += length;
  }
  if (line.ends_with(' ')) line.pop_back();
  return Symbol::of(line);
}

Symbol error_symbol(const Edn& error) {
  if (error.kind == Edn::Kind::nil) return {};
  const std::string word = word_of(error);
  return error_symbol(word.empty() ? error.source : std::string_view(word));
}

}  // namespace faultline::formats
