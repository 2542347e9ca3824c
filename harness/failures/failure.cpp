#include "harness/failures/failure.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// Returns a name without the characters that separate names in a line.
std::string as_word(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return c == ' ' || c == ':' || c == '\t'; }, '_');
  return name;
}

void add_once(const std::string& line, std::vector<std::string>& lines) {
  if (std::ranges::count(lines, line) == 0) lines.push_back(line);
}

}  // namespace

std::vector<std::string> RunFailures::lines() const {
  std::vector<std::string> lines;
  for (const RunFailure& failure : all) add_once(failure.best_line(), lines);
  return lines;
}

std::vector<std::string> RunFailures::former_lines() const {
  std::vector<std::string> lines;
  for (const RunFailure& failure : all) add_once(failure.former_line, lines);
  return lines;
}

std::string subject_of(const std::string& target, const std::string& workload) {
  std::string_view path = target;
  while (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return fmt::format("{} {}", as_word(std::string(name)), as_word(workload));
}

std::string failure_line(const std::string& subject, const std::string& check,
                         std::string_view what) {
  return fmt::format("{} {}: {}", subject, as_word(check), trimmed(what));
}

std::string failure_line(const std::string& subject, const std::string& check,
                         const std::string& kind, const std::string& identity) {
  const std::string word = as_word(kind);
  return failure_line(subject, check,
                      trimmed(identity).empty() ? word : word + ": " + printable(identity));
}

}  // namespace faultline
