#include "harness/debug/added_lines.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>

#include "harness/core/errors.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/flag_values.hpp"

namespace faultline::debug {
namespace {

// gdb escapes these characters in values.
constexpr char kBeginOfVisit = '\036';
constexpr char kEndOfPart = '\037';

// After an error or a `continue`, gdb drops the commands of other breakpoints at the same address.
// So the conditions note which ones were hit, and the first one prints for all of them.
// `frame apply -c` prints the error of an expression, and goes on.
std::string script_of(const std::vector<AddedLine>& lines) {
  std::string visit;
  std::string breakpoints;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    visit += fmt::format(
        "if $hit{0}\nset $hit{0} = 0\n"
        "echo \\036\nprintf \"{0} %d %.9f\", $node, $time\necho \\037\n",
        i);
    for (const std::string& expression : lines[i].expressions)
      visit += fmt::format("frame apply 1 -q -c output {}\necho \\037\n", expression);
    visit += "end\n";
    breakpoints += fmt::format(
        "set $hit{0} = 0\nbreak {1}\ncondition $bpnum ($hit{0} = 1) != 0\n"
        "commands\nsilent\nvisit\ncontinue\nend\n",
        i, lines[i].location);
  }
  return fmt::format(
      "set width 0\nset print pretty off\nset breakpoint pending off\n"
      "define visit\n{}end\n{}continue\n",
      visit, breakpoints);
}

RunEvent event_of_visit(const std::string& visit, const std::vector<AddedLine>& lines) {
  std::istringstream parts(visit);
  std::size_t index = 0;
  int number = 0;
  double seconds = 0;
  (parts >> index >> number >> seconds).ignore();
  const AddedLine& line = lines.at(index);
  std::vector<std::string> values;
  for (const std::string& expression : line.expressions) {
    std::string value;
    std::getline(parts, value, kEndOfPart);
    const bool is_error = value.ends_with('\n');
    if (is_error) value.pop_back();
    values.push_back(fmt::format("{}{} {}", expression, is_error ? ":" : " =", value));
  }
  return {.kind = RunEvent::Kind::log,
          .at = std::llround(seconds * static_cast<double>(kSecond)),
          .from = node_name(number - first_node_number()),
          .text = printable(fmt::format("{}{}{}", line.location, values.empty() ? "" : ": ",
                                        fmt::join(values, ", ")))};
}

}  // namespace

AddedLine parse_added_line(std::string_view text) {
  std::vector<std::string> parts(1);
  int depth = 0;
  char quote = 0;
  for (const char c : text) {
    if (c == ',' && depth == 0 && quote == 0) {
      parts.emplace_back();
      continue;
    }
    parts.back() += c;
    if (quote != 0) {
      quote = c == quote ? '\0' : quote;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '(' || c == '[' || c == '{') {
      ++depth;
    } else if (c == ')' || c == ']' || c == '}') {
      --depth;
    }
  }
  for (std::string& part : parts) {
    part = std::string(trimmed(part));
    // gdb would join a line that ends in a backslash with the next one.
    if (part.empty() || part.ends_with('\\') || printable(part) != part)
      refuse("--print", text, "a source line and expressions, such as raft.c:120,term,log[0]");
  }
  return {parts.front(), {parts.begin() + 1, parts.end()}};
}

std::vector<RunEvent> print_added_lines(const Session& session, std::vector<std::string> gdb,
                                        const std::vector<AddedLine>& lines) {
  const std::string script = session.scratch + "/print.gdb";
  const std::string printed = session.scratch + "/printed";
  std::ofstream(script) << script_of(lines);
  const FileDescriptor output(::open(printed.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  gdb.insert(gdb.end(), {"-batch", "-x", script});
  const int status = run_gdb(session, std::move(gdb), output.get());
  std::ifstream file(printed);
  std::vector<RunEvent> events;
  std::string last;
  std::getline(file, last, kBeginOfVisit);
  for (std::string visit; std::getline(file, visit, kBeginOfVisit); last = visit)
    events.push_back(event_of_visit(visit, lines));
  if (status == 0) return events;
  std::istringstream said(last);
  for (std::string line; std::getline(said, line);) {
    if (!line.empty() && !line.starts_with('[')) last = line;  // Its notes are in brackets.
  }
  throw UsageError("--print: gdb says: " + printable(last));
}

}  // namespace faultline::debug
