#include "harness/cli/judgement_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/registry/maelstrom_nodes.hpp"
#include "harness/report/content/facts/readable_facts.hpp"
#include "harness/report/content/facts/run_facts.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline::cli {
namespace {

void print_steps(const RunDirectory& run) {
  constexpr std::size_t kMaxLines = 60;
  std::vector<std::string> lines;
  std::ifstream file(run.file(kStepsFile));
  for (std::string line; std::getline(file, line);) lines.push_back(printable(line));
  if (lines.size() > kMaxLines) {
    lines.erase(lines.begin(), lines.end() - kMaxLines);
    lines.front() = "  ... the earlier steps are in " + run.file(kStepsFile).string();
  }
  if (!lines.empty()) fmt::print("\n{}\n\n", fmt::join(lines, "\n"));
}

// A story has the operations and faults of a counterexample, which stays in the run's folder.
std::string evidence_beside(const std::string& story, Report report) {
  for (Report& part : report.parts) {
    if (!story.empty() && part.checker == "linearizable") part.text.clear();
  }
  return report.verdict == Verdict::valid ? "" : brief_evidence(report);
}

void print_requirements(const Judgement& judgement) {
  for (const RequirementResult& each : judgement.requirements) {
    fmt::print("{}: {}\n", each.is_met ? "REQUIREMENT MET" : "REQUIREMENT NOT MET", each.reason());
  }
}

void print_known_bugs(const Judgement& judgement, const TestPlan& plan) {
  const Report& report = judgement.report;
  const std::string why = report.verdict == Verdict::invalid ? caution(plan) : "";
  if (!why.empty()) fmt::print("  {}\n", why);
  for (const BugMatch& bug : judgement.known_bugs.named) {
    const bool is_other = report.findings.empty() || bug.kind != report.findings.front().kind;
    fmt::print("  bug      {}{}\n           {}{}\n",
               is_other ? fmt::format("the finding {} ", bug.kind) : "", bug.headline(),
               bug.versions(), bug.link.empty() ? "" : " " + printable(bug.link));
  }
}

// A run that repeats exactly can be looked into, and tried in other ways.
void print_next_steps(const TestPlan& plan, const RunDirectory& run) {
  if (!plan.is_in_virtual_time()) return;
  const std::string place = shell_word(run.path().string());
  if (plan.failed_with.empty()) fmt::print("  shrink   {}\n", own_command("shrink " + place));
  if (traits_of(plan.environment).emulates_kernel)
    fmt::print("  debug    {}\n", own_command("debug " + place));
  fmt::print("  explain  {}\n", own_command("explain " + place));
}

// Results and known failures call the check of Maelstrom's own protocol `protocol`, too. Under that
// name it would seem to vouch for the rules of Raft.
std::string_view shown_name_of(const Report& check, const TestPlan& plan) {
  const bool is_of_maelstrom =
      plan.target == kMaelstrom && check.checker == "protocol" && !is_about_rules(check);
  return is_of_maelstrom ? std::string_view("stdio") : check.checker;
}

}  // namespace

void print_judgement(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const Report& report = judgement.report;
  const std::string story = report.verdict == Verdict::invalid ? stored_story(run.path()) : "";
  // The steps of a walk matter only if one of them has not happened.
  if (plan.has_steps() && (!plan.is_walk() || report.verdict == Verdict::unknown)) print_steps(run);
  const std::string text = evidence_beside(story, report);
  if (!text.empty()) fmt::print("\n{}\n", text);
  for (const std::string& note : judgement.notes) fmt::print("note: {}\n", note);
  const auto is_beside = [&](const Report& part) {
    return is_beside_the_point(report.verdict, part.checker, part.verdict);
  };
  for (const Report& part : report.parts) {
    if (is_beside(part)) fmt::print("note: {}\n", part.reason);
  }
  for (const Report& part : report.parts) {
    if (is_beside(part)) continue;
    const std::string_view verdict = to_string(part.verdict);
    if (part.reason.empty()) {
      fmt::print("  {:<14} {}\n", shown_name_of(part, plan), verdict);
    } else {
      fmt::print("  {:<14} {:<8} {}\n", shown_name_of(part, plan), verdict, part.reason);
    }
  }
  const std::string errors = errors_text(to_json(report).value("parts", Json::array()));
  if (!errors.empty()) fmt::print("  {:<14} {}\n", "errors", errors);
  if (!story.empty()) fmt::print("\n{}", story);
  fmt::print("\n{}\n", verdict_line(report.verdict, report.reason));
  print_requirements(judgement);
  print_known_bugs(judgement, plan);
  fmt::print("  history  {}\n", run.file(kHistoryFile).string());
  if (judgement.unsaved.empty()) {
    fmt::print("  results  {}\n", run.file(kResultsFile).string());
    if (std::filesystem::exists(run.file(kReportFile))) {
      fmt::print("  report   {}\n", run.file(kReportFile).string());
    }
    if (report.verdict != Verdict::valid && !brief_evidence(report).empty())
      fmt::print("  details  {}\n", run.file(kCounterexampleFile).string());
  }
  fmt::print("  repeat   {}\n", repeat_command(plan, run));
  if (judgement.proved)
    fmt::print("  verify   {}\n", own_command("verify " + shell_word(run.path().string())));
  if (report.verdict == Verdict::invalid) print_next_steps(plan, run);
}

void print_story(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const std::string story = stored_story(run.path());
  fmt::print("{}\n", story.empty() ? brief_evidence(judgement.report) : story);
  print_requirements(judgement);
  print_known_bugs(judgement, plan);
  if (std::filesystem::exists(run.file(kReportFile)))
    fmt::print("  report   {}\n", run.file(kReportFile).string());
  fmt::print("  repeat   {}\n", repeat_command(plan, run));
}

void print_briefly(const Judgement& judgement, const RunDirectory& run) {
  const Report& report = judgement.report;
  if (report.verdict != Verdict::valid)
    fmt::print("  {} (see {})\n", report.reason, run.path().string());
  print_requirements(judgement);
}

}  // namespace faultline::cli
