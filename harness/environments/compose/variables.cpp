#include "harness/environments/compose/variables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/compose/texts.hpp"

namespace faultline::compose_spec {
namespace {

constexpr int kMaxVariableDepth = 32;
constexpr std::size_t kMaxInsertedBytes = 16U << 20U;
constexpr std::string_view kVariableCharacters =
    "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

// A string does not convert by itself, since an Error can be made of one too.
Result<std::string> as_value(std::string text) {
  return {boost::system::in_place_value, std::move(text)};
}

// Removes up to `count` characters from the front of `text`, and returns them.
std::string_view take(std::string_view& text, std::size_t count) {
  const std::string_view front = text.substr(0, count);
  text.remove_prefix(front.size());
  return front;
}

bool take_if(std::string_view& text, char c) {
  return text.starts_with(c) && !take(text, 1).empty();
}

// Compose counts all braces, so that ${A:-{"b":1}} has JSON as its default. If they are not
// balanced, the last one closes.
std::size_t closing_brace(std::string_view text) {
  int open = 1;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '{') ++open;
    if (text[i] == '}' && --open == 0) return i;
  }
  return text.rfind('}');
}

// Returns what a backslash and `c` stand for within the quotes `quote`.
std::string unescaped(char c, char quote) {
  if (c == quote) return {c};
  if (quote == '\'') return {'\\', c};
  if (c == '$') return "$$";
  const std::size_t index = std::string_view("abfnrtv\\").find(c);
  if (index == std::string_view::npos) return {'\\', c};
  return {"\a\b\f\n\r\t\v\\"[index]};
}

bool is_assignable(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return kVariableCharacters.find(c) != std::string_view::npos ||
           std::string_view(".-[]").find(c) != std::string_view::npos ||
           static_cast<unsigned char>(c) >= 0x80;
  });
}

}  // namespace

const std::string* Interpolator::find(const std::string& name, const Variables& fallback) {
  used.insert(name);
  for (const Variables* source : {&std::as_const(variables), &fallback}) {
    if (const auto it = source->find(name); it != source->end()) return &it->second;
  }
  return nullptr;
}

Result<std::string> Interpolator::replace(std::string_view text, const Variables& fallback) {
  if (depth_ > kMaxVariableDepth) return Error{"variables are nested too deeply"};
  std::string result(take(text, text.find('$')));
  while (take_if(text, '$')) {
    ++depth_;
    const auto value = take_reference(text, fallback);
    --depth_;
    if (!value) return value.error();
    result += *value;
    result += take(text, text.find('$'));
  }
  return as_value(std::move(result));
}

Result<std::string> Interpolator::take_reference(std::string_view& text,
                                                 const Variables& fallback) {
  const Error invalid{"expected ${NAME} or a form such as ${NAME:-default}; write $$ for a $"};
  if (take_if(text, '$')) return as_value("$");
  const bool is_braced = take_if(text, '{');
  if (text.empty() || kVariableCharacters.find(text[0], 10) == std::string_view::npos) {
    if (is_braced) return invalid;
    return as_value("$");
  }
  const std::string name(take(text, text.find_first_not_of(kVariableCharacters)));
  const std::string* value = find(name, fallback);
  if (is_braced && !take_if(text, '}')) {
    const bool needs_text = take_if(text, ':');
    const bool is_set = value != nullptr && !(needs_text && value->empty());
    const std::string_view sign = take(text, 1);
    const std::string_view operand = take(text, closing_brace(text));
    if (!take_if(text, '}') || (sign != "-" && sign != "+" && sign != "?")) return invalid;
    if (sign == "+") return is_set ? replace(operand, fallback) : as_value("");
    if (!is_set) {
      auto replaced = replace(operand, fallback);
      if (!replaced || sign == "-") return replaced;
      return Error{fmt::format("the variable {} needs a value{}{}", name,
                               replaced->empty() ? "" : ": ", printable(*replaced))};
    }
  }
  if (value == nullptr) {
    unset.insert(name);
    return as_value("");
  }
  inserted_bytes_ += value->size();
  if (inserted_bytes_ > kMaxInsertedBytes) return Error{"the variables expand to more than 16 MB"};
  if (!is_text(*value)) return Error{fmt::format("the variable {} is not valid UTF-8", name)};
  return as_value(*value);
}

Result<std::string> Interpolator::take_value(std::string_view& text, const Variables& fallback) {
  take(text, text.find_first_not_of(" \t"));
  if (!text.starts_with('"') && !text.starts_with('\'')) {
    const std::string_view line = take(text, text.find('\n'));
    return replace(trimmed(line.substr(0, line.find(" #"))), fallback);
  }
  const char quote = take(text, 1)[0];
  std::string value;
  while (!take_if(text, quote)) {
    if (text.size() < 2) return Error{"a quotation mark is not closed"};
    const bool is_escaped = take_if(text, '\\');
    const char c = take(text, 1)[0];
    value += is_escaped ? unescaped(c, quote) : std::string{c};
  }
  return quote == '"' ? replace(value, fallback) : as_value(value);
}

Result<Variables> Interpolator::read_assignments(std::string_view text, Variables earlier) {
  const char* const begin = text.data();
  while (true) {
    take(text, text.find_first_not_of(" \t\r\n"));
    if (text.empty()) return earlier;
    if (text.starts_with('#')) {
      take(text, text.find('\n'));
      continue;
    }
    const auto at_line = [begin, here = text.data()](std::string_view problem) {
      return Error{fmt::format("line {}: {}", 1 + std::count(begin, here, '\n'), problem)};
    };
    if (text.starts_with("export") && trimmed(text.substr(6, 1)).empty()) take(text, 6);
    const std::string name(trimmed(take(text, text.find_first_of("=:\n"))));
    if (!is_assignable(name)) return at_line("expected NAME=VALUE");
    const bool has_value = take_if(text, '=') || take_if(text, ':');
    if (!has_value && find(name, earlier) == nullptr) continue;
    if (!has_value && !is_text(*find(name, earlier))) return at_line("it is not valid UTF-8");
    const auto value = has_value ? take_value(text, earlier) : as_value(*find(name, earlier));
    if (!value) return at_line(value.error().message);
    earlier[name] = *value;
  }
}

}  // namespace faultline::compose_spec
