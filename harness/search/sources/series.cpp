#include "harness/search/sources/series.hpp"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/search/engine/search.hpp"

namespace faultline {
namespace {

bool is_better(const Judgement& one, const Judgement& other) {
  const Verdict verdict = one.report.verdict;
  if (verdict != other.report.verdict) return worst(verdict, other.report.verdict) != verdict;
  return one.meets_requirements() && !other.meets_requirements();
}

// Makes the trials of a series, and puts their outcomes together by test.
class TestsInRow final : public RunSource {
 public:
  // `passed` gets each run that is valid and meets its requirements.
  TestsInRow(const SeriesOfTests& series, const std::string& results,
             std::function<void(const RunDirectory&)> passed)
      : series_(series), results_(results), passed_(std::move(passed)) {}

  std::optional<Trial> propose() override {
    if (!test_ || runs_begun_ == test_->runs || is_decided(tests_begun_ - 1)) {
      if (tests_begun_ == series_.count) return std::nullopt;
      test_ = series_.test_at(tests_begun_);
      if (!test_) return std::nullopt;
      ++tests_begun_;
      runs_begun_ = 0;
    }
    Trial trial{.test = *test_,
                .id = next_id_++,
                .keep = Trial::Keep::all,
                .results = results_,
                .is_confirmed = true};
    trial.test.plan.seed += static_cast<std::uint64_t>(runs_begun_++);
    positions_[trial.id] = tests_begun_ - 1;
    return trial;
  }

  bool see(FinishedTrial finished) override {
    const bool was_cut_short = finished.outcome.was_cut_short;
    const bool passes = finished.outcome.passes();
    const std::string before = std::exchange(latest_, finished.outcome.directory);
    std::optional<StoredRun> run = take(finished);
    if (!run) latest_ = before;
    if (run && passes) passed_(run->run);
    return !run || add(finished.trial.test, std::move(*run), was_cut_short);
  }

  const std::string& latest() const { return latest_; }  // the directory of the run seen last

  // Hands over the test whose runs were added last, if that has not been done.
  bool read() {
    if (!runs_) return true;
    ++tests_read_;
    return series_.read(*std::exchange(runs_, std::nullopt));
  }

 private:
  // Returns the run, or nullopt if it is not wanted. An interruption cuts several runs short. The
  // series reports only the first of them, and any that has found a violation.
  std::optional<StoredRun> take(FinishedTrial& finished) {
    TrialOutcome& outcome = finished.outcome;
    position_ = positions_.extract(finished.trial.id).mapped();
    const bool is_spare = outcome.was_cut_short && outcome.verdict() != Verdict::invalid &&
                          (outcome.trouble == TrialOutcome::Trouble::dead_worker ||
                           std::exchange(has_cut_run_, true));
    if (is_decided(position_) || is_spare) {
      outcome.discard();
      return std::nullopt;
    }
    if (series_.see) series_.see(position_, finished);
    if (outcome.trouble == TrialOutcome::Trouble::dead_worker) {
      throw SystemError(fmt::format("the process that ran seed {}: {}",
                                    finished.trial.test.plan.seed, outcome.report().reason));
    }
    return std::move(outcome).stored();
  }

  // Adds the run that take() has returned. Returns whether the series goes on.
  bool add(const ScheduledTest& test, StoredRun run, bool was_cut_short) {
    if (runs_ && position_ != tests_read_ && !read()) return false;
    tests_read_ = position_;
    const Verdict verdict = run.judgement.report.verdict;
    const bool is_last = verdict == Verdict::invalid || !run.judgement.unsaved.empty();
    const int done = runs_ ? runs_->done + 1 : 1;
    const double seconds = run.wall_seconds + (runs_ ? runs_->wall_seconds : 0);
    if (!runs_ || is_last || !is_better(run.judgement, runs_->decisive.judgement)) {
      runs_ = ScheduleRuns{test.plan, std::move(run), 0, test.runs};
    }
    runs_->done = done;
    runs_->was_cut_short = was_cut_short;
    runs_->wall_seconds = seconds;
    return (!is_last && done < test.runs) || read();
  }

  bool is_decided(std::size_t position) const { return position < tests_read_; }

  const SeriesOfTests& series_;
  const std::string& results_;
  const std::function<void(const RunDirectory&)> passed_;
  std::string latest_;
  std::optional<ScheduledTest> test_;  // This one began last.
  std::size_t tests_begun_ = 0;
  int runs_begun_ = 0;
  std::size_t next_id_ = 0;
  std::map<std::size_t, std::size_t> positions_;  // of the tests, by the ids of their trials
  std::size_t position_ = 0;                      // of the run that was taken last
  std::size_t tests_read_ = 0;
  std::optional<ScheduleRuns> runs_;  // of the next test to be read
  bool has_cut_run_ = false;
};

}  // namespace

void SeriesRunner::run(const SeriesOfTests& series) {
  TestsInRow tests(series, results_, [this](const RunDirectory& valid) {
    if (!keeps_all_) keep_only(valid);
  });
  // Runs that began later may have been discarded.
  const auto point_at_latest = [&] {
    const auto run = RunDirectory::open("", tests.latest());
    if (runner_.jobs() > 0 && !tests.latest().empty() && run) (void)run->make_latest();
  };
  try {
    search(runner_, tests, Outcomes::in_order);
  } catch (...) {
    point_at_latest();
    throw;
  }
  point_at_latest();
  tests.read();
}

// Removes the valid run before this one, so that there always is one.
void SeriesRunner::keep_only(const RunDirectory& valid) {
  const std::filesystem::path& path = valid.path();
  const std::filesystem::path before = std::exchange(newest_valid_[path.parent_path()], path);
  std::error_code error;
  if (!before.empty()) std::filesystem::remove_all(before, error);
  if (error)
    throw SystemError(fmt::format("{}: cannot remove it: {}", before.string(), error.message()));
}

std::string runs_text(const ScheduleRuns& runs) {
  if (runs.planned == 1) return {};
  if (runs.done == runs.planned) return fmt::format("all {} runs", runs.planned);
  return fmt::format("{} of {} runs", runs.done, runs.planned);
}

std::string last_of_runs(const ScheduleRuns& runs) {
  return runs.planned == 1 ? "" : fmt::format("run {} of {}: ", runs.done, runs.planned);
}

}  // namespace faultline
