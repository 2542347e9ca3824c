#include "harness/report/failure_story.hpp"

#include <fmt/format.h>

#include <array>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {
namespace {

constexpr std::size_t kStoryIndent = 18;

Json states_json(const std::vector<FailureStory::State>& states) {
  Json all = Json::array();
  for (const auto& [condition, leads] : states) {
    all.push_back({{"condition", to_string(condition)}, {"leads", leads}});
  }
  return all;
}

std::string indented_line(const std::string& text) {
  return text.empty() ? "" : std::string(kStoryIndent, ' ') + text + "\n";
}

// No text is wrapped, since `faultline export` would not find a secret that has two lines.
std::string step_lines(int number, const FailureStory::Step& step) {
  constexpr std::size_t kColumns = 100;
  const std::string line =
      fmt::format("{:4}. {:8.3f} s  {}", number, to_seconds(step.at), step.text);
  const bool fits = !step.detail.empty() && line.size() + step.detail.size() + 3 <= kColumns;
  return line + (fits ? " (" + step.detail + ")\n" : "\n" + indented_line(step.detail)) +
         indented_line(step.evidence);
}

}  // namespace

std::string_view to_string(FailureStory::Condition condition) {
  constexpr std::array kNames{"well", "disturbed", "cut", "paused", "down"};
  return kNames.at(static_cast<std::size_t>(condition));
}

Json to_json(const FailureStory& story) {
  constexpr std::array kNames{"fault", "heal",    "leader", "operation",
                              "event", "failure", "message"};
  Json steps = Json::array();
  for (const FailureStory::Step& step : story.steps) {
    steps.push_back({{"at", step.at},
                     {"kind", kNames[static_cast<std::size_t>(step.kind)]},
                     {"text", step.text},
                     {"label", step.label},
                     {"lanes", step.lanes},
                     {"detail", step.detail},
                     {"evidence", step.evidence},
                     {"left_out", step.left_out},
                     {"before", states_json(step.before)},
                     {"after", states_json(step.after)}});
  }
  return {{"title", story.title}, {"lanes", story.lanes}, {"steps", std::move(steps)}};
}

std::string story_text(const FailureStory& story) {
  std::string text = story.title + ":\n\n";
  int number = 0;
  for (const FailureStory::Step& step : story.steps) {
    if (step.left_out > 0) {
      text += indented_line(
          fmt::format("... {} more step{}", step.left_out, step.left_out == 1 ? "" : "s"));
    }
    text += step_lines(++number, step);
  }
  return text;
}

std::string stored_story(const std::filesystem::path& run) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (run.empty() || !fs::is_regular_file(fs::symlink_status(run / kStoryFile, ignored))) return "";
  std::ifstream file(run / kStoryFile);
  std::string text;
  for (std::string line; std::getline(file, line);) text += printable(line) + "\n";
  return text;
}

}  // namespace faultline
