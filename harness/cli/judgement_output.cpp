#include "harness/cli/judgement_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/core/tools/environment_switch.hpp"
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
#include "harness/verdict/steps.hpp"

namespace faultline::cli {
namespace {

bool& verbose_flag() {
  static bool is_given = false;
  return is_given;
}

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

void print_known_bugs(const Judgement& judgement) {
  const Report& report = judgement.report;
  for (const BugMatch& bug : judgement.known_bugs.named) {
    const bool is_other = report.findings.empty() || bug.kind != report.findings.front().kind;
    fmt::print("  bug      {}{}\n           {}{}\n",
               is_other ? fmt::format("the finding {} ", bug.kind) : "", bug.headline(),
               bug.versions(), bug.link.empty() ? "" : " " + printable(bug.link));
  }
}

// Returns the commands that look into a failure, with their names. The most useful one is first. A
// run that repeats exactly can be looked into, and tried in other ways.
std::vector<std::pair<const char*, std::string>> next_commands(const TestPlan& plan,
                                                               const RunDirectory& run) {
  std::vector<std::pair<const char*, std::string>> all;
  const auto add = [&](const char* name) {
    all.emplace_back(name,
                     own_command(fmt::format("{} {}", name, shell_word(run.path().string()))));
  };
  if (!plan.is_in_virtual_time()) return all;
  if (plan.failed_with.empty()) add("shrink");
  if (traits_of(plan.environment).emulates_kernel) add("debug");
  add("explain");
  return all;
}

// Prints the report, and the one command that helps most.
void print_way_on(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const Verdict verdict = judgement.report.verdict;
  if (std::filesystem::exists(run.file(kReportFile)))
    fmt::print("  report   {}\n", run.file(kReportFile).string());
  if (verdict == Verdict::valid && judgement.meets_requirements()) return;
  const auto next = next_commands(plan, run);
  if (verdict == Verdict::invalid && !next.empty() && !is_verbose())
    return fmt::print("  {:<8} {}\n", next.front().first, next.front().second);
  fmt::print("  repeat   {}\n", repeat_command(plan, run));
}

// Results and known failures call the check of Maelstrom's own protocol `protocol`, too. Under that
// name it would seem to vouch for the rules of Raft.
std::string_view shown_name_of(const Report& check, const TestPlan& plan) {
  const bool is_of_maelstrom =
      plan.target == kMaelstrom && check.checker == "protocol" && !is_about_rules(check);
  return is_of_maelstrom ? std::string_view("stdio") : check.checker;
}

// Returns what the verdict says nothing about.
std::vector<std::string> untested_in(const Report& report, const TestPlan& plan) {
  std::vector<std::string> all;
  for (const Report& part : report.parts) {
    if (part.verdict == Verdict::unknown && report.verdict != Verdict::unknown &&
        !is_beside_the_point(report.verdict, part.checker, part.verdict))
      all.push_back(fmt::format("the check {} ({})", shown_name_of(part, plan),
                                printable(part.reason.substr(0, part.reason.find('\n')))));
  }
  if (!text_of_unreached(report).empty()) all.push_back(text_of_unreached(report));
  for (const auto& [rules, limit] : rule_coverage_of(report).limits)
    all.push_back(printable(rules));
  return all;
}

void print_errors(const Report& report) {
  const std::string errors = errors_text(to_json(report).value("parts", Json::array()));
  if (!errors.empty()) fmt::print("  {:<14} {}\n", "errors", errors);
}

// Names the checks that have decided the verdict. The verdict's own line has the first reason.
void print_checks_briefly(const Judgement& judgement, const TestPlan& plan) {
  const Report& report = judgement.report;
  std::vector<std::string_view> passed;
  for (const Report& part : report.parts) {
    if (part.verdict != report.verdict) continue;
    const bool is_said = part.reason == report.reason;
    if (report.verdict != Verdict::valid) {
      fmt::print("  {:<14} {}{}\n", shown_name_of(part, plan), to_string(part.verdict),
                 is_said ? "" : "  " + part.reason);
    } else if (part.checker != "complete" && part.checker != "stats") {  // These check the test.
      passed.push_back(shown_name_of(part, plan));
    }
  }
  if (report.verdict == Verdict::unknown) print_errors(report);
  if (!passed.empty()) fmt::print("passed the checks: {}\n", fmt::join(passed, ", "));
  if (const std::vector<std::string> untested = untested_in(report, plan); !untested.empty())
    fmt::print("not judged: {}\n", fmt::join(untested, "; "));
  print_avoided(plan);
  for (const std::string& note : judgement.notes) fmt::print("note: {}\n", note);
}

void print_checks(const Judgement& judgement, const TestPlan& plan) {
  const Report& report = judgement.report;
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
  print_errors(report);
  print_avoided(plan);
}

void print_files_and_commands(const Judgement& judgement, const TestPlan& plan,
                              const RunDirectory& run) {
  const Report& report = judgement.report;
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
  if (report.verdict != Verdict::invalid) return;
  for (const auto& [name, command] : next_commands(plan, run))
    fmt::print("  {:<8} {}\n", name, command);
}

}  // namespace

void add_verbose_option(Command& command) {
  command.add_flag("--verbose", verbose_flag(), "print all steps, checks, notes and files of a run")
      .group = kOutputOptions;
}

bool is_verbose() {
  return verbose_flag() || is_switched_on("FAULTLINE_VERBOSE");
}

void print_avoided(const TestPlan& plan) {
  std::vector<std::string> names = plan.avoided;
  std::erase(names, "none");
  if (!names.empty())
    fmt::print("avoided: {}\n", printable(fmt::format("{}", fmt::join(names, ", "))));
}

// The player marks a line with kWarning if a step has tested less than it says.
void print_warnings(const RunDirectory& run) {
  constexpr std::string_view kWarning = "WARNING: ";
  std::ifstream file(run.file(kStepsFile));
  for (std::string line; std::getline(file, line);) {
    if (const std::size_t begin = line.find(kWarning); begin != std::string::npos)
      fmt::print("note: {}\n", printable(line.substr(begin + kWarning.size())));
  }
}

void print_judgement(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const Report& report = judgement.report;
  const std::string story = report.verdict == Verdict::invalid ? stored_story(run.path()) : "";
  // The steps matter most if one of them has not happened.
  if (plan.has_steps() &&
      ((is_verbose() && !plan.is_walk()) || report.verdict == Verdict::unknown)) {
    print_steps(run);
  } else if (report.verdict == Verdict::valid) {
    print_warnings(run);
  }
  const std::string text = evidence_beside(story, report);
  if (!text.empty()) fmt::print("\n{}\n", text);
  is_verbose() ? print_checks(judgement, plan) : print_checks_briefly(judgement, plan);
  const std::string why = report.verdict == Verdict::invalid ? caution(plan) : "";
  if (!why.empty() && !is_verbose()) fmt::print("note: {}\n", why);
  if (!story.empty()) fmt::print("\n{}", story);
  fmt::print("\n{}\n", verdict_line(report.verdict, report.reason));
  print_requirements(judgement);
  if (!why.empty() && is_verbose()) fmt::print("  {}\n", why);
  print_known_bugs(judgement);
  is_verbose() ? print_files_and_commands(judgement, plan, run)
               : print_way_on(judgement, plan, run);
}

void print_story(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const std::string story = stored_story(run.path());
  fmt::print("{}\n", story.empty() ? brief_evidence(judgement.report) : story);
  print_requirements(judgement);
  if (const std::string why = caution(plan); !why.empty()) fmt::print("  {}\n", why);
  print_known_bugs(judgement);
  print_way_on(judgement, plan, run);
}

void print_briefly(const Judgement& judgement, const RunDirectory& run) {
  const Report& report = judgement.report;
  if (report.verdict != Verdict::valid)
    fmt::print("  {} (see {})\n", report.reason, run.path().string());
  print_requirements(judgement);
}

}  // namespace faultline::cli
