// faultline replay: does a stored run again. In virtual time that gives the same history byte for
// byte; in real time the same ops meet the same faults, and may meet the same bug. If the program
// of a failed run has changed, fix_replay.hpp takes over.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/fix_replay.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/recordings/history_difference.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/restored_run.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/recordings/virtual_end.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/engine/runner.hpp"
#include "harness/session/halt.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/repetition.hpp"
#include "harness/session/run_check.hpp"
#include "harness/session/single_run.hpp"
#include "harness/session/virtual_stop.hpp"
#include "harness/store/source.hpp"

namespace faultline::cli {
namespace {

struct ReplayOptions {
  std::optional<std::string> run;
  bool from_schedule = false;
  std::optional<std::string> attempts;
  std::optional<std::string> stop_at;
  std::string time_limit = "600";
  std::optional<std::string> jobs;
  std::string results = kResultsRoot;
  bool json = false;
  ResultFileOptions files;

  Duration limit() const { return parse_seconds("--for", time_limit); }
  std::size_t job_count() const { return SearchOptions{.jobs = jobs}.jobs_or(usable_cores()); }
};

// The reasons of the parts that are invalid.
std::vector<std::string> violations(const Report& report) {
  std::vector<std::string> all;
  for (const Report& part : report.parts) {
    if (part.verdict == Verdict::invalid) all.push_back(part.checker + ": " + part.reason);
  }
  return all;
}

std::string attempt_line(int attempt, int attempts, const StoredRun& done) {
  std::string line = fmt::format("attempt {} of {}: {} ops, {}, {:.1f} s: {}", attempt, attempts,
                                 done.tally.total(),
                                 counted(static_cast<std::size_t>(done.tally.faults()), "fault"),
                                 done.wall_seconds, to_string(done.judgement.report.verdict));
  for (const std::string& violation : violations(done.judgement.report)) {
    line += "\n  " + violation;
  }
  return line;
}

// Counts how the attempts in real time ended.
struct Attempts {
  int planned = 0;
  int done = 0;
  int violated = 0;
  Verdict verdict = Verdict::valid;  // the worst
  std::optional<StoredRun> shown;    // the last one, or the last that violated

  void see(StoredRun now) {
    const Verdict its = now.judgement.report.verdict;
    ++done;
    verdict = worst(verdict, its);
    if (its == Verdict::invalid) ++violated;
    if (!shown || its == Verdict::invalid) shown = std::move(now);
  }
};

Attempts attempt(const RecordedRun& recorded, const ReplayOptions& options,
                 const Schedule& schedule, int planned, ReplayOutput& teller) {
  Attempts attempts{.planned = planned, .shown = {}};
  // Another node may lead this time, which only the steps of a scenario can follow.
  const bool plays_steps = !recorded.schedule && recorded.plan.has_steps();
  while (attempts.done < planned && !interrupted()) {
    StoredRun now = run_stored(recorded.plan, options.results, plays_steps ? nullptr : &schedule);
    teller.say(attempt_line(attempts.done + 1, planned, now));
    teller.add(now);
    attempts.see(std::move(now));
  }
  return attempts;
}

// A violation that does not come back in real time proves nothing, so the result is not called
// valid; nor does it say more than was known of the recorded run.
Verdict conclude(const Attempts& attempts, Verdict recorded, ReplayOutput& teller) {
  const std::string of = fmt::format("{} of {}{}", attempts.violated,
                                     counted(static_cast<std::size_t>(attempts.done), "attempt"),
                                     attempts.done < attempts.planned ? " (interrupted)" : "");
  std::string meaning;
  if (recorded != Verdict::invalid) {
    meaning =
        fmt::format("The recorded run is {}; there was a violation in {}", to_string(recorded), of);
  } else {
    meaning = fmt::format("The violation came back in {}{}", of,
                          attempts.violated > 0 ? "" : ": that does not show that the bug is gone");
  }
  const bool known = recorded == Verdict::valid && attempts.done == attempts.planned;
  const Verdict verdict = known ? attempts.verdict : worst(attempts.verdict, Verdict::unknown);
  teller.say("\n" + meaning);
  return teller.conclude(verdict, meaning, static_cast<std::size_t>(attempts.planned));
}

// Returns what the run's checkers say of the history now.
Report report_of(const RecordedRun& recorded, const History& history) {
  Watch watch;
  watch.should_stop = interrupted;
  return require<UsageError>(check_run(recorded.plan, history, &recorded.run, watch)).report;
}

// In real time: the recorded ops and faults against fresh clusters.
Verdict replay_often(const RecordedRun& recorded, const ReplayOptions& options, int attempts,
                     ReplayOutput& teller) {
  const History history = history_of(recorded).ops;
  const Schedule schedule = schedule_to_follow(recorded, history);
  const auto faults = static_cast<std::size_t>(
      std::ranges::count_if(schedule.main.ops, [](const Op& op) { return op.is_nemesis(); }));
  teller.say(fmt::format("{}: {} and {} on {}, up to {}", teller.path_of_recorded(),
                         counted(schedule.main.ops.size() - faults, "op"), counted(faults, "fault"),
                         "fresh clusters", counted(static_cast<std::size_t>(attempts), "attempt")));
  flush_output();
  const Verdict before = report_of(recorded, history).verdict;
  const Attempts made = attempt(recorded, options, schedule, attempts, teller);
  if (made.shown) teller.show(*made.shown);
  return conclude(made, before, teller);
}

// After an upgrade the same seed makes another run. So the recorded ops and faults are done again,
// and the question is whether the violation comes back.
Verdict follow(const RecordedRun& recorded, const ReplayOptions& options,
               const std::string& changed, ReplayOutput& teller) {
  teller.say(
      fmt::format("{}: the seed now gives a different run: {}. The recorded operations and faults "
                  "are repeated instead",
                  teller.path_of_recorded(), changed));
  return replay_often(recorded, options, 1, teller);
}

// Returns nullopt if nothing has changed that explains why `done` differs from its recording. For a
// run that has passed, a changed file is just what the user wants to hear of.
std::optional<Verdict> replay_changed(const RecordedRun& recorded, const ReplayOptions& options,
                                      const History& history, const StoredRun& done,
                                      ReplayOutput& teller) {
  const Report report = report_of(recorded, history);
  const bool has_failed = report.verdict == Verdict::invalid;
  std::string changed = what_changed(recorded.run, done.run);
  if (changed.empty() && has_failed) changed = changed_files(recorded.run, done.run);
  if (changed.empty()) return std::nullopt;
  if (!has_failed || options.from_schedule || options.stop_at ||
      !traits_of(recorded.plan.environment).runs_programs)
    return follow(recorded, options, changed, teller);
  teller.say(fmt::format("{}: the seed now gives a different run: {}", teller.path_of_recorded(),
                         changed));
  return ask_whether_fixed(
      {recorded, history, report, done, options.results, options.job_count(), options.limit()},
      teller);
}

// The replay becomes the latest run, so it gets what is known of the failure.
void pass_on_failure_files(const RunDirectory& from, const RunDirectory& to) {
  store_failure_rate(to, stored_failure_rate(from));
  if (const auto test = stored_short_test(from.path())) store_short_test(to, *test);
}

// In virtual time.
Verdict replay_exactly(const RecordedRun& recorded, const ReplayOptions& options,
                       ReplayOutput& teller) {
  const std::string missing = missing_features(recorded.run);
  if (!missing.empty()) {
    throw UsageError(
        fmt::format("{}: it was recorded on a processor with {}, which this one lacks: the same "
                    "seed gives a different run here",
                    recorded.run.path().string(), missing));
  }
  const History history = history_of(recorded).ops;
  const bool interrupted_then = stop_reason(history) == kInterrupted ||
                                stored_halt(recorded.run).value_or(Halt()).is_interruption;
  Repetition how{recorded.schedule};
  if (interrupted_then) how = Repetition::of_unfinished(recorded, history);
  if (options.from_schedule) how = Repetition::of_history(history);
  TestPlan plan = recorded.plan;
  if (how.follows_history) plan.failed_in.clear();  // A schedule has another rate than its test.
  const StoredRun done = run_stored(plan, options.results, how.given(), how.start);
  const Verdict verdict = done.judgement.report.verdict;
  const Source stored = require<UsageError>(Source::open(recorded.run.file(kHistoryFile)));
  const std::string before = with_supplied_secrets(recorded.run, std::string(stored.text()));
  const Source now = require(Source::open(done.run.file(kHistoryFile)));
  const HistoryComparison texts =
      compare_histories(history, before, now.text(), how.follows_history);
  if (interrupted()) {
    teller.say(teller.path_of_recorded() + ": the replay was interrupted");
    teller.add(done);
    teller.show(done);
    return teller.conclude(worst(Verdict::unknown, verdict), "the replay was interrupted", 1);
  }
  if (const std::optional<HistoryDifference>& difference = texts.difference) {
    if (const auto answer = replay_changed(recorded, options, history, done, teller))
      return *answer;
    throw SystemError(fmt::format(
        "{}:{}: the replay differs: the recording has {}, the replay has {}; the replay is in {}. "
        "{}",
        recorded.run.file(kHistoryFile).string(), difference->line, difference->recorded,
        difference->replayed, done.run.path().string(), why_it_differs(recorded.run, done.run)));
  }
  if (!how.follows_history) pass_on_failure_files(recorded.run, done.run);
  const std::string same = fmt::format(
      "{}, replayed from {}: the same history byte for byte{}", counted(history.size(), "event"),
      how.follows_history ? "its ops and faults"
      : recorded.schedule ? "its schedule"
                          : fmt::format("seed {}", recorded.plan.seed),
      texts.note);
  teller.say(teller.path_of_recorded() + ": " + same);
  teller.add(done);
  teller.show(done);
  if (!interrupted_then) return teller.conclude(verdict, same, 1);
  const std::string all = "Nothing more was recorded: the run was interrupted there";
  teller.say(all);
  return teller.conclude(worst(Verdict::unknown, verdict), all, 1);
}

Verdict replay(const ReplayOptions& options, const ResultFiles& files) {
  constexpr std::uint64_t kMostAttempts = 1000;
  (void)options.limit();
  (void)options.job_count();
  RecordedRun recorded = open_recorded("replay", options.results, options.run);
  restore_secrets(recorded);
  require_target(recorded);
  const bool virtual_time = recorded.plan.is_in_virtual_time();
  if (virtual_time && options.attempts) {
    throw UsageError("--attempts: in virtual time one replay is enough, since it is exact");
  }
  if (options.stop_at) {
    if (!traits_of(recorded.plan.environment).emulates_kernel) {
      throw UsageError("--stop-at: only runs of --env virtual can be stopped");
    }
    stop_virtual_runs_at(parse_seconds("--stop-at", *options.stop_at));
  }
  const auto attempts = parse_whole("--attempts", options.attempts.value_or("5"), 1, kMostAttempts);
  ReplayOutput teller(recorded, options.json, files);
  watch_signals();
  try {
    return virtual_time ? replay_exactly(recorded, options, teller)
                        : replay_often(recorded, options, static_cast<int>(attempts), teller);
  } catch (...) {
    // An edit may keep the program from starting. The next replay must not take that attempt.
    (void)recorded.run.make_latest_of(options.results);
    throw;
  }
}

}  // namespace

void add_replay_command(Command& program) {
  auto options = std::make_shared<ReplayOptions>();
  Command& command = program.add_command(
      "replay", "Repeat a stored run; after a change of the program, say whether its bug is gone");
  command.examples = {{"replay", "repeat the latest run, or check its fix"},
                      {"replay --attempts 20", "20 times, for a run of real processes"}};
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_flag("--from-schedule", options->from_schedule,
                   "repeat the recorded operations and faults, instead of starting from the seed "
                   "(sim, virtual)");
  command.add_value(
      "--attempts", options->attempts, "N",
      "number of attempts, if the run cannot be repeated exactly (local; default: 5)");
  command.add_value(
      "--stop-at", options->stop_at, "SECONDS",
      "pause the run at this time, so that you can inspect nodes with gdb (virtual only)");
  command.add_value("--for", options->time_limit, "TIME",
                    "after a change of the program, stop trying seeds after this time");
  command.add_value("--jobs", options->jobs, "N",
                    "runs at a time when it checks a fix (default: one per core)");
  add_images_option(command);
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print one line of JSON per run, then a summary")
      .group = kOutputOptions;
  add_verbose_option(command);
  options->files.add_to(command);
  command.run = [options] {
    try {
      const ResultFiles files("faultline replay", options->files);
      return faultline::exit_code(files.watch([&] { return replay(*options, files); }));
    } catch (const EnvironmentLost& lost) {
      throw SystemError(lost.what());
    }
  };
}

}  // namespace faultline::cli
