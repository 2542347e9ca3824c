// Splits C++ into tokens, so that a rule can ignore comments and line breaks. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::tidy {

struct Token {
  enum class Kind : std::uint8_t { name, string, character, sign };

  Kind kind = Kind::sign;
  std::string text;      // of a literal: what stands between its quotation marks
  std::size_t line = 0;  // counted from 1

  // Returns whether the token is this name or sign. A literal is neither.
  bool is(std::string_view code) const {
    return (kind == Kind::name || kind == Kind::sign) && text == code;
  }
};

using Tokens = std::vector<Token>;

// Numbers count as names. Adjacent string literals become one token, and "->" becomes ".".
Tokens tokens_of(const std::vector<std::string>& lines);

// Returns the position of the bracket that closes the one at `open`, or else the last position.
std::size_t closing(const Tokens& tokens, std::size_t open);

// Returns the names in the expression that ends before `end`, without those of arguments:
// `a.b(c).d[e]` gives a, b and d.
std::vector<std::string> names_before(const Tokens& tokens, std::size_t end);

}  // namespace faultline::tidy
