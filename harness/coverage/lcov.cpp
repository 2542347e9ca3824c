#include "harness/coverage/lcov.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "harness/core/tools/utf8.hpp"

namespace faultline::coverage {
namespace {

// The format knows a function only by its name, so overloads get their lines as well.
std::string functions_in_lcov(const FileCoverage& file) {
  std::map<std::string, int> namesakes;
  for (const auto& [place, function] : file.functions) ++namesakes[place.second];
  std::string places;
  std::string counts;
  for (const auto& [place, function] : file.functions) {
    const auto& [line, plain] = place;
    std::string name = printable(namesakes[plain] > 1 ? fmt::format("{}:{}", plain, line) : plain);
    std::ranges::replace(name, ',', '_');
    places += fmt::format("FN:{},{}\n", line, name);
    counts += fmt::format("FNDA:{:d},{}\n", function.run > 0, name);
  }
  const Part part = file.part_of_functions();
  return fmt::format("{}{}FNF:{}\nFNH:{}\n", places, counts, part.all, part.reached);
}

}  // namespace

std::string lcov_of(const SourceCoverage& coverage, const SourceFiles& sources) {
  std::string text;
  for (auto [path, file] : coverage.files) {
    // Since version 2.1, lcov demands a count for the line on which a function begins.
    for (const auto& [place, function] : file.functions)
      file.lines.emplace(place.first, function.run);
    text += fmt::format("TN:\nSF:{}\n{}",
                        printable(sources.contains(path) ? sources.at(path).string() : path),
                        functions_in_lcov(file));
    for (const auto& [line, run] : file.lines)
      fmt::format_to(std::back_inserter(text), "DA:{},{:d}\n", line, run > 0);
    const Part part = file.part_of_lines();
    text += fmt::format("LF:{}\nLH:{}\nend_of_record\n", part.all, part.reached);
  }
  return text;
}

}  // namespace faultline::coverage
