#include "harness/search/campaign/campaign_points.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

Result<std::vector<PointCoverage>> points_of_cells(const std::filesystem::path& file,
                                                   std::size_t cells) {
  const Result<Source> source = Source::open(file);
  if (!source) return source.error();
  const Json json = Json::parse(source->text().begin(), source->text().end(), nullptr, false);
  if (!json.is_array() || json.size() != cells) {
    return Error{"expected a list with an entry for each combination"};
  }
  std::vector<PointCoverage> all;
  for (const Json& cell : json) {
    Result<PointCoverage> points = point_coverage_from_json(cell);
    if (!points) return points.error();
    all.push_back(std::move(*points));
  }
  return all;
}

bool has_counted_points(const std::vector<PointCoverage>& cells) {
  return std::ranges::any_of(cells, [](const PointCoverage& cell) { return cell.runs > 0; });
}

}  // namespace

std::vector<PointCoverage> read_campaign_points(const std::filesystem::path& directory,
                                                std::size_t cells) {
  const std::filesystem::path file = directory / kCampaignPointsFile;
  std::error_code ignored;
  if (std::filesystem::exists(file, ignored)) {
    Result<std::vector<PointCoverage>> read = points_of_cells(file, cells);
    if (read) return std::move(*read);
    fmt::print(stderr, "faultline: warning: {}: left out: {}\n", printable(file.string()),
               read.error().message);
  }
  return std::vector<PointCoverage>(cells);
}

Result<void> write_campaign_points(const std::filesystem::path& directory,
                                   const std::vector<PointCoverage>& cells) {
  if (!has_counted_points(cells)) return {};
  Json json = Json::array();
  for (const PointCoverage& cell : cells) json.push_back(to_json(cell));
  return replace_file(directory / kCampaignPointsFile, dump_line(json) + "\n");
}

void print_points(const std::vector<PointCoverage>& cells) {
  if (!has_counted_points(cells)) return;
  PointCoverage all;
  for (const PointCoverage& cell : cells) all.add(cell);
  fmt::print("\npoints: {}\n", all.summary());
}

}  // namespace faultline
