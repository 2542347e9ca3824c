#include "harness/report/content/facts/run_facts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/time_text.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/recordings/stored_target.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/facts/readable_facts.hpp"
#include "harness/report/label_room.hpp"

namespace faultline {
namespace {

// "12,345"
std::string grouped(std::size_t number) {
  std::string text = std::to_string(number);
  for (std::size_t at = text.size(); at > 3;) text.insert(at -= 3, ",");
  return text;
}

// 20261127T113735.181Z -> 2026-11-27 11:37:35 UTC; anything else as it is.
std::string started(const std::string& directory) {
  const std::string& d = directory;
  if (d.size() < 15 || d[8] != 'T') return d;
  return fmt::format("{}-{}-{} {}:{}:{} UTC", d.substr(0, 4), d.substr(4, 2), d.substr(6, 2),
                     d.substr(9, 2), d.substr(11, 2), d.substr(13, 2));
}

std::string list(const std::vector<std::string>& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

// Whether an option decides what the system promises, or holds it to something else.
bool changes_promise(const TestPlan& plan, const std::string& options) {
  for (const char* flag : {"--set ", "--consistency "}) {
    if (options.find(flag) != std::string::npos) return true;
  }
  const auto target = find_target(plan.target);
  if (!is_built_in(plan.target) || !target->workload) return false;
  const auto promised = target->workload(plan);
  return !promised || *promised != plan.workload;
}

std::string seconds(Duration duration) {
  if (duration < 10 * kMillisecond) return TimeText({}, duration).of(duration);
  return fmt::format("{:.2f} s", to_seconds(duration));
}

}  // namespace

void add_facts(const JudgedRun& judged, RunPage& page) {
  const TestPlan& plan = judged.plan;
  const std::string version = judged.results.value("target_version", std::string());
  std::string options = options_text(plan);
  page.caution = page.verdict == Verdict::invalid ? caution(plan) : "";
  if (options.empty()) options = "defaults";
  if (page.verdict == Verdict::invalid && page.caution.empty() && !changes_promise(plan, options)) {
    // The user's own client may be wrong, too.
    options += fmt::format(" (not the cause: the system{} is at fault)",
                           is_built_in(plan.target) ? "" : " or its client");
  }
  page.facts = {{"target", version.empty() ? plan.target : plan.target + " " + version},
                {"workload", plan.workload_and_level()},
                {"environment", plan.environment},
                {"faults", list(plan.nemeses)},
                {"options", options},
                {"seed", std::to_string(plan.seed)},
                {"operations", grouped(page.operations.rows.size())},
                {"duration", seconds(page.operations.end)}};
  if (plan.has_steps()) page.facts.emplace_back("scenario", plan.scenario_name);
  if (std::string errors = errors_text(judged.results.value("checks", Json::array()));
      !errors.empty()) {
    page.facts.emplace_back("errors of operations", std::move(errors));
  }
  page.about = {{"nodes", std::to_string(plan.nodes)},
                {"bugs", list(plan.bugs)},
                {"settings", list(plan.settings)},
                {"version", judged.results.value("faultline", std::string(kVersion))},
                {"started", started(judged.run.path().filename().string())}};
  for (auto& host : services_of_hosts(judged.run)) page.about.push_back(std::move(host));

  const std::string run = shell_word(judged.run.path().string());
  page.commands = {{"repeat", judged.results.value("repeat", std::string())}};
  if (const auto replay = shorter_replay(page.commands.front().second, judged.run.path())) {
    page.commands.emplace(page.commands.begin(), "replay", *replay);
  }
  if (plan.is_in_virtual_time() && page.verdict == Verdict::invalid) {
    page.commands.emplace_back("shrink", own_command("shrink " + run));
    page.commands.emplace_back("diagram", own_command("diagram " + run));
  }
  if (judged.evidence != nullptr) {
    page.commands.emplace_back("verify", own_command("verify " + run));
  }
}

void add_facts(const JudgedFile& judged, RunPage& page) {
  page.facts = {{"file", printable(judged.file)},
                {"format", judged.history.format},
                {"model", std::string(judged.model)},
                {"operations", grouped(page.operations.rows.size())}};
  if (page.timed) {
    page.facts.emplace_back("duration", seconds(page.operations.end - page.operations.begin));
  }
  for (const std::string& note : judged.history.notes) page.facts.emplace_back("note", note);
  page.about = {{"version", std::string(kVersion)}};
  if (page.verdict == Verdict::invalid) {
    page.caution =
        "Either the system answered wrongly, or the recording is wrong: if a write that timed out "
        "is recorded as fail, if clients are missing, or if their clocks differ.";
  }
  page.commands = {{"repeat", judged.repeat}};
}

std::optional<std::string> shorter_replay(const std::string& repeat,
                                          const std::filesystem::path& run) {
  constexpr std::size_t kMinSaving = 60;
  std::string replay = own_command("replay " + shell_word(run.string()));
  std::error_code ignored;
  if (run.empty() || replay.size() + kMinSaving > repeat.size() ||
      !std::filesystem::exists(run / kHistoryFile, ignored)) {
    return std::nullopt;
  }
  return replay;
}

void add_last_fault(RunPage& page) {
  constexpr double kWidth = 60 * LabelRoom::kCharacter;  // some partitions name every link
  if (!page.failure || !page.timed) return;
  const RunPage::Fault* last = nullptr;
  for (const RunPage::Fault& fault : page.faults) {
    if (fault.from > page.failure->at) continue;
    if (last == nullptr || fault.from >= last->from) last = &fault;
  }
  if (last == nullptr) {
    if (!page.faults.empty()) page.failure->fault = "none before it";
    return;
  }
  std::string until;  // of one that lasted
  if (last->to >= page.failure->at) {
    until = ", still active";
  } else if (last->to - last->from > kMillisecond) {
    until = fmt::format(", until {:.3f} s", to_seconds(last->to));
  }
  // The text of the counterexample uses the same time.
  const Time at = last->struck <= page.failure->at ? last->struck : last->from;
  const std::string text =
      last->node.empty() ? LabelRoom::shortened(last->text(), kWidth) : last->text() + ",";
  page.failure->fault = fmt::format("{} at {:.3f} s{}", text, to_seconds(at), until);
}

std::string caution(const TestPlan& plan) {
  if (!plan.bugs.empty()) {
    return fmt::format("This is expected: {} was run with a known bug, --bug {}.", plan.target,
                       fmt::join(plan.bugs, ","));
  }
  if (plan.serializable) {
    return fmt::format(
        "Reads were --serializable: any node may answer them from what it knows. Stale reads are "
        "then allowed, and are not a bug of {}.",
        plan.target);
  }
  const auto target = find_target(plan.target);
  if (target && promise_of(*target, plan.workload) == kNoPromise) {
    return fmt::format(
        "Under faults {} does not promise what the workload {} checks, so a violation of that is "
        "not a bug.",
        plan.target, plan.workload);
  }
  return "";
}

}  // namespace faultline
