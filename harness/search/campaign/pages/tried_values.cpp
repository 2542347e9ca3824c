#include "harness/search/campaign/pages/tried_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string>
#include <utility>

#include "harness/core/tools/utf8.hpp"

namespace faultline {

std::map<std::string, std::string> tried_values(const std::vector<RunRecord>& records) {
  using Tried = std::pair<double, std::string>;  // Numbers are sorted by their size.
  std::map<std::string, std::map<Tried, int>> runs;
  for (const RunRecord& record : records) {
    for (const auto& [name, value] : record.dimensions) {
      const bool is_number = value.find_first_not_of("0123456789.") == std::string::npos;
      ++runs[name][{is_number ? std::strtod(value.c_str(), nullptr) : 0, value}];
    }
  }
  if (std::ranges::all_of(runs, [](const auto& one) { return one.second.size() < 2; })) return {};
  std::map<std::string, std::string> texts;
  for (const auto& [name, values] : runs) {
    std::string& text = texts[printable(name)];
    for (const auto& [value, count] : values) {
      text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", printable(value.second), count);
    }
  }
  return texts;
}

}  // namespace faultline
