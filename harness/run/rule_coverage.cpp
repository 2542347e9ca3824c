#include "harness/run/rule_coverage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {

void RuleCoverage::add(const RuleCoverage& more) {
  runs += more.runs;
  for (const auto& [name, count] : more.compared) compared[name] += count;
  for (const auto& [heading, limit] : more.limits) {
    Limit& sum = limits[heading];
    sum.runs += limit.runs;
    if (sum.example.empty()) sum.example = limit.example;
  }
}

std::vector<std::string> RuleCoverage::lines() const {
  std::vector<std::string> all;
  for (const auto& [heading, limit] : limits) {
    all.push_back(
        printable(fmt::format("not judged in {} of {}: {}{}{}", limit.runs, counted(runs, "run"),
                              heading, limit.example.empty() ? "" : ", since ", limit.example)));
  }
  std::vector<std::string> idle;
  for (const auto& [name, count] : compared) {
    if (count == 0) idle.push_back(printable(name));
  }
  if (!idle.empty())
    all.push_back(fmt::format("nothing to compare in any run: {}", fmt::join(idle, ", ")));
  return all;
}

std::string RuleCoverage::paragraph() const {
  std::string text;
  for (const std::string& line : lines()) text += "  " + line + "\n";
  return text.empty() ? "" : "\nrules of the protocol\n" + text;
}

nlohmann::ordered_json RuleCoverage::json() const {
  nlohmann::ordered_json all{{"runs", runs}, {"compared", compared}};
  for (const auto& [heading, limit] : limits)
    all["not-judged"][heading] = {{"runs", limit.runs}, {"example", limit.example}};
  return all;
}

std::optional<RuleCoverage> RuleCoverage::parse(const nlohmann::ordered_json& json) {
  try {
    RuleCoverage read{json.at("runs").get<std::int64_t>()};
    json.at("compared").get_to(read.compared);
    const auto unjudged = json.value("not-judged", nlohmann::ordered_json::object());
    for (const auto& [heading, limit] : unjudged.items()) {
      read.limits[heading] = {limit.at("runs").get<std::int64_t>(),
                              limit.at("example").get<std::string>()};
    }
    return read;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace faultline
