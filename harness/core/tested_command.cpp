#include "harness/core/tested_command.hpp"

#include <fmt/format.h>

#include <charconv>

#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// Calls visit(name, field) for each setting.
template <class Command, class Visit>
void for_each_setting(Command& command, const Visit& visit) {
  visit("argument", command.argv);
  visit("directory", command.directory);
  visit("input", command.input);
  visit("results", command.results);
  visit("shared", command.shared);
  visit("report", command.reports);
  visit("timers-ns", command.pace.timers);
  visit("syncs-ns", command.pace.syncs);
  visit("loopback-ns", command.pace.loopback);
  visit("holds-ns", command.pace.holds);
  visit("hold-gaps", command.pace.hold_gaps);
  visit("version", command.version);
  visit("variables", command.variables);
}

std::vector<std::string> texts_of_setting(const std::vector<std::string>& list) {
  return list;
}
std::vector<std::string> texts_of_setting(const std::string& text) {
  return {text};
}
std::vector<std::string> texts_of_setting(std::int64_t number) {
  return {std::to_string(number)};
}

bool read_setting(std::string_view text, std::vector<std::string>& list) {
  list.emplace_back(text);
  return true;
}
bool read_setting(std::string_view text, std::string& field) {
  field = text;
  return true;
}
bool read_setting(std::string_view text, std::int64_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() && number >= 0 &&
         number <= kSecond;
}

}  // namespace

std::vector<std::string> TestedCommand::settings() const {
  std::vector<std::string> all;
  for_each_setting(*this, [&all](std::string_view name, const auto& field) {
    for (const std::string& text : texts_of_setting(field))
      all.push_back(fmt::format("{}={}", name, text));
  });
  return all;
}

Result<TestedCommand> TestedCommand::of(const std::vector<std::string>& settings) {
  constexpr std::int64_t kMaxGaps = 1000;
  TestedCommand command;
  for (const std::string_view setting : settings) {
    bool is_read = false;
    for_each_setting(command, [&](std::string_view name, auto& field) {
      if (setting.find('=') == name.size() && setting.starts_with(name))
        is_read = read_setting(setting.substr(name.size() + 1), field);
    });
    if (!is_read || command.pace.hold_gaps > kMaxGaps)
      return Error{fmt::format("the command's setting {} is invalid", printable(setting))};
  }
  if (command.argv.empty()) return Error{"there is no command; use `faultline run -- COMMAND`"};
  return command;
}

Value CommandEnd::value() const {
  Value::List parts{how, status, Value(Value::List(failed_tests.begin(), failed_tests.end())),
                    text};
  if (is_undelayed) parts.emplace_back(std::string(kUndelayed));
  return parts;
}

std::optional<CommandEnd> CommandEnd::of(const Op& op) {
  if (op.f != kRunCommand || op.type == OpType::invoke) return std::nullopt;
  const Value::List parts = op.value.items();
  if (parts.size() < 4 || !parts[0].is_text() || !parts[1].is_integer() || !parts[3].is_text())
    return std::nullopt;
  CommandEnd end{parts[0].text(), static_cast<int>(parts[1].integer()), {}, parts[3].text()};
  end.is_undelayed = parts.size() > 4 && parts[4] == Value(std::string(kUndelayed));
  for (const Value& test : parts[2].items()) {
    if (test.is_text()) end.failed_tests.push_back(test.text());
  }
  return end;
}

}  // namespace faultline
