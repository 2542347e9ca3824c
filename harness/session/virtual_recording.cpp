#include "harness/session/virtual_recording.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <cmath>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/environment_switch.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/environments/virtual/virtual_environment.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/recordings/virtual_end.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/registry/target_access.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/cpu_time.hpp"
#include "harness/session/halt.hpp"
#include "harness/session/installed_before.hpp"
#include "harness/session/job_trial.hpp"
#include "harness/session/single_run.hpp"
#include "harness/session/twin_runs.hpp"
#include "harness/session/virtual_stop.hpp"
#include "harness/verdict/crashes/crash_form.hpp"

namespace faultline {
namespace {

std::unique_ptr<Environment> make_virtual(const TestPlan& plan) {
  const auto stack = stack_of(plan);  // check_stack() reports an error
  const bool fits = stack && *stack && (*stack)->nodes == plan.nodes;
  return std::make_unique<virtual_time::VirtualEnvironment>(plan.nodes, plan.seed,
                                                            fits ? *stack : nullptr);
}

Result<int> count_services(const TestPlan& plan) {
  const auto target = find_target(plan.target);
  if (!target || !has_compose_file(plan, *target)) return 0;
  const auto stack = stack_of(plan);
  if (!stack) return stack.error();
  return (*stack)->nodes;
}

Result<void> check_stack(const TestPlan& plan) {
  const auto stack = stack_of(plan);
  if (!stack) return stack.error();
  if (!*stack || (*stack)->nodes == plan.nodes) return {};
  return Error{fmt::format("--nodes {}: the services make {} nodes", plan.nodes, (*stack)->nodes)};
}

bool breaks_disks(const TestPlan& plan) {
  return std::ranges::any_of(plan.nemeses, [](const std::string& name) {
    return name == "disk" || name == "disk-corruption";
  });
}

// With one processor, a held thread of Go would stop all goroutines. `explain` adds holds to the
// run of any command.
int processors_for(const TestPlan& plan) {
  return plan.target == kCommandTarget || std::ranges::count(plan.nemeses, kHoldNemesis) > 0 ? 2
                                                                                             : 0;
}

void print_note(const std::string& note) {
  const bool clears_progress = ::isatty(STDERR_FILENO) != 0;
  if (!note.empty()) fmt::print(stderr, "{}note: {}\n", clears_progress ? "\r\x1b[K" : "", note);
}

// A sanitizer computes for long while it prepares its report, which then is the known cause.
void note_missed_timer(const virtual_time::VirtualEnd& end, const std::string& directory) {
  if (end.missed_timer.empty()) return;
  std::ifstream output(fmt::format("{}/{}.log", directory, node_name(0)));
  for (std::string line; std::getline(output, line);) {
    const CrashForm* const form = crash_form(line);
    if (form != nullptr && form->is_memory_error) return;
  }
  print_note(end.missed_timer);
}

// Returns whether the run was halted. Until the target is up, SIGTERM ends the controller at once.
bool keep_end(const virtual_time::VirtualEnd& end, const RunDirectory& run) {
  store_virtual_end(end, run);
  store_machine_files(end.machine_files, run);
  if (!end.is_halted && (!interrupted() || end.status != 128 + SIGTERM)) return false;
  store_halt(run, end.stall.empty() ? Halt::by_interruption() : Halt{end.stall});
  return true;
}

virtual_time::VirtualRun::Messages messages_of(const TestPlan& plan) {
  const auto target = find_target(plan.target);
  return {.are_read = plan.nodes > 1,
          .names_kinds = plan.point_kinds,
          .are_filtered = std::ranges::count(plan.nemeses, kMessageNemesis) > 0,
          .mapping = target ? target->protocol : nullptr,
          .make_check = protocol_check_of(plan)};
}

coverage::PathFilter covered_paths_of(const TestPlan& plan) {
  const coverage::SharedProbes* const probes = coverage::SharedProbes::current();
  if (probes == nullptr) return {};
  const auto target = find_target(plan.target);
  return probes->paths().parts.empty() && target ? coverage::PathFilter{target->covered_paths}
                                                 : probes->paths();
}

virtual_time::Sharing sharing_of(const TestPlan& plan, const std::string& directory) {
  const Checkpoints::Use* const use = Checkpoints::Use::current();
  if (use == nullptr || use->shelf() == nullptr) return {};
  if (!may_have_checkpoints(plan) || virtual_stop() != kNever) return {};
  // The controller reads the schedule from the same file.
  std::optional<Schedule> schedule;
  if (const auto file = std::filesystem::path(directory) / kScheduleFile; exists(file)) {
    schedule = require<UsageError>(read_schedule(file)).schedule;
  }
  const auto key = [plan, schedule, past = use->past()](Time moment) {
    if (past) return moment <= past->until ? key_of_past(past->plan, nullptr, moment) : "";
    return key_of_past(plan, schedule ? &*schedule : nullptr, moment);
  };
  return {use->shelf(), key, use->saves(), plan.name()};
}

Result<void> result_of_end(const virtual_time::VirtualEnd& end, const std::string& directory) {
  print_note(virtual_time::explain_slowness(end));
  if (end.status == 0) return {};
  std::string why =
      end.said.empty() ? fmt::format("the controller ended with {}", end.status) : end.said;
  // The controller knows the run's directory by a path that exists only in its namespace.
  boost::algorithm::replace_all(why, std::string_view(virtual_time::kRunDirectory), directory);
  if (end.status == kExitUsage) throw UsageError(why);
  return Error{why};
}

Result<void> record_virtually(const TestPlan& plan, const std::string& directory,
                              const std::function<void()>& look) {
  const auto failure = virtual_time::parse_power_failure(plan.power_failure);
  if (!failure) return Error{"the plan has no known --power-failure"};
  const auto stack = require<UsageError>(store_services(plan, directory));
  const bool installed = installed_before(plan);
  watch_signals();  // that may take minutes, and until then a signal ends us at once
  bool was_stopped = virtual_stop() == kNever;
  const virtual_time::VirtualRun run{
      .nodes = plan.nodes,
      .seed = plan_of_start(plan).seed,
      .latency = plan.latency,
      .power_failure = *failure,
      .disks_fail = breaks_disks(plan),
      .wipes_disks = std::ranges::count(plan.nemeses, kWipeNemesis) > 0,
      .has_points =
          std::ranges::count(plan.nemeses, kPointNemesis) > 0 || !plan.first_strike.empty(),
      .installed = installed,
      .trace = plan.trace,
      .calls = is_switched_on("FAULTLINE_CALLS"),
      .answers_inside = !is_switched_on("FAULTLINE_NO_ANSWERS"),
      .has_shortcuts = plan.lean,
      .takes_shortcuts = !is_switched_on("FAULTLINE_NO_SHORTCUTS"),
      .stop_at = virtual_stop(),
      .stopped =
          [&](pid_t guardian) {
            was_stopped = true;
            show_standstill(directory, guardian);
          },
      .note = print_note,
      .directory = directory,
      .arguments = {"record", virtual_time::kRunDirectory},
      .sharing = sharing_of(plan, directory),
      .folders = host_folders_of(plan),
      .history = std::string(kHistoryFile),
      .stack = stack,
      .processors = processors_for(plan),
      .search_path = search_path_of_world(),
      .resend_interval = plan.resend_interval,
      .switches = plan.switches,
      .has_idle_controller = plan.target == kCommandTarget,
      .messages = messages_of(plan),
      .probes = coverage::SharedProbes::current(),
      .covered_paths = covered_paths_of(plan),
      .debugger = virtual_debugger()};
  const Duration counted = cpu_time_of_children();
  const auto ended = run_in_virtual_time(run, [&] {
    look();
    return interrupted();
  });
  if (!ended) return ended.error();
  if (ended->cpu > 0) add_cpu_time(ended->cpu - (cpu_time_of_children() - counted));
  if (!was_stopped) {
    fmt::print(stderr, "note: the run ended before {} s, and was not stopped\n",
               to_seconds(virtual_stop()));
  }
  const RunDirectory stored = require(RunDirectory::open("", directory));
  if (!stack && plan.target != kCommandTarget) store_search_path(stored);
  note_missed_timer(*ended, directory);
  return keep_end(*ended, stored) ? Result<void>() : result_of_end(*ended, directory);
}

// FAULTLINE_SAVE_AT="2.5 11" saves and restores the world at those seconds, and when the target is
// up. That must change nothing, so it shows whether a target is fit for checkpoints.
Result<void> record_with_trial_saves(const TestPlan& plan, const std::string& directory,
                                     const std::function<void()>& look) {
  const char* const asked = std::getenv("FAULTLINE_SAVE_AT");
  if (asked == nullptr) return record_virtually(plan, directory, look);
  std::vector<Time> saves;
  std::istringstream words(asked);
  for (double seconds = 0; words >> seconds && seconds >= 0 && seconds < 1e9;) {
    saves.push_back(std::llround(seconds * 1e6) * kMicrosecond);
  }
  Checkpoints checkpoints(Checkpoints::default_max_bytes(), 1);
  const Checkpoints::Use use(checkpoints, std::move(saves));
  Result<void> done = record_virtually(plan, directory, look);
  checkpoints.print_notes();
  fmt::print(stderr, "checkpoints: {}\n", checkpoints.costs());
  return done;
}

Result<void> record_with_twin(const TestPlan& plan, const std::string& directory,
                              const std::function<void()>& look) {
  Result<void> done = record_with_trial_saves(plan, directory, look);
  if (!done || virtual_stop() != kNever || virtual_debugger() >= 0) return done;
  consult_twin(plan, directory, [&look](const TestPlan& its, const std::string& folder) {
    return record_virtually(its, folder, look);
  });
  return {};
}

Result<virtual_time::VirtualEnd> run_short_program(const ScratchFolder& folder) {
  return virtual_time::run_in_virtual_time(
      {.nodes = 1, .directory = folder.path(), .arguments = {"list", "models"}},
      [] { return false; });
}

}  // namespace

Result<void> try_virtual_time() {
  const auto ended = run_short_program(ScratchFolder("virtual"));
  if (ended) return {};
  return Error{fmt::format(
      "no program can run here ({}). In a container, virtual time needs the capabilities SYS_ADMIN "
      "and NET_ADMIN, and the profile Unconfined for both AppArmor and seccomp",
      ended.error().message)};
}

local::Finding look_at_virtual_time() {
  const ScratchFolder folder("virtual");
  const auto first = run_short_program(folder);
  const auto second = run_short_program(folder);
  for (const auto& one : {first, second}) {
    if (!one) {
      return {"virtual time", false, one.error().message,
              "allow ptrace and namespaces: see ptrace and namespaces above", false};
    }
  }
  const bool same = first->fingerprint == second->fingerprint;
  return {"virtual time", same,
          same ? "a program ran twice in the same way" : "a program ran twice, in different ways",
          "no remedy is known", false};
}

EnvironmentEntry virtual_environment() {
  job_finder() = try_out_jobs;
  return {.name = "virtual",
          .doc = "unmodified programs in virtual time: same seed, same history",
          .make = make_virtual,
          .count = count_services,
          .record = record_with_twin,
          .check = check_stack,
          .describe = describe_services};
}

}  // namespace faultline
