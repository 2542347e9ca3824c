// faultline doctor: what this machine can do for us, and for each "no" the remedy.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/doctor_rows.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/doctor/api_trial.hpp"
#include "harness/doctor/diagnosis.hpp"
#include "harness/doctor/installed_targets.hpp"
#include "harness/doctor/missing_abilities.hpp"
#include "harness/doctor/protocol_findings.hpp"
#include "harness/doctor/target_trial.hpp"
#include "harness/doctor/trial_run.hpp"
#include "harness/doctor/virtual_trial.hpp"
#include "harness/environments/ssh/library_version.hpp"
#include "harness/failures/checked_known_bugs.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/report_json.hpp"
#include "targets/engine/known_bugs.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline::cli {
namespace {

using local::Finding;

constexpr int kExitMissing = 2;
constexpr const char* kVirtualStep = "virtual time";
constexpr std::array<std::string_view, 2> kTrialEnvironments{"local", "virtual"};

struct DoctorOptions {
  std::optional<std::string> target;  // that alone is looked at
  std::vector<std::string> settings;  // of that target
  std::optional<std::string> environment;  // The target is tried only there.
  std::string results = kResultsRoot;
  bool install = false;
  bool json = false;
};

std::string system_name() {
  utsname about{};
  ::uname(&about);
  return fmt::format("{} {} {}", about.sysname, about.release, about.machine);
}

std::string user_name() {
  return ::geteuid() == 0 ? "root" : fmt::format("user {}", ::geteuid());
}

// Says what is `missing` for --env local or a target that is part of the program; if nothing is,
// which other targets are not ready.
std::string readiness_line(const std::vector<std::string>& missing,
                           const std::vector<Finding>& targets) {
  if (!missing.empty()) {
    return fmt::format("Missing for --env local or a target: {}.", fmt::join(missing, ", "));
  }
  std::vector<std::string> others;
  for (const Finding& target : targets) {
    if (!target.works) others.push_back(target.name);
  }
  if (others.empty()) return "Everything that --env local and the targets need is available.";
  return fmt::format(
      "Everything that --env local needs is available. Targets that are not ready (see the advice "
      "above): {}.",
      fmt::join(others, ", "));
}

void print_text(const doctor::Diagnosis& found) {
  fmt::print("faultline {} on {}, as {}\n", kVersion, system_name(), user_name());
  print_rows("machine", found.machine);
  print_rows("targets", found.targets);
  std::vector<std::string> missing = doctor::missing_in(found.machine);
  fmt::print("\nenvironments\n  sim: yes\n  local: {}\n",
             missing.empty() ? fmt::format("yes ({})", found.network)
                             : fmt::format("no ({})", fmt::join(missing, ", ")));
  fmt::print("  containers: {} ({})\n", found.containers.works ? "yes" : "no",
             found.containers.detail);
  if (!found.containers.works) fmt::print("    -> {}\n", found.containers.remedy);
  fmt::print("  virtual: {} ({})\n", found.virtual_time.works ? "yes" : "no",
             found.virtual_time.detail);
  if (!found.virtual_time.works) fmt::print("    -> {}\n", found.virtual_time.remedy);
  fmt::print("  ssh: yes (libssh {}; the machines are checked when a run begins)\n",
             ssh::library_version());
  for (const std::string& target : doctor::missing_in(found.targets)) missing.push_back(target);
  fmt::print("\n{}\n", readiness_line(missing, found.targets));
}

Json to_json(const std::vector<Finding>& findings) {
  Json list = Json::array();
  for (const Finding& finding : findings) {
    Json entry;
    entry["name"] = finding.name;
    entry["works"] = finding.works;
    entry["needed"] = finding.needed;
    entry["detail"] = finding.detail;
    if (!finding.works) entry["remedy"] = finding.remedy;
    list.push_back(std::move(entry));
  }
  return list;
}

void print_json(const doctor::Diagnosis& found) {
  Json json;
  json["version"] = kVersion;
  json["system"] = system_name();
  json["user"] = user_name();
  json["complete"] = found.all_works();
  json["machine"] = to_json(found.machine);
  json["targets"] = to_json(found.targets);
  json["environments"]["sim"] = {{"works", true}};
  json["environments"]["local"] = {{"works", found.local_works()}, {"network", found.network}};
  json["environments"]["containers"] = {{"works", found.containers.works},
                                        {"detail", found.containers.detail}};
  json["environments"]["virtual"] = {{"works", found.virtual_time.works},
                                     {"detail", found.virtual_time.detail}};
  json["environments"]["ssh"] = {{"works", true}, {"detail", "libssh " + ssh::library_version()}};
  fmt::print("{}\n", dump_line(json));
}

// Returns a new directory for the logs of a trial. It is in the cache if `results` is read-only.
std::string directory_for_logs(const std::string& results, const TestPlan& plan) {
  std::error_code ignored;
  std::filesystem::create_directories(results, ignored);
  const auto root = ::access(results.c_str(), W_OK) == 0 ? results : user_cache().string();
  return fmt::format("{}/doctor/{}-{}", root,
                     sanitise_name(std::filesystem::path(plan.target).filename().string()),
                     format_time(std::chrono::system_clock::now()));
}

// Repeats the trial in virtual time, and sums it up in one step. Only there are messages read, so
// their steps follow. A test in real time can do without those, but not without those of the API.
std::vector<Finding> try_again_virtually(TestPlan plan, const std::string& directory,
                                         RowPrinter& rows) {
  fmt::print(stderr, "faultline: it works in real time; trying it in virtual time ...\n");
  plan.environment = "virtual";
  std::vector<Finding> steps{{kVirtualStep, true, "the same steps work there", "", false}};
  const auto show = [&](const Finding& step) {
    if (step.name.starts_with(kApiWorkload) && given_target(plan.target).api) rows.print(step);
  };
  for (Finding& step : doctor::try_in_virtual_time(plan, directory, show)) {
    if (step.name.starts_with(doctor::kProtocolStep)) {
      step.needed &= step.name == doctor::kRulesStep;
      steps.push_back(std::move(step));
    } else if (step.name.starts_with(kApiWorkload) && given_target(plan.target).api) {
      steps.push_back(std::move(step));
    } else if (!step.works && step.needed) {
      return {{kVirtualStep, false, fmt::format("{}: {}", step.name, step.detail),
               "add --env virtual to see every step there", false}};
    }
  }
  return steps;
}

// Removes the step that has the mapping of the protocol, and returns that mapping or an empty text.
std::string take_mapping(std::vector<Finding>& steps) {
  const auto step = std::ranges::find(steps, doctor::kMappingStep, &Finding::name);
  if (step == steps.end()) return "";
  std::string mapping = std::move(step->detail);
  steps.erase(step);
  return mapping;
}

void print_missing_abilities(const std::string& target) {
  const std::vector<doctor::MissingAbility> missing = doctor::missing_abilities(target);
  if (missing.empty()) return;
  fmt::print("\nTests would find more if target.json also had these fields:\n");
  for (const auto& [field, reaches] : missing) fmt::print("  {:<13} {}\n", field, reaches);
  fmt::print("docs/reference/target-json.md describes them.\n");
}

// A failure repeats only in virtual time, so that is proposed if it works.
std::string next_command(const DoctorOptions& options, const std::vector<Finding>& steps) {
  const auto virtually = std::ranges::find(steps, kVirtualStep, &Finding::name);
  std::string environment = options.environment.value_or("");
  if (virtually != steps.end()) environment = virtually->works ? "virtual" : "local";
  std::string test = "test --target " + shell_word(*options.target);
  for (const std::string& setting : options.settings) test += " --set " + shell_word(setting);
  const bool is_usual = environment == given_target(*options.target).usual_environment;
  return own_command(environment.empty() || is_usual ? test : test + " --env " + environment);
}

// Sums up a trial in which all needed steps have worked.
std::string what_works(const std::vector<Finding>& steps) {
  std::vector<std::string> others;
  for (const Finding& step : steps) {
    if (!step.works && std::ranges::count(others, step.name) == 0) others.push_back(step.name);
  }
  if (others.empty()) return "Everything works.";
  if (std::ranges::count(others, doctor::kApiArgumentsStep) > 0)
    return "Tests can run, but they will hardly test the calls that never succeeded.";
  return fmt::format(
      "Everything works except {}, which {} can do without.", fmt::join(others, " and "),
      std::ranges::count(others, doctor::kProtocolStep) > 0 ? "tests in real time" : "some tests");
}

// Plays the calls behind a finding as a test. Returns the fields of the JSON that name its run.
Json keep_finding(TestPlan plan, const std::filesystem::path& logs, const DoctorOptions& options) {
  std::error_code ignored;
  if (exists(logs / "virtual", ignored)) plan.environment = "virtual";
  std::optional<doctor::TrialRun> run;
  try {
    run = doctor::play_trial_calls(plan, logs / plan.environment, logs.parent_path().parent_path());
  } catch (const std::runtime_error& error) {
    fmt::print(stderr, "faultline: warning: a test cannot play the calls in {}: {}\n",
               (logs / plan.environment / doctor::kTrialCallsFile).string(), error.what());
  }
  if (!run) return Json::object();
  const RunDirectory& directory = run->stored.run;
  const Judgement& judgement = run->stored.judgement;
  const std::string path = directory.path().string();
  const std::string repeat = own_command("test " + shell_word(directory.file(kScenarioFile)));
  if (!options.json) {
    fmt::print("\nThe same calls, played as a test:\n{}\n  repeat   {}\n",
               verdict_line(judgement.report.verdict, judgement.report.reason), repeat);
    if (judgement.report.verdict == Verdict::invalid)
      fmt::print("  shrink   {}\n", own_command("shrink " + shell_word(path)));
  }
  return {{"run", path}, {"verdict", to_string(judgement.report.verdict)}, {"repeat", repeat}};
}

// Each command of a target once.
int try_one(const DoctorOptions& options) {
  const TargetEntry target = given_target(*options.target);
  std::string usual = target.usual_environment;
  if (usual.empty()) usual = target.has_images ? "virtual" : "local";
  const TestPlan plan =
      doctor::trial_plan(*options.target, options.settings, options.environment.value_or(usual));
  (void)require<UsageError>(assemble(plan));
  const std::string logs = directory_for_logs(options.results, plan);
  // The trial of an API waits for minutes, which costs little only in virtual time.
  const bool is_repeated = !options.environment && !plan.is_in_virtual_time();
  const std::string directory = logs + "/" + plan.environment;
  RowPrinter rows(options.json ? "" : *options.target + ", on this machine");
  const auto show = std::bind_front(&RowPrinter::print, &rows);
  std::vector<Finding> steps = plan.is_in_virtual_time()
                                   ? doctor::try_in_virtual_time(plan, directory, show)
                                   : doctor::try_target(plan, directory, show, !is_repeated);
  if (const auto version = doctor::try_version(plan)) steps.push_back(*version);
  if (const Result<KnownBugs> bugs = checked_known_bugs(plan.target); !bugs) {
    steps.push_back({"known bugs", false, bugs.error().message, "correct known-bugs.json", false});
  }
  rows.print_rest(steps);
  if (is_repeated && doctor::missing_in(steps).empty()) {
    const std::vector<Finding> again = try_again_virtually(plan, logs + "/virtual", rows);
    steps.insert(steps.end(), again.begin(), again.end());
    if (target.api && !again.front().works)
      steps.push_back({"api", false, "it was not tried", "add --env local to try it in real time",
                       !doctor::is_bundled(target)});
  }
  const bool works = doctor::missing_in(steps).empty();
  rows.print_rest(steps);
  const Json kept = keep_finding(plan, logs, options);
  if (options.json) {
    Json json{{"target", *options.target},
              {"complete", works},
              {"steps", to_json(steps)},
              {"logs", logs}};
    json.update(kept);
    fmt::print("{}\n", dump_line(json));
    return works ? 0 : kExitMissing;
  }
  const std::string mapping = take_mapping(steps);
  if (!mapping.empty())
    fmt::print(
        "\nThe messages were read as follows. Check this, and keep it in "
        "target.json:\n\"protocol\": {}\n",
        mapping);
  if (works) print_missing_abilities(*options.target);
  fmt::print("\nThe logs are in {}\n", logs);
  if (works) {
    fmt::print("{} Next: {}\n", what_works(steps), next_command(options, steps));
  } else {
    fmt::print("Does not work: {}\n", fmt::join(doctor::missing_in(steps), ", "));
  }
  return works ? 0 : kExitMissing;
}

}  // namespace

void add_doctor_command(Command& program) {
  auto options = std::make_shared<DoctorOptions>();
  Command& command = program.add_command(
      "doctor", "Check what this machine can run, and say how to get what is missing");
  command.examples = {{"doctor", "what this machine can run"},
                      {"doctor --install", "get what is missing"},
                      {"doctor --target mydb", "try a target with each operation once"}};
  command.add_value(
      "--target", options->target, "NAME",
      "try this target instead: start a small cluster and do one operation of each kind");
  command.add_value("--set", options->settings, "NAME=VALUE",
                    "a setting of that target; may be given several times");
  command.add_value("--env", options->environment, "NAME",
                    "try that target only in local or virtual (default: its \"env\", or both)");
  command.add_flag(
      "--install", options->install,
      "install what the targets lack: Debian's packages (as root, or with sudo), and with --target "
      "also its programs");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  add_images_option(command);
  command.add_value("--results", options->results, "DIR",
                    "where runs would be stored, and a trial keeps its logs");
  command.footer =
      "Without --install it changes nothing, except that --target stores its "
      "trial.\nExit codes: 0 "
      "all that "
      "--env local and the built-in targets need is there, 2 something is missing,\n254 bad usage, "
      "255 internal error, or --install could not do it.";
  command.run = [options] {
    if (options->results.empty()) refuse("--results", "", "a directory");
    if (!options->settings.empty() && !options->target) {
      throw UsageError("--set: it needs --target");
    }
    if (options->environment && !options->target) throw UsageError("--env: it needs --target");
    if (options->environment &&
        std::ranges::count(kTrialEnvironments, *options->environment) == 0) {
      refuse("--env", *options->environment, "local or virtual");
    }
    if (options->install) doctor::install_missing(options->target);
    if (options->target) return try_one(*options);
    const doctor::Diagnosis found = doctor::diagnose(options->results);
    if (options->json) {
      print_json(found);
    } else {
      print_text(found);
    }
    return found.all_works() ? 0 : kExitMissing;
  };
}

}  // namespace faultline::cli
