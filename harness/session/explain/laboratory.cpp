#include "harness/session/explain/laboratory.hpp"

#include <set>
#include <utility>

#include "harness/session/explain/original.hpp"
#include "harness/session/interruption.hpp"
#include "harness/session/single_run.hpp"
#include "harness/session/worker_pool.hpp"

namespace faultline::explain {
namespace {

// Experiments share a checkpoint only if they choose the same moment, so moments are round.
std::vector<Time> saves_before(Time fork) {
  constexpr int kMaxParts = 16;
  constexpr Duration kFinest = 250 * kMillisecond;
  const Time last = just_before(just_before(fork));
  Duration part = 4 * kSecond;
  while (last / part > kMaxParts) part *= 2;
  std::set<Time> moments{last / kSecond * kSecond, last / kFinest * kFinest};
  for (Time time = part; time < last; time += part) moments.insert(time);
  moments.erase(Checkpoints::kStart);
  return {moments.begin(), moments.end()};
}

}  // namespace

Laboratory::Laboratory(SameFailure failure, std::size_t jobs, Checkpoints& checkpoints,
                       Watcher watcher)
    : failure_(std::move(failure)),
      jobs_(jobs),
      checkpoints_(checkpoints),
      watcher_(std::move(watcher)) {}

// Returns the letter of the outcome, and the fingerprint.
std::string Laboratory::carry_out(const Experiment& experiment) const {
  using enum Outcome::Kind;
  const Checkpoints::Use use(checkpoints_, saves_before(experiment.fork));
  const RunInMemory run =
      run_in_memory(experiment.test.plan, &experiment.test.schedule, scratch_.path());
  Outcome::Kind kind = run.report.verdict == Verdict::invalid ? known_failure : no_failure;
  if (!failure_.others_in(run.report).empty()) kind = new_failure;
  if (failure_.is_in(run.report)) kind = same_failure;
  if (interrupted()) kind = none;
  return static_cast<char>(kind) + fingerprint_of(run.history);
}

std::vector<Outcome> Laboratory::run(const std::vector<Experiment>& experiments) {
  std::vector<Outcome> outcomes(experiments.size());
  WorkerPool pool(jobs_);
  std::size_t next = 0;
  bool is_ending = false;
  while (!pool.idle() || (next < experiments.size() && !interrupted())) {
    for (; next < experiments.size() && !pool.full() && !interrupted(); ++next) {
      pool.start(next, [&] { return carry_out(experiments[next]); });
    }
    if (interrupted() && !std::exchange(is_ending, true)) pool.tell_to_end(std::chrono::seconds(5));
    watcher_(what_, runs_);
    const auto end = pool.wait(std::chrono::milliseconds(100));
    if (!end) continue;
    ++runs_;
    if (!end->result.empty()) {
      outcomes[end->job] = {static_cast<Outcome::Kind>(end->result[0]), end->result.substr(1)};
    } else if (!interrupted()) {
      trouble_ = end->failure;
    }
  }
  return outcomes;
}

Futures Laboratory::try_futures(const ScheduledTest& test, Time fork, int first, int count,
                                Counting counting) {
  std::vector<Experiment> experiments;
  for (int i = first; i < first + count; ++i)
    experiments.push_back({future_of(test, fork, i), fork});
  Futures futures;
  for (const Outcome& outcome : run(experiments)) {
    if (outcome.kind != Outcome::Kind::none) ++futures.tried;
    const bool counts_as_new =
        outcome.kind == Outcome::Kind::new_failure && counting == Counting::same_or_new_failure;
    if (outcome.kind == Outcome::Kind::same_failure || counts_as_new) ++futures.failed;
  }
  return futures;
}

void Laboratory::begin(std::string what, Clock::time_point end) {
  what_ = std::move(what);
  end_ = end;
}

bool Laboratory::is_time_up() {
  const bool is_up = interrupted() || Clock::now() >= end_;
  was_cut_short_ = was_cut_short_ || is_up;
  return is_up;
}

}  // namespace faultline::explain
