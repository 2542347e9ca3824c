#include "harness/scenario/call_arguments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

#include "harness/core/tools/answer_label.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

using Arguments = nlohmann::ordered_json;

std::string json_of_scalar(const Arguments& value) {
  return value.dump(-1, ' ', false, Arguments::error_handler_t::replace);
}

std::string flow_of(const Arguments& value) {
  if (value.is_structured()) {
    std::vector<std::string> parts;
    for (const auto& [key, part] : value.items())
      parts.push_back((value.is_object() ? flow_of(key) + ": " : "") + flow_of(part));
    return fmt::format(fmt::runtime(value.is_object() ? "{{{}}}" : "[{}]"), fmt::join(parts, ", "));
  }
  const std::string text = value.is_string() ? value.get<std::string>() : "";
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '/';
  };
  const bool is_word = std::isalpha(static_cast<unsigned char>(text[0])) != 0 &&
                       std::ranges::all_of(text, is_plain) &&
                       !is_among(text, "true false null Null NULL");
  return is_word ? text : json_of_scalar(value);
}

}  // namespace

std::string arguments_as_json(const YamlNode& node) {
  if (node.is_null()) return "null";
  if (node.is_scalar())
    return !node.is_quoted && Arguments::accept(node.text) ? node.text : json_of_scalar(node.text);
  std::vector<std::string> parts;
  for (const YamlNode& child : node.children)
    parts.push_back((node.is_map() ? json_of_scalar(child.key) + ":" : "") +
                    arguments_as_json(child));
  return fmt::format(fmt::runtime(node.is_map() ? "{{{}}}" : "[{}]"), fmt::join(parts, ","));
}

std::string arguments_as_yaml(const std::string& json) {
  return flow_of(Arguments::parse(json));
}

std::vector<std::string> labels_used_in(const std::string& json) {
  std::vector<std::string> labels;
  for (std::size_t at = 0; (at = json.find("${", at)) != std::string::npos; at += 2)
    labels.emplace_back(label_at(json, at));
  std::erase(labels, "");
  return labels;
}

}  // namespace faultline::scenario
