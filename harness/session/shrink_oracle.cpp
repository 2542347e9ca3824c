#include "harness/session/shrink_oracle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <chrono>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/scratch_folder.hpp"
#include "harness/session/single_run.hpp"
#include "harness/session/worker_pool.hpp"

namespace faultline {
namespace {

// Tells tests apart, also by plan and seed.
std::size_t key_of(const ScheduledTest& test) {
  std::size_t key = 0;
  const auto add = [&key](const ScheduledPhase& phase) {
    boost::hash_combine(key, phase.end);
    for (const Op& op : phase.ops) {
      boost::hash_combine(key, op.time);
      boost::hash_combine(key, op.process);
      boost::hash_combine(key, op.f.id());
      boost::hash_combine(key, op.key.hash());
      boost::hash_combine(key, op.value.hash());
    }
  };
  boost::hash_combine(key, to_json(test.plan).dump());
  add(test.schedule.main);
  if (test.schedule.last) add(*test.schedule.last);
  return key;
}

class ExactOracle : public ShrinkOracle {
 public:
  ExactOracle(ShrinkTrial trial, int seeds) : trial_(std::move(trial)), seeds_(seeds) {}

  std::optional<std::uint64_t> fails(const ScheduledTest& candidate, Effort effort) override {
    ScheduledTest test = candidate;
    if (fails_once(test)) return test.plan.seed;
    const int more = effort == Effort::own_seed ? 0 : seeds_for(candidate) - 1;
    std::uint64_t seed = 0;
    for (int i = 0; i < more && !interrupted(); ++i) {
      if (++seed == candidate.plan.seed) ++seed;
      test.plan.seed = seed;
      if (fails_once(test)) return seed;
    }
    return std::nullopt;
  }

  int runs_to_fail() const override { return 1; }

  std::string rule() const override {
    return fmt::format("each is tried with up to {}",
                       counted(static_cast<std::size_t>(seeds_), "seed"));
  }

 protected:
  const ShrinkTrial trial_;
  std::unordered_map<std::size_t, bool> known_;  // by key: did it fail?

 private:
  virtual bool fails_once(const ScheduledTest& test) {
    const auto [found, is_new] = known_.emplace(key_of(test), false);
    if (is_new) {
      on_run();
      ++runs_;
      found->second = trial_(test, {});
    }
    return found->second;
  }

  int seeds_for(const ScheduledTest& test) const {
    constexpr Duration kShort = 5 * kSecond;
    const Duration length = std::max(extent_of(test).time, kShort);
    return std::max(1, static_cast<int>(seeds_ * kShort / length));
  }

  const int seeds_;
};

// Runs several tests at the same time. A question whose answer is not known yet is answered with
// "does not fail", so that the caller goes on to the question that would come next. All of these
// tests run at once, and then the caller asks from the beginning.
class ParallelOracle final : public ExactOracle {
 public:
  ParallelOracle(ShrinkTrial trial, int seeds, std::size_t jobs)
      : ExactOracle(std::move(trial), seeds), jobs_(jobs) {}

  void answer(const std::function<bool()>& search) override {
    WorkerPool pool(jobs_);
    for (;;) {
      const bool found = ask(search, 4 * jobs_);
      if (!found && wanted_.empty() && !trouble_.empty()) throw SystemError(trouble_);
      if (wanted_.empty()) return;
      if (interrupted() || (found && time_is_up())) break;
      run_wanted(pool, found);
    }
    ask(search, 0);  // by what is known
  }

  bool should_stop() const override { return most_ > 0 && wanted_.size() >= most_; }

 private:
  struct Wanted {
    std::size_t key;
    ScheduledTest test;
  };

  bool ask(const std::function<bool()>& search, std::size_t most) {
    most_ = most;
    wanted_.clear();
    return search();
  }

  bool fails_once(const ScheduledTest& test) override {
    const std::size_t key = key_of(test);
    const auto found = known_.find(key);
    if (found != known_.end()) return found->second;
    if (most_ == 0 || is_wanted(key)) return false;
    if (wanted_.empty()) on_run();
    wanted_.push_back({key, test});
    return false;
  }

  bool is_wanted(std::size_t key) const {
    return std::ranges::find(wanted_, key, &Wanted::key) != wanted_.end();
  }

  // Until one fails, after which others are wanted, or all have begun.
  void run_wanted(WorkerPool& pool, bool may_stop) {
    std::erase_if(running_, [&](std::size_t key) {
      if (is_wanted(key)) return false;
      pool.kill(key);
      return true;
    });
    for (const Wanted& wanted : wanted_) {
      if (running_.contains(wanted.key)) continue;
      while (pool.full()) {
        if (one_failed(pool) || interrupted() || (may_stop && time_is_up())) return;
      }
      pool.start(wanted.key, [this, &wanted] {
        return std::string(trial_(wanted.test, scratch_.path()) ? kFails : "");
      });
      running_.insert(wanted.key);
      ++runs_;
    }
    one_failed(pool);
  }

  bool one_failed(WorkerPool& pool) {
    const auto end = pool.wait(std::chrono::milliseconds(200));
    if (!end) return false;
    running_.erase(end->job);
    if (!end->failure.empty()) trouble_ = end->failure;
    return known_[end->job] = end->result == kFails;
  }

  static constexpr const char* kFails = "fails";

  const std::size_t jobs_;
  const ScratchFolder scratch_{"shrink"};
  std::size_t most_ = 0;        // that may be wanted by the end of a search; 0: it is the last
  std::vector<Wanted> wanted_;  // in the order in which they were asked for
  std::set<std::size_t> running_;
  std::string trouble_;  // why the last run came to nothing that did
};

class SamplingOracle final : public ShrinkOracle {
 public:
  SamplingOracle(ShrinkTrial trial, const ScheduledTest& recorded, int most, Duration patience)
      : trial_(std::move(trial)) {
    constexpr int kSamples = 10;
    int violations = 0;
    int samples = 0;
    end_ = SteadyClock::now() + std::chrono::nanoseconds(patience);
    for (; samples < kSamples && !interrupted(); ++samples) {
      if (samples > 0 && SteadyClock::now() >= end_) break;
      if (fails_once(recorded)) ++violations;
    }
    if (violations == 0) {
      throw UsageError(
          fmt::format("the violation did not come back in {}, so there is nothing to shrink",
                      counted(static_cast<std::size_t>(samples), "replay")));
    }
    // Later than whoever asks stops, or else he would take this for an answer.
    end_ = SteadyClock::now() + std::chrono::nanoseconds(patience + kSecond);
    rate_ = (violations + 1.0) / (samples + 2.0);  // Laplace's rule: ten of ten are no certainty
    while (misses_ < most && wrong_rejection() > kWrongly) ++misses_;
  }

  std::optional<std::uint64_t> fails(const ScheduledTest& candidate, Effort) override {
    const std::size_t key = key_of(candidate);
    if (rejected_.contains(key)) return std::nullopt;
    int hits = 0;
    for (int misses = 0; misses < misses_ && !interrupted() && SteadyClock::now() < end_;) {
      ++(fails_once(candidate) ? hits : misses);
      if (hits == kHits) return candidate.plan.seed;
    }
    rejected_.insert(key);
    return std::nullopt;
  }

  int runs_to_fail() const override { return misses_ + 1; }

  std::string rule() const override {
    return fmt::format(
        "the recorded run fails in about {:.0f} % of its replays; a smaller test counts after {} "
        "violations, and is dropped after {} without one (wrongly with a chance of {:.1f} %)",
        100 * rate_, kHits, counted(static_cast<std::size_t>(misses_), "run"),
        100 * wrong_rejection());
  }

 private:
  static constexpr double kWrongly = 0.05;
  static constexpr int kHits = 3;

  // The chance that so many misses come before the last hit, at that rate: of every number of hits
  // below kHits, in any order, before the last miss.
  double wrong_rejection() const {
    double sum = 0;
    double orders = 1;  // misses_ - 1 + hits over hits
    for (int hits = 0; hits < kHits; ++hits) {
      sum += orders * std::pow(rate_, hits) * std::pow(1 - rate_, misses_);
      orders = orders * (misses_ + hits) / (hits + 1);
    }
    return sum;
  }

  bool fails_once(const ScheduledTest& test) {
    on_run();
    ++runs_;
    return trial_(test, {});
  }

  using SteadyClock = std::chrono::steady_clock;

  const ShrinkTrial trial_;
  SteadyClock::time_point end_;  // of the replays, then of the candidates
  double rate_ = 1;
  int misses_ = 1;  // until a candidate is rejected
  std::set<std::size_t> rejected_;
};

}  // namespace

std::unique_ptr<ShrinkOracle> make_exact_oracle(SameFailure failure, int seeds, std::size_t jobs) {
  auto trial = [failure = std::move(failure)](const ScheduledTest& test,
                                              const std::string& scratch) {
    try {
      const RunInMemory run = run_in_memory(test.plan, &test.schedule, scratch);
      return !interrupted() && failure.is_in(run.report);
    } catch (const UsageError&) {
      return false;  // it cannot be run at all: on fewer nodes than the target needs
    }
  };
  return make_exact_oracle(std::move(trial), seeds, jobs);
}

std::unique_ptr<ShrinkOracle> make_exact_oracle(ShrinkTrial trial, int seeds, std::size_t jobs) {
  if (jobs == 0) return std::make_unique<ExactOracle>(std::move(trial), seeds);
  return std::make_unique<ParallelOracle>(std::move(trial), seeds, jobs);
}

std::unique_ptr<ShrinkOracle> make_sampling_oracle(SameFailure failure,
                                                   const ScheduledTest& recorded, int most,
                                                   Duration patience) {
  auto trial = [failure = std::move(failure)](const ScheduledTest& test,
                                              const std::string& scratch) {
    const ScratchFolder folder("shrink", scratch);
    const StoredRun run = run_stored(test.plan, folder.path(), &test.schedule);
    return !interrupted() && failure.is_in(run.judgement.report);
  };
  return make_sampling_oracle(std::move(trial), recorded, most, patience);
}

std::unique_ptr<ShrinkOracle> make_sampling_oracle(ShrinkTrial trial, const ScheduledTest& recorded,
                                                   int most, Duration patience) {
  return std::make_unique<SamplingOracle>(std::move(trial), recorded, most, patience);
}

bool SameFailure::is_in(const Report& report) const {
  const auto is_same = [this](const Finding& finding) {
    return kind.empty() || (finding.kind == kind && finding.identity == identity);
  };
  return std::ranges::any_of(report.parts, [&](const Report& part) {
    return part.checker == check && std::ranges::any_of(part.findings, is_same);
  });
}

}  // namespace faultline
