#include "harness/search/engine/trial_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/system/system_error.hpp>
#include <new>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/core/client.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/failures/failure_signs.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/report/content/run_points.hpp"
#include "harness/search/engine/ingredients.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/cpu_time.hpp"
#include "harness/session/judge.hpp"
#include "harness/store/source.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/run_verdict.hpp"

namespace faultline {
namespace {

// Some programs say only a number, and others say their name, too.
std::string system_of_run(const TestPlan& plan, const RunDirectory& run) {
  if (!traits_of(plan.environment).runs_programs) return "";
  const std::string name = std::filesystem::path(plan.target).filename();
  const std::string version = target_version(run);
  return version.empty() ? name : version.starts_with(name) ? version : name + " " + version;
}

class TrialRun {
 public:
  TrialRun(const Trial& trial, const TrialSetting& setting)
      : trial_(trial), plan_(trial.test.plan), setting_(setting), begun_(setting.begun) {}

  TrialOutcome carry_out() {
    const std::uint64_t restores = Checkpoints::Use::restores();
    TrialOutcome first = attempt();
    if (!trial_.is_confirmed || interrupted()) return with_costs(std::move(first));
    if (first.verdict() == Verdict::invalid && Checkpoints::Use::restores() > restores &&
        !is_like_confirmed(first)) {
      return with_costs(confirm(std::move(first)));
    }
    if (!was_too_busy(first.report())) return with_costs(std::move(first));
    fmt::print(stderr, "faultline: warning: {}: {}: trying once more\n", first.directory,
               first.report().reason);
    return with_costs(attempt());
  }

 private:
  using SteadyClock = std::chrono::steady_clock;

  TrialOutcome with_costs(TrialOutcome outcome) const {
    outcome.wall_seconds = std::chrono::duration<double>(SteadyClock::now() - begin_).count();
    outcome.cpu_seconds = to_seconds(cpu_time() - cpu_before_);
    return outcome;
  }

  bool is_like_confirmed(const TrialOutcome& outcome) const {
    const std::vector<FailureSign> signs = signs_of(failures_of(plan_, outcome.report()));
    return !signs.empty() && std::ranges::all_of(signs, [this](const FailureSign& sign) {
      return trial_.confirmed_signs.contains(sign.key);
    });
  }

  // The first run stays the evidence until the second one is stored whole.
  TrialOutcome confirm(TrialOutcome first) {
    Checkpoints none(0, 1);
    const Checkpoints::Use without(none);
    unconfirmed_ = &first;
    TrialOutcome again = attempt();
    unconfirmed_ = nullptr;
    if (replaces_unconfirmed(again)) {
      if (again.verdict() == Verdict::invalid) first.discard();
      return again;
    }
    first.unfinished = again.directory;
    return first;
  }

  static bool replaces_unconfirmed(const TrialOutcome& again) {
    const bool is_whole =
        again.trouble == TrialOutcome::Trouble::none && again.judgement.unsaved.empty();
    return is_whole && !interrupted();
  }

  TrialOutcome attempt() {
    using enum TrialOutcome::Trouble;
    TrialOutcome outcome;
    try {
      const bool is_simulated = !traits_of(plan_.environment).runs_programs && !plan_.trace;
      if (is_simulated && trial_.keep != Trial::Keep::all) {
        simulate(outcome);
      } else if (trial_.keep == Trial::Keep::nothing) {
        const ScratchFolder folder("run");
        record(folder.path(), outcome);
      } else {
        record(trial_.results, outcome);
      }
    } catch (const UsageError& e) {
      outcome.set_trouble(usage, e.what());
    } catch (const SystemError& e) {
      outcome.set_trouble(system, e.what());
    } catch (const EnvironmentLost& e) {
      outcome.set_trouble(system, e.what());
    } catch (const boost::system::system_error& e) {
      outcome.set_trouble(system, e.what());
    } catch (const UntrustedClient& e) {
      outcome.set_trouble(untrusted_client, e.what());
    } catch (const std::bad_alloc&) {
      outcome.set_trouble(out_of_memory, "out of memory");
    }
    if (trial_.keep == Trial::Keep::nothing) outcome.directory.clear();
    begun_ = std::chrono::system_clock::now();
    return outcome;
  }

  bool is_kept(const TrialOutcome& outcome) const {
    return trial_.keep == Trial::Keep::all ||
           (trial_.keep == Trial::Keep::failures && !outcome.passes());
  }

  RunDirectory begin(const std::string& results, TrialOutcome& outcome) const {
    const auto created = [&](const RunDirectory& run) {
      outcome.directory = run.path().string();
      if (trial_.keep == Trial::Keep::nothing) return;
      TrialOutcome so_far = unconfirmed_ != nullptr ? *unconfirmed_ : TrialOutcome();
      (unconfirmed_ != nullptr ? so_far.unfinished : so_far.directory) = outcome.directory;
      setting_.so_far(with_costs(std::move(so_far)));
    };
    return begin_run(plan_, results, trial_.test.given(), {begun_, created});
  }

  // Asks for time to store a violation, and adds what a search needs to know of the history.
  void take_judged(const History& history, TrialOutcome& outcome) const {
    setting_.set_storing(outcome.verdict() == Verdict::invalid && is_kept(outcome));
    outcome.reached = asserted_in(history);
    outcome.ingredients = ingredients_of(plan_, history, outcome.report());
    if (trial_.wants_history) outcome.history = history;
  }

  static void count_steps(std::string_view lines, TrialOutcome& outcome) {
    outcome.played_steps = static_cast<std::size_t>(std::ranges::count(lines, '\n'));
  }

  void record(const std::string& results, TrialOutcome& outcome) const {
    const RunDirectory run = begin(results, outcome);
    outcome.tally = record_into(run, plan_, trial_.test.given());
    outcome.points = stored_points(run);
    outcome.system = system_of_run(plan_, run);
    if (const auto survey = Source::open(run.file(kSurveyFile))) outcome.survey = survey->text();
    if (const auto steps = Source::open(run.file(kStepsFile))) count_steps(steps->text(), outcome);
    if (const auto used = Source::open(run.file(kMachineFiles)))
      outcome.machine_files = used->text();
    const RecordedHistory history = read_history(run);
    CheckProgress progress;
    outcome.judgement = require(judge_unsaved(plan_, run, history, progress.watch()));
    progress.clear();
    if (unconfirmed_ != nullptr && outcome.verdict() != Verdict::invalid) {
      cast_doubt({DoubtKind::undecided,
                  fmt::format("it was invalid from a checkpoint ({}), but {} from the start",
                              unconfirmed_->report().reason, to_string(outcome.verdict()))},
                 outcome.judgement.report);
    }
    take_judged(history.ops, outcome);
    is_kept(outcome) ? save(run, history.ops, outcome) : outcome.discard();
  }

  // Most simulated runs pass and are not kept, so nothing is written before the verdict is known.
  void simulate(TrialOutcome& outcome) const {
    RunInMemory done = run_in_memory(plan_, trial_.test.given());
    outcome.judgement.report = std::move(done.report);
    outcome.tally = done.tally;
    outcome.points = done.points;
    outcome.survey = done.survey;
    count_steps(done.steps, outcome);
    if (!plan_.requirements.empty()) {
      outcome.judgement.requirements = check_requirements(plan_, performance_of(done.history));
    }
    take_judged(done.history, outcome);
    if (!is_kept(outcome)) return;
    for (int tries = 0; tries < 2 && outcome.directory.empty(); ++tries) {
      try {
        store(done, outcome);
      } catch (const std::exception& e) {  // What was seen is not to be lost.
        outcome.discard();
        outcome.judgement.unsaved = e.what();
        setting_.reserve.release_if_needed();
      }
    }
  }

  // The history is judged again, now with the notes and labels that its report needs. After an
  // interruption this check may still take a second longer than the trial has taken so far.
  void store(const RunInMemory& done, TrialOutcome& outcome) const {
    const RunDirectory run = begin(trial_.results, outcome);
    write_recording(done, run);
    const auto end = SteadyClock::now() + (SteadyClock::now() - begin_) + std::chrono::seconds(1);
    const Watch watch{.should_stop = [end] { return interrupted() && SteadyClock::now() > end; }};
    RecordedHistory history;
    history.ops = done.history;
    Judgement judgement = require(judge_unsaved(plan_, run, history, watch));
    if (outcome.verdict() > judgement.report.verdict) judgement.report = outcome.report();
    outcome.judgement = std::move(judgement);
    save(run, done.history, outcome);
  }

  void save(const RunDirectory& run, const History& history, TrialOutcome& outcome) const {
    Judgement& judgement = outcome.judgement;
    save_judgement(judgement, plan_, run);
    if (!judgement.unsaved.empty()) {
      setting_.reserve.release_if_needed();
      save_judgement(judgement, plan_, run);
    }
    if (unconfirmed_ == nullptr || replaces_unconfirmed(outcome))
      setting_.so_far(with_costs(outcome));
    setting_.set_storing(false);
    if (judgement.unsaved.empty()) save_report(judgement, plan_, run, history);
  }

  const Trial& trial_;
  const TestPlan& plan_;
  const TrialSetting& setting_;
  const SteadyClock::time_point begin_ = SteadyClock::now();
  const Duration cpu_before_ = cpu_time();
  std::chrono::system_clock::time_point begun_;  // of the next attempt
  const TrialOutcome* unconfirmed_ = nullptr;    // This one is being repeated from the start.
};

}  // namespace

TrialOutcome run_trial(const Trial& trial, const TrialSetting& setting) {
  return TrialRun(trial, setting).carry_out();
}

}  // namespace faultline
