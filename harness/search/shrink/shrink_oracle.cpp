#include "harness/search/shrink/shrink_oracle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <chrono>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"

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
  boost::hash_combine(key, static_cast<int>(test.schedule.ending));
  add(test.schedule.main);
  if (test.schedule.last) add(*test.schedule.last);
  return key;
}

// Returns the last moment before `time` at which a world may be saved. Candidates share a
// checkpoint only if they choose the same moment, so there are few of them.
Time moment_before(Time time, Duration unit = 200 * kMillisecond) {
  return std::max<Time>(0, time - kMicrosecond) / unit * unit;
}

// The other seeds of this candidate go on from its fork, and the next candidates from there or from
// the second before. If it fails, those that follow it may begin anywhere in it.
std::vector<Time> moments_to_save(const ScheduledTest& test, Time fork) {
  constexpr int kMaxParts = 12;
  const Time end = test.schedule.main.end;
  Duration part = 4 * kSecond;
  while (end / part > kMaxParts) part *= 2;
  std::set<Time> moments{fork, fork / kSecond * kSecond};
  for (Time time = part; time < end; time += part) moments.insert(time);
  moments.erase(Checkpoints::kStart);
  return {moments.begin(), moments.end()};
}

class ExactOracle : public ShrinkOracle {
 public:
  ExactOracle(Runner& runner, ShrinkJudge judge, int seeds, bool reseeds)
      : ShrinkOracle(runner, std::move(judge)), seeds_(seeds), reseeds_(reseeds) {}

  int runs_to_fail() const override { return 1; }

  std::string rule() const override {
    return fmt::format("each is tried with up to {}",
                       counted(static_cast<std::size_t>(seeds_), "seed"));
  }

 protected:
  using Answer = std::optional<ShrinkHints>;

  Trial trial_of(const ScheduledTest& test, Time fork) const {
    return {.test = test,
            .id = key_of(test),
            .saves = reseeds_ ? moments_to_save(test, fork) : std::vector<Time>(),
            .wants_history = traits_of(test.plan.environment).runs_programs};
  }

  // A test may be so small that it cannot be run at all: on fewer nodes than the target needs.
  Answer answer_of(const ScheduledTest& test, const TrialOutcome& outcome) const {
    const bool counts = outcome.trouble == TrialOutcome::Trouble::none && !outcome.was_cut_short;
    return counts ? judge_(test, outcome) : std::nullopt;
  }
  static bool is_broken(const TrialOutcome& outcome) {
    using enum TrialOutcome::Trouble;
    return outcome.trouble != none && outcome.trouble != usage && !outcome.was_cut_short;
  }

  std::unordered_map<std::size_t, Answer> known_;  // by key

 private:
  std::optional<Failing> decide(const ScheduledTest& candidate, Effort effort,
                                Time shared) override {
    const Time fork = moment_before(shared);
    if (Answer hints = answer_for(candidate, fork))
      return Failing{candidate.plan, std::move(*hints)};
    const int more = effort == Effort::own_seed ? 0 : seeds_for(candidate, fork) - 1;
    std::uint64_t seed = 0;
    for (int i = 0; i < more; ++i) {
      if (++seed == candidate.plan.seed) ++seed;
      ScheduledTest test = with_seed(candidate, fork, seed);
      if (Answer hints = answer_for(test, fork)) {
        return Failing{std::move(test.plan), std::move(*hints)};
      }
    }
    return std::nullopt;
  }

  ScheduledTest with_seed(ScheduledTest test, Time fork, std::uint64_t seed) const {
    if (reseeds_) return reseeded(test, {fork + kMicrosecond, seed});
    test.plan.seed = seed;
    return test;
  }

  virtual Answer answer_for(const ScheduledTest& test, Time fork) {
    const auto [found, is_new] = known_.try_emplace(key_of(test));
    if (is_new && !runner_.is_stopped()) {
      on_run();
      ++runs_;
      const TrialOutcome outcome = runner_.run_one(trial_of(test, fork));
      if (is_broken(outcome)) outcome.rethrow();
      found->second = answer_of(test, outcome);
    }
    return found->second;
  }

  int seeds_for(const ScheduledTest& test, Time fork) const {
    constexpr Duration kShort = 5 * kSecond;
    const Duration length = reseeds_ ? test.schedule.main.end - fork : extent_of(test).time;
    return std::max(1, static_cast<int>(seeds_ * kShort / std::max(length, kShort)));
  }

  const int seeds_;
  const bool reseeds_;
};

// Runs several tests at the same time. A question whose answer is not known yet is answered with
// "does not fail", so that the caller goes on to the question that would come next. All of these
// tests run at once, and then the caller asks from the beginning.
class ParallelOracle final : public ExactOracle {
 public:
  using ExactOracle::ExactOracle;

  void answer(const std::function<bool()>& search) override {
    for (;;) {
      const bool found = ask(search, 4 * runner_.jobs());
      if (!found && wanted_.empty() && !trouble_.empty()) throw SystemError(trouble_);
      if (wanted_.empty()) return;
      if (runner_.is_stopped() || (found && time_is_up())) break;
      run_wanted(found);
    }
    ask(search, 0);  // by what is known
  }

  bool should_stop() const override { return most_ > 0 && wanted_.size() >= most_; }

 private:
  struct Wanted {
    std::size_t key;
    ScheduledTest test;
    Time fork;
  };
  struct Running {
    Duration length = 0;  // in virtual time, after its fork
    bool is_dismissed = false;
  };

  bool ask(const std::function<bool()>& search, std::size_t most) {
    most_ = most;
    wanted_.clear();
    return search();
  }

  Answer answer_for(const ScheduledTest& test, Time fork) override {
    const std::size_t key = key_of(test);
    const auto found = known_.find(key);
    if (found != known_.end()) return found->second;
    if (most_ == 0 || is_wanted(key)) return std::nullopt;
    if (wanted_.empty()) on_run();
    wanted_.push_back({key, test, fork});
    return std::nullopt;
  }

  bool is_wanted(std::size_t key) const {
    return std::ranges::find(wanted_, key, &Wanted::key) != wanted_.end();
  }

  // A worker that is killed takes its saved worlds with it, and so may one that is stopped while
  // its cluster starts. So a short run goes on to its end, even if nobody needs its answer.
  void dismiss_unwanted() {
    constexpr Duration kLong = 5 * kSecond;
    for (auto& [key, running] : running_) {
      if (running.length < kLong || running.is_dismissed || is_wanted(key)) continue;
      runner_.cancel(key);
      running.is_dismissed = true;
    }
  }

  // Until one fails, after which others are wanted, or all have begun.
  void run_wanted(bool may_stop) {
    dismiss_unwanted();
    for (const Wanted& wanted : wanted_) {
      if (running_.contains(wanted.key)) continue;
      while (!runner_.has_room()) {
        if (one_failed() || runner_.is_stopped() || (may_stop && time_is_up())) return;
      }
      if (known_.contains(wanted.key)) continue;
      runner_.start(trial_of(wanted.test, wanted.fork));
      running_[wanted.key] = {wanted.test.schedule.main.end - wanted.fork};
      ++runs_;
    }
    one_failed();
  }

  // Returns true if a run has ended after which others may be wanted.
  bool one_failed() {
    const std::optional<FinishedTrial> finished = runner_.wait();
    if (!finished) return false;
    const auto& [trial, outcome] = *finished;
    if (running_.extract(trial.id).mapped().is_dismissed) return is_wanted(trial.id);
    if (is_broken(outcome)) trouble_ = outcome.report().reason;
    longest_run_ = std::max(longest_run_, static_cast<Duration>(outcome.wall_seconds * kSecond));
    return (known_[trial.id] = answer_of(trial.test, outcome)).has_value();
  }

  std::size_t most_ = 0;        // that may be wanted by the end of a search; 0: it is the last
  std::vector<Wanted> wanted_;  // in the order in which they were asked for
  std::map<std::size_t, Running> running_;
  std::string trouble_;  // why the last run came to nothing that did
};

class SamplingOracle final : public ShrinkOracle {
 public:
  SamplingOracle(Runner& runner, ShrinkJudge judge, const ScheduledTest& recorded, int most,
                 Duration patience)
      : ShrinkOracle(runner, std::move(judge)) {
    constexpr int kSamples = 10;
    int violations = 0;
    int samples = 0;
    const auto begin = SteadyClock::now();
    end_ = begin + std::chrono::nanoseconds(patience / 3);
    for (; samples < kSamples && !runner_.is_stopped(); ++samples) {
      // A failure that has not come back yet gets all of the time.
      const auto end = violations > 0 ? end_ : begin + std::chrono::nanoseconds(patience);
      if (samples > 0 && SteadyClock::now() >= end) break;
      if (fails_once(recorded)) ++violations;
    }
    if (violations == 0) {
      throw UsageError(
          fmt::format("the violation did not come back in {}, so there is nothing to shrink",
                      counted(static_cast<std::size_t>(samples), "replay")));
    }
    // Later than whoever asks stops, or else he would take this for an answer.
    end_ = begin + std::chrono::nanoseconds(patience + kSecond);
    rate_ = (violations + 1.0) / (samples + 2.0);  // Laplace's rule: ten of ten are no certainty
    while (misses_ < most && wrong_rejection() > kWrongly) ++misses_;
  }

  std::optional<Failing> decide(const ScheduledTest& candidate, Effort, Time) override {
    const std::size_t key = key_of(candidate);
    if (rejected_.contains(key)) return std::nullopt;
    int hits = 0;
    for (int misses = 0; misses < misses_ && !runner_.is_stopped() && SteadyClock::now() < end_;) {
      ++(fails_once(candidate) ? hits : misses);
      if (hits == kHits) return Failing{candidate.plan};
    }
    rejected_.insert(key);
    return std::nullopt;
  }

  int runs_to_fail() const override { return misses_ + 1; }

  std::string rule() const override {
    return fmt::format(
        "the recorded run fails in about {:.0f} % of its replays; a smaller test counts after {} "
        "violations, and is dropped after {} without one (wrongly with a probability of {:.1f} %)",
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
    const TrialOutcome outcome = runner_.run_one({.test = test});
    outcome.rethrow();
    longest_run_ = std::max(longest_run_, static_cast<Duration>(outcome.wall_seconds * kSecond));
    return !outcome.was_cut_short && judge_(test, outcome);
  }

  using SteadyClock = std::chrono::steady_clock;

  SteadyClock::time_point end_;  // of the replays, then of the candidates
  double rate_ = 1;
  int misses_ = 1;  // until a candidate is rejected
  std::set<std::size_t> rejected_;
};

}  // namespace

std::unique_ptr<ShrinkOracle> make_exact_oracle(Runner& runner, ShrinkJudge judge, int seeds,
                                                bool reseeds) {
  if (runner.jobs() == 0)
    return std::make_unique<ExactOracle>(runner, std::move(judge), seeds, reseeds);
  return std::make_unique<ParallelOracle>(runner, std::move(judge), seeds, reseeds);
}

std::unique_ptr<ShrinkOracle> make_sampling_oracle(Runner& runner, ShrinkJudge judge,
                                                   const ScheduledTest& recorded, int most,
                                                   Duration patience) {
  return std::make_unique<SamplingOracle>(runner, std::move(judge), recorded, most, patience);
}

}  // namespace faultline
