#include "harness/environments/ssh/remote_words.hpp"

#include <fmt/format.h>

#include <string_view>

#include "harness/core/tools/own_command.hpp"

namespace faultline::ssh {
namespace {

// Shells disagree about these within '...'.
constexpr std::string_view kDisputed = "\\!\n\r";

// Also quotes words that only some shells expand: %self in fish, and =ls in zsh.
std::string word_for_any_shell(const std::string& text) {
  std::string word = shell_word(text);
  return word.starts_with('%') || word.starts_with('=') ? "'" + word + "'" : word;
}

}  // namespace

std::string command_for(const std::vector<std::string>& argv) {
  std::string words;
  for (const std::string& word : argv) {
    words += (words.empty() ? "" : " ") + word_for_any_shell(word);
  }
  if (words.find_first_of(kDisputed) == std::string::npos) return words;
  // Of what is left none is disputed: \0134 is, to fish, too, a backslash and digits.
  std::string encoded;
  for (const char c : words) {
    const bool is_plain = c != '\'' && c != '%' && kDisputed.find(c) == std::string_view::npos;
    encoded += is_plain ? std::string(1, c) : fmt::format("\\0{:03o}", static_cast<int>(c));
  }
  return fmt::format(R"~(sh -c 'eval "$(printf %b "$0")"' '{}')~", encoded);
}

}  // namespace faultline::ssh
