#include "harness/session/judge.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "checkers/labels.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/results.hpp"
#include "harness/session/client_nodes.hpp"
#include "harness/session/events/repeated_lines.hpp"
#include "harness/session/facts/readable_facts.hpp"
#include "harness/session/facts/run_facts.hpp"
#include "harness/session/facts/run_report.hpp"
#include "harness/session/recorded_run.hpp"
#include "harness/session/repeat_arguments.hpp"
#include "harness/session/report_json.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/run_points.hpp"
#include "harness/session/scenario_file.hpp"
#include "harness/session/schedule_file.hpp"
#include "harness/session/version.hpp"
#include "harness/store/evidence_file.hpp"
#include "harness/verdict/failures.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// Removes a file of an earlier judgement, which says nothing about this one.
Result<void> remove_file(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::remove(path, error);
  if (error) return Error{fmt::format("{}: cannot remove it: {}", path.string(), error.message())};
  return {};
}

Result<void> save_evidence(const Judgement& judgement, const RunDirectory& run) {
  for (const Report& part : judgement.report.parts) {
    if (!part.evidence) continue;
    return write_evidence(run.file(kEvidenceFile),
                          {std::string(kHistoryFile), false, judgement.events, *part.evidence,
                           part.checker, judgement.report.verdict, judgement.report.reason});
  }
  return remove_file(run.file(kEvidenceFile));
}

// Returns the version that was noted during the run, since another one may be installed by now.
// Empty: the program is ours, or nobody noted its version.
std::string target_version(const RunDirectory& run) {
  const auto stored = run.read_json(kTestFile);
  if (!stored || !stored->is_object()) return "";
  const Json version = stored->value(kTargetVersion, Json());
  return version.is_string() ? version.get<std::string>() : "";
}

// Empty, or why it could not be done.
std::string save(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const auto written = run.write_json(kResultsFile, results_json(judgement, plan, run));
  if (!written) return written.error().message;
  const auto proof = save_evidence(judgement, run);
  if (!proof) return proof.error().message;
  const std::string text = evidence_text(judgement.report);
  const auto saved = text.empty() ? remove_file(run.file(kCounterexampleFile))
                                  : run.write_text(kCounterexampleFile, text);
  return saved ? "" : saved.error().message;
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

void print_story(const RunDirectory& run) {
  if (const std::string story = stored_story(run.path()); !story.empty()) fmt::print("\n{}", story);
}

bool has_schedule(const RunDirectory& run) {
  std::error_code error;
  return std::filesystem::exists(run.file(kScheduleFile), error);
}

Json to_json(const std::vector<RequirementResult>& requirements) {
  Json all = Json::array();
  for (const RequirementResult& each : requirements) {
    all.push_back(
        {{"requirement", each.requirement}, {"measured", each.measured}, {"met", each.is_met}});
  }
  return all;
}

}  // namespace

bool Judgement::meets_requirements() const {
  return std::ranges::all_of(requirements, &RequirementResult::is_met);
}

std::string counted(std::size_t number, std::string_view thing) {
  const std::string_view plural = thing.ends_with('s') ? "es" : "s";
  return fmt::format("{} {}{}", number, thing, number == 1 ? "" : plural);
}

std::string verdict_line(Verdict verdict, const std::string& reason) {
  std::string line(to_string(verdict));
  for (char& c : line) c = static_cast<char>(c - 'a' + 'A');
  return reason.empty() ? line : line + ": " + reason;
}

namespace {

// A run that repeats exactly can be looked into, and tried in other ways.
void print_next_steps(const Report& report, const TestPlan& plan, const RunDirectory& run) {
  if (!plan.is_in_virtual_time()) return;
  const std::string place = shell_word(run.path().string());
  // A node that does not come back is found long after the crash that a debugger should see.
  const auto crash = std::ranges::find(report.findings, run_kind::kNodeCrashed, &Finding::kind);
  const auto shown = crash != report.findings.end() ? crash : report.findings.begin();
  const Time at = report.findings.empty() ? 0 : shown->time.value_or(0);
  if (at > 0 && traits_of(plan.environment).emulates_kernel) {
    const double seconds = to_seconds(at - at % kMicrosecond);
    fmt::print("  debug    {}\n",
               own_command(fmt::format("replay {} --stop-at {:.6f}", place, seconds)));
  }
  fmt::print("  explain  {}\n", own_command("explain " + place));
}

// `arguments` of the program, which keeps its runs where `run` is.
std::string command_beside(const std::string& arguments, const RunDirectory& run) {
  const std::string root = run.path().parent_path().parent_path().string();
  if (root.empty() || root == kResultsRoot) return own_command(arguments);
  // All that follows -- is for the program of a Maelstrom node, so the option then comes first.
  const bool has_rest = arguments.find(" -- ") != std::string::npos;
  const std::size_t place = has_rest ? arguments.find(" -") : arguments.size();
  return own_command(std::string(arguments).insert(place, " --results " + shell_word(root)));
}

}  // namespace

std::string test_command(const std::string& arguments, const RunDirectory& run) {
  return command_beside("test " + arguments, run);
}

std::string repeat_command(const TestPlan& plan, const RunDirectory& run) {
  if (has_schedule(run)) {
    return test_command("--schedule " + shell_word(run.file(kScheduleFile).string()), run);
  }
  if (!plan.scenario.empty())
    return test_command("--scenario " + shell_word(run.file(kScenarioFile).string()), run);
  const auto target = find_target(plan.target);
  const bool has_own = target && target->arguments != nullptr;
  return command_beside(has_own ? target->arguments(plan) : repeat_arguments(plan), run);
}

// Without a report the verdict stands.
void save_report(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run,
                 const History& history) {
  try {
    write_report(
        {plan, run, history, results_json(judgement, plan, run), evidence_in(judgement.report)});
  } catch (const std::exception& e) {
    fmt::print(stderr, "faultline: warning: no {}: {}\n", kReportFile, e.what());
    remove_file(run.file(kReportFile));
    remove_file(run.file(kStoryFile));
  }
}

Result<Judgement> judge_unsaved(const TestPlan& plan, const RunDirectory& run,
                                const RecordedHistory& history, const Watch& watch) {
  name_nodes_as_in(plan);
  const Labels labels{.nodes = nodes_with_clients(plan, run)};
  auto checked =
      check_run(plan, history.ops, &run, {watch.should_stop, watch.progress, &labels}, Notes::all);
  if (!checked) return checked.error();
  Judgement judgement;
  judgement.events = history.ops.size();
  judgement.notes = history.notes;
  std::ranges::move(checked->notes, std::back_inserter(judgement.notes));
  judgement.report = std::move(checked->report);
  judgement.last_strikes = last_strikes(history.ops, judgement.report);
  add_to_evidence("faults at points", judgement.last_strikes, judgement.report);
  const std::vector<std::string> holds = last_holds(history.ops, judgement.report);
  add_to_evidence("related holds of threads", holds, judgement.report);
  std::ranges::copy(holds, std::back_inserter(judgement.last_strikes));
  if (traits_of(plan.environment).emulates_kernel) {
    add_repeated_lines(run, plan.nodes, history.ops, judgement.report);
  }
  if (auto bugs =
          match_known_bugs(plan, target_version(run), history.ops, judgement.report, run.path())) {
    judgement.known_bugs = std::move(*bugs);
  } else {
    judgement.notes.push_back(bugs.error().message);
  }
  judgement.idle_faults = std::move(checked->idle_faults);
  judgement.proved = std::any_of(judgement.report.parts.begin(), judgement.report.parts.end(),
                                 [&](const Report& part) {
                                   return part.evidence && part.verdict == judgement.report.verdict;
                                 });
  judgement.performance = performance_of(history.ops);
  judgement.requirements = check_requirements(plan, judgement.performance);
  return judgement;
}

void save_judgement(Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  judgement.unsaved = save(judgement, plan, run);
}

Result<Judgement> judge(const TestPlan& plan, const RunDirectory& run,
                        const RecordedHistory& history, const Watch& watch) {
  Result<Judgement> judgement = judge_unsaved(plan, run, history, watch);
  if (!judgement) return judgement;
  save_judgement(*judgement, plan, run);
  if (judgement->unsaved.empty()) save_report(*judgement, plan, run, history.ops);
  return judgement;
}

Json results_json(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  Json json;
  json["faultline"] = kVersion;
  json["verdict"] = to_string(judgement.report.verdict);
  json["reason"] = judgement.report.reason;
  json["run"] = run.path().string();
  json["target"] = plan.target;
  if (std::string version = target_version(run); !version.empty()) {
    json["target_version"] = std::move(version);
  }
  json["environment"] = plan.environment;
  json["workload"] = plan.workload;
  if (plan.consistency != TestPlan().consistency) json["consistency"] = plan.consistency;
  if (!plan.scenario.empty()) json["scenario"] = plan.scenario_name;
  json["nemeses"] = plan.nemeses;
  json["bugs"] = plan.bugs;
  json["options"] = unusual_options(plan);
  json["seed"] = plan.seed;
  json["events"] = judgement.events;
  json["faults"] = Json::object();
  for (const auto& [kind, count] : judgement.report.facts) {
    json["faults"][kind] = count.integer();
  }
  if (!judgement.idle_faults.empty()) json["idle_faults"] = judgement.idle_faults;
  json["performance"] = to_json(judgement.performance);
  if (!judgement.requirements.empty()) {
    json["requirements"] = to_json(judgement.requirements);
  }
  json["findings"] = findings_json(judgement.report, subject_of(plan.target, plan.workload));
  json["doubts"] = doubts_json(judgement.report);
  if (const RunFailures failures = failures_of(plan, judgement.report); !failures.all.empty()) {
    json["failures"] = failures.former_lines();
  }
  for (const BugMatch& bug : judgement.known_bugs.named) json["known_bugs"].push_back(to_json(bug));
  for (const std::string& name : judgement.known_bugs.not_ruled_out)
    json["not_ruled_out"].push_back(name);
  json["notes"] = judgement.notes;
  json["repeat"] = repeat_command(plan, run);
  json["checks"] = to_json(judgement.report).value("parts", Json::array());
  return json;
}

void print_judgement(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run) {
  const Report& report = judgement.report;
  if (!plan.scenario.empty()) print_steps(run);
  const std::string text = report.verdict == Verdict::valid ? "" : brief_evidence(report);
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
      fmt::print("  {:<14} {}\n", part.checker, verdict);
    } else {
      fmt::print("  {:<14} {:<8} {}\n", part.checker, verdict, part.reason);
    }
  }
  const std::string errors = errors_text(to_json(report).value("parts", Json::array()));
  if (!errors.empty()) fmt::print("  {:<14} {}\n", "errors", errors);
  if (report.verdict == Verdict::invalid) print_story(run);
  fmt::print("\n{}\n", verdict_line(report.verdict, report.reason));
  for (const RequirementResult& each : judgement.requirements) {
    fmt::print("{}: {}\n", each.is_met ? "REQUIREMENT MET" : "REQUIREMENT NOT MET", each.reason());
  }
  const std::string why = report.verdict == Verdict::invalid ? caution(plan) : "";
  if (!why.empty()) fmt::print("  {}\n", why);
  for (const BugMatch& bug : judgement.known_bugs.named) {
    const bool is_other = report.findings.empty() || bug.kind != report.findings.front().kind;
    fmt::print("  bug      {}{}\n           {}{}\n",
               is_other ? fmt::format("the finding {} ", bug.kind) : "", bug.headline(),
               bug.versions(), bug.link.empty() ? "" : " " + printable(bug.link));
  }
  fmt::print("  history  {}\n", run.file(kHistoryFile).string());
  if (judgement.unsaved.empty()) {
    fmt::print("  results  {}\n", run.file(kResultsFile).string());
    if (std::filesystem::exists(run.file(kReportFile))) {
      fmt::print("  report   {}\n", run.file(kReportFile).string());
    }
    if (!text.empty()) fmt::print("  details  {}\n", run.file(kCounterexampleFile).string());
  }
  fmt::print("  repeat   {}\n", repeat_command(plan, run));
  if (judgement.proved)
    fmt::print("  verify   {}\n", own_command("verify " + shell_word(run.path().string())));
  if (report.verdict == Verdict::invalid) print_next_steps(report, plan, run);
}

}  // namespace faultline
