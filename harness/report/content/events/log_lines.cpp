#include "harness/report/content/events/log_lines.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/debugging/log_times.hpp"
#include "harness/plan/environment_traits.hpp"

namespace faultline {
namespace {

using Growth = std::map<std::size_t, Time>;  // when a log had reached each size

std::map<std::string, Growth> read_growth(const RunDirectory& run) {
  std::map<std::string, Growth> all;
  std::ifstream file(run.file(virtual_time::kLogTimesFile));
  Time at = 0;
  std::size_t size = 0;
  for (std::string name; std::getline(file >> at >> size >> std::ws, name);) {
    all[name].emplace(size, at);
  }
  return all;
}

// A line was printed when its first byte was. Whatever came after the last note gets that time.
std::optional<Time> time_at(const Growth& growth, std::size_t offset) {
  if (growth.empty()) return std::nullopt;
  const auto reached = growth.upper_bound(offset);
  return reached == growth.end() ? growth.rbegin()->second : reached->second;
}

// Takes "1.250000 " from the front of a line of the simulator.
std::optional<Time> take_time(std::string_view& line, const std::vector<Time>& instants) {
  constexpr double kMaxSeconds = 1e9;  // so that a Time can hold it
  double seconds = 0;
  const auto read = std::from_chars(line.data(), line.end(), seconds);
  const std::string_view rest(read.ptr, line.end());
  const bool is_time = read.ec == std::errc() && seconds >= 0 && seconds < kMaxSeconds;
  if (!is_time || !rest.starts_with(' ')) return std::nullopt;
  line = rest.substr(1);
  const Time rounded = std::llround(seconds * 1e6) * kMicrosecond;
  const auto exact = std::ranges::lower_bound(instants, rounded - kMicrosecond / 2);
  return exact != instants.end() && *exact <= rounded + kMicrosecond / 2 ? *exact : rounded;
}

bool is_of_simulator(const RunDirectory& run) {
  const auto plan = run.read_json(kTestFile);
  const Json name = plan && plan->is_object() ? plan->value("environment", Json()) : Json();
  return name.is_string() && !traits_of(name.get<std::string>()).runs_programs;
}

std::set<std::filesystem::path> logs_of(const RunDirectory& run) {
  std::set<std::filesystem::path> logs;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(run.path(), ignored)) {
    // A link may lead to a file that is not meant for a report.
    const bool is_file = is_regular_file(entry.symlink_status(ignored));
    if (entry.path().extension() == ".log" && is_file) logs.insert(entry);
  }
  return logs;
}

std::string readable_line(std::string_view line) {
  if (const std::optional<LogNote> note = LogNote::of(line)) {
    // The command of a start is mostly our own wrapper, and the log has it.
    const bool is_start = note->kind() == LogNote::Kind::starting;
    return printable(program_output_in(line)) + "-- " +
           (is_start ? LogNote::starting() : printable(note->what));
  }
  std::string text(line.substr(0, line.find_last_not_of(" \t\r") + 1));
  std::ranges::replace(text, '\t', ' ');
  return printable(text);
}

}  // namespace

LogLines read_log_lines(const RunDirectory& run, const EventWindow& window,
                        const std::vector<Time>& instants) {
  const bool lines_have_times = is_of_simulator(run);
  std::map<std::string, Growth> growths = read_growth(run);
  LogLines lines;
  for (const std::filesystem::path& path : logs_of(run)) {
    const Growth& growth = growths[path.filename().string()];
    const std::string name = printable(path.stem().string());
    std::ifstream file(path);
    std::size_t offset = 0;
    for (std::string whole; std::getline(file, whole); offset += whole.size() + 1) {
      std::string_view line = whole;
      if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
      auto at = lines_have_times ? take_time(line, instants) : time_at(growth, offset);
      if (const auto note = LogNote::of(line); note && note->is_exact) at = note->at;
      if (!at) {
        ++lines.untimed;
      } else if (window.contains(*at)) {
        lines.events.push_back(
            {.kind = RunEvent::Kind::log, .at = *at, .from = name, .text = readable_line(line)});
      }
    }
  }
  return lines;
}

std::optional<Time> time_of_log_line(const RunDirectory& run, const std::string& log,
                                     std::size_t number) {
  const Growth growth = read_growth(run)[log];
  if (growth.empty()) return std::nullopt;
  std::ifstream file(run.file(log));
  std::size_t offset = 0;
  for (std::string line; number > 1 && std::getline(file, line); --number) {
    offset += line.size() + 1;
  }
  return time_at(growth, offset);
}

}  // namespace faultline
