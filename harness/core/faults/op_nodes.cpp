#include "harness/core/faults/op_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/node_numbering.hpp"

namespace faultline {
namespace {

bool is_of_name(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
}

// Calls visit(piece) for the names in a text, and for what is between them.
template <class Visit>
void for_each_piece(std::string_view text, const Visit& visit) {
  while (!text.empty()) {
    const bool name = is_of_name(text.front());
    const auto end = std::ranges::find_if(text, [name](char c) { return is_of_name(c) != name; });
    const auto size = static_cast<std::size_t>(end - text.begin());
    visit(text.substr(0, size));
    text.remove_prefix(size);
  }
}

template <class Visit>
void for_each_node(const Value& value, const Visit& visit) {
  if (value.is_list()) {
    for (const Value& item : value.list()) for_each_node(item, visit);
  }
  if (!value.is_text()) return;
  for_each_piece(value.text(), [&visit](std::string_view piece) {
    if (const auto node = node_named(piece)) visit(*node);
  });
}

// A node, a link, a setting of a node; nothing if one of its nodes has no new name.
std::optional<std::string> renamed_word(std::string_view word, const Renaming& renaming) {
  std::string text;
  bool whole = true;
  for_each_piece(word, [&](std::string_view piece) {
    const auto node = node_named(piece);
    const auto other = node ? renaming(*node) : std::nullopt;
    whole = whole && (!node || other);
    text += other ? node_name(*other) : std::string(piece);
  });
  return whole ? std::optional(text) : std::nullopt;
}

Value renamed_value(const Value& value, const Renaming& renaming) {
  if (value.is_list()) {
    Value::List items = value.list();
    for (Value& item : items) item = renamed_value(item, renaming);
    return Value(std::move(items));
  }
  if (!value.is_text()) return value;
  std::string text;
  std::string_view rest = value.text();
  while (!rest.empty()) {
    const std::size_t end = std::min(rest.find(' '), rest.size());
    if (const auto word = renamed_word(rest.substr(0, end), renaming)) {
      text += (text.empty() ? "" : " ") + *word;
    }
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return Value(text);
}

// Calls visit(word) for what is between blanks and commas.
template <class Visit>
void for_each_word(std::string_view text, const Visit& visit) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(" ,"), text.size());
    if (end > 0) visit(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

std::optional<NodeId> end_named(std::string_view name) {
  return name == "clients" ? kClients : node_named(name);
}

}  // namespace

std::string names_of(const NodeSet& nodes) {
  std::string names;
  for (const NodeId node : nodes) names += (names.empty() ? "" : " ") + node_name(node);
  return names;
}

std::string names_of(const LinkSet& links) {
  std::string names;
  for (const auto& [from, to] : links)
    names += fmt::format("{}{}>{}", names.empty() ? "" : " ", node_name(from), node_name(to));
  return names;
}

NodeSet nodes_of(std::string_view names) {
  NodeSet nodes;
  for_each_word(names, [&nodes](std::string_view word) {
    if (const auto node = end_named(word)) nodes.insert(*node);
  });
  return nodes;
}

LinkSet links_of(std::string_view names) {
  LinkSet links;
  for_each_word(names, [&links](std::string_view word) {
    const std::size_t arrow = word.find('>');
    if (arrow == std::string_view::npos) return;
    const auto from = end_named(word.substr(0, arrow));
    const auto to = end_named(word.substr(arrow + 1));
    if (from && to) links.emplace(*from, *to);
  });
  return links;
}

std::set<std::string> nodes_in(const Value& value) {
  std::set<std::string> nodes;
  std::istringstream words(value.is_text() ? value.text() : "");
  for (std::string word; words >> word;) nodes.insert(word.substr(0, word.find('=')));
  return nodes;
}

NodeSet nodes_named(const Op& op) {
  std::set<NodeId> nodes;
  for_each_node(op.value, [&nodes](NodeId node) { nodes.insert(node); });
  return nodes;
}

std::optional<Op> renamed(Op op, const Renaming& renaming) {
  const bool named = !nodes_named(op).empty();
  op.value = renamed_value(op.value, renaming);
  if (named && nodes_named(op).empty()) return std::nullopt;
  return op;
}

}  // namespace faultline
