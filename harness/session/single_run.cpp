#include "harness/session/single_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/core/point_power.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/once.hpp"
#include "harness/core/tools/run_loop.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/recordings/full_paths.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/recordings/stored_target.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/cpu_time.hpp"
#include "harness/session/halt.hpp"
#include "harness/session/installed_before.hpp"
#include "harness/session/kept_data.hpp"
#include "harness/session/look_out.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/stop_point.hpp"
#include "harness/store/journal.hpp"
#include "harness/store/journal_flusher.hpp"
#include "harness/store/jsonl/jsonl.hpp"
#include "harness/store/secrets_file.hpp"
#include "harness/store/source.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline {
namespace {

// Does nothing if the environment has written the log itself.
void write_node_log(NodeId node, const std::function<std::vector<std::string>()>& lines,
                    const RunDirectory& run) {
  const std::string name = node_name(node) + ".log";
  if (std::filesystem::exists(run.file(name))) return;
  require(run.write_text(name, fmt::format("{}\n", fmt::join(lines(), "\n"))));
}

// A test with its parts. In virtual time it may become another one at a checkpoint.
struct AssembledTest {
  AssembledTest(TestPlan its_plan, const Schedule* its_schedule)
      : plan(std::move(its_plan)),
        schedule(its_schedule),
        parts(require<UsageError>(assemble(plan))) {}

  void adopt(ScheduledTest other, bool is_start) {
    adopted = std::move(other);
    plan = adopted.plan;
    schedule = adopted.given();
    secrets = {};
    if (is_start) require<UsageError>(reassemble(plan, parts));
  }

  TestPlan plan;
  const Schedule* schedule;
  Parts parts;
  ScheduledTest adopted;
  StopPointWatch interruption;
  SecretsFile secrets;
  std::string steps;  // for kStepsFile
  std::string survey;
};

// Runs the test and gives every event to `record`; whatever it started has ended when the parts do.
// Returns the points that the nodes reached, if they were counted.
Result<PointCoverage> carry_out(AssembledTest& test, const RunDirectory* run,
                                const std::function<void(const Op&)>& record,
                                const std::function<ScheduledTest()>& reread = nullptr) {
  const TestPlan& plan = test.plan;
  Parts& parts = test.parts;
  std::optional<LookOut> look_out(std::in_place, plan, parts, run);
  std::vector<Strike> strikes;
  RunHooks hooks;
  if (run != nullptr) use_kept_data(plan, *run, parts, hooks);
  hooks.record = [&](const Op& op) {
    record(op);
    test.interruption.count_event();
    look_out->see(op);
    if (std::optional<Strike> strike = Strike::of(op)) strikes.push_back(std::move(*strike));
  };
  hooks.note_step = [&test](const std::string& line) { test.steps += line + "\n"; };
  hooks.note_sites = [&test](const std::string& lines) { test.survey += lines; };
  hooks.should_stop = [&] {
    const bool is_interrupted = test.interruption.has_come(parts.environment->clock());
    return is_interrupted ? kInterrupted : look_out->should_stop();
  };
  hooks.started = watch_signals;  // until then they may end us at once: nothing outlives us
  if (reread && may_have_checkpoints(plan)) {
    hooks.adopt = [&](bool is_start) {
      if (is_start) look_out.reset();  // It belongs to the workload.
      test.adopt(reread(), is_start);
      if (is_start) look_out.emplace(plan, parts, run);
      return test.schedule;
    };
  }
  const Result<void> done = run_test(plan, parts, hooks, test.schedule);
  if (!done) return done.error();
  auto* const power = dynamic_cast<PointPower*>(parts.environment->powers().processes);
  if (power == nullptr || !counts_points(plan)) return PointCoverage();
  return PointCoverage::of(power->points(), strikes);
}

std::string with_place_of_logs(const std::string& why, const RunDirectory& run) {
  return fmt::format("{}\n  the nodes' logs are in {}", why, run.path().string());
}

}  // namespace

// Into the journal and the run directory.
Tally record_run(const TestPlan& plan, const Schedule* schedule, const RunDirectory& run,
                 const std::function<ScheduledTest()>& reread) {
  const EnvironmentTraits traits = traits_of(plan.environment);
  // This reads a file, which must happen before virtual time begins with the environment.
  const StopPointWatch interruption =
      traits.emulates_kernel ? StopPointWatch(run) : StopPointWatch();
  AssembledTest test(plan, schedule);
  test.interruption = interruption;
  Parts& parts = test.parts;
  Journal journal = require(Journal::create(run.file(kHistoryFile)));
  require(parts.environment->prepare(run.path().string()));
  std::optional<JournalFlusher> flusher;
  std::optional<FlushOnHalt> last_flush;
  if (traits.runs_programs) flusher.emplace(parts.environment->clock(), journal);
  if (traits.emulates_kernel) last_flush.emplace(journal);
  // On nodes that outlast the run, faults are healed however long that takes.
  const auto may_halt = std::make_shared<bool>(true);
  const bool do_nodes_outlast = traits.is_remote || traits.has_own_nodes;
  if (!traits.has_virtual_time) {
    watch_signals();
    halt_after_interruption(parts.environment->clock(), [may_halt] { return *may_halt; });
  }
  RunProgress progress(test.plan);
  const auto keep_what_there_is = [&] {
    test.secrets.keep_in(run.path());
    require(journal.flush());
    if (!test.steps.empty()) require(run.write_text(kStepsFile, test.steps));
    if (test.plan.survey) require(run.write_text(kSurveyFile, test.survey));
    for (NodeId node = 0; node < parts.environment->size(); ++node) {
      write_node_log(
          node, [&] { return parts.environment->node_log(node); }, run);
    }
  };
  try {
    const auto record = [&](const Op& op) {
      test.secrets.keep_in(run.path());
      require(journal.append(op));
      progress.see(op);
      if (do_nodes_outlast) *may_halt = false;
    };
    const auto done = carry_out(test, &run, record, reread);
    if (!done) throw SystemError(with_place_of_logs(done.error().message, run));
    if (done->runs > 0) require(run.write_json(kPointsFile, to_json(*done)));
  } catch (const Halted&) {
    store_halt(run, Halt::by_interruption());
  } catch (...) {
    keep_what_there_is();
    throw;
  }
  keep_what_there_is();
  return progress.tally();
}

namespace {

// Null: the test is run by this process.
const EnvironmentEntry* find_recorder(const TestPlan& plan) {
  for (const EnvironmentEntry& environment : environments()) {
    if (environment.name == plan.environment && environment.record != nullptr) return &environment;
  }
  return nullptr;
}

// Shows how a run goes that another process records.
class Follower {
 public:
  Follower(const RunDirectory& run, const TestPlan& plan) : run_(run), progress_(plan) {}

  void look() {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_) return;
    try {
      take();
    } catch (const SystemError&) {  // there is nothing whole yet
    }
    // Each look reads the whole history, and all of them may take a hundredth of the time.
    const auto took = std::chrono::steady_clock::now() - now;
    next_ = now + std::max<std::chrono::nanoseconds>(std::chrono::seconds(1), 100 * took);
  }
  const Tally& end() {
    take();
    return progress_.tally();
  }

 private:
  void take() {
    const History history = read_history(run_).ops;
    for (; seen_ < history.size(); ++seen_) progress_.see(history[seen_]);
  }

  const RunDirectory& run_;
  RunProgress progress_;
  std::chrono::steady_clock::time_point next_;
  std::size_t seen_ = 0;
};

// The runs of a search in virtual time ask only once, when `install` has built the program.
std::optional<std::string> version_of(const TestPlan& plan, const TargetEntry& target) {
  const auto ask = [&]() -> std::optional<std::string> {
    const auto version = target.version_for ? target.version_for(plan) : target.version();
    return version ? std::optional(*version) : std::nullopt;
  };
  if (!traits_of(plan.environment).emulates_kernel) return ask();
  installed_before(plan);
  const auto settings = target.version_for ? plan.settings : decltype(plan.settings)();
  return once(fmt::format("version {} {} {} {}", target.name, target.folder, target.file,
                          fmt::join(settings, " ")),
              ask);
}

// Stores facts about the target: the version of its program, if it is not ours and says one; and
// for a folder, which may change or vanish, also its file and its path.
void keep_target(const TestPlan& plan, const RunDirectory& run, Json& stored) {
  const auto target = find_target(plan.target);
  if (!target) throw UsageError(target.error().message);
  if (target->version && plan.versions.empty() && !has_own_programs(plan)) {
    if (const auto version = version_of(plan, *target)) stored[kTargetVersion] = *version;
  }
  if (target->folder.empty()) return;
  stored[kTargetFolder] = target->folder;
  require(run.write_text(folder::kTargetFile, target->file));
}

// Returns the name of the folder under `results`. For a target with a path, its last part is
// enough.
std::string folder_name(TestPlan plan) {
  plan.target = std::filesystem::path(plan.target).filename().string();
  return plan.name();
}

// A search can remove the directory of a run that it has ended only if it has learned its name.
RunDirectory create_run(const TestPlan& plan, const std::string& results, const RunStart& start) {
  const DeferredTermination deferred;
  RunDirectory run = require(RunDirectory::create(results, folder_name(plan), start.time));
  if (start.created) start.created(run);
  return run;
}

}  // namespace

RunDirectory begin_run(const TestPlan& plan, const std::string& results, const Schedule* schedule,
                       const RunStart& start) {
  name_nodes_as_in(plan);
  const std::string versions = require<UsageError>(prepare_versions(plan));
  const auto earlier = plan.data.empty() ? std::nullopt : std::optional(run_with_data(plan));
  const EnvironmentEntry* const recorder = find_recorder(plan);
  const bool describes = recorder != nullptr && recorder->describe != nullptr;
  const Json services = describes ? require<UsageError>(recorder->describe(plan)) : Json();
  RunDirectory run = create_run(plan, results, start);
  Json stored{{"faultline", kVersion}, {kBuild, build_of_program()}};
  if (!versions.empty()) stored[kTargetVersion] = versions;
  if (!services.is_null()) stored[kServices] = services;
  if (earlier) copy_earlier_data(*earlier, run);
  keep_target(plan, run, stored);
  if (Json paths = full_paths_of(plan); !paths.empty()) stored[kFullPaths] = std::move(paths);
  stored.update(to_json(plan));
  if (plan.requested.any()) stored[kRequestField] = names_of_requested(plan);
  require(run.write_json(kTestFile, stored));
  if (schedule != nullptr) {
    require(run.write_text(kScheduleFile, schedule_text({plan, *schedule})));
  } else if (plan.has_steps()) {
    require(run.write_text(kScenarioFile, scenario_text(plan)));
  }
  return run;
}

Tally record_into(const RunDirectory& run, const TestPlan& plan, const Schedule* schedule) {
  const EnvironmentEntry* const recorder = find_recorder(plan);
  if (recorder == nullptr) return record_run(plan, schedule, run);
  Follower follower(run, plan);
  require(recorder->record(plan, run.path().string(), [&] { follower.look(); }));
  return follower.end();
}

RecordedHistory read_history(const RunDirectory& run) {
  return require(formats::read_jsonl(require(Source::open(run.file(kHistoryFile)))));
}

StoredRun run_stored(const TestPlan& plan, const std::string& results, const Schedule* schedule,
                     const RunStart& start) {
  const auto begin = std::chrono::steady_clock::now();
  const Duration cpu_before = cpu_time();
  RunDirectory run = begin_run(plan, results, schedule, start);
  const Tally tally = record_into(run, plan, schedule);
  CheckProgress progress;
  Judgement judgement = require(judge(plan, run, read_history(run), progress.watch()));
  progress.clear();
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - begin;
  return {std::move(run), std::move(judgement), tally, wall.count(),
          to_seconds(cpu_time() - cpu_before)};
}

RunInMemory run_in_memory(const TestPlan& plan, const Schedule* schedule) {
  RunInMemory result;
  {
    AssembledTest test(plan, schedule);
    result.points = require(carry_out(test, nullptr, [&](const Op& op) {
      result.history.push_back(op);
      result.tally.add(op);
    }));
    result.steps = test.steps;
    result.survey = test.survey;
    Environment& environment = *test.parts.environment;
    for (NodeId node = 0; node < environment.size(); ++node) {
      result.logs.push_back(environment.node_log(node));
    }
  }
  const Watch watch{.should_stop = interrupted};
  result.report = require<UsageError>(check_run(plan, result.history, nullptr, watch)).report;
  return result;
}

void write_recording(const RunInMemory& done, const RunDirectory& run) {
  Journal journal = require(Journal::create(run.file(kHistoryFile)));
  for (const Op& op : done.history) require(journal.append(op));
  require(journal.flush());
  if (!done.steps.empty()) require(run.write_text(kStepsFile, done.steps));
  if (!done.survey.empty()) require(run.write_text(kSurveyFile, done.survey));
  if (done.points.runs > 0) require(run.write_json(kPointsFile, to_json(done.points)));
  for (NodeId node = 0; node < std::ssize(done.logs); ++node) {
    write_node_log(
        node, [&] { return done.logs[static_cast<std::size_t>(node)]; }, run);
  }
}

}  // namespace faultline
