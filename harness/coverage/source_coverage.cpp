#include "harness/coverage/source_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/core/tools/utf8.hpp"
#include "harness/store/atomic_file.hpp"

namespace faultline::coverage {
namespace {

// Throws what nlohmann::json does if a part is missing or of the wrong kind.
SourceCoverage coverage_in(const nlohmann::json& json) {
  SourceCoverage coverage{.unmeasured = json.at("unmeasured")};
  for (const auto& [path, stored] : json.at("files").items()) {
    FileCoverage& file = coverage.files[path];
    stored.at("lines").get_to(file.lines);
    for (const nlohmann::json& one : stored.at("functions"))
      file.functions[{one.at(0), one.at(1)}] = {one.at(2), one.at(3)};
  }
  return coverage;
}

}  // namespace

Part FileCoverage::part_of_lines() const {
  Part part;
  for (const auto& [line, run] : lines) part.add({run > 0 ? 1U : 0U, 1});
  return part;
}

Part FileCoverage::part_of_functions() const {
  Part part;
  for (const auto& [place, function] : functions) part.add({function.run > 0 ? 1U : 0U, 1});
  return part;
}

void SourceCoverage::add(const SourceCoverage& more) {
  unmeasured.insert(more.unmeasured.begin(), more.unmeasured.end());
  for (const auto& [path, other] : more.files) {
    FileCoverage& file = files[path];
    for (const auto& [line, run] : other.lines) {
      if (FirstRun& own = file.lines[line]; own == 0) own = run;
    }
    for (const auto& [place, function] : other.functions) {
      FunctionCoverage& own = file.functions[place];
      own = {std::max(own.lines, function.lines), own.run > 0 ? own.run : function.run};
    }
  }
}

Part SourceCoverage::part_of_lines() const {
  Part part;
  for (const auto& [path, file] : files) part.add(file.part_of_lines());
  return part;
}

Part SourceCoverage::part_of_functions() const {
  Part part;
  for (const auto& [path, file] : files) part.add(file.part_of_functions());
  return part;
}

std::vector<UnreachedFunction> SourceCoverage::largest_unreached(std::size_t max_count) const {
  std::vector<UnreachedFunction> all;
  for (const auto& [path, file] : files) {
    for (const auto& [place, function] : file.functions) {
      if (function.run == 0) all.push_back({place.second, path, place.first, function.lines});
    }
  }
  std::ranges::stable_sort(all, std::greater(), &UnreachedFunction::lines);
  all.resize(std::min(all.size(), max_count));
  return all;
}

Result<void> write_coverage(const SourceCoverage& coverage,
                            const std::filesystem::path& directory) {
  nlohmann::json json{{"files", nlohmann::json::object()}, {"unmeasured", coverage.unmeasured}};
  for (const auto& [path, file] : coverage.files) {
    nlohmann::json functions = nlohmann::json::array();
    for (const auto& [place, function] : file.functions)
      functions.push_back({place.first, place.second, function.lines, function.run});
    json["files"][path] = {{"lines", file.lines}, {"functions", std::move(functions)}};
  }
  return replace_file(directory / kCoverageFile,
                      json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
}

Result<SourceCoverage> read_coverage(const std::filesystem::path& directory) {
  const std::filesystem::path file = directory / kCoverageFile;
  if (std::error_code ignored; !std::filesystem::exists(file, ignored)) return SourceCoverage();
  try {
    return coverage_in(nlohmann::json::parse(std::ifstream(file)));
  } catch (const std::exception&) {
    return Error{fmt::format("{} is damaged; remove it to go on without the earlier coverage",
                             printable(file.string()))};
  }
}

}  // namespace faultline::coverage
