#include "harness/plan/requirement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <span>
#include <utility>

#include "harness/core/time.hpp"
#include "harness/core/tools/trimmed.hpp"

namespace faultline {
namespace {

constexpr const char* kExpectedRequirement =
    "expected a limit such as 'p99 < 200ms', 'max(write) < 2s', 'throughput > 100', 'errors < 1%' "
    "or 'outage < 5s'";

struct Unit {
  std::string_view name;
  double factor;
};
// The end of a text is compared in this order, so "ms" comes before "s".
constexpr std::array<Unit, 5> kTimes{{{"us", kMicrosecond},
                                      {"ms", kMillisecond},
                                      {"s", kSecond},
                                      {"m", 60.0 * kSecond},
                                      {"h", 3600.0 * kSecond}}};

std::optional<double> parse_amount(std::string_view text) {
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number, std::chars_format::fixed);
  if (error != std::errc() || stop != end || !std::isfinite(number) || number < 0) return {};
  return number;
}

std::optional<double> parse_with_unit(std::string_view text, std::span<const Unit> units) {
  const auto unit =
      std::ranges::find_if(units, [text](const Unit& each) { return text.ends_with(each.name); });
  if (unit == units.end()) return {};
  const auto number = parse_amount(trimmed(text.substr(0, text.size() - unit->name.size())));
  return number ? std::optional(*number * unit->factor) : std::nullopt;
}

// "p99", "max", "throughput", ...
bool read_metric(std::string_view name, Requirement& requirement) {
  using Metric = Requirement::Metric;
  constexpr std::array<std::pair<std::string_view, Metric>, 4> kNames{
      {{"max", Metric::latency},
       {"throughput", Metric::throughput},
       {"errors", Metric::errors},
       {"outage", Metric::outage}}};
  const auto found = std::ranges::find(kNames, name, &std::pair<std::string_view, Metric>::first);
  if (found != kNames.end()) {
    requirement.metric = found->second;
    return true;
  }
  if (!name.starts_with('p') || name.size() > 3) return false;
  const char* const end = name.data() + name.size();
  const auto [stop, error] = std::from_chars(name.data() + 1, end, requirement.percent);
  return error == std::errc() && stop == end && requirement.percent >= 1;
}

std::optional<double> read_limit(std::string_view text, Requirement::Metric metric) {
  constexpr std::array<Unit, 1> kPercent{{{"%", 0.01}}};
  switch (metric) {
    case Requirement::Metric::throughput: return parse_amount(text);
    case Requirement::Metric::errors: return parse_with_unit(text, kPercent);
    case Requirement::Metric::latency:
    case Requirement::Metric::outage: break;
  }
  return parse_with_unit(text, kTimes);
}

}  // namespace

bool Requirement::holds(double measured) const {
  return (or_equal && measured == limit) || (below ? measured < limit : measured > limit);
}

std::string Requirement::show(double measured) const {
  switch (metric) {
    case Metric::throughput: return fmt::format("{:.1f} a second", measured);
    case Metric::errors: return fmt::format("{:.2f}%", 100 * measured);
    case Metric::latency:
    case Metric::outage: break;
  }
  return measured < static_cast<double>(kSecond)
             ? fmt::format("{:.1f} ms", measured / static_cast<double>(kMillisecond))
             : fmt::format("{:.2f} s", measured / static_cast<double>(kSecond));
}

Result<Requirement> parse_requirement(std::string_view text) {
  Requirement requirement;
  requirement.text = trimmed(text);
  const std::string_view given = requirement.text;
  const std::size_t comparison = given.find_first_of("<>");
  if (comparison == std::string_view::npos) return Error{kExpectedRequirement};
  requirement.below = given[comparison] == '<';
  requirement.or_equal = given.substr(comparison + 1).starts_with('=');
  std::string_view metric = trimmed(given.substr(0, comparison));
  if (const std::size_t open = metric.find('('); open != std::string_view::npos) {
    if (!metric.ends_with(')') || open + 2 >= metric.size()) return Error{kExpectedRequirement};
    requirement.function = metric.substr(open + 1, metric.size() - open - 2);
    metric = trimmed(metric.substr(0, open));
  }
  if (!read_metric(metric, requirement)) return Error{kExpectedRequirement};
  const std::string_view rest = given.substr(comparison + (requirement.or_equal ? 2 : 1));
  const std::optional<double> limit = read_limit(trimmed(rest), requirement.metric);
  if (!limit) return Error{kExpectedRequirement};
  requirement.limit = *limit;
  return requirement;
}

}  // namespace faultline
