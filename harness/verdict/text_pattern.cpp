#include "harness/verdict/text_pattern.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace faultline {
namespace {

constexpr char kAny = '#';

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}
bool is_in_word(char c) {
  return is_digit(c) || is_letter(c) || c == '.' || c == '-' || c == '/' || c == '+' ||
         (static_cast<unsigned char>(c) & 0x80U) != 0;
}

// "src/store.c" before ":12".
bool is_source_file(std::string_view word, std::string_view rest) {
  const std::size_t dot = word.rfind('.');
  return dot != std::string_view::npos && dot > 0 && dot + 1 < word.size() &&
         is_letter(word[dot - 1]) && is_letter(word[dot + 1]) && rest.size() > 1 &&
         rest[0] == ':' && is_digit(rest[1]);
}

bool is_value(std::string_view word) {
  static constexpr std::array<std::string_view, 6> kValues{"nil",  "null",  "none",
                                                           "true", "false", "nothing"};
  return std::ranges::find(kValues, word) != kValues.end() || std::ranges::any_of(word, is_digit);
}

// The length of what is quoted at the beginning, with its quotation marks; 0 if nothing is, or it
// is the name of a C++ type.
std::size_t quoted_length(std::string_view text) {
  if (!text.starts_with('"') && !text.starts_with('\'')) return 0;
  const std::size_t end = text.find(text[0], 1);
  if (end == std::string_view::npos || text.substr(0, end).find("::") != std::string_view::npos)
    return 0;
  return end + 1;
}

class Pattern {
 public:
  void add(std::string_view text) { text_ += text; }
  // Several in a row are one, whatever stands between them: "[1 2 3]" and "1, 2".
  void add_any() {
    const std::size_t last = text_.find_last_not_of(" ,");
    if (last != std::string_view::npos && text_[last] == kAny) text_.resize(last);
    text_ += kAny;
  }
  // An apostrophe that follows belongs to the word: "can't".
  bool ends_in_letter() const { return !text_.empty() && is_letter(text_.back()); }
  std::string take() { return std::move(text_); }

 private:
  std::string text_;
};

}  // namespace

std::string pattern_of(std::string_view text) {
  Pattern pattern;
  while (!text.empty()) {
    const std::size_t quoted = pattern.ends_in_letter() ? 0 : quoted_length(text);
    if (quoted > 0) {
      pattern.add_any();
      text.remove_prefix(quoted);
      continue;
    }
    const auto end = std::ranges::find_if_not(text, is_in_word);
    const auto length = static_cast<std::size_t>(end - text.begin());
    if (length == 0) {
      pattern.add(text.substr(0, 1));
      text.remove_prefix(1);
      continue;
    }
    const std::string_view word = text.substr(0, length);
    text.remove_prefix(length);
    if (is_source_file(word, text)) {
      const std::size_t place = text.find_first_not_of(":0123456789");
      pattern.add(word);
      pattern.add(text.substr(0, place));
      text.remove_prefix(std::min(place, text.size()));
    } else if (is_value(word)) {
      pattern.add_any();
    } else {
      pattern.add(word);
    }
  }
  return pattern.take();
}

}  // namespace faultline
