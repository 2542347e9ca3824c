#include "harness/planning/command_plans.hpp"

#include <fmt/format.h>

#include "harness/core/hold.hpp"
#include "harness/core/tools/own_command.hpp"
#include "targets/command/command_target.hpp"
#include "workloads/tested_command.hpp"

namespace faultline {
namespace {

// A shrunk plan has a time limit that ends with its last op, so the command's limit is another
// field.
Result<std::unique_ptr<Target>> make_command_target(const TestPlan& plan) {
  Result<TestedCommand> command = TestedCommand::of(plan.settings);
  if (!command) return command.error();
  return command::make_target(std::move(*command), plan.recovery_bound);
}

Result<std::unique_ptr<Workload>> make_command_workload(const TestPlan& plan) {
  const Result<TestedCommand> command = TestedCommand::of(plan.settings);
  return make_tested_command(command ? command->pace : Pace());
}

// Most delays are such as any shared machine has, so that sound tests pass. Many tests have no
// timers, syncs or sockets, so the seeds that delay those switch threads, too.
Pace draw_pace(const TestPlan& plan) {
  if (plan.seed == kQuietSeed) return {};
  Rng rng = Rng(plan.seed).split("pace");
  const Duration delay = rng.pick(std::vector{1, 1, 2, 5, 5, 20, 100}) * kMillisecond;
  switch (rng.below(10)) {
    case 1: return {.timers = delay, .holds = kMillisecond};
    case 2: return {.syncs = 5 * delay, .holds = kMillisecond};
    case 3: return {.loopback = delay / 4, .holds = kMillisecond};
    default: return {.holds = delay, .hold_gaps = rng.pick(std::vector{1, 10, 100})};
  }
}

std::string arguments_of_command(const TestPlan& plan) {
  std::string text = fmt::format("run --seed {}", plan.seed);
  if (plan.recovery_bound != kUsualCommandLimit)
    text += " --time-limit " + seconds_text(plan.recovery_bound);
  const Result<TestedCommand> command = TestedCommand::of(plan.settings);
  if (!command) return text;
  if (command->pace.holds == 0 && draw_pace(plan).holds > 0) text += " --no-holds";
  for (const std::string& folder : command->shared) text += " --share " + shell_word(folder);
  text += " --";
  for (const std::string& word : command->argv) text += " " + shell_word(word);
  return command->input.empty() ? text : text + " <" + shell_word(command->input);
}

}  // namespace

TargetEntry command_target() {
  return {.name = kCommandTarget,
          .doc = "the command of `faultline run`",
          .make = make_command_target,
          .abilities = {{kCommandWorkload, {kRunCommand}}},
          .own_workloads = {{kCommandWorkload, make_command_workload}},
          .election = 0,
          .nodes = 1,
          .arguments = arguments_of_command};
}

TestPlan plan_of_command(TestedCommand command, std::uint64_t seed, Duration time_limit,
                         bool may_hold) {
  TestPlan plan;
  plan.seed = seed;
  command.version = 1;
  Pace& pace = command.pace = draw_pace(plan);
  if (!may_hold) pace = {pace.timers, pace.syncs, pace.loopback};
  if (pace.holds > 0 &&
      (pace.timers + pace.syncs + pace.loopback > 0 || Rng(seed).split("switches").chance(9, 14)))
    plan.switches = 1000;
  plan.target = kCommandTarget;
  plan.environment = "virtual";
  plan.workload = kCommandWorkload;
  plan.nemeses = {command.pace.holds > 0 ? kHoldNemesis : "none"};
  plan.settings = command.settings();
  plan.nodes = plan.concurrency = plan.threads_per_key = 1;
  plan.time_limit = plan.recovery_bound = time_limit;
  plan.power_failure = "none";
  plan.compare = plan.fail_fast = false;
  return plan;
}

}  // namespace faultline
