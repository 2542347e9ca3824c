#include "harness/search/engine/runner.hpp"

#include <fmt/format.h>
#include <sched.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/coverage/shared_probes.hpp"
#include "harness/session/cpu_time.hpp"
#include "harness/session/installed_before.hpp"

namespace faultline {
namespace {

std::optional<WorkerPool::Clock::duration> limit_of(const RunnerOptions& options) {
  if (!options.run_limit) return std::nullopt;
  return std::chrono::nanoseconds(*options.run_limit);
}

// A worker that has died may have reported a verdict, or at least where its run is.
TrialOutcome outcome_of(const WorkerEnd& end) {
  const std::string& bytes = end.failure.empty() ? end.result : end.so_far;
  TrialOutcome outcome = bytes.empty() ? TrialOutcome() : outcome_from_bytes(bytes);
  if (!end.failure.empty() && outcome.verdict() != Verdict::invalid) {
    outcome.set_trouble(TrialOutcome::Trouble::dead_worker, end.failure);
  }
  outcome.output = end.output;
  outcome.wall_seconds = end.seconds;
  outcome.is_overdue = end.overdue;
  return outcome;
}

}  // namespace

std::size_t usable_cores() {
  cpu_set_t cores;
  if (::sched_getaffinity(0, sizeof cores, &cores) != 0) return 1;
  return static_cast<std::size_t>(std::max(CPU_COUNT(&cores), 1));
}

std::string SearchCost::text() const {
  const double a_minute = 60 * static_cast<double>(faults) / std::max(cpu_seconds, 1e-3);
  return fmt::format("{} begun, {}, {:.1f} s of CPU; {:.0f} faults in a minute of CPU",
                     counted(runs, "run"), counted(static_cast<std::size_t>(faults), "fault"),
                     cpu_seconds, a_minute);
}

Runner::Runner(RunnerOptions options)
    : options_(std::move(options)),
      cpu_before_(cpu_time()),
      reserve_(options_.results.empty() ? DiskReserve() : DiskReserve(options_.results)),
      checkpoints_(options_.checkpoint_bytes, options_.jobs),
      pool_(options_.jobs, limit_of(options_)) {
  if (options_.end) deadline_.emplace(*options_.end);
}

void Runner::run(const Propose& propose, const std::function<void(FinishedTrial)>& read) {
  for (;;) {
    while (has_room() && !is_stopped()) {
      std::optional<Trial> trial = propose();
      if (!trial) break;
      start(std::move(*trial));
    }
    if (begun_.empty()) return;
    if (std::optional<FinishedTrial> finished = wait()) read(std::move(*finished));
  }
}

void Runner::run_in_order(const Propose& propose, const std::function<bool(FinishedTrial)>& read) {
  std::deque<std::size_t> unread;
  std::map<std::size_t, FinishedTrial> ended;
  bool goes_on = true;
  const auto next = [&]() -> std::optional<Trial> {
    // Stored runs must not pile up behind one that is slow.
    if (!goes_on || unread.size() > 4 * options_.jobs) return std::nullopt;
    std::optional<Trial> trial = propose();
    if (trial) unread.push_back(trial->id);
    return trial;
  };
  const auto take = [&](FinishedTrial finished) {
    const std::size_t id = finished.trial.id;
    ended.emplace(id, std::move(finished));
    for (; goes_on && !unread.empty() && ended.contains(unread.front()); unread.pop_front()) {
      goes_on = false;  // It stays false if `read` throws.
      goes_on = read(std::move(ended.extract(unread.front()).mapped()));
    }
    if (!goes_on) cancel_all();
  };
  try {
    run(next, take);
  } catch (...) {
    goes_on = false;
    cancel_all();
    run(next, take);
    for (auto& [id, finished] : ended) {
      TrialOutcome& later = finished.outcome;
      if (later.verdict() != Verdict::invalid) later.discard();
      if (!later.directory.empty())
        fmt::print(stderr, "note: a later run is invalid: {}\n", later.directory);
    }
    throw;
  }
  for (auto& [id, finished] : ended) finished.outcome.discard();
}

TrialOutcome Runner::run_one(Trial trial) {
  start(std::move(trial));
  for (;;) {
    if (std::optional<FinishedTrial> finished = wait()) return std::move(finished->outcome);
  }
}

// Commands that write to the same real files could make each other fail.
bool Runner::has_room() const {
  if (begun_.empty()) return true;
  const TestPlan& plan = begun_.begin()->second.trial.test.plan;
  const auto command = plan.target == kCommandTarget ? TestedCommand::of(plan.settings) : Error{};
  return options_.jobs > 0 && !pool_.full() && (!command || command->shared.empty());
}

// If seeds draw their own clusters, few of them share a start. Saving one is then wasted, and an
// invalid run would have to be confirmed without it.
bool Runner::may_share_start(const TestPlan& plan) {
  constexpr std::size_t kMaxRemembered = 1000;
  const bool was_shared = std::exchange(
      shares_starts_, !starts_.insert(key_of_past(plan, nullptr, Checkpoints::kStart)).second);
  if (starts_.size() > kMaxRemembered) starts_.clear();
  return was_shared || shares_starts_;
}

void Runner::start(Trial trial) {
  if (trial.uses_checkpoints && trial.is_confirmed && may_have_checkpoints(trial.test.plan))
    trial.uses_checkpoints = may_share_start(trial.test.plan) || !trial.saves.empty();
  // Stored runs are named by this time, so their names are in the order of their trials.
  const auto now = std::chrono::system_clock::now();
  const auto time = trial.keep == Trial::Keep::all
                        ? std::max(now, last_begun_ + std::chrono::milliseconds(1))
                        : now;
  last_begun_ = time;
  const std::size_t id = trial.id;
  if (options_.jobs == 0) {
    TrialOutcome outcome = carry_out(trial, time);
    cost_.cpu_seconds -= outcome.install_cpu_seconds;
    begun_.emplace(id, Begun{std::move(trial), false, std::move(outcome)});
    return;
  }
  pool_.start(id, [&] {
    hide_progress();
    // Another worker's installation may postpone the end, and wait() says when it has come.
    if (options_.installs_apart && has_installation(trial.test.plan)) deadline_.reset();
    return to_bytes(carry_out(trial, time));
  });
  begun_.emplace(id, Begun{std::move(trial)});
}

// Returns the CPU time that it took.
Duration Runner::install(const TestPlan& plan) {
  if (!options_.installs_apart || !has_installation(plan)) return 0;
  const Duration cpu = cpu_time();
  const auto begin = std::chrono::steady_clock::now();
  WorkerPool::set_installing(true);
  installed_before(plan);
  WorkerPool::set_installing(false);
  installed_here_ += std::chrono::steady_clock::now() - begin;
  postpone_end();
  return cpu_time() - cpu;
}

std::chrono::nanoseconds Runner::time_of_installing() const {
  return installed_here_ + pool_.time_of_installing();
}

void Runner::postpone_end() {
  if (deadline_) deadline_.emplace(*options_.end + time_of_installing());
}

TrialOutcome Runner::carry_out(const Trial& trial, std::chrono::system_clock::time_point begun) {
  const double install_cpu_seconds = to_seconds(install(trial.test.plan));
  if (auto* const probes = coverage::SharedProbes::current()) probes->trial = trial.id;
  std::optional<Checkpoints::Use> use;
  if (trial.uses_checkpoints) use.emplace(checkpoints_, trial.saves, trial.past);
  const auto so_far = [this](const TrialOutcome& outcome) {
    if (options_.jobs > 0) WorkerPool::report(to_bytes(outcome));
  };
  TrialOutcome outcome = options_.run(trial, {begun, reserve_, so_far, WorkerPool::set_storing});
  outcome.was_cut_short = interrupted();
  outcome.install_cpu_seconds = install_cpu_seconds;
  return outcome;
}

std::optional<FinishedTrial> Runner::wait() {
  constexpr std::chrono::milliseconds kMoment(100);
  constexpr std::chrono::milliseconds kPatienceAtEnd(10'000);
  if (begun_.empty()) return std::nullopt;
  if (options_.jobs == 0) {
    auto& [id, begun] = *begun_.begin();
    return finish(id, std::move(*begun.outcome));
  }
  is_disk_full_ = reserve_.is_used_up();
  if (is_stopped()) {
    pool_.tell_to_end(has_seen_signal() ? options_.patience_after_signal : kPatienceAtEnd);
  }
  options_.tick();
  const Duration counted = cpu_time_of_children();
  const std::optional<WorkerEnd> end = pool_.wait(kMoment);
  postpone_end();
  if (!end) return std::nullopt;
  TrialOutcome outcome = outcome_of(*end);
  const double by_kernel = to_seconds(cpu_time_of_children() - counted);
  outcome.cpu_seconds = std::max(outcome.cpu_seconds, by_kernel - outcome.install_cpu_seconds);
  cost_.cpu_seconds += outcome.cpu_seconds - by_kernel;
  const bool was_told = is_stopped() || begun_.at(end->job).is_cancelled;
  outcome.was_cut_short = was_told && (outcome.was_cut_short || !end->failure.empty());
  return finish(end->job, std::move(outcome));
}

FinishedTrial Runner::finish(std::size_t id, TrialOutcome outcome) {
  is_disk_full_ = reserve_.is_used_up();
  if (!outcome.unfinished.empty()) {
    std::error_code ignored;
    std::filesystem::remove_all(std::exchange(outcome.unfinished, {}), ignored);
    if (const auto run = RunDirectory::open("", outcome.directory)) (void)run->make_latest();
  }
  ++cost_.runs;
  // A run has hundreds of holds, which would hide what the other faults cost.
  for (const auto& [kind, count] : outcome.tally.injected)
    cost_.faults += kind == kHoldNemesis ? 0 : count;
  return {std::move(begun_.extract(id).mapped().trial), std::move(outcome)};
}

// A worker that is killed takes its saved worlds with it, so this one has a long time to end.
void Runner::cancel(std::size_t id) {
  begun_.at(id).is_cancelled = true;
  pool_.tell_to_end(id, std::chrono::minutes(1));
}

void Runner::cancel_all() {
  for (auto& [id, begun] : begun_) begun.is_cancelled = true;
  pool_.tell_to_end(std::chrono::seconds(2));
}

void Runner::require_space(Verdict found) const {
  if (!is_disk_full_) return;
  const std::string why = fmt::format("{}: the disk is full, so the search has ended early",
                                      printable(options_.results));
  if (found != Verdict::invalid) throw SystemError(why);
  fmt::print(stderr, "faultline: warning: {}\n", why);
}

Result<void> Runner::with_reserve(const std::function<Result<void>()>& write) const {
  if (write()) return {};
  reserve_.release_if_needed();
  return write();
}

SearchCost Runner::cost() const {
  SearchCost cost = cost_;
  cost.cpu_seconds += to_seconds(cpu_time() - cpu_before_);
  return cost;
}

}  // namespace faultline
