#include "harness/cli/shrink/shrink_output.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <nlohmann/json.hpp>
#include <string_view>

#include "harness/cli/judgement_output.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/time_text.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/search/shrink/step_notes.hpp"

namespace faultline::cli {
namespace {

void print_table(const Extent& before, const Extent& after) {
  const auto row = [](std::string_view name, const std::string& a, const std::string& b) {
    fmt::print("  {:<18}{:>10}{:>10}\n", name, a, b);
  };
  const auto number = [](auto n) { return std::to_string(n); };
  const auto seconds = [](Duration time) { return fmt::format("{:.2f}", to_seconds(time)); };
  row("", "before", "after");
  row("faults and heals", number(before.faults), number(after.faults));
  row("client ops", number(before.ops), number(after.ops));
  row("processes", number(before.processes), number(after.processes));
  row("keys", number(before.keys), number(after.keys));
  row("nodes", number(before.nodes), number(after.nodes));
  row("seconds", seconds(before.time), seconds(after.time));
}

Json to_json(const Extent& extent) {
  return {{"faults", extent.faults}, {"ops", extent.ops},     {"processes", extent.processes},
          {"keys", extent.keys},     {"nodes", extent.nodes}, {"seconds", to_seconds(extent.time)}};
}

Json to_json(const ShrinkEnd::Test& test) {
  return {
      {"file", test.file},   {"repeat", own_command("test --schedule " + shell_word(test.file))},
      {"runs", test.runs},   {"failed", test.failed},
      {"tried", test.tried}, {"failed-in", test.rate.text()}};
}

Json to_json(const ShrinkEnd::Other& other) {
  const FailureName& name = other.failure.name;
  Json json{{"checker", name.check}, {"kind", name.kind}};
  if (!name.identity.empty()) json["identity"] = name.identity;
  json["reason"] = other.failure.reason;
  json["schedule"] = other.file;
  json["repeat"] = other.command;
  return json;
}

std::string_view text_of_ending(const Schedule& schedule) {
  if (schedule.ending == Schedule::Ending::at_once) {
    return "  The failure shows without healing the faults, and without the final reads of all "
           "keys\n";
  }
  return schedule.last ? "" : "  In the end, all faults are healed, and final reads follow\n";
}

}  // namespace

std::string failure_text(const FailureName& name) {
  return name.kind + (name.identity.empty() ? "" : ": " + name.identity) +
         (name.variant.empty() ? "" : " (" + name.variant + ")");
}

std::string extent_text(const Extent& extent) {
  return fmt::format("{} {}, {}, {}, {:.2f} s", extent.faults,
                     extent.faults == 1 ? "fault" : "faults and heals", counted(extent.ops, "op"),
                     counted(static_cast<std::size_t>(extent.nodes), "node"),
                     to_seconds(extent.time));
}

void print_schedule(const ShrinkEnd& end, const Shrunk& shrunk, const StoredRun& last) {
  TestPlan plan = shrunk.test.plan;
  plan.failed_with = end.failure.name.kind;  // This hides the advice to shrink the run.
  // The shortest run tests nothing but its failure, which needs no remark.
  Judgement judgement = last.judgement;
  if (!is_verbose() && judgement.report.verdict == Verdict::invalid) {
    judgement.notes.clear();
    std::erase_if(judgement.report.parts,
                  [](const Report& part) { return part.verdict != Verdict::invalid; });
  }
  print_judgement(judgement, plan, last.run);
  fmt::print("\n");
  if (shrunk.test.random) {
    fmt::print("An expectation depends on all steps before it, so none of those was removed\n");
    return;
  }
  print_table(end.before, extent_of(shrunk.test));
  fmt::print("{}", text_of_ending(shrunk.test.schedule));
  fmt::print("\n{}\n",
             shrunk.minimal
                 ? "Minimal: without any one of these operations or faults the run no longer fails"
                 : "Stopped early: with a longer time limit (--for), it may shrink further");
  if (is_verbose()) fmt::print("  schedule {}\n", end.schedule);
  fmt::print("  repeat   {}\n", end.command);
  fmt::print("           this schedule has the exact operations and faults, with their times\n");
}

void print_rest(const ShrinkEnd& end) {
  const bool is_earlier = end.failure.name != end.seen.name;
  if (is_earlier) {
    fmt::print("\nThe run had an earlier finding than {}, and the short test has that one: {}\n",
               failure_text(end.seen.name), failure_text(end.failure.name));
  }
  constexpr std::ptrdiff_t kMaxShownLines = 80;
  if (const auto lines = std::ranges::count(end.test.steps, '\n'); lines > kMaxShownLines) {
    fmt::print("\nThe scenario still has {} lines. Give shrink more time with --for.\n\n", lines);
  } else if (!end.test.steps.empty()) {
    const std::size_t options = is_verbose() ? 0 : end.test.steps.find("\nsteps:") + 1;
    fmt::print("\nThis scenario has {} failure:\n\n{}\n{}", is_earlier ? "the earlier" : "the same",
               end.test.steps.substr(options), notes_on_steps(end.test.steps));
    if (options > 0) fmt::print("Its file also has the options of the test.\n");
  }
  fmt::print("  for CI   {}\n", end.test.command);
  if (end.test.failed == 0) {
    fmt::print("           this test repeats only that run: {}\n", end.why_exact);
  } else {
    fmt::print("           it failed with {} of {} seeds, so that command tries up to {}\n",
               end.test.failed, end.test.tried,
               counted(static_cast<std::size_t>(end.test.runs), "seed"));
  }
  if (end.test.rate.runs_to_rule_out())
    fmt::print("  then     fix the bug, and ask whether it is gone: {}\n", own_command(end.replay));
  if (end.verdict != Verdict::invalid) {
    fmt::print("In the last run {} did not find {}\n", end.failure.name.check,
               failure_text(end.failure.name));
  }
  if (end.others.empty()) return;
  fmt::print(
      "\nSmaller tests that failed in another way did not count. These may be other bugs:\n");
  for (const ShrinkEnd::Other& other : end.others) {
    fmt::print("  {}: {}\n", other.failure.name.check, failure_text(other.failure.name));
    fmt::print("    {}\n    repeat {}\n", other.failure.reason, other.command);
  }
}

void print_json(const ShrinkEnd& end, const Shrunk& shrunk, const StoredRun& last) {
  Json json{{"verdict", to_string(end.verdict)},
            {"checker", end.failure.name.check},
            {"kind", end.failure.name.kind}};
  if (!end.failure.name.identity.empty()) json["identity"] = end.failure.name.identity;
  if (end.failure.name != end.seen.name) json["instead_of"] = end.seen.name.kind;
  json["recorded"] = end.recorded;
  json["run"] = last.run.path().string();
  json["schedule"] = end.schedule;
  json["repeat"] = end.command;
  json["test"] = to_json(end.test);
  if (!end.test.scenario.empty()) json["test"]["scenario"] = end.test.scenario;
  for (const ShrinkEnd::Other& other : end.others) json["other_failures"].push_back(to_json(other));
  json["minimal"] = shrunk.minimal;
  json["runs"] = end.runs;
  json["seconds"] = end.seconds;
  json["before"] = to_json(end.before);
  json["after"] = to_json(extent_of(shrunk.test));
  fmt::print("{}\n", dump_line(json));
}

}  // namespace faultline::cli
