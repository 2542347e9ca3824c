#include "harness/environments/stack/secret_forms.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <iterator>
#include <span>
#include <string_view>

#include "harness/environments/compose/field_reader.hpp"
#include "harness/environments/compose/texts.hpp"

namespace faultline::stack {
namespace {

using compose_spec::is_among;
using CommandWords = std::span<const std::string>;

constexpr std::size_t kMinToken = 16;  // A shorter text is taken for the name of a user.

bool has_only_digits(const std::string& text) {
  return text.find_first_not_of("0123456789") == std::string::npos;
}

// Turns "db.adminKey" into "DB_ADMIN_KEY".
std::string upper_snake_case(const std::string& name) {
  std::string result;
  int previous = 0;
  for (const char c : name) {
    const int letter = static_cast<unsigned char>(c);
    if (std::islower(previous) != 0 && std::isupper(letter) != 0) result += '_';
    result += std::isalnum(letter) != 0 ? static_cast<char>(std::toupper(letter)) : '_';
    previous = letter;
  }
  return result;
}

bool names_secret(const std::string& text) {
  constexpr std::array kParts{"PASSWORD",    "PASSWD",    "PASSPHRASE", "SECRET",     "TOKEN",
                              "APIKEY",      "ACCESSKEY", "PRIVATEKEY", "CREDENTIAL", "API_KEY",
                              "AUTH_CONFIG", "SSHPASS",   "WEBHOOK_URL"};
  return std::ranges::any_of(
      kParts, [&](const char* part) { return text.find(part) != std::string::npos; });
}

// Returns the secrets in "postgres://user:secret@host" and in "https://a-long-token@host".
std::vector<std::string> passwords_in_urls(const std::string& value) {
  std::vector<std::string> passwords;
  for (std::size_t at = 0; (at = value.find("://", at)) != std::string::npos;) {
    at += 3;
    const std::string authority = value.substr(at, value.find_first_of("/ ", at) - at);
    const std::size_t colon = authority.find(':');
    const std::size_t sign = authority.rfind('@');
    if (sign == std::string::npos) continue;
    if (colon < sign) {
      passwords.push_back(authority.substr(colon + 1, sign - colon - 1));
    } else if (sign >= kMinToken) {
      passwords.push_back(authority.substr(0, sign));
    }
  }
  return passwords;
}

// Returns whether the word is "user:password" in Base64, unlike the one in "basic usage".
bool is_encoded_login(std::string_view word) {
  constexpr std::string_view kAlphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  bool has_colon = false;
  std::size_t bits = 0;
  for (std::size_t i = 0; i < std::min(word.size(), word.find('=')); ++i) {
    if (kAlphabet.find(word[i]) == std::string_view::npos) return false;
    bits = bits << 6 | kAlphabet.find(word[i]);
    if (i % 4 == 0) continue;
    const std::size_t byte = bits >> (6 - 2 * (i % 4)) & 0xff;
    if (byte < ' ' || byte > '~') return false;
    has_colon = has_colon || byte == ':';
  }
  return has_colon;
}

// Splits a script into its commands, and those into words. A quoted text is one word, which may
// complete an option or an assignment: KEY="a b".
std::vector<std::vector<std::string>> commands_of_script(const std::string& script) {
  std::vector<std::vector<std::string>> commands{{""}};
  for (std::size_t i = 0; i < script.size(); ++i) {
    const char c = script[i];
    std::vector<std::string>& words = commands.back();
    if (c == '"' || c == '\'') {
      const std::string& word = words.back();
      if (!word.ends_with('=') && !word.ends_with(':') && word != "-p") words.emplace_back();
      const std::size_t end = std::min(script.find(c, i + 1), script.size());
      words.back() += script.substr(i + 1, end - i - 1);
      words.emplace_back();
      i = end;
    } else if (c == ';' || c == '&' || c == '|' || (c == '\n' && words.back() != "\\")) {
      commands.emplace_back(1);
    } else if (c == '?' || std::isspace(static_cast<unsigned char>(c)) != 0) {
      words.emplace_back();
    } else {
      words.back() += c;
    }
  }
  for (std::vector<std::string>& words : commands) {
    std::erase_if(words, [](const std::string& word) { return word.empty() || word == "\\"; });
  }
  return commands;
}

bool has_program(CommandWords words, std::string_view programs) {
  return std::ranges::any_of(words, [programs](const std::string& word) {
    return is_among(word.substr(word.find_last_of("/(") + 1), programs);
  });
}

// Mostly -p is a port, a package or a plugin. It is a password for some programs, and directly
// after the name of a user. `before` has the words before it.
bool is_password_option(CommandWords before, const std::string& value) {
  if (before.empty()) return false;
  if (has_program(before.last(1), "sshpass") ||
      has_program(before,
                  "mysql mysqladmin mysqldump mariadb mongo mongosh mongodump "
                  "mongorestore cqlsh rabbitmqadmin login")) {
    return true;
  }
  const bool is_port = value.find_first_not_of("0123456789.:") == std::string::npos;
  return !is_port && before.size() >= 2 && !before.back().ends_with(".py") &&
         is_among(before[before.size() - 2], "-u --user --username");
}

// Reads "-p X" and "-u user:X". Docker's "-u 1000:1000" and "-u redis://host" have no password.
void add_login(CommandWords before, const std::string& option, const std::string& value,
               std::vector<ArgumentValue>& values) {
  if (option == "-p" && is_password_option(before, value))
    values.push_back({"password", value, "-p"});
  const std::size_t colon = value.find(':');
  if (colon == std::string::npos) return;
  const bool is_curl = has_program(before, "curl");
  const bool ends_cluster = is_curl && option.ends_with('u');  // as in -sSu
  if (!ends_cluster && !is_among(option, "-u -U --user --proxy-user")) return;
  const std::string password = value.substr(colon + 1);
  if (password.empty() && colon >= kMinToken)
    values.push_back({"token", value.substr(0, colon), option});
  const bool are_ids = has_only_digits(value.substr(0, colon) + password);
  if (is_curl || (!are_ids && !password.starts_with("//"))) {
    values.push_back({"password", password, value.substr(0, colon + 1)});
  }
}

// Adds the value that the last word gives to the option or header before it.
void add_separate_value(CommandWords words, std::vector<ArgumentValue>& values) {
  if (words.size() < 2 || words.back().starts_with('-')) return;
  const std::string& option = words[words.size() - 2];
  if (is_among(option, "Basic Bearer")) values.push_back({"argument", option + " " + words.back()});
  const std::size_t dashes = std::min(option.find_first_not_of('-'), option.size());
  const bool is_name = option.find_first_of("= /") == std::string::npos &&
                       (dashes > 0 || option.ends_with(':')) && !option.starts_with("--no-");
  if (!is_name) return;
  values.push_back({option.substr(dashes, option.find(':') - dashes), words.back()});
  add_login(words.first(words.size() - 2), option, words.back(), values);
}

// Adds the values within the last word. Returns true if it is an option whose value is a secret.
bool add_joined_values(CommandWords words, std::vector<ArgumentValue>& values) {
  const std::string& word = words.back();
  const CommandWords before = words.first(words.size() - 1);
  const std::size_t dashes = std::min(word.find_first_not_of('-'), word.size());
  const bool is_flag_of_go = is_among(word.substr(0, word.find('=')), "-pass -password -port");
  if (dashes == 1 && word.size() > 2 && !is_flag_of_go) {
    add_login(before, word.substr(0, 2), word.substr(word[2] == '=' ? 3 : 2), values);
  }
  for (std::size_t begin = dashes, end = 0;; begin = end + 1) {
    end = word.find_first_of("= /", begin);
    if (end == std::string::npos || end == begin || word[end] != '=') return false;
    add_login(before, word.substr(0, end), word.substr(end + 1), values);
    values.push_back({word.substr(begin, end - begin), word.substr(end + 1)});
    if (dashes > 0 && looks_secret(values.back().name, values.back().value)) return true;
  }
}

// "-pSECRET" also looks like the name of an option, and names are shown.
void hide_logins_in_names(std::vector<ArgumentValue>& values) {
  for (const ArgumentValue& login : values) {
    if (login.lead.empty() || login.value.empty()) continue;
    for (ArgumentValue& other : values) {
      if (other.name.find(login.value) == std::string::npos) continue;
      other.name = looks_secret(other.name, other.value) ? "password" : "argument";
    }
  }
}

bool refers_to_variable(const ArgumentValue& argument) {
  const std::string& value = argument.value;
  return value.starts_with("${") || value.starts_with("$(") ||
         (value.starts_with('$') && std::getenv(&value[1]) != nullptr);
}

}  // namespace

bool looks_secret(const std::string& name, const std::string& value) {
  if (value.empty() || name == "PWD" ||
      is_among(upper_snake_case(value), "0 1 TRUE FALSE YES NO ON OFF NONE")) {
    return false;
  }
  const std::string whole = upper_snake_case(name);
  std::vector<std::string> words = compose_spec::split(whole, '_');
  while (words.size() > 1 &&
         (is_among(words.back(), "ID B64 BASE64 DATA HEX PEM") || has_only_digits(words.back()))) {
    words.pop_back();
  }
  const std::string& last = words.back();
  const bool is_number = has_only_digits(value);
  if (last == "TOKENS" && is_number) return false;
  // PRIMARY_KEY, HASH_KEY and ROUTING_KEY are not listed, since some services name secrets so.
  if (last == "KEY" && words.size() > 1 && !names_secret(whole) &&
      is_among(words[words.size() - 2],
               "CACHE END FOREIGN IDEMPOTENCY ORDER PARTITION PUBLIC RANGE ROW SHARD SORT START")) {
    return false;
  }
  if (names_secret(last) || is_among(last, "AUTH COOKIE JWT KEY PASS PAT PW PWD SALT")) return true;
  return names_secret(whole) && !is_number &&
         !is_among(last, "DIR ENCRYPTION FILE FILENAME LOCATION METHOD MODE NAME PATH TYPE");
}

std::vector<std::string> passwords_in(const std::string& value) {
  std::vector<std::string> passwords = passwords_in_urls(value);
  std::string upper = value;
  for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  for (const std::string_view field :
       {"PASSWORD=", "TOKEN=", "SECRET=", "ACCOUNTKEY=", "ACCESSKEY=", "BEARER ", "BASIC ",
        "AUTHORIZATION: TOKEN "}) {
    for (std::size_t at = 0; (at = upper.find(field, at)) != std::string::npos;) {
      at += field.size();
      const bool is_quoted = value[at] == '"' || value[at] == '\'';
      const std::size_t end =
          is_quoted ? value.find(value[at], at + 1) : value.find_first_of(" \n&;\"'", at);
      if (is_quoted) ++at;
      const std::string password = value.substr(at, end - at);
      const bool is_header = upper.find("AUTHORIZATION") < at;
      const bool is_prose = (field == "BEARER " && password.size() < 8) ||  // "a bearer token"
                            (field == "BASIC " && !is_header && !is_encoded_login(password));
      if (!is_prose && !password.starts_with('$') && looks_secret("PASSWORD", password)) {
        passwords.push_back(password);
      }
    }
  }
  return passwords;
}

std::vector<ArgumentValue> values_in_arguments(const std::vector<std::string>& arguments) {
  std::vector<ArgumentValue> values;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const CommandWords words = CommandWords(arguments).first(i + 1);
    add_separate_value(words, values);
    if (add_joined_values(words, values)) continue;
    values.push_back({"argument", arguments[i]});
    for (const std::vector<std::string>& command : commands_of_script(arguments[i])) {
      if (command.empty() || command.front() == arguments[i]) continue;
      std::ranges::move(values_in_arguments(command), std::back_inserter(values));
    }
  }
  std::erase_if(values, refers_to_variable);
  hide_logins_in_names(values);
  return values;
}

}  // namespace faultline::stack
