#include "harness/environments/stack/secrets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <functional>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/environments/compose/texts.hpp"
#include "harness/environments/stack/secret_forms.hpp"

namespace faultline::stack {
namespace {

constexpr std::string_view kPlaceholderBegin = "[withheld";
constexpr std::string_view kArgumentSetting = "argument=";  // in the plan of `faultline run`
constexpr std::string_view kDecimalDigits = "0123456789";

bool is_letter_or_digit(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0;
}

bool consists_of(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

std::string escaped_by(const std::string& text, const std::map<char, const char*>& escapes) {
  std::string result;
  for (const char c : text) result += escapes.contains(c) ? escapes.at(c) : std::string(1, c);
  return result;
}

// Returns each way in which files write the value, with its placeholder.
std::map<std::string, std::string> spellings_of(const std::string& name, const std::string& value) {
  std::map<std::string, std::string> all;
  const auto add = [&](const std::string& spelling, const char* form) {
    all.emplace(spelling, fmt::format("{}{}:{}]", kPlaceholderBegin, form, name));
  };
  add(value, "");
  add(json_escaped(value), "-json");
  add(escaped_by(value, {{'$', "$$"}}), "-compose");
  add(escaped_by(json_escaped(value), {{'$', "$$"}}), "-json-compose");
  const std::map<char, const char*> xml{{'&', "&amp;"}, {'<', "&lt;"}, {'>', "&gt;"}};
  add(escaped_by(escaped_by(value, xml), {{'"', "&quot;"}}), "-xml");
  add(escaped_by(value, xml), "-xml-text");
  // The command that repeats a run quotes its arguments for a shell.
  const std::string quoted = escaped_by(value, {{'\'', "'\\''"}});
  add(quoted, "-shell");
  add(json_escaped(quoted), "-json-shell");
  add(escaped_by(quoted, xml), "-xml-shell");
  return all;
}

// A report may cut a line within a secret. The part that is left is withheld from this length on.
constexpr std::size_t kMinCutSecret = 12;

// Returns the placeholder for the first characters of a secret: "[withheld:TOKEN:184]".
std::string placeholder_of_cut(std::string_view whole, std::size_t size) {
  return fmt::format("{}:{}]", whole.substr(0, whole.size() - 1), size);
}

// Returns the length of the secret at the start of the text, whether it is whole or cut off.
// Returns 0 if the text only begins like the secret, and goes on as another word.
std::size_t size_of_match(std::string_view text, std::string_view spelling) {
  const auto [rest, missing] = std::ranges::mismatch(text, spelling);
  const auto size = static_cast<std::size_t>(rest - text.begin());
  const std::string_view after = text.substr(size);
  const bool is_cut = consists_of(after.substr(0, 1), " '\r\n\"\\<") || after.starts_with("...") ||
                      after.starts_with("…");
  return missing == spelling.end() || is_cut ? size : 0;
}

// Replaces the placeholder by the secret, and each placeholder_of_cut() by its part of the secret.
void put_back(std::string& text, const std::string& placeholder, const std::string& spelling) {
  const std::string stem = placeholder.substr(0, placeholder.size() - 1);
  for (std::size_t at = 0; (at = text.find(stem, at)) != std::string::npos;) {
    const char* const rest = text.c_str() + at + stem.size();
    const std::size_t size = *rest == ':' ? std::strtoul(rest + 1, nullptr, 10) : spelling.size();
    const std::string found = *rest == ':' ? placeholder_of_cut(placeholder, size) : placeholder;
    if (text.compare(at, found.size(), found) == 0) {
      text.replace(at, found.size(), spelling, 0, size);
      at += std::min(size, spelling.size());
    } else {
      at += stem.size();
    }
  }
}

}  // namespace

bool has_secret(const std::string& name, const std::string& value) {
  return looks_secret(name, value) || !passwords_in(value).empty();
}

std::string json_escaped(const std::string& text) {
  return escaped_by(text,
                    {{'"', "\\\""}, {'\\', "\\\\"}, {'\n', "\\n"}, {'\r', "\\r"}, {'\t', "\\t"}});
}

std::string without_line_end(std::string text) {
  text.erase(text.find_last_not_of("\r\n") + 1);
  return text;
}

std::string with_secrets(std::string text, const std::map<std::string, std::string>& values) {
  for (const auto& [name, value] : values) {
    for (const auto& [spelling, placeholder] : spellings_of(name, value)) {
      put_back(text, placeholder, spelling);
    }
  }
  return text;
}

// The arguments are kept out of the known text, since a secret among them is no ordinary word.
void Secrets::add_plan(const std::string& json) {
  nlohmann::json plan = nlohmann::json::parse(json, nullptr, false);
  if (!plan.is_object()) return;
  std::vector<std::string>& arguments = commands_.emplace_back();
  for (nlohmann::json& setting : plan["settings"]) {
    if (!setting.is_string() || !setting.get<std::string>().starts_with(kArgumentSetting)) continue;
    arguments.push_back(setting.get<std::string>().substr(kArgumentSetting.size()));
    setting = nullptr;
  }
  known_text_ += plan.dump();
}

void Secrets::add_arguments_of_plans() {
  for (const std::vector<std::string>& arguments : commands_) {
    for (const auto& [name, value, lead] : values_in_arguments(arguments)) {
      add_variable(name, value, "the command");
      const auto added = std::ranges::find(all_, value, &Secret::value);
      if (added != all_.end() && !lead.empty()) added->leads.insert(lead);
    }
  }
}

void Secrets::add_variable(const std::string& name, const std::string& value,
                           const std::string& owner) {
  const std::string origin = fmt::format("the variable {} of {}", name, owner);
  if (looks_secret(name, value)) return add(name, value, origin);
  for (const std::string& password : passwords_in(value)) {
    add(name + "_PASSWORD", password, "the password in " + origin);
    const auto added = std::ranges::find(all_, password, &Secret::value);
    if (added != all_.end()) added->variables.insert(name);
  }
}

void Secrets::add(const std::string& name, const std::string& value, const std::string& origin) {
  constexpr std::size_t kMinDistinct = 6;
  if (value.empty() || value.find(kPlaceholderBegin) != std::string::npos) return;
  if (const auto known = std::ranges::find(all_, value, &Secret::value); known != all_.end()) {
    known->variables.insert(name);
    return;
  }
  std::string stem = name;
  std::ranges::replace_if(stem, std::not_fn(is_letter_or_digit), '_');
  std::string unique = stem;
  for (int number = 2; std::ranges::count(all_, unique, &Secret::name) > 0; ++number) {
    unique = fmt::format("{}_{}", stem, number);
  }
  const bool is_ordinary =
      value.size() < kMinDistinct || known_text_.find(value) != std::string::npos;
  all_.push_back({unique, value, origin, is_ordinary, {name}});
  // A program may print one line of a key. Short lines and those of its frame say nothing.
  constexpr std::size_t kMinLine = 12;
  constexpr std::size_t kMaxSize = 16 << 10;  // Each line is searched for in every file.
  if (value.find('\n') == std::string::npos || value.size() > kMaxSize) return;
  for (const std::string& line : compose_spec::split(value, '\n')) {
    if (line.size() >= kMinLine && !line.starts_with("-----")) {
      add(name + "_LINE", without_line_end(line), "a line of " + origin);
    }
  }
}

// These places have no name of a variable before them: a whole argument in test.json, the password
// of a URL, and the value after "-p" or "user:".
bool Secrets::Secret::is_in_its_place(std::string_view before, std::string_view after) const {
  if (before.ends_with(kArgumentSetting) && after.starts_with('"')) return true;
  if (before.ends_with(':') && after.starts_with('@')) return true;
  before = before.substr(0, before.find_last_not_of(" ='\"\\") + 1);
  return std::ranges::any_of(leads, [before](const auto& lead) { return before.ends_with(lead); });
}

// The password "example" is not meant in "counterexample", but "s3cret" is in "-ps3cret".
bool Secrets::Secret::is_meant(std::string_view text, std::size_t at, std::size_t size) const {
  constexpr std::size_t kMaxWord = 11;
  const std::size_t end = at + size;
  const bool is_word = size <= kMaxWord && (consists_of(value, "abcdefghijklmnopqrstuvwxyz") ||
                                            consists_of(value, kDecimalDigits));
  const bool goes_on = end < text.size() && is_letter_or_digit(text[end]);
  if (!goes_on && is_in_its_place(text.substr(0, at), text.substr(end))) return true;
  const bool is_inside = goes_on || (at > 0 && is_letter_or_digit(text[at - 1]));
  if (is_inside && (is_word || is_ordinary)) return false;
  if (!is_ordinary || (at == 0 && consists_of(text.substr(end), "\r\n"))) return true;
  const std::size_t line = text.rfind('\n', at) + 1;
  const std::string_view before = text.substr(line, at - std::min(line, at));
  return std::ranges::any_of(variables, [before](const std::string& variable) {
    return before.find(variable) != std::string_view::npos;
  });
}

Secrets::Found Secrets::withhold(std::string& text, bool keeps_length) const {
  std::map<std::size_t, std::pair<std::size_t, std::string>> places;  // with size and placeholder
  std::map<std::string, const Secret*> secrets;                       // by placeholder
  for (const Secret& secret : all_) {
    const bool has_lines = secret.value.find('\n') != std::string::npos;  // Each is a secret, too.
    for (const auto& [spelling, whole] : spellings_of(secret.name, secret.value)) {
      const std::string first = has_lines ? spelling : spelling.substr(0, kMinCutSecret);
      for (std::size_t at = 0; (at = text.find(first, at)) != std::string::npos; ++at) {
        const std::size_t size = size_of_match(std::string_view(text).substr(at), spelling);
        if (size == 0 || !secret.is_meant(text, at, size)) continue;
        const bool is_cut = size < spelling.size();
        // The path of a key file may begin with a folder that the test names.
        if (is_cut && known_text_.find(spelling.substr(0, size)) != std::string::npos) continue;
        const std::string placeholder = is_cut ? placeholder_of_cut(whole, size) : whole;
        places[at] = std::max(places[at], std::pair(size, placeholder));
        secrets[placeholder] = &secret;
      }
    }
  }
  Found found;
  if (places.empty()) return found;
  std::string result;
  std::size_t done = 0;
  for (const auto& [at, place] : places) {
    if (at < done) continue;  // It is a part of another secret.
    const auto& [size, placeholder] = place;
    result.append(text, done, at - done);
    result += keeps_length ? std::string(size, '*') : placeholder;
    done = at + size;
    found[secrets[placeholder]->name] = secrets[placeholder]->origin;
  }
  text = result + text.substr(done);
  return found;
}

}  // namespace faultline::stack
