#include "harness/report/content/facts/old_results.hpp"

#include <charconv>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {
namespace {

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

}  // namespace

Json findings_in_old_results(const Json& results) {
  Json all = Json::array();
  for (const Json& check : results.value("checks", Json())) {
    if (!check.is_object() || check.value("verdict", Json()) != "invalid") continue;
    const Json text = check.value("text", Json());
    auto events = events_in_old_text(text.is_string() ? text.get<std::string>() : "");
    const Json failing = check.value("failing_op", Json());
    all.push_back({{"check", check.value("checker", Json())},
                   {"reason", check.value("reason", Json())},
                   {"events", events.empty() ? Json::array({failing}) : Json(events)}});
  }
  return all;
}

}  // namespace faultline
