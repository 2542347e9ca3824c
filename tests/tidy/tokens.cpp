#include "tests/tidy/tokens.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace faultline::tidy {
namespace {

bool is_part_of_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

bool opens(const Token& token) {
  return token.is("(") || token.is("[") || token.is("{");
}

bool closes(const Token& token) {
  return token.is(")") || token.is("]") || token.is("}");
}

class Tokenizer {
 public:
  explicit Tokenizer(std::string_view code) : rest_(code) {}

  Tokens run() && {
    while (!rest_.empty()) step();
    return std::move(tokens_);
  }

 private:
  void step() {
    if (std::isspace(static_cast<unsigned char>(rest_.front())) != 0) return skip(1);
    if (rest_.starts_with("//")) return skip(rest_.find('\n'));
    if (rest_.starts_with("/*")) return skip(std::min(rest_.find("*/"), rest_.size()) + 2);
    if (rest_.starts_with("R\"")) return raw_string();
    if (rest_.front() == '"') return quoted(Token::Kind::string);
    if (rest_.front() == '\'') return quoted(Token::Kind::character);
    if (is_part_of_name(rest_.front())) return name();
    const std::string_view two = rest_.substr(0, 2);
    if (two == "->") return add(Token::Kind::sign, ".", 2);
    const bool is_one_sign =
        two == "::" || two == "==" || two == "!=" || two == "+=" || two == "<=" || two == ">=";
    const std::size_t size = is_one_sign ? 2 : 1;
    add(Token::Kind::sign, rest_.substr(0, size), size);
  }

  void name() {
    const bool is_number = std::isdigit(static_cast<unsigned char>(rest_.front())) != 0;
    std::size_t end = 0;
    while (end < rest_.size() &&
           (is_part_of_name(rest_[end]) || (is_number && rest_[end] == '\''))) {
      ++end;
    }
    add(Token::Kind::name, rest_.substr(0, end), end);
  }

  void quoted(Token::Kind kind) {
    std::size_t end = 1;
    while (end < rest_.size() && rest_[end] != rest_.front()) end += rest_[end] == '\\' ? 2 : 1;
    add(kind, rest_.substr(1, end - 1), end + 1);
  }

  void raw_string() {
    const std::size_t open = std::min(rest_.find('('), rest_.size() - 1);
    const std::string close = ")" + std::string(rest_.substr(2, open - 2)) + "\"";
    const std::size_t end = std::min(rest_.find(close, open), rest_.size());
    add(Token::Kind::string, rest_.substr(open + 1, end - open - 1), end + close.size());
  }

  void add(Token::Kind kind, std::string_view text, std::size_t size) {
    if (kind == Token::Kind::string && !tokens_.empty() && tokens_.back().kind == kind) {
      tokens_.back().text += text;
    } else {
      tokens_.push_back({kind, std::string(text), line_});
    }
    skip(size);
  }

  void skip(std::size_t size) {
    const std::string_view skipped = rest_.substr(0, size);
    line_ += static_cast<std::size_t>(std::ranges::count(skipped, '\n'));
    rest_.remove_prefix(skipped.size());
  }

  std::string_view rest_;
  std::size_t line_ = 1;
  Tokens tokens_;
};

}  // namespace

Tokens tokens_of(const std::vector<std::string>& lines) {
  std::string code;
  for (const std::string& line : lines) code.append(line).append("\n");
  return Tokenizer(code).run();
}

std::size_t closing(const Tokens& tokens, std::size_t open) {
  int depth = 0;
  for (std::size_t i = open; i < tokens.size(); ++i) {
    if (opens(tokens[i])) ++depth;
    if (closes(tokens[i]) && --depth == 0) return i;
  }
  return tokens.size() - 1;
}

std::vector<std::string> names_before(const Tokens& tokens, std::size_t end) {
  std::vector<std::string> names;
  int depth = 0;
  for (std::size_t i = end; i-- > 0;) {
    const Token& token = tokens[i];
    if (closes(token)) ++depth;
    if (depth > 0) {
      if (opens(token)) --depth;
      continue;
    }
    if (token.is(".")) continue;
    if (token.kind != Token::Kind::name) break;
    names.insert(names.begin(), token.text);
    if (i == 0 || !tokens[i - 1].is(".")) break;
  }
  return names;
}

}  // namespace faultline::tidy
