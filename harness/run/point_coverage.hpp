// PointCoverage: the points that a run reached, or several runs together, and the faults that hit
// each of them. A run stores it as points.json. A plain value.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/point_table.hpp"
#include "harness/core/result.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

inline constexpr std::string_view kPointsFile = "points.json";

struct PointCoverage {
  // A program may make up new file names in each run. Points beyond this number are not added.
  static constexpr std::size_t kMaxPoints = 10'000;

  using ByFault = std::map<std::string, std::uint64_t>;  // The keys are PointFault::name().
  struct Point {
    std::string name;
    std::uint64_t times = 0;  // See PointCount for this and the next.
    std::uint64_t slots = 0;
    std::uint64_t runs = 0;  // that reached it
    // Points that were first reached right after each other, such as the calls of one snapshot,
    // have the same burst: the id of the first of them.
    std::string burst = {};
    ByFault hits = {};
    ByFault preferred = {};  // Only campaigns of earlier versions have counted this.
    friend bool operator==(const Point&, const Point&) = default;
  };

  std::uint64_t runs = 0;               // that counted their points
  std::map<std::string, Point> points;  // by point_id()

  // Returns the coverage of one run.
  static PointCoverage of(std::vector<PointCount> counts, const std::vector<Strike>& strikes);
  void add(const PointCoverage& other);
  // Returns "57 reached, 31 of them hit; 80 pairs of a point and a fault tried".
  std::string summary() const;
  friend bool operator==(const PointCoverage&, const PointCoverage&) = default;
};

// The rarest points come first. results.schema.json describes the fields, as "points".
nlohmann::ordered_json to_json(const PointCoverage& coverage);
Result<PointCoverage> point_coverage_from_json(const nlohmann::ordered_json& json);

// Returns whether runs of the plan count their points.
bool counts_points(const TestPlan& plan);

}  // namespace faultline
