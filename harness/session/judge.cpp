#include "harness/session/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

#include "checkers/labels.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/recordings/client_nodes.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/events/repeated_lines.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/content/run_points.hpp"
#include "harness/report/results.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/twin_file.hpp"
#include "harness/store/evidence_file.hpp"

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

bool has_schedule(const RunDirectory& run) {
  std::error_code error;
  return std::filesystem::exists(run.file(kScheduleFile), error);
}

// Returns whether a random run has had no twin, although the target promises a linearizable API.
// Scenarios and schedules do not count, since their steps say whether they want a twin.
bool lacks_promised_twin(const TestPlan& plan, const RunDirectory& run, const History& history) {
  const bool is_drawn = plan.is_walk() || (!plan.has_steps() && !has_schedule(run));
  return is_drawn && tests_api(plan) && !asks_for_twin(history) &&
         find_target(plan.target)->promises.contains(kApiWorkload);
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

std::string target_version(const RunDirectory& run) {
  const auto stored = run.read_json(kTestFile);
  if (!stored || !stored->is_object()) return "";
  const Json version = stored->value(kTargetVersion, Json());
  return version.is_string() ? version.get<std::string>() : "";
}

bool Judgement::meets_requirements() const {
  return std::ranges::all_of(requirements, &RequirementResult::is_met);
}

namespace {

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
  if (plan.has_steps())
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
  if (lacks_promised_twin(plan, run, history.ops)) {
    judgement.notes.emplace_back(
        "this run had no twin, so it does not show that the API is linearizable; for that, test "
        "the scenario api-races or run a campaign, with --env virtual");
  }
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
  if (plan.has_steps()) json["scenario"] = plan.scenario_name;
  json["nemeses"] = plan.nemeses;
  json["bugs"] = plan.bugs;
  json["options"] = options_text(plan);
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

}  // namespace faultline
