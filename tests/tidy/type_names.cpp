#include "tests/tidy/type_names.hpp"

#include <fmt/format.h>

#include <map>

#include "tests/tidy/tokens.hpp"

namespace faultline::tidy {
namespace {

struct Definition {
  std::string name;
  std::size_t line = 0;
};

// Reads a name such as `a::b` from `at` on, and moves `at` past it.
std::string read_qualified_name(const Tokens& tokens, std::size_t& at) {
  std::string name;
  for (; at < tokens.size(); ++at) {
    const bool expects_word = name.empty() || name.ends_with("::");
    if (expects_word && tokens[at].kind == Token::Kind::name) {
      name += tokens[at].text;
    } else if (!expects_word && tokens[at].is("::")) {
      name += "::";
    } else {
      break;
    }
  }
  return name;
}

// Returns the name of the type whose definition begins with the keyword at `at`, or an empty text.
// A specialization has the name of its template, and does not count.
std::string type_defined_at(const Tokens& tokens, std::size_t at) {
  const Token& keyword = tokens[at++];
  if (!keyword.is("class") && !keyword.is("struct") && !keyword.is("union") && !keyword.is("enum"))
    return "";
  if (at < tokens.size() && tokens[at].is("[")) at = closing(tokens, at) + 1;  // an attribute
  const std::string name = read_qualified_name(tokens, at);
  const bool has_body =
      at < tokens.size() && (tokens[at].is("{") || tokens[at].is(":") || tokens[at].is("final"));
  return has_body ? name : "";
}

// Only namespaces are entered. A type inside of a class or function clashes only if that does.
void collect(const Tokens& tokens, std::size_t begin, std::size_t end, const std::string& scope,
             std::vector<Definition>& found) {
  for (std::size_t at = begin; at < end; ++at) {
    if (tokens[at].is("namespace")) {
      const std::string name = read_qualified_name(tokens, ++at);
      if (at >= end || !tokens[at].is("{")) continue;
      const std::size_t close = closing(tokens, at);
      if (!name.empty()) collect(tokens, at + 1, close, scope + name + "::", found);
      at = close;
    } else if (tokens[at].is("{")) {
      at = closing(tokens, at);
    } else if (const std::string name = type_defined_at(tokens, at); !name.empty()) {
      found.push_back({scope + name, tokens[at].line});
    }
  }
}

}  // namespace

Findings check_type_names(const Tree& tree) {
  Findings findings;
  std::map<std::string, std::string> files;  // by the names of their types
  for (const SourceFile& file : tree) {
    if (!file.is_code()) continue;
    const Tokens tokens = tokens_of(file.lines);
    std::vector<Definition> definitions;
    collect(tokens, 0, tokens.size(), "", definitions);
    for (const auto& [name, line] : definitions) {
      const std::string& first = files.try_emplace(name, file.path).first->second;
      if (first == file.path) continue;
      findings.push_back(fmt::format(
          "{}:{}: {} defines {}, too; rename one, or put it into an anonymous namespace", file.path,
          line, first, name));
    }
  }
  return findings;
}

}  // namespace faultline::tidy
