#include "harness/import/records/json_parser.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "harness/import/formats/edn_token.hpp"

namespace faultline::formats {
namespace {

constexpr bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}

// The characters of numbers, and of words such as null.
constexpr auto kInWords = [] {
  std::array<bool, 256> in_words{};
  for (const char c : std::string_view("+-._")) in_words[static_cast<unsigned char>(c)] = true;
  for (std::size_t c = '0'; c <= '9'; ++c) in_words[c] = true;
  for (std::size_t c = 'a'; c <= 'z'; ++c) in_words[c] = in_words[c - 'a' + 'A'] = true;
  return in_words;
}();

}  // namespace

std::optional<Edn::Kind> kind_of_number(std::string_view word) {
  const std::string_view digits = word.substr(word.starts_with('-') ? 1 : 0);
  if (digits.empty() || !is_decimal_digit(digits.front()) || !is_decimal_digit(digits.back())) {
    return std::nullopt;
  }
  if (digits.size() > 1 && digits[0] == '0' && is_decimal_digit(digits[1])) return std::nullopt;
  if (std::ranges::all_of(digits, is_decimal_digit)) return Edn::Kind::number;
  double number = 0;
  const char* const end = word.data() + word.size();
  const auto read = std::from_chars(word.data(), end, number);
  return read.ec == std::errc{} && read.ptr == end ? std::optional(Edn::Kind::decimal)
                                                   : std::nullopt;
}

bool JsonParser::parse(std::size_t& at, Edn& out, Record& record) {
  at_ = at;
  record_ = &record;
  const bool is_json = value(out, 0);
  at = at_;
  return is_json;
}

inline char JsonParser::peek() {
  for (; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    if (c != ' ' && c != '\n' && c != '\r' && c != '\t') return c;
  }
  return '\0';
}

bool JsonParser::value(Edn& out, int depth) {
  const char first = peek();
  if (first == '"' || first == '\'') return string(out);
  if (first != '{' && first != '[' && first != '(') return word(out);
  const std::size_t begin = at_;
  out.kind = first == '{' ? Edn::Kind::map : Edn::Kind::vector;
  const bool is_whole = depth <= EdnReader::kMaxDepth && items(out, depth,
                                                               first == '{'   ? '}'
                                                               : first == '[' ? ']'
                                                                              : ')');
  out.source = text_.substr(begin, at_ - begin);
  return is_whole;
}

// A comma may follow the last item, as in Python's (1,).
bool JsonParser::items(Edn& out, int depth, char close) {
  for (++at_; peek() != close;) {
    if (out.is_map()) {
      const char quote = peek();
      if ((quote != '"' && quote != '\'') || !string(out.items.emplace_back())) return false;
      if (peek() != ':') return false;
      ++at_;
    }
    if (!value(out.items.emplace_back(), depth + 1)) return false;
    const char behind = peek();
    if (behind != ',' && behind != close) return false;
    if (behind == ',') ++at_;
  }
  ++at_;
  return true;
}

bool JsonParser::string(Edn& out) {
  const std::size_t begin = at_;
  const char quote = text_[at_++];
  std::string text;  // only if it has escapes
  for (;;) {
    const std::size_t plain = at_;
    std::size_t end = plain;
    while (end < text_.size() && text_[end] != quote && text_[end] != '\\' && text_[end] != '\n') {
      ++end;
    }
    at_ = end;
    if (end == text_.size() || text_[end] == '\n') return false;
    if (text_[end] == quote && plain == begin + 1) {
      out.kind = Edn::Kind::string;
      out.source = text_.substr(begin, ++at_ - begin);
      return true;
    }
    text += text_.substr(plain, end - plain);
    if (text_[end] == quote) break;
    if (!escape(text)) return false;
  }
  ++at_;
  out = record_->keep(std::move(text));
  return true;
}

// Takes all escapes that follow each other, since two of them may be one character.
bool JsonParser::escape(std::string& text) {
  constexpr std::size_t kOfByte = 4;  // Python's \xe9
  std::string escapes;
  while (text_.substr(at_).starts_with('\\')) {
    const bool is_byte = text_.substr(at_).starts_with("\\x");
    const std::string one = is_byte ? "\\u00" + std::string(text_.substr(at_ + 2, 2))
                                    : std::string(text_.substr(at_, 6));
    const std::size_t length = escape_length(one);
    if (length == 0) return false;
    escapes.append(one, 0, length);
    at_ += is_byte ? kOfByte : length;
  }
  text += unescape(escapes);
  return true;
}

bool JsonParser::word(Edn& out) {
  std::size_t end = at_;
  while (end < text_.size() && kInWords[static_cast<unsigned char>(text_[end])]) ++end;
  out.source = text_.substr(at_, end - at_);
  if (const auto kind = kind_of_number(out.source)) {
    out.kind = *kind;
  } else if (out.source == "null" || out.source == "None" || out.source == "nan") {
    out.kind = Edn::Kind::nil;
  } else if (out.source == "true" || out.source == "True") {
    out = {Edn::Kind::boolean, "true", {}};
  } else if (out.source == "false" || out.source == "False") {
    out = {Edn::Kind::boolean, "false", {}};
  } else if (out.source == "NaN" || out.source == "Infinity" || out.source == "-Infinity") {
    out.kind = Edn::Kind::symbol;  // Python's json module writes them
  } else {
    return false;
  }
  at_ = end;
  return true;
}

}  // namespace faultline::formats
