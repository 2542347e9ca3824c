#include "harness/run/point_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

namespace faultline {
namespace {

using Json = nlohmann::ordered_json;

// The limit keeps sums and products of the numbers in a damaged file from overflowing.
bool is_point_number(const Json& json) {
  constexpr std::uint64_t kMaxNumber = std::uint64_t{1} << 48U;
  return json.is_number_unsigned() && json.get<std::uint64_t>() <= kMaxNumber;
}

bool is_point_json(const Json& json) {
  if (!json.is_object()) return false;
  const auto is_text = [&json](const char* name) { return json.value(name, Json()).is_string(); };
  const auto is_number = [&json](const char* name) {
    return is_point_number(json.value(name, Json()));
  };
  const auto is_by_fault = [&json](const char* name) {
    const Json counts = json.value(name, Json::object());
    return counts.is_object() && std::all_of(counts.begin(), counts.end(), is_point_number);
  };
  return is_text("id") && is_text("name") && is_text("burst") && is_number("times") &&
         is_number("slots") && is_number("runs") && is_by_fault("hits") &&
         is_by_fault("preferred") &&
         PointPair::parse(json["id"].get<std::string>() + ":" + PointFault().name()).has_value();
}

}  // namespace

PointCoverage PointCoverage::of(std::vector<PointCount> counts,
                                const std::vector<Strike>& strikes) {
  constexpr Duration kMaxGapInBurst = 20 * kMillisecond;
  PointCoverage coverage{1, {}};
  std::ranges::stable_sort(counts, {}, &PointCount::first);
  std::string burst;
  Time latest = 0;
  for (const PointCount& count : counts) {
    const std::string id = point_id(count.name);
    if (burst.empty() || count.first - latest > kMaxGapInBurst) burst = id;
    latest = count.first;
    coverage.points.emplace(id, Point{count.name, count.times, count.slots, 1, burst});
  }
  for (const Strike& strike : strikes) {
    const auto point = coverage.points.find(point_id(strike.point));
    if (point != coverage.points.end()) ++point->second.hits[strike.fault.name()];
  }
  return coverage;
}

void PointCoverage::add(const PointCoverage& other) {
  runs += other.runs;
  for (const auto& [id, more] : other.points) {
    const auto known = points.find(id);
    if (known == points.end()) {
      if (points.size() < kMaxPoints) points.emplace(id, more);
      continue;
    }
    Point& point = known->second;
    point.times += more.times;
    point.slots += more.slots;
    point.runs += more.runs;
    point.burst = std::min(point.burst, more.burst);  // The order of the runs must not matter.
    for (const auto& [fault, times] : more.hits) point.hits[fault] += times;
    for (const auto& [fault, times] : more.preferred) point.preferred[fault] += times;
  }
}

std::string PointCoverage::summary() const {
  std::size_t hit = 0;
  std::size_t pairs = 0;
  for (const auto& [id, point] : points) {
    hit += point.hits.empty() ? 0 : 1;
    pairs += point.hits.size();
  }
  return fmt::format("{} reached, {} of them hit; {} pair{} of a point and a fault tried",
                     points.size(), hit, pairs, pairs == 1 ? "" : "s");
}

Json to_json(const PointCoverage& coverage) {
  std::vector<std::pair<const std::string*, const PointCoverage::Point*>> rare_first;
  rare_first.reserve(coverage.points.size());
  for (const auto& [id, point] : coverage.points) rare_first.emplace_back(&id, &point);
  std::ranges::stable_sort(rare_first, [](const auto& a, const auto& b) {
    return std::tie(a.second->slots, a.second->name) < std::tie(b.second->slots, b.second->name);
  });
  Json points = Json::array();
  for (const auto& [id, point] : rare_first) {
    points.push_back({{"id", *id},
                      {"name", point->name},
                      {"times", point->times},
                      {"slots", point->slots},
                      {"runs", point->runs},
                      {"burst", point->burst},
                      {"hits", point->hits}});
    if (!point->preferred.empty()) points.back()["preferred"] = point->preferred;
  }
  return {{"runs", coverage.runs}, {"points", std::move(points)}};
}

Result<PointCoverage> point_coverage_from_json(const Json& json) {
  const bool fits = json.is_object() && is_point_number(json.value("runs", Json())) &&
                    json.contains("points") && json["points"].is_array() &&
                    std::all_of(json["points"].begin(), json["points"].end(), is_point_json);
  if (!fits) return Error{"expected an object with the number of runs and a list of points"};
  PointCoverage coverage;
  json["runs"].get_to(coverage.runs);
  for (const Json& each : json["points"]) {
    PointCoverage::Point& point = coverage.points[each["id"].get<std::string>()];
    each["name"].get_to(point.name);
    each["times"].get_to(point.times);
    each["slots"].get_to(point.slots);
    each["runs"].get_to(point.runs);
    each["burst"].get_to(point.burst);
    each.value("hits", Json::object()).get_to(point.hits);
    each.value("preferred", Json::object()).get_to(point.preferred);
  }
  return coverage;
}

bool counts_points(const TestPlan& plan) {
  return std::ranges::count(plan.nemeses, kPointNemesis) > 0;
}

}  // namespace faultline
