// faultline manual: the manual page, from the commands and registries, in the language of man(7).
#include <fmt/format.h>

#include <cctype>
#include <string>
#include <string_view>

#include "harness/cli/catalogue.hpp"
#include "harness/cli/commands.hpp"
#include "harness/recordings/version.hpp"

namespace faultline::cli {
namespace {

// So that it is shown as it stands: a - stays the one that is typed, and no line is a request.
std::string roff(std::string_view text) {
  std::string escaped;
  bool begins = true;  // a line
  for (const char c : text) {
    if (begins && (c == '.' || c == '\'')) escaped += "\\&";
    begins = c == '\n';
    if (c == '\\') {
      escaped += "\\e";
    } else if (c == '-') {
      escaped += "\\-";
    } else {
      escaped += c;
    }
  }
  return escaped;
}

std::string usage_in_roff(const Option& option) {
  if (option.is_positional()) return fmt::format("\\fI{}\\fR", roff(option.usage()));
  std::string usage = fmt::format("\\fB{}\\fR", roff(option.name));
  if (!option.is_flag()) usage += fmt::format(" \\fI{}\\fR", roff(option.value_name));
  return usage;
}

void print_command(const std::string& name, const Command& command) {
  std::string usage = fmt::format("\\fBfaultline {}\\fR", roff(name));
  for (const Option& option : command.options) {
    if (!option.is_positional()) continue;
    usage += (option.required ? " " : " [") + usage_in_roff(option) + (option.required ? "" : "]");
  }
  fmt::print(".SS {}\n{}\n", usage, roff(command.doc));
  if (!command.examples.empty()) fmt::print(".PP\nExamples:\n");
  for (const Example& example : command.examples) {
    fmt::print(".TP\n\\fBfaultline {}\\fR\n{}\n", roff(example.arguments), roff(example.doc));
  }
  if (!command.footer.empty()) fmt::print(".PP\n.EX\n{}\n.EE\n", roff(command.footer));
  for (const Option& option : command.options) {
    fmt::print(".TP\n{}\n{}\n", usage_in_roff(option), roff(option.full_doc()));
  }
  for (const Command& below : command.commands) print_command(name + " " + below.name, below);
}

void print_section(const Section& section) {
  std::string title = section.title;
  for (char& c : title) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  fmt::print(".SH {}\n", title);
  for (const Row& row : section.rows) {
    fmt::print(".TP\n\\fB{}\\fR\n{}\n", roff(row.name), roff(row.doc));
  }
}

void print_manual(const Command& program) {
  fmt::print(".TH FAULTLINE 1 \"\" \"faultline {}\" \"User Commands\"\n", kVersion);
  fmt::print(".ad l\n");  // A line with only a long link cannot be justified.
  fmt::print(".SH NAME\nfaultline \\- test the consistency of replicated systems\n");
  fmt::print(".SH SYNOPSIS\n\\fBfaultline\\fR \\fICOMMAND\\fR [\\fIOPTIONS\\fR]\n");
  fmt::print(".SH DESCRIPTION\n{}\n.SH COMMANDS\n", roff(program.doc));
  for (const Command& command : program.commands) {
    if (!command.is_internal()) print_command(command.name, command);
  }
  for (const Section& section : sections(program)) {
    if (section.title != "options") print_section(section);  // they stand with their commands
  }
  fmt::print(".SH EXIT STATUS\n{}\n", roff(program.footer));
}

}  // namespace

void add_manual_command(Command& program) {
  Command& command = program.add_command(
      "manual", "Print the manual page (to read it: faultline manual | man -l -)");
  command.run = [&program] {
    print_manual(program);
    return 0;
  };
}

}  // namespace faultline::cli
