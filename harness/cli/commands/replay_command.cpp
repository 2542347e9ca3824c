// faultline replay: does a stored run again. In virtual time that gives the same history byte for
// byte; in real time the same ops meet the same faults, and may meet the same bug.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/restored_run.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/recordings/virtual_end.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/report_json.hpp"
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
  std::string results = kResultsRoot;
  bool json = false;
  ResultFileOptions files;
};

// Tells what comes of a replay: as text or as JSON, at the end also to the files.
class Teller {
 public:
  Teller(const RecordedRun& recorded, const ReplayOptions& options, const ResultFiles& files)
      : recorded_(recorded), json_(options.json), files_(files) {}

  // In text alone.
  void say(const std::string& line) const {
    if (!json_) fmt::print("{}\n", line);
  }
  void show(const StoredRun& done) const {
    if (!json_) print_judgement(done.judgement, recorded_.plan, done.run);
  }
  // A run that was done.
  void add(const StoredRun& done) {
    const TestPlan& plan = recorded_.plan;
    runs_.push_back(result_of(done.judgement, plan, done.run, done.wall_seconds));
    if (json_) fmt::print("{}\n", dump_line(results_json(done.judgement, plan, done.run)));
    flush_output();
  }
  // Prints in a sentence what the verdict means for the recorded run, and returns it.
  Verdict conclude(Verdict verdict, const std::string& meaning, std::size_t planned) {
    const auto violated = std::ranges::count(runs_, Verdict::invalid, &RunResult::verdict);
    if (json_) {
      const Json summary{{"verdict", to_string(verdict)},  {"reason", meaning},
                         {"recorded", path_of_recorded()}, {"attempts", planned},
                         {"done", runs_.size()},           {"violated", violated}};
      fmt::print("{}\n", dump_line({{"summary", summary}}));
    }
    if (files_.wanted()) files_.write({"", verdict, meaning, std::move(runs_)});
    if (!json_) files_.print_places();
    return verdict;
  }
  std::string path_of_recorded() const { return recorded_.run.path().string(); }

 private:
  const RecordedRun& recorded_;
  const bool json_;
  const ResultFiles& files_;
  std::vector<RunResult> runs_;
};

// Where two histories part, as a person looks for it; nothing: they do not.
struct Difference {
  std::size_t line = 0;
  std::string recorded;
  std::string replayed;
};

// A run of an earlier version has no call stack in the value of a strike.
bool lacks_only_stack(std::string_view recorded, std::string_view replayed) {
  constexpr std::size_t kPartsWithStack = 7;
  Json op = Json::parse(replayed, nullptr, false);
  if (!op.is_array() || op.size() != 6 || op[3] != kStrike.name() || !op[5].is_array() ||
      op[5].size() != kPartsWithStack)
    return false;
  op[5].erase(kPartsWithStack - 1);
  return op == Json::parse(recorded, nullptr, false);
}

std::optional<Difference> compare(std::string_view recorded, std::string_view replayed) {
  if (recorded == replayed) return std::nullopt;
  Lines before(recorded);
  Lines now(replayed);
  bool has_new_stacks = false;
  for (std::size_t number = 1;; ++number) {
    Line a;
    Line b;
    const bool more_before = before.next(a);
    const bool more_now = now.next(b);
    if (!more_before && !more_now) {
      return has_new_stacks ? std::nullopt
                            : std::optional(Difference{number, "no line feed", "no line feed"});
    }
    if (more_before && more_now && a.text == b.text && a.terminated == b.terminated) continue;
    if (more_before && more_now && lacks_only_stack(a.text, b.text)) {
      has_new_stacks = true;
      continue;
    }
    return Difference{number, more_before ? excerpt(a.text) : "nothing",
                      more_now ? excerpt(b.text) : "nothing"};
  }
}

// The part of two histories that must be the same. A run that was killed recorded only a part of
// its history. One that was interrupted says so at its end, and no schedule can repeat that.
struct Comparable {
  std::string_view recorded;
  std::string_view replayed;
  std::string note;
};

std::string_view without_last_line(std::string_view text) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  return text.substr(0, text.rfind('\n') + 1);
}

Comparable comparable(const History& history, std::string_view recorded,
                      std::string_view replayed) {
  if (!is_whole(history)) {
    const std::size_t whole_lines = recorded.rfind('\n') + 1;
    return {recorded.substr(0, whole_lines), replayed.substr(0, whole_lines),
            ", as far as it was recorded"};
  }
  if (stop_reason(history) == kInterrupted && recorded != replayed) {
    // The replay goes on to wait for its nodes before it writes the two events of `finished`.
    const std::string_view run = without_last_line(without_last_line(recorded));
    return {run, replayed.substr(0, run.size()), ", except that it was not interrupted"};
  }
  return {recorded, replayed, ""};
}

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
                 const Schedule& schedule, int planned, Teller& teller) {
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
Verdict conclude(const Attempts& attempts, Verdict recorded, Teller& teller) {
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

// Returns the verdict that the run's checkers give on the history now.
Verdict verdict_of(const RecordedRun& recorded, const History& history) {
  Watch watch;
  watch.should_stop = interrupted;
  return require<UsageError>(check_run(recorded.plan, history, &recorded.run, watch))
      .report.verdict;
}

// In real time: the recorded ops and faults against fresh clusters.
Verdict replay_often(const RecordedRun& recorded, const ReplayOptions& options, int attempts,
                     Teller& teller) {
  const History history = history_of(recorded).ops;
  Schedule schedule = recorded.schedule ? *recorded.schedule : schedule_of(history, Aims::as_hit);
  if (!recorded.schedule) schedule.last.reset();  // how long recovery takes now is not known
  const auto faults = static_cast<std::size_t>(
      std::ranges::count_if(schedule.main.ops, [](const Op& op) { return op.is_nemesis(); }));
  teller.say(fmt::format("{}: {} and {} on {}, up to {}", teller.path_of_recorded(),
                         counted(schedule.main.ops.size() - faults, "op"), counted(faults, "fault"),
                         "fresh clusters", counted(static_cast<std::size_t>(attempts), "attempt")));
  flush_output();
  const Verdict before = verdict_of(recorded, history);
  const Attempts made = attempt(recorded, options, schedule, attempts, teller);
  if (made.shown) teller.show(*made.shown);
  return conclude(made, before, teller);
}

// After an upgrade the same seed makes another run. So the recorded ops and faults are done again,
// and the question is whether the violation comes back.
Verdict follow(const RecordedRun& recorded, const ReplayOptions& options,
               const std::string& changed, Teller& teller) {
  teller.say(
      fmt::format("{}: the seed now gives a different run: {}. The recorded operations and faults "
                  "are repeated instead",
                  teller.path_of_recorded(), changed));
  return replay_often(recorded, options, 1, teller);
}

// In virtual time.
Verdict replay_exactly(const RecordedRun& recorded, const ReplayOptions& options, Teller& teller) {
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
  const StoredRun done = run_stored(recorded.plan, options.results, how.given(), how.start);
  const Verdict verdict = done.judgement.report.verdict;
  const Source stored = require<UsageError>(Source::open(recorded.run.file(kHistoryFile)));
  const std::string before = with_supplied_secrets(recorded.run, std::string(stored.text()));
  const Source now = require(Source::open(done.run.file(kHistoryFile)));
  const Comparable texts = comparable(history, before, now.text());
  if (interrupted()) {
    teller.say(teller.path_of_recorded() + ": the replay was interrupted");
    teller.add(done);
    teller.show(done);
    return teller.conclude(worst(Verdict::unknown, verdict), "the replay was interrupted", 1);
  }
  if (const auto difference = compare(texts.recorded, texts.replayed)) {
    const std::string changed = what_changed(recorded.run, done.run);
    if (!changed.empty()) return follow(recorded, options, changed, teller);
    throw SystemError(fmt::format(
        "{}:{}: the replay differs: the recording has {}, the replay has {}; the replay is in {}. "
        "{}",
        recorded.run.file(kHistoryFile).string(), difference->line, difference->recorded,
        difference->replayed, done.run.path().string(), why_it_differs(recorded.run, done.run)));
  }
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
  Teller teller(recorded, options, files);
  watch_signals();
  return virtual_time ? replay_exactly(recorded, options, teller)
                      : replay_often(recorded, options, static_cast<int>(attempts), teller);
}

}  // namespace

void add_replay_command(Command& program) {
  auto options = std::make_shared<ReplayOptions>();
  Command& command =
      program.add_command("replay", "Repeat a stored run, with the same operations and faults");
  command.examples = {{"replay", "repeat the latest run"},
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
  add_images_option(command);
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print one line of JSON per run, then a summary")
      .group = kOutputOptions;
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
