#include "harness/cli/explain_output.hpp"

#include <fmt/format.h>

#include <sstream>
#include <string_view>

namespace faultline::cli {
namespace {

std::string paragraph(const std::string& text) {
  constexpr std::size_t kWidth = 100;
  std::istringstream words(text);
  std::string all;
  std::size_t column = 0;
  for (std::string word; words >> word; column += word.size() + 1) {
    // The unit stays with its number.
    const bool is_unit = word[0] == 's' && word.size() <= 2 && word != "so";
    if (column > 0 && column + word.size() > kWidth && !is_unit) column = 0;
    if (!all.empty()) all += column == 0 ? '\n' : ' ';
    all += word;
  }
  return all + '\n';
}

std::string story_line(std::string_view margin, const Explanation::Line& line) {
  const std::string head = fmt::format("{}{:10.6f} s  ", margin, to_seconds(line.at));
  if (line.actor.empty()) return fmt::format("{}== {}\n", head, line.text);
  std::string text = fmt::format("{}{:<11} {}\n", head, line.actor, line.text);
  if (!line.evidence.empty()) {
    text += fmt::format("{:{}}{:<11} {}\n", "", head.size(), "", line.evidence);
  }
  return text;
}

std::string passing_run_text(const Explanation::PassingRun& run) {
  std::string text =
      paragraph(fmt::format("The nearest run that passes is {}. {}",
                            run.verdict == "valid" ? "valid" : "without a finding", run.change));
  if (!run.differences.empty()) text += "Its messages and logs first differ here:\n";
  for (const Explanation::Difference& difference : run.differences) {
    text += story_line(difference.is_in_failing_run ? "  fails  " : "  passes ", difference.line);
  }
  return text;
}

}  // namespace

std::string explanation_text(const Explanation& explanation) {
  std::string text = paragraph(explanation.summary) + '\n';
  if (!explanation.story.empty()) text += "What happened (* marks a cause):\n";
  for (const Explanation::Line& line : explanation.story) {
    text += story_line(line.evidence.empty() ? "  " : "* ", line);
  }
  if (explanation.passing) text += '\n' + passing_run_text(*explanation.passing);
  if (!explanation.notes.empty()) text += '\n';
  for (const std::string& note : explanation.notes) text += paragraph(note);
  return text;
}

}  // namespace faultline::cli
