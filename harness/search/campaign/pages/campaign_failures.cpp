#include "harness/search/campaign/pages/campaign_failures.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/results.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"
#include "harness/search/shrink/step_notes.hpp"
#include "harness/verdict/injected_faults.hpp"

namespace faultline {

std::string failure_text(const RunRecord& record) {
  std::string text = record.verdict == Verdict::valid ? "" : record.reason;
  const auto add = [&text](const std::string& more) { text += (text.empty() ? "" : "; ") + more; };
  const std::string& undecided = record.failures.undecided;
  if (!undecided.empty()) add("another check could not decide: " + undecided);
  for (const BrokenRequirement& each : record.broken) {
    add(fmt::format("{}: {}", each.requirement, each.measured));
  }
  return text;
}

std::string faults_text(const RunCounts& counts) {
  std::string text;
  for (const auto& [kind, times] : counts.faults) {
    if (times > 0)
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", fault_in_words(kind), times);
  }
  return text;
}

std::string command_of(const ShortTest& test) {
  return own_command("test " + shell_word(test.file.string()));
}

std::string steps_and_story(const ShortTest& test) {
  const std::size_t begin = ("\n" + test.steps).find("\nsteps:\n");
  const std::string steps = begin == std::string::npos ? "" : test.steps.substr(begin) + "\n";
  return steps + notes_on_steps(steps) + stored_story(test.run);
}

std::string reason_of(const CampaignSummary& summary) {
  const RunCounts& total = summary.total;
  const Verdict verdict = total.verdict();
  std::string reason;
  if (verdict == Verdict::valid) {
    reason = fmt::format("all {}", counted(total.runs(), "run"));
    if (total.known > 0) reason += fmt::format(", {} of them with known failures", total.known);
  } else {
    const std::size_t number = verdict == Verdict::invalid ? total.invalid : total.unknown;
    reason = fmt::format("{} of {}", number, counted(total.runs(), "run"));
  }
  if (summary.swept && total.missing > 0 && summary.cells.front().missing.empty()) {
    const bool has_none = summary.swept->knows_cases && summary.swept->left_in_shard == 0;
    if (total.invalid + total.unknown == 0)
      reason = has_none ? "there was no case to try" : "no run has failed so far";
  } else if (total.planned() == 0) {
    reason = "no run was completed: give the campaign more time or more seeds";
  } else if (total.missing > 0 && total.invalid + total.unknown == 0) {
    reason =
        fmt::format("{} of {} did not take place", total.missing, counted(total.planned(), "run"));
  } else if (total.missing > 0) {
    reason += fmt::format("; {} more were planned", total.missing);
  }
  if (total.unplayed > 0) reason += fmt::format("; {} more could not be played", total.unplayed);
  return summary.swept ? reason + "; " + sweep_conclusion(*summary.swept) : reason;
}

std::string conclusion(const CampaignSummary& summary) {
  return verdict_line(summary.total.verdict(), reason_of(summary));
}

}  // namespace faultline
