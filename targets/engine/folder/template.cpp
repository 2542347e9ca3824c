#include "targets/engine/folder/template.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace faultline::folder {
namespace {

bool is_lower(char c) {
  return c >= 'a' && c <= 'z';
}

// What stands between braces, if it could be a placeholder.
std::optional<Placeholder> parse_placeholder(std::string_view text) {
  const std::size_t colon = text.find(':');
  const std::string_view name = text.substr(0, colon);
  if (name.empty() || !is_lower(name.front())) return std::nullopt;
  for (const char c : name) {
    if (!is_lower(c) && c != '_') return std::nullopt;
  }
  const std::string_view argument =
      colon == std::string_view::npos ? std::string_view() : text.substr(colon + 1);
  if (argument.find_first_of(" \"{") != std::string_view::npos) return std::nullopt;
  return Placeholder{std::string(name), std::string(argument)};
}

}  // namespace

std::string Placeholder::text() const {
  return argument.empty() ? fmt::format("{{{}}}", name) : fmt::format("{{{}:{}}}", name, argument);
}

Template::Template(std::string_view text, Quoting quoting) {
  while (!text.empty()) {
    const std::size_t open = text.find('{');
    const std::size_t close = text.find('}', open);
    add(text.substr(0, open));
    if (open == std::string_view::npos) return;
    if (close == std::string_view::npos) {
      add(text.substr(open));
      return;
    }
    const bool doubled =
        text.substr(open).starts_with("{{") && text.substr(close).starts_with("}}");
    if (doubled && parse_placeholder(text.substr(open + 2, close - open - 2))) {
      add(text.substr(open + 1, close - open));
      text.remove_prefix(close + 2);
      continue;
    }
    auto placeholder = parse_placeholder(text.substr(open + 1, close - open - 1));
    if (placeholder) {
      add(std::move(*placeholder), quoting);
      text.remove_prefix(close + 1);
    } else {
      add("{");
      text.remove_prefix(open + 1);
    }
  }
}

void Template::add(std::string_view text) {
  if (text.empty()) return;
  if (pieces_.empty() || !pieces_.back().placeholder.name.empty()) pieces_.emplace_back();
  pieces_.back().text += text;
}

void Template::add(Placeholder placeholder, Quoting quoting) {
  if (pieces_.empty() || !pieces_.back().placeholder.name.empty()) pieces_.emplace_back();
  pieces_.back().placeholder = std::move(placeholder);
  pieces_.back().quoting = quoting;
}

void Template::add(const Template& more) {
  for (const Piece& piece : more.pieces_) {
    add(piece.text);
    if (!piece.placeholder.name.empty()) add(piece.placeholder, piece.quoting);
  }
}

std::string Template::fill(const Fill& value_of) const {
  std::string text;
  for (const Piece& piece : pieces_) {
    text += piece.text;
    if (!piece.placeholder.name.empty()) text += value_of(piece.placeholder, piece.quoting);
  }
  return text;
}

std::vector<Placeholder> Template::placeholders() const {
  std::vector<Placeholder> all;
  for (const Piece& piece : pieces_) {
    if (!piece.placeholder.name.empty()) all.push_back(piece.placeholder);
  }
  return all;
}

bool uses_placeholder(const std::vector<Template>& words, std::string_view name) {
  return std::ranges::any_of(words, [name](const Template& word) {
    return std::ranges::count(word.placeholders(), name, &Placeholder::name) > 0;
  });
}

}  // namespace faultline::folder
