#include "harness/verdict/crashes/node_deaths.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <utility>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/crashes/crash_form.hpp"
#include "harness/verdict/text_pattern.hpp"

namespace faultline {
namespace {

std::string name_of_signal(int signal) {
  const char* const name = signal == 0 ? nullptr : ::sigabbrev_np(signal);
  return name == nullptr ? "" : fmt::format("SIG{}", name);
}

}  // namespace

int NodeDeath::signal() const {
  static constexpr std::array kOfShells{SIGABRT, SIGSEGV, SIGBUS,  SIGILL, SIGFPE,
                                        SIGTRAP, SIGKILL, SIGTERM, SIGSYS};
  const ProgramEnd end = mark.end().value_or(ProgramEnd());
  const int handed_on = ProgramEnd::of_shell(end.status).signal;
  return std::ranges::count(kOfShells, handed_on) > 0 ? handed_on : end.signal;
}

bool NodeDeath::is_crash() const {
  return signal() != 0 || (logged.explains && !logged.may_be_giving_up);
}

std::string NodeDeath::how() const {
  const std::string name = name_of_signal(signal());
  return printable(mark.how) + (name.empty() ? "" : fmt::format(" ({})", name));
}

std::string NodeDeath::when() const {
  return fmt::format("{:.{}f} s", to_seconds(moment()), logged.is_exact ? 6 : 1);
}

std::string NodeDeath::headline() const {
  return logged.explains ? printable(headline_of(logged.report)) : "";
}

std::string NodeDeath::identity() const {
  if (logged.explains) return identity_of(logged.report);
  if (signal() != 0) return name_of_signal(signal());
  return mark.end() ? fmt::format("status {}", mark.end()->status) : "";
}

std::string NodeDeath::variant() const {
  if (logged.explains) return printable(place_of(logged.report));
  if (!logged.stack.empty())
    return printable(logged.stack.substr(1, logged.stack.find('`', 1) - 1));
  if (signal() == 0 && !logged.exception.empty()) return pattern_of(shown_line(logged.exception));
  const std::vector<std::string> last = last_lines_of(logged.report, 1);
  return signal() != 0 || last.empty() ? "" : pattern_of(last.front());
}

NodeRecord read_node(const CheckedRun& run, const std::string& node) {
  constexpr Time kSlack = 10 * kMillisecond;  // between the note in a log and the mark
  NodeRecord record;
  if (!run.directory.empty()) record.log = read_crash_log(run.log_of(node), run.rules.patterns);
  auto end = record.log.ends.begin();
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    auto mark = DeathMark::of(run.history[i]);
    if (!mark || mark->node != node) continue;
    const Time at = run.history[i].time;
    const bool is_noted = end != record.log.ends.end() && end->noted <= at + kSlack;
    record.deaths.push_back({std::move(*mark), i, at, is_noted ? *end++ : LoggedEnd()});
  }
  return record;
}

bool may_have_lacked_memory(const NodeDeath& death, const CheckedRun& run) {
  return death.mark.end().value_or(ProgramEnd()).lacked_memory ||
         (death.signal() == SIGKILL && traits_of(run.plan.environment).is_remote);
}

std::string identity_of(const std::vector<std::string>& report) {
  const std::string headline = pattern_of(printable(headline_of(report)));
  const std::string frame = printable(top_frame_of(report));
  return frame.empty() ? headline : fmt::format("{} in {}", headline, frame);
}

std::string shown_line(std::string_view line) {
  std::string text;
  for (const char c : line) c == '\t' ? text += "    " : text += c;
  return printable(text);
}

std::vector<std::string> last_lines_of(const std::vector<std::string>& lines, std::size_t count) {
  std::vector<std::string> last;
  for (auto line = lines.rbegin(); line != lines.rend() && last.size() < count; ++line) {
    if (trimmed(*line).empty()) continue;
    std::string shown = shown_line(*line);
    if (last.empty() || shown != last.front()) last.insert(last.begin(), std::move(shown));
  }
  return last;
}

}  // namespace faultline
