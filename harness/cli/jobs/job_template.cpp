#include "harness/cli/jobs/job_template.hpp"

#include <algorithm>
#include <vector>

namespace faultline::cli {
namespace {

// An @ that begins no name, as in `checkout@v7`, stays.
void add_filled_line(std::string_view line, const JobValues& values, std::string& filled) {
  while (!line.empty()) {
    const std::size_t end = line.front() == '@' ? line.find('@', 1) : std::string_view::npos;
    const auto value =
        end == std::string_view::npos ? values.end() : values.find(line.substr(1, end - 1));
    const bool is_name = value != values.end();
    filled += is_name ? value->second : line.substr(0, 1);
    line.remove_prefix(is_name ? end + 1 : 1);
  }
}

}  // namespace

std::string fill_template(std::string_view text, const JobValues& values) {
  constexpr std::string_view kIf = "#@if ";
  std::string filled;
  std::vector<bool> conditions;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.starts_with(kIf)) {
      conditions.push_back(values.contains(line.substr(kIf.size())));
    } else if (line == "#@end") {
      conditions.pop_back();
    } else if (std::count(conditions.begin(), conditions.end(), false) == 0) {
      add_filled_line(line, values, filled);
      filled += '\n';
    }
  }
  return filled;
}

}  // namespace faultline::cli
