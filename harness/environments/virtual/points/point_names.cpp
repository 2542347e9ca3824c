#include "harness/environments/virtual/points/point_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace faultline::virtual_time {
namespace {

bool is_ascii_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_capital(char c) {
  return c >= 'A' && c <= 'Z';
}

bool is_of_word(char c) {
  return is_ascii_digit(c) || is_capital(c) || (c >= 'a' && c <= 'z');
}

bool is_of_text(char c) {
  return (c >= ' ' && c <= '~') || c == '\r' || c == '\n';
}

// Returns the letters and digits with which the text begins.
std::string_view first_word(std::string_view text) {
  return {text.begin(), std::ranges::find_if_not(text, is_of_word)};
}

// A word that ends in a number keeps its letters, unless they may be hexadecimal digits.
std::string word_without_number(std::string_view word) {
  const std::string_view letters(word.begin(), std::ranges::find_if(word, is_ascii_digit));
  if (letters.size() == word.size()) return std::string(word);
  const bool is_numbered = std::ranges::all_of(word.substr(letters.size()), is_ascii_digit) &&
                           letters.find_first_not_of("abcdefABCDEF") != std::string_view::npos;
  return fmt::format("{}#", is_numbered ? letters : "");
}

}  // namespace

std::string without_numbers(std::string_view path) {
  constexpr std::size_t kMaxLength = 100;
  std::string name;
  while (!path.empty() && name.size() < kMaxLength) {
    const std::string_view word = first_word(path);
    if (word.empty()) {
      name += path.front() > ' ' && path.front() <= '~' ? path.front() : '_';
    } else {
      name += word_without_number(word);
    }
    path.remove_prefix(std::max<std::size_t>(1, word.size()));
  }
  return name;
}

std::string shape_of(std::string_view message) {
  constexpr std::size_t kLookedAt = 32;
  constexpr unsigned char kMaxType = 15;
  constexpr std::array<std::size_t, 13> kSizes{0,  16,  24,  32,  48,   64,   80,
                                               96, 128, 192, 256, 1024, 16384};
  std::string shape;
  std::string_view begin = message.substr(0, kLookedAt);
  if (std::ranges::all_of(begin, is_of_text)) {
    while (!begin.empty()) {
      const std::string_view word = first_word(begin);
      if (word.size() > 1 && std::ranges::all_of(word, is_capital)) {
        shape += fmt::format("{} ", word);
      }
      begin.remove_prefix(std::max<std::size_t>(1, word.size()));
    }
  } else if (const auto first = static_cast<unsigned char>(begin.front()); first <= kMaxType) {
    shape = fmt::format("type {} ", static_cast<int>(first));
  }
  return fmt::format("{}size {}", shape, *(std::ranges::upper_bound(kSizes, message.size()) - 1));
}

}  // namespace faultline::virtual_time
