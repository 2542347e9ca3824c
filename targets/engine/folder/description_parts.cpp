#include "targets/engine/folder/description_parts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <sstream>
#include <system_error>

#include "harness/core/tools/closest_name.hpp"

namespace faultline::folder {
namespace {

constexpr std::string_view kTargetPrefix = "{target}/";

// A whole text that is a port; 0: it is none.
std::uint16_t port_in(std::string_view text) {
  std::uint16_t port = 0;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), port);
  return error == std::errc() && stop == text.data() + text.size() ? port : 0;
}

bool takes_port(std::string_view placeholder) {
  return placeholder == "peers" || placeholder == "nodes";
}

bool takes_role(std::string_view placeholder) {
  return placeholder == "count" || placeholder == "first" || placeholder == "addresses";
}

std::string listed(const Names& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

std::optional<bool> flag_in(const Json& json) {
  return json.is_boolean() ? std::optional(json.get<bool>()) : std::nullopt;
}

std::optional<Duration> seconds_in(const Json& json) {
  constexpr double kMinSeconds = 0.01;
  constexpr double kMaxSeconds = 3600;
  if (!json.is_number() || json < kMinSeconds || json > kMaxSeconds) return std::nullopt;
  return std::llround(json.get<double>() * static_cast<double>(kSecond));
}

// What somebody may have meant: "{nodes:8080}" who wrote {node:8080}. Empty: who knows.
std::string meant_by(const Placeholder& placeholder, const Names& names) {
  const auto& [given, argument] = placeholder;
  std::string name = closest_name(given, names);
  if (name.empty()) return "";
  const bool has_port = port_in(argument) != 0;
  if (has_port && name.ends_with("address")) return fmt::format("{{{}}}:{}", name, argument);
  if (has_port && (name == "node" || name == "addresses")) name = "nodes";
  return Placeholder{name, has_port && takes_port(name) ? argument : ""}.text();
}

// What somebody meant who wrote a command as a shell has it.
std::string as_words(const std::string& line) {
  std::istringstream in(line);
  std::vector<std::string> words;
  for (std::string word; in >> word;) words.push_back(fmt::format("\"{}\"", word));
  return fmt::format("[{}]", fmt::join(words, ", "));
}

// A word may be a script or a list. Returns "serve" for "serve --port 7000", and "lib/" for the
// pattern "lib/*.jar".
std::string first_path_in(const std::string& word) {
  const std::string path = word.substr(0, word.find_first_of(" \t\n;&|<>():,"));
  const std::size_t pattern = path.find_first_of("*?[$`'\"\\");
  return pattern == std::string::npos ? path : path.substr(0, path.rfind('/', pattern) + 1);
}

}  // namespace

void check_name(const std::string& name, const Place& place) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  };
  if (name.empty() || !std::ranges::all_of(name, is_allowed)) {
    place.refuse("expected a name of letters, digits, '-', '_' and '.'");
  }
}

const Names& names_of_nodes() {
  static const Names names = with(names_of_clients(), {"data"});
  return names;
}

const Names& names_of_clients() {
  static const Names names{"target",    "cache", "node",  "index",   "address",
                           "addresses", "peers", "nodes", "count",   "first",
                           "number",    "role",  "list",  "version", "secret"};
  return names;
}

Names with(Names names, const Names& more) {
  names.insert(names.end(), more.begin(), more.end());
  return names;
}

std::string DescriptionParts::wrong_with(const Placeholder& placeholder, const Names& names) const {
  const auto& [name, argument] = placeholder;
  if (name == "set") {
    Names settings;
    for (const Choice& setting : settings_) settings.push_back(setting.name);
    if (std::ranges::count(settings, argument) > 0) return {};
    return fmt::format("there is no setting '{}' in 'settings'; there are: {}", argument,
                       listed(settings));
  }
  if (!argument.empty() && std::ranges::count(names, name + ":" + argument) > 0) return {};
  const std::string meant = meant_by(placeholder, names);
  if (std::ranges::count(names, name) == 0) {
    return fmt::format(
        "{} has no value here{}; there are: {}, set:NAME ({{{{{}}}}} stands for "
        "itself)",
        placeholder.text(), meant.empty() ? "" : fmt::format("; is it {}?", meant),
        fmt::join(names, ", "), name);
  }
  if (name == "list") {
    if (lists_.contains(argument)) return {};
    Names lists;
    for (const auto& [known, list] : lists_) lists.push_back(known);
    return fmt::format("there is no list '{}' in 'lists'; there are: {}", argument, listed(lists));
  }
  if (name == "secret") {
    if (std::ranges::count(secrets_, argument) > 0) return {};
    return fmt::format("neither 'setup' nor the API's 'login' takes a secret '{}'; there are: {}",
                       argument, listed(secrets_));
  }
  if (takes_role(name) && !argument.empty() && port_in(argument) == 0) {
    return wrong_with_role(argument);
  }
  if (argument.empty() || (takes_port(name) && port_in(argument) != 0)) return {};
  if (takes_port(name)) {
    return fmt::format("{}: expected a port, as in {{{}:7000}}", placeholder.text(), name);
  }
  return fmt::format("{}: write it as {}", placeholder.text(), meant);
}

std::string DescriptionParts::wrong_with_role(const std::string& name) const {
  if (std::ranges::count(roles_, name) > 0) return {};
  return fmt::format("there is no role '{}' in 'roles'; there are: {}", name, listed(roles_));
}

bool DescriptionParts::is_list_of_words(const Placeholder& placeholder) const {
  const auto list = lists_.find(placeholder.argument);
  return placeholder.name == "list" && list != lists_.end() && list->second.is_words;
}

std::string DescriptionParts::role(const Place& place) const {
  std::string name = place.text("the name of a role").value_or("");
  const std::string wrong = name.empty() ? "" : wrong_with_role(name);
  if (!wrong.empty()) place.refuse(wrong);
  return name;
}

template <class T>
Settable<T> DescriptionParts::settable(const Place& place, std::optional<T> (*read)(const Json&),
                                       const char* expected) const {
  if (const std::optional<T> fixed = read(place.value())) return {*fixed};
  const auto setting = std::ranges::find_if(settings_, [&](const Choice& one) {
    return place.value() == Placeholder{"set", one.name}.text();
  });
  if (setting == settings_.end()) {
    place.refuse(fmt::format(R"(expected {}, or "{{set:NAME}}" of a setting)", expected));
    return {};
  }
  if (setting->range) place.refuse("a setting with a range cannot stand here; give it choices");
  place.mark_placeholders_filled();
  Settable<T> result{{}, setting->name};
  for (const std::string& choice : setting->values) {
    const std::optional<T> value = read(Json::parse(setting->text_of(choice), nullptr, false));
    if (!value) place.refuse(fmt::format("expected {}, but a choice is '{}'", expected, choice));
    result.by_choice[choice] = value.value_or(T{});
  }
  return result;
}

Settable<bool> DescriptionParts::flag(const Place& place) const {
  return settable(place, flag_in, "true or false");
}

Settable<Duration> DescriptionParts::seconds(const Place& place) const {
  return settable(place, seconds_in, "seconds, from 0.01 to 3600");
}

Template DescriptionParts::text(const Place& place, const std::string& text, const Names& names,
                                Quoting quoting) const {
  place.mark_placeholders_filled();
  Template read(text, quoting);
  for (const Placeholder& placeholder : read.placeholders()) {
    const std::string wrong = wrong_with(placeholder, names);
    if (!wrong.empty()) place.refuse(wrong);
    if (is_list_of_words(placeholder)) {
      place.refuse(placeholder.text() +
                   " expands to several words, so it must be a whole argument");
    }
  }
  return read;
}

// Commands run in a directory of the node: what lies in the folder needs its path.
void DescriptionParts::check_file(const Place& place, const std::string& word) const {
  std::error_code ignored;
  if (word.starts_with(kTargetPrefix)) {
    const std::string name = word.substr(kTargetPrefix.size());
    if (installs_ && !place.path().starts_with("/install")) return;
    if (name.find('{') != std::string::npos || std::filesystem::exists(folder_ / name, ignored)) {
      return;
    }
    const std::string path = first_path_in(name);
    if (std::filesystem::exists(folder_ / path, ignored)) return;
    place.refuse(fmt::format("there is no {} in {}", path, folder_.string()));
  } else if (!has_images_ && !word.starts_with('/') && !word.starts_with('-') &&
             word.find('.') != std::string::npos &&
             std::ranges::count(node_files_,
                                std::filesystem::path(word).lexically_normal().string()) == 0 &&
             std::filesystem::is_regular_file(folder_ / word, ignored)) {
    place.refuse(fmt::format("commands do not run in this folder: write {{target}}/{}",
                             std::filesystem::path(word).lexically_normal().string()));
  }
}

Command DescriptionParts::command(const Place& place, const Names& names) const {
  constexpr const char* kExpected =
      R"(a command as a list of words: ["python3", "{target}/server.py"])";
  place.mark_placeholders_filled();
  Command command;
  if (place.value().is_string()) {
    place.refuse(
        fmt::format("expected a list of words: {}", as_words(place.value().get<std::string>())));
    return command;
  }
  for (const Place& item : place.items(kExpected)) {
    if (!item.value().is_string()) {
      item.refuse("expected a string");
      continue;
    }
    const std::string word = item.value().get<std::string>();
    if (command.empty() && word.empty()) item.refuse("expected the name of a program");
    check_file(item, word);
    const Template whole(word);
    const std::vector<Placeholder> placeholders = whole.placeholders();
    const bool stands_for_words =
        !command.empty() && placeholders.size() == 1 && placeholders[0].text() == word &&
        is_list_of_words(placeholders[0]) && wrong_with(placeholders[0], names).empty();
    command.push_back(stands_for_words ? whole : text(item, word, names));
  }
  return command;
}

Url DescriptionParts::url(const Place& place, const Names& names) const {
  const auto given = place.text("a URL such as http://{address}:7000/status");
  if (!given) return {};
  Url url;
  url.has_tls = given->starts_with("https:");
  const std::string prefix = url.has_tls ? "https://{address}:" : "http://{address}:";
  if (given->starts_with(prefix)) {
    const std::string_view rest = std::string_view(*given).substr(prefix.size());
    const std::size_t slash = std::min(rest.find('/'), rest.size());
    url.port = port_in(rest.substr(0, slash));
    const std::string path(rest.substr(slash));
    url.path = text(place, path.empty() ? "/" : path, names, Quoting::url);
  }
  if (url.port == 0) {
    place.refuse(
        "expected a URL of the node, http://{address}:PORT/... or the same with https: other hosts "
        "are not supported");
  }
  if (given->find_first_of(" \t\r\n") != std::string::npos) {
    place.refuse("a URL must not contain spaces; write %20");
  }
  return url;
}

std::string DescriptionParts::pointer(const Place& place) const {
  const auto text = place.text("a JSON pointer such as /leader/name");
  if (!text) return {};
  try {
    (void)Json::json_pointer(*text);
  } catch (const Json::exception&) {
    place.refuse(fmt::format("expected a JSON pointer, which begins with a slash: /{}", *text));
    return {};
  }
  return *text;
}

Question DescriptionParts::question(const Place& place, Fields& fields, const Names& names) const {
  Question question;
  const auto run = fields.find("run");
  const auto http = fields.find("http");
  if (run) question.run = command(*run, names);
  if (http) question.http = url(*http, names);
  if (run && http) place.refuse("'run' and 'http' exclude each other");
  return question;
}

Question DescriptionParts::question(const Place& place, Fields& fields, const char* function,
                                    const std::vector<ClientDescription>& clients) const {
  Question question = this->question(place, fields, names_of_nodes());
  const auto client = fields.find("client");
  if (!client) return question;
  if (!question.empty()) place.refuse("'client' excludes 'run' and 'http'");
  question.function = function;
  if (client->value() != true) {
    question.client = command(*client, names_of_clients());
    return question;
  }
  for (const ClientDescription& each : clients) {
    if (question.client.empty()) question.client = each.program;
  }
  if (question.client.empty()) {
    client->refuse("the target has no client program; name a command in place of true");
  }
  return question;
}

}  // namespace faultline::folder
