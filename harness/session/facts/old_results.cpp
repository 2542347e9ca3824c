#include "harness/session/facts/old_results.hpp"

#include <charconv>
#include <sstream>
#include <string_view>

namespace faultline {

std::vector<std::size_t> events_in_old_text(const std::string& text) {
  constexpr std::string_view kPrefix = "  line ";
  constexpr std::size_t kLineOfFirstEvent = 2;  // history.jsonl begins with a header
  std::vector<std::size_t> events;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with(kPrefix)) continue;
    std::size_t number = 0;
    std::from_chars(line.data() + kPrefix.size(), line.data() + line.size(), number);
    if (number >= kLineOfFirstEvent) events.push_back(number - kLineOfFirstEvent);
  }
  return events;
}

}  // namespace faultline
