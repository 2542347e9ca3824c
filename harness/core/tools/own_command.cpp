#include "harness/core/tools/own_command.hpp"

#include <cerrno>  // program_invocation_name
#include <cstdlib>

namespace faultline {

std::string shell_word(const std::string& text) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./,:=+@%";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string::npos) return text;
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

std::vector<std::string> shell_words(std::string_view line) {
  std::vector<std::string> words;
  char quote = 0;       // that is open
  bool between = true;  // words
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (c == ' ' && quote == 0) {
      between = true;
      continue;
    }
    if (between) words.emplace_back();
    between = false;
    if (quote == 0 ? c == '\'' || c == '"' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (c == '\\' && quote == 0 && i + 1 < line.size()) {
      words.back() += line[++i];
    } else {
      words.back() += c;
    }
  }
  return words;
}

std::string own_command(std::string_view arguments) {
  const char* name = std::getenv("FAULTLINE_COMMAND");
  if (name == nullptr || *name == '\0') name = ::program_invocation_name;
  if (name == nullptr || *name == '\0') name = "faultline";
  return shell_word(name) + " " + std::string(arguments);
}

}  // namespace faultline
