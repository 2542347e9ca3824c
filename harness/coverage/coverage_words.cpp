#include "harness/coverage/coverage_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::coverage {
namespace {

constexpr std::size_t kMaxExamples = 3;

std::vector<std::string> least_tested_files(const SourceCoverage& coverage) {
  std::vector<std::pair<std::string, Part>> files;
  for (const auto& [path, file] : coverage.files) {
    const Part part = file.part_of_lines();
    if (part.missed() > 0) files.emplace_back(path.substr(path.rfind('/') + 1), part);
  }
  std::ranges::stable_sort(files, std::greater(),
                           [](const auto& one) { return one.second.missed(); });
  files.resize(std::min(files.size(), kMaxExamples));
  std::vector<std::string> texts;
  texts.reserve(files.size());
  for (const auto& [name, part] : files)
    texts.push_back(fmt::format("{} ({} of {})", printable(name), part.missed(), part.all));
  return texts;
}

std::string ranges_of(const std::vector<std::uint32_t>& lines) {
  std::vector<std::string> ranges;
  for (std::size_t first = 0, last = 0; first < lines.size(); first = ++last) {
    while (last + 1 < lines.size() && lines[last + 1] == lines[last] + 1) ++last;
    ranges.push_back(first == last ? std::to_string(lines[first])
                                   : fmt::format("{}-{}", lines[first], lines[last]));
  }
  return fmt::format("{}", fmt::join(ranges, ", "));
}

}  // namespace

std::vector<std::string> words_of(const SourceCoverage& coverage) {
  std::vector<std::string> lines;
  if (const Part part = coverage.part_of_lines(); part.all > 0) {
    const Part functions = coverage.part_of_functions();
    lines.push_back(fmt::format("{} % of the lines ran ({} of {}), and {} of {}", part.percent(),
                                part.reached, part.all, functions.reached,
                                counted(functions.all, "function")));
  }
  if (const std::vector<std::string> files = least_tested_files(coverage); !files.empty())
    lines.push_back(fmt::format("most lines that never ran: {}", fmt::join(files, ", ")));
  std::vector<std::string> functions;
  for (const UnreachedFunction& one : coverage.largest_unreached(kMaxExamples))
    functions.push_back(fmt::format("{} ({})", printable(one.name), counted(one.lines, "line")));
  if (!functions.empty())
    lines.push_back(
        fmt::format("largest functions that never ran: {}", fmt::join(functions, ", ")));
  std::vector<std::string> notes(coverage.unmeasured.begin(), coverage.unmeasured.end());
  if (notes.size() > kMaxExamples + 1) {
    notes[kMaxExamples] = fmt::format("and {} more", notes.size() - kMaxExamples);
    notes.resize(kMaxExamples + 1);
  }
  if (!notes.empty())
    lines.push_back(printable(fmt::format("not measured: {}", fmt::join(notes, "; "))));
  if (lines.empty())
    lines.emplace_back("nothing was measured: no node has run code from the chosen source files");
  return lines;
}

std::vector<std::string> words_of(const TestedChange& change, std::size_t max_files) {
  const std::string ref = printable(change.ref);
  std::vector<std::string> lines{
      change.lines.all == 0
          ? fmt::format("no line that changed since {} has code in a measured program", ref)
          : fmt::format("changed since {}: {} with code, of which {} ran", ref,
                        counted(change.lines.all, "line"), change.lines.reached)};
  for (const auto& [name, unreached] : change.unreached)
    lines.push_back(fmt::format("never ran: {}:{}", printable(name), ranges_of(unreached)));
  for (const std::string& place : change.dropped)
    lines.push_back(fmt::format("never called, or optimised away: {}", printable(place)));
  for (const std::string& name : change.unmeasured)
    lines.push_back(fmt::format("in no measured program: {}", printable(name)));
  if (lines.size() > max_files + 2) {
    lines[max_files + 1] = fmt::format("and {} more files", lines.size() - max_files - 1);
    lines.resize(max_files + 2);
  }
  return lines;
}

}  // namespace faultline::coverage
