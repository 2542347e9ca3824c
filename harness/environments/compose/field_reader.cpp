#include "harness/environments/compose/field_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/compose/texts.hpp"

namespace faultline::compose_spec {

bool is_among(std::string_view name, std::string_view names) {
  const std::vector<std::string> all = split(names, ' ');
  return !name.empty() && std::find(all.begin(), all.end(), name) != all.end();
}

void FieldReader::refuse(const YamlNode& node, std::string_view problem) {
  problems_.emplace(node.line, printable(fmt::format("{}: {}", node.place, problem)));
}

void FieldReader::add_note(const std::string& sentence) {
  std::set<std::string>& services = services_by_note_[printable(sentence)];
  if (!service.empty()) services.insert(service);
}

void FieldReader::note_no_effect(std::string_view field) {
  add_note(fmt::format("{} has no effect in virtual time", field));
}

void FieldReader::check_fields(const YamlNode& node, const FieldTable& table,
                               std::string_view prefix) {
  for (const YamlNode& field : map(node)) {
    const std::string& key = field.key;
    if (key.starts_with("x-") || is_among(key, table.used) || is_among(key, table.ignored))
      continue;
    // `devices: []` and `privileged: false` ask for nothing.
    const bool is_off = field.children.empty() && (field.text.empty() || field.text == "false");
    if (is_among(key, table.noted)) {
      if (!is_off) note_no_effect(fmt::format("{}{}", prefix, key));
    } else if (!is_among(key, table.refused)) {
      refuse(field, "this field is unknown");
    } else if (!is_off) {
      refuse(field);
    }
  }
}

std::span<const YamlNode> FieldReader::map(const YamlNode& node) {
  if (node.is_map()) return node.children;
  if (!node.is_null()) refuse(node, "expected a map");
  return {};
}

std::span<const YamlNode> FieldReader::list(const YamlNode& node) {
  if (node.is_list()) return node.children;
  if (!node.is_null()) refuse(node, "expected a list");
  return {};
}

std::span<const YamlNode> FieldReader::one_or_list(const YamlNode& node) {
  return node.is_scalar() ? std::span(&node, 1) : list(node);
}

std::string FieldReader::text(const YamlNode& node, const std::string& otherwise) {
  if (node.is_scalar()) return node.text;
  if (!node.is_null()) refuse(node, "expected a string");
  return otherwise;
}

std::vector<std::string> FieldReader::texts(const YamlNode& node) {
  std::vector<std::string> result;
  for (const YamlNode& item : list(node)) {
    if (!item.is_scalar()) refuse(item, "expected a string");
    result.push_back(item.text);
  }
  return result;
}

bool FieldReader::flag(const YamlNode& node, bool otherwise) {
  if (is_among(node.text, "true True TRUE yes Yes YES y Y on On ON")) return true;
  if (is_among(node.text, "false False FALSE no No NO n N off Off OFF")) return false;
  if (!node.is_null()) refuse(node, "expected true or false");
  return otherwise;
}

std::optional<int> FieldReader::number(const YamlNode& node) {
  int value = 0;
  const char* const end = node.text.data() + node.text.size();
  const auto [stop, failure] = std::from_chars(node.text.data(), end, value);
  if (failure == std::errc() && stop == end && value >= 0) return value;
  if (!node.is_null()) refuse(node, "expected a whole number that is not negative");
  return {};
}

std::vector<YamlNode> FieldReader::entries(const YamlNode& node, std::string_view separators) {
  if (node.is_scalar()) refuse(node, "expected a list or a map");
  if (!node.is_list()) return node.children;
  std::vector<YamlNode> result;
  for (YamlNode item : node.children) {
    if (!item.is_scalar()) {
      refuse(item, "expected a string");
      continue;
    }
    std::size_t at = std::string::npos;
    for (const char c : separators) at = at == std::string::npos ? item.text.find(c) : at;
    item.key = item.text.substr(0, at);
    item.text = at == std::string::npos ? "" : item.text.substr(at + 1);
    if (at == std::string::npos) item.kind = YamlNode::Kind::null;
    result.push_back(std::move(item));
  }
  return result;
}

std::string FieldReader::checked_name(const YamlNode& node, const std::string& name) {
  constexpr std::size_t kMaxNameLength = 200;  // leaves room for a suffix in the name of a file
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
  if (name.empty() || name.size() > kMaxNameLength || name[0] == '.' || name[0] == '-' ||
      name.find_first_not_of(kAllowed) != std::string::npos) {
    refuse(node, fmt::format("\"{}\" is not a valid name: use 1 to {} letters, digits and _ . -, "
                             "and do not begin with . or -",
                             name.substr(0, kMaxNameLength), kMaxNameLength));
  }
  return name;
}

std::vector<std::string> FieldReader::problems() const {
  std::vector<std::string> lines;
  for (const auto& problem : problems_) lines.push_back(problem.second);
  return lines;
}

std::vector<std::string> FieldReader::notes() const {
  std::vector<std::string> sentences;
  for (const auto& [sentence, services] : services_by_note_) {
    sentences.push_back(
        services.empty() ? sentence : fmt::format("{} ({})", sentence, fmt::join(services, ", ")));
  }
  return sentences;
}

}  // namespace faultline::compose_spec
