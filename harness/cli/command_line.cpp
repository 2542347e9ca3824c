#include "harness/cli/command_line.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "harness/cli/help_page.hpp"
#include "harness/cli/jepsen_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/version.hpp"

namespace faultline::cli {
namespace {

constexpr const char* kWholeHelp = "--help-all";

bool asks_for_help(const std::string& argument) {
  return argument == "-h" || argument == "--help" || argument == kWholeHelp;
}

std::string names_of_commands(const Command& program) {
  std::vector<std::string> names;
  for (const Command& command : program.commands) {
    if (!command.is_internal()) names.push_back(command.name);
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

// Stores the value where the option says. That of a flag is empty.
void store(Option& option, const std::string& value) {
  const auto put = [&value](auto* variable) {
    if constexpr (std::is_same_v<decltype(variable), bool*>) {
      *variable = true;
    } else if constexpr (std::is_same_v<decltype(variable), std::vector<std::string>*>) {
      variable->push_back(value);
    } else {
      *variable = value;
    }
  };
  std::visit(put, option.variable);
  ++option.count;
}

// Reads the arguments behind one command.
class Reader {
 public:
  // `name`: the command as it is typed: "campaign merge".
  Reader(Command& command, std::string name, std::vector<std::string> arguments)
      : command_(command), name_(std::move(name)), arguments_(std::move(arguments)) {}

  // Returns false if help was asked for.
  bool run() {
    bool options = true;  // until "--"
    while (at_ < arguments_.size()) {
      const std::string& argument = arguments_[at_++];
      if (options && argument == "--") {
        options = false;
      } else if (options && asks_for_help(argument)) {
        return false;
      } else if (options && argument.size() > 1 && argument.front() == '-') {
        read_option(argument);
      } else {
        read_positional(argument);
      }
    }
    for (const Option& option : command_.options) {
      if (option.required && option.count == 0) {
        throw UsageError(fmt::format("{} needs {}: {}; see {}", name_, option.usage(),
                                     option.full_doc(), own_command(name_ + " --help")));
      }
    }
    check_exclusion();
    return true;
  }

 private:
  void read_positional(const std::string& argument) {
    for (Option& option : command_.options) {
      if (!option.is_positional() || (option.count > 0 && !option.is_repeatable())) continue;
      return store(option, argument);
    }
    throw UsageError(fmt::format("{} does not take '{}'; see {}", name_, printable(argument),
                                 own_command(name_ + " --help")));
  }

  void read_option(const std::string& argument) {
    using enum JepsenFlag::Use;
    const std::size_t equals = argument.find('=');
    const std::string name = argument.substr(0, equals);
    const std::optional<JepsenFlag> jepsens =
        command_.find_option(name) == nullptr ? find_jepsen_flag(command_, name) : std::nullopt;
    const JepsenFlag flag = jepsens.value_or(JepsenFlag{name, spelling, name});
    if (flag.use == refused) {
      throw UsageError(
          fmt::format("{} does not have Jepsen's option {}; {}", name_, name, flag.advice));
    }
    const auto found = std::ranges::find(command_.options, flag.ours, &Option::name);
    if (found == command_.options.end()) {
      throw UsageError(
          fmt::format("{} has no option {}; see {}", name_, printable(name),
                      own_command(name_ + (command_.common.empty() ? " --help" : " --help-all"))));
    }
    if (found->is_flag() || flag.use == excluding) {
      if (equals != std::string::npos) throw UsageError(name + " takes no value");
      if (flag.use == excluding) excluding_ = jepsens;
      if (flag.use != excluding) store(*found, "");
      return;
    }
    const bool adds_item = flag.use == list_item && found->count > 0;
    if (found->count > 0 && !found->is_repeatable() && !adds_item)
      throw UsageError(found->name + " is given twice");
    const bool has_value = equals != std::string::npos
                               ? equals + 1 < argument.size()
                               : at_ < arguments_.size() && !arguments_[at_].starts_with("--");
    if (!has_value) {
      throw UsageError(fmt::format("{} needs a value: {}", name, found->full_doc()));
    }
    const std::string value =
        equals != std::string::npos ? argument.substr(equals + 1) : arguments_[at_++];
    store(*found, adds_item ? found->values().back() + "," + value : value);
  }

  void check_exclusion() const {
    const std::vector<std::string> none{"none"};
    if (!excluding_ || command_.find_option(excluding_->ours)->values() != none) return;
    throw UsageError(
        fmt::format("{}: it cannot be given with {} none", excluding_->name, excluding_->ours));
  }

  Command& command_;
  const std::string name_;
  const std::vector<std::string> arguments_;
  std::size_t at_ = 0;
  std::optional<JepsenFlag> excluding_;
};

Command* find(Command& above, const std::string& name) {
  const auto found = std::ranges::find(above.commands, name, &Command::name);
  return found == above.commands.end() ? nullptr : &*found;
}

}  // namespace

Command* read_arguments(Command& program, const std::vector<std::string>& arguments) {
  if (arguments.empty()) {
    throw UsageError("no command was given; there are: " + names_of_commands(program));
  }
  const std::string& first = arguments.front();
  const bool wants_all = std::ranges::count(arguments, kWholeHelp) > 0;
  if (first == "help") {
    std::vector<std::string> asked(arguments.begin() + 1, arguments.end());
    asked.emplace_back("--help");
    return read_arguments(program, asked);
  }
  if (asks_for_help(first)) {
    fmt::print("{}", help_page(program, program.name, program.footer, wants_all));
    return nullptr;
  }
  if (first == "--version") {
    fmt::print("{} {}\n", program.name, kVersion);
    return nullptr;
  }
  if (first.starts_with('-')) {
    throw UsageError(fmt::format("{}: expected a command before it: {}", printable(first),
                                 names_of_commands(program)));
  }
  Command* command = find(program, first);
  if (first == "test-all") {
    throw UsageError(
        "there is no command 'test-all' as in Jepsen; use: campaign --workloads A,B --nemeses "
        "'partition;kill', or: test all");
  }
  if (command == nullptr) {
    throw UsageError(fmt::format("there is no command '{}'; there are: {}", printable(first),
                                 names_of_commands(program)));
  }
  std::string name = first;
  std::ptrdiff_t words = 1;
  if (Command* const below = arguments.size() < 2 ? nullptr : find(*command, arguments[1])) {
    command = below;
    name += " " + below->name;
    ++words;
  }
  if (Reader(*command, name, {arguments.begin() + words, arguments.end()}).run()) return command;
  fmt::print("{}", help_page(*command, program.name + " " + name, program.footer, wants_all));
  return nullptr;
}

}  // namespace faultline::cli
