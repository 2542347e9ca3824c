#include "harness/coverage/changed_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstdio>
#include <sstream>

#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::coverage {
namespace {

// Returns what git has printed, without the last line feed.
Result<std::string> ask_git(const std::filesystem::path& checkout, const std::string& arguments) {
  const std::string command = fmt::format("git -c core.quotePath=false -C {} {} 2>&1 </dev/null",
                                          shell_word(checkout), arguments);
  // NOLINTNEXTLINE(cert-env33-c,bugprone-command-processor): each word of the user's is quoted.
  std::FILE* const pipe = ::popen(command.c_str(), "re");
  if (pipe == nullptr) return Error{"git cannot be started"};
  std::string said;
  std::array<char, 1 << 14> bytes{};
  while (const std::size_t size = std::fread(bytes.data(), 1, bytes.size(), pipe))
    said.append(bytes.data(), size);
  if (said.ends_with('\n')) said.pop_back();
  if (::pclose(pipe) != 0) return Error{printable(said.substr(0, said.find('\n')))};
  return {boost::system::in_place_value, std::move(said)};
}

// Git ends a name that has a blank with a tab, and quotes one that has a quote or a backslash.
std::string name_in_diff(std::string_view text) {
  if (text.ends_with('\t')) text.remove_suffix(1);
  const bool is_quoted = text.size() > 1 && text.starts_with('"');
  if (is_quoted) text = text.substr(1, text.size() - 2);
  std::string name;
  for (std::size_t i = 0; i < text.size(); ++i)
    name += text[is_quoted && text[i] == '\\' && i + 1 < text.size() ? ++i : i];
  return name.substr(std::min<std::size_t>(2, name.size()));  // It begins with "b/".
}

// Tests are not part of the programs that are tested.
bool is_test_name(std::string_view path) {
  return path.ends_with("_test.go");
}

// Returns whether a function of Go, Rust, C or C++ begins on this line, in the usual layouts.
bool begins_function(const std::string& line, const std::string& next) {
  const std::size_t bracket = line.find('(');
  if (bracket == std::string::npos || line.ends_with(';')) return false;
  if (line.starts_with("func ")) return true;
  const std::string head = " " + line.substr(0, bracket);
  if (head.find_first_of("=/\"") != std::string::npos) return false;
  if (head.find(" fn ") != std::string::npos) return true;
  return std::isalpha(static_cast<unsigned char>(line[0])) != 0 &&
         (line.ends_with('{') || next == "{");
}

// A linker drops the functions that nothing calls. Returns the changed ones as "main.go:16-18".
std::vector<std::string> dropped_functions(const std::string& name, const std::string& source,
                                           const FileCoverage& file,
                                           const std::vector<std::uint32_t>& changed) {
  std::vector<std::string> lines(1);  // So a line has its number as its index.
  std::istringstream stream(source);
  for (std::string line; std::getline(stream, line);)
    lines.push_back(line.substr(0, line.find_last_not_of(" \t\r") + 1));
  lines.emplace_back();
  std::vector<std::string> dropped;
  for (std::uint32_t first = 1, last = 1; first + 1 < lines.size(); first = ++last) {
    if (!begins_function(lines[first], lines[first + 1])) continue;
    const std::string end = lines[first].substr(0, lines[first].find_first_not_of(" \t")) + "}";
    while (!lines[first].ends_with('}') && last + 2 < lines.size() && !lines[last].starts_with(end))
      ++last;
    const bool has_code = file.lines.lower_bound(first) != file.lines.upper_bound(last);
    if (!has_code &&
        std::ranges::lower_bound(changed, first) != std::ranges::upper_bound(changed, last))
      dropped.push_back(first == last ? fmt::format("{}:{}", name, first)
                                      : fmt::format("{}:{}-{}", name, first, last));
  }
  return dropped;
}

}  // namespace

ChangedLines parse_diff(std::string_view diff) {
  ChangedLines changed;
  std::istringstream lines{std::string(diff)};
  std::string name;
  std::uint32_t next = 0;  // It is 0 in the header of a file, where "+++" begins its name.
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("diff ")) {
      next = 0;
    } else if (line.starts_with("@@")) {
      const std::size_t plus = std::min(line.find('+'), line.size() - 1);
      std::from_chars(line.data() + plus + 1, line.data() + line.size(), next);
    } else if (next == 0 && line.starts_with("+++ ")) {
      name = name_in_diff(std::string_view(line).substr(4));
    } else if (next > 0 && line.starts_with('+')) {
      changed[name].push_back(next++);
    } else if (next > 0 && line.starts_with(' ')) {
      ++next;
    }
  }
  return changed;
}

// A shallow clone may lack the commit at which the branch began. Then `ref` itself has to do.
Result<ChangedLines> lines_changed_since(const std::string& ref,
                                         const std::filesystem::path& checkout) {
  const Result<std::string> said =
      ask_git(checkout, "rev-parse --verify --end-of-options " + shell_word(ref + "^{commit}"));
  if (!said) return said.error();
  const std::string commit = shell_word(said->substr(said->rfind('\n') + 1));  // after warnings
  const Result<std::string> base = ask_git(checkout, "merge-base HEAD " + commit);
  const Result<std::string> diff =
      ask_git(checkout,
              fmt::format("diff --unified=0 --no-color --no-ext-diff --no-textconv --find-renames "
                          "--submodule=diff --ignore-submodules=untracked --src-prefix=a/ "
                          "--dst-prefix=b/ {} --",
                          base ? shell_word(*base) : commit));
  if (!diff) return diff.error();
  return parse_diff(*diff);
}

TestedChange tested_change(const std::string& ref, const ChangedLines& changed,
                           const SourceCoverage& coverage, const SourceFiles& sources,
                           const std::filesystem::path& checkout) {
  SourceCoverage in_checkout;
  for (const auto& [path, source] : sources) {
    const std::string name = source.lexically_relative(checkout);
    if (changed.contains(name)) in_checkout.add({.files = {{name, coverage.files.at(path)}}});
  }
  TestedChange tested{ref};
  for (const auto& [name, lines] : changed) {
    const auto file = in_checkout.files.find(name);
    if (file == in_checkout.files.end()) {
      if (is_source_name(name) && !is_test_name(name)) tested.unmeasured.push_back(name);
      continue;
    }
    const std::string source = read_source(checkout / name, file->second).value_or("");
    for (std::string& place : dropped_functions(name, source, file->second, lines))
      tested.dropped.push_back(std::move(place));
    for (const std::uint32_t line : lines) {
      const auto known = file->second.lines.find(line);
      if (known == file->second.lines.end()) continue;
      tested.lines.add({known->second > 0 ? 1U : 0U, 1});
      if (known->second == 0) tested.unreached[name].push_back(line);
    }
  }
  return tested;
}

}  // namespace faultline::coverage
