#include "harness/scenario/scenario.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

#include "harness/scenario/call_arguments.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

bool needs_no_quotes(const std::string& text) {
  const auto is_harmless = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view(" ./=<_-").find(c) != std::string_view::npos;
  };
  return !text.empty() && std::isalnum(static_cast<unsigned char>(text.front())) != 0 &&
         text.back() != ' ' && std::ranges::all_of(text, is_harmless) && text != "null" &&
         text != "Null" && text != "NULL";
}

// Options have only texts, so they need no quotes around digits.
std::string yaml_of(const Value& value, bool has_numbers = true) {
  if (value.is_nothing()) return "null";
  if (value.is_integer() || value.is_json()) return value.to_string();
  if (value.is_text()) {
    const bool has_only_digits = value.text().find_first_not_of("0123456789") == std::string::npos;
    if (needs_no_quotes(value.text()) && !(has_only_digits && has_numbers)) return value.text();
    using Json = nlohmann::ordered_json;
    return Json(value.text()).dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  std::vector<std::string> items;
  for (const Value& item : value.items()) items.push_back(yaml_of(item));
  return fmt::format("[{}]", fmt::join(items, ", "));
}

bool is_api_call(const Step& step) {
  return step.verb == Verb::call && (step.has("with") || step.has("as"));
}

std::string text_of_call(const Step& step, const std::string& separator) {
  std::string text = "call: " + yaml_of(step.get("value"));
  for (const auto& [name, value, position] : step.fields) {
    if (name == "value") continue;
    text += fmt::format("{}{}: {}", separator, name,
                        name == "with" ? arguments_as_yaml(value.text()) : yaml_of(value));
  }
  return text;
}

void append_steps(const std::vector<Step>& steps, const std::string& indent, std::string& text) {
  for (const Step& step : steps) {
    text += indent + "- ";
    text += is_api_call(step) ? text_of_call(step, "\n  " + indent) : to_string(step);
    if (!step.steps.empty()) text += step.fields.empty() ? ":" : "\n" + indent + "  steps:";
    text += "\n";
    append_steps(step.steps, indent + "    ", text);
  }
}

}  // namespace

const Field* Step::find(std::string_view field) const {
  const auto found = std::ranges::find(fields, field, &Field::name);
  return found == fields.end() ? nullptr : &*found;
}

Value Step::get(std::string_view field, const Value& standard) const {
  const Field* const found = find(field);
  return found == nullptr || found->value.is_nothing() ? standard : found->value;
}

std::vector<const Step*> all_steps(const std::vector<Step>& steps) {
  std::vector<const Step*> all;
  for (const Step& step : steps) {
    all.push_back(&step);
    std::ranges::copy(all_steps(step.steps), std::back_inserter(all));
  }
  return all;
}

std::string plain_text(const Value& value) {
  if (value.is_text()) return value.text();
  if (value.is_integer() || value.is_json()) return value.to_string();
  std::string text;
  for (const Value& item : value.items()) text += (text.empty() ? "" : " ") + plain_text(item);
  return text;
}

std::string to_string(const Step& step) {
  std::string verb = yaml_of(step.verb.word());
  if (step.fields.empty()) return verb;
  if (is_api_call(step)) return "{" + text_of_call(step, ", ") + "}";
  if (const Field& only = step.fields.front(); step.fields.size() == 1) {
    if (step.verb == Verb::read && only.name == "via" && only.value == Value("all"))
      return "read: everywhere";
    if (only.name == verb_of(step).main_field() && step.verb != Verb::read)
      return verb + ": " + yaml_of(only.value);
    if (step.verb == Verb::await && only.value.is_nothing()) return verb + ": " + only.name;
  }
  std::vector<std::string> fields;
  for (const Field& field : step.fields) {
    fields.push_back(field.name + (field.value.is_nothing() ? "" : ": " + yaml_of(field.value)));
  }
  return fmt::format("{}: {{{}}}", verb, fmt::join(fields, ", "));
}

std::string to_yaml(const Scenario& scenario) {
  std::string text;
  if (!scenario.about.empty()) text += "about: " + yaml_of(scenario.about) + "\n";
  if (!scenario.needs.empty()) {
    text += "needs: " + yaml_of(Value::List(scenario.needs.begin(), scenario.needs.end())) + "\n";
  }
  if (!scenario.situations.empty())
    text += fmt::format("situation: [{}]\n", fmt::join(scenario.situations, ", "));
  for (const Field& option : scenario.options) {
    const Value::List items = option.value.items();
    text += option.name + ": " + yaml_of(items.size() == 1 ? items.front() : option.value, false) +
            "\n";
  }
  if (scenario.is_lenient) text += "lenient: true\n";
  if (scenario.runs != 1) text += fmt::format("runs: {}\n", scenario.runs);
  text += "steps:\n";
  append_steps(scenario.steps, "  ", text);
  return text;
}

Error mistake_at(Position position, std::string_view what) {
  return {fmt::format("{}:{}: {}", position.line, position.column, what)};
}

}  // namespace faultline::scenario
