#include "harness/search/campaign/pages/code_page.hpp"

#include <algorithm>
#include <map>

#include "harness/core/tools/own_command.hpp"
#include "harness/coverage/coverage_words.hpp"

namespace faultline {
namespace {

// A line on the page has 0 if no run has reached it, and otherwise the number of its run in this
// list, counted from 1. A run that was cut short has no record, and so no command.
class ReachingRuns {
 public:
  ReachingRuns(const coverage::SourceCoverage& measured, const std::vector<RunRecord>& records) {
    std::map<coverage::FirstRun, std::size_t> first_lines;
    for (const auto& [path, file] : measured.files) {
      for (const auto& [line, run] : file.lines) ++first_lines[run];
    }
    std::vector<const RunRecord*> in_order;
    in_order.reserve(records.size());
    for (const RunRecord& record : records) in_order.push_back(&record);
    std::ranges::stable_sort(in_order, {}, &RunRecord::ended);
    double cpu_seconds = 0;
    std::size_t lines = 0;
    for (const RunRecord* const record : in_order) {
      cpu_seconds += record->cpu_seconds;
      const auto reached = first_lines.find(record->number + 1);
      if (reached == first_lines.end()) continue;
      runs.push_back({record->name(), own_command(record->repeat)});
      numbers_[reached->first] = runs.size();
      curve.push_back({cpu_seconds, lines += reached->second});
    }
    curve.push_back({cpu_seconds, measured.part_of_lines().reached});
  }

  std::size_t number_of(coverage::FirstRun run) const {
    return run == 0 ? 0 : numbers_.contains(run) ? numbers_.at(run) : 1;
  }

  Json runs = Json::array({Json::array({"a run that was cut short", ""})});
  Json curve = Json::array();  // It has the seconds of CPU so far, and the lines reached by then.

 private:
  std::map<coverage::FirstRun, std::size_t> numbers_;
};

// If not all sources fit, those of files that ran in part are the most telling.
std::map<std::string, std::string> sources_for_page(const coverage::CoverageReport& report) {
  constexpr std::size_t kMaxBytes = 6 << 20;
  std::vector<std::pair<std::size_t, std::string>> wanted;
  for (const auto& [path, source] : report.sources) {
    const coverage::Part part = report.measured.files.at(path).part_of_lines();
    wanted.emplace_back(std::min(part.reached, part.missed()), path);
  }
  std::ranges::sort(wanted, std::greater());
  std::map<std::string, std::string> texts;
  std::size_t bytes = 0;
  for (const auto& [rank, path] : wanted) {
    auto text = read_source(report.sources.at(path), report.measured.files.at(path));
    if (!text || bytes + text->size() > kMaxBytes) continue;
    bytes += text->size();
    texts[path] = std::move(*text);
  }
  return texts;
}

}  // namespace

Json code_json(const coverage::CoverageReport& report, const std::vector<RunRecord>& records) {
  constexpr std::size_t kMaxFunctions = 30;
  constexpr std::size_t kMaxChangedFiles = 500;
  const ReachingRuns reaching(report.measured, records);
  const std::map<std::string, std::string> sources = sources_for_page(report);
  Json files = Json::array();
  for (const auto& [path, file] : report.measured.files) {
    std::vector<std::size_t> lines;  // Each line is followed by the number of its run.
    for (const auto& [line, run] : file.lines)
      lines.insert(lines.end(), {line, reaching.number_of(run)});
    files.push_back({{"path", path}, {"lines", lines}});
    if (sources.contains(path)) files.back()["source"] = sources.at(path);
  }
  Json unreached = Json::array();
  for (const auto& [name, file, line, lines] : report.measured.largest_unreached(kMaxFunctions))
    unreached.push_back({{"name", name}, {"path", file}, {"line", line}, {"lines", lines}});
  const coverage::Part functions = report.measured.part_of_functions();
  return {{"files", std::move(files)},
          {"functions", {functions.reached, functions.all}},
          {"unreached", std::move(unreached)},
          {"unmeasured", report.measured.unmeasured},
          {"change",
           report.change ? words_of(*report.change, kMaxChangedFiles) : std::vector<std::string>()},
          {"runs", reaching.runs},
          {"curve", reaching.curve}};
}

}  // namespace faultline
