#include "harness/session/shrink_oracle.hpp"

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
#include "harness/run/shrink_candidates.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/schedule_file.hpp"
#include "harness/session/scratch_folder.hpp"
#include "harness/session/worker_pool.hpp"
#include "harness/store/source.hpp"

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
  ExactOracle(ShrinkTrial trial, int seeds, Checkpoints* checkpoints)
      : trial_(std::move(trial)), seeds_(seeds), checkpoints_(checkpoints) {}

  int runs_to_fail() const override { return 1; }

  std::string rule() const override {
    return fmt::format("each is tried with up to {}",
                       counted(static_cast<std::size_t>(seeds_), "seed"));
  }

 protected:
  using Answer = std::optional<ShrinkHints>;

  Answer run(const ScheduledTest& test, Time fork, const std::string& scratch) const {
    std::optional<Checkpoints::Use> use;
    if (checkpoints_ != nullptr) use.emplace(*checkpoints_, moments_to_save(test, fork));
    return trial_(test, scratch);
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
    if (checkpoints_ != nullptr) return reseeded(test, {fork + kMicrosecond, seed});
    test.plan.seed = seed;
    return test;
  }

  virtual Answer answer_for(const ScheduledTest& test, Time fork) {
    const auto [found, is_new] = known_.try_emplace(key_of(test));
    if (is_new && !interrupted()) {
      on_run();
      ++runs_;
      found->second = run(test, fork, {});
    }
    return found->second;
  }

  int seeds_for(const ScheduledTest& test, Time fork) const {
    constexpr Duration kShort = 5 * kSecond;
    const Duration length =
        checkpoints_ != nullptr ? test.schedule.main.end - fork : extent_of(test).time;
    return std::max(1, static_cast<int>(seeds_ * kShort / std::max(length, kShort)));
  }

  const ShrinkTrial trial_;
  const int seeds_;
  Checkpoints* const checkpoints_;
};

// A worker sends nothing if its test does not fail. Otherwise it sends this separator, and then
// each hint as the text of a schedule with a separator after it.
constexpr char kHintSeparator = '\0';

std::string text_of_answer(const std::optional<ShrinkHints>& hints, const TestPlan& plan) {
  if (!hints) return {};
  std::string text(1, kHintSeparator);
  for (const Schedule& hint : *hints) text += schedule_text({plan, hint}) + kHintSeparator;
  return text;
}

std::optional<ShrinkHints> answer_in(const std::string& text) {
  if (text.empty()) return std::nullopt;
  ShrinkHints hints;
  for (std::size_t begin = 1; begin < text.size();) {
    const std::size_t end = text.find(kHintSeparator, begin);
    auto hint = read_schedule(Source::of_text("hint", text.substr(begin, end - begin)));
    if (hint) hints.push_back(std::move(hint->schedule));
    begin = end + 1;
  }
  return hints;
}

// Runs several tests at the same time. A question whose answer is not known yet is answered with
// "does not fail", so that the caller goes on to the question that would come next. All of these
// tests run at once, and then the caller asks from the beginning.
class ParallelOracle final : public ExactOracle {
 public:
  ParallelOracle(ShrinkTrial trial, int seeds, std::size_t jobs, Checkpoints* checkpoints)
      : ExactOracle(std::move(trial), seeds, checkpoints), jobs_(jobs) {}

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
  void dismiss_unwanted(WorkerPool& pool) {
    constexpr Duration kLong = 5 * kSecond;
    for (auto& [key, running] : running_) {
      if (running.length < kLong || running.is_dismissed || is_wanted(key)) continue;
      pool.tell_to_end(key, std::chrono::minutes(1));
      running.is_dismissed = true;
    }
  }

  // Until one fails, after which others are wanted, or all have begun.
  void run_wanted(WorkerPool& pool, bool may_stop) {
    dismiss_unwanted(pool);
    for (const Wanted& wanted : wanted_) {
      if (running_.contains(wanted.key)) continue;
      while (pool.full()) {
        if (one_failed(pool) || interrupted() || (may_stop && time_is_up())) return;
      }
      if (known_.contains(wanted.key)) continue;
      pool.start(wanted.key, [this, &wanted] {
        return text_of_answer(run(wanted.test, wanted.fork, scratch_.path()), wanted.test.plan);
      });
      running_[wanted.key] = {wanted.test.schedule.main.end - wanted.fork};
      ++runs_;
    }
    one_failed(pool);
  }

  // Returns true if a run has ended after which others may be wanted.
  bool one_failed(WorkerPool& pool) {
    const auto end = pool.wait(std::chrono::milliseconds(200));
    if (!end) return false;
    if (running_.extract(end->job).mapped().is_dismissed) return is_wanted(end->job);
    if (!end->failure.empty()) trouble_ = end->failure;
    longest_run_ = std::max(longest_run_, static_cast<Duration>(end->seconds * kSecond));
    return (known_[end->job] = answer_in(end->result)).has_value();
  }

  const std::size_t jobs_;
  const ScratchFolder scratch_{"shrink"};
  std::size_t most_ = 0;        // that may be wanted by the end of a search; 0: it is the last
  std::vector<Wanted> wanted_;  // in the order in which they were asked for
  std::map<std::size_t, Running> running_;
  std::string trouble_;  // why the last run came to nothing that did
};

class SamplingOracle final : public ShrinkOracle {
 public:
  SamplingOracle(ShrinkTrial trial, const ScheduledTest& recorded, int most, Duration patience)
      : trial_(std::move(trial)) {
    constexpr int kSamples = 10;
    int violations = 0;
    int samples = 0;
    const auto begin = SteadyClock::now();
    end_ = begin + std::chrono::nanoseconds(patience / 3);
    for (; samples < kSamples && !interrupted(); ++samples) {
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
    for (int misses = 0; misses < misses_ && !interrupted() && SteadyClock::now() < end_;) {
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
    const auto begin = SteadyClock::now();
    const bool has_failed = trial_(test, {}).has_value();
    longest_run_ =
        std::max(longest_run_, (SteadyClock::now() - begin) / std::chrono::nanoseconds(1));
    return has_failed;
  }

  using SteadyClock = std::chrono::steady_clock;

  const ShrinkTrial trial_;
  SteadyClock::time_point end_;  // of the replays, then of the candidates
  double rate_ = 1;
  int misses_ = 1;  // until a candidate is rejected
  std::set<std::size_t> rejected_;
};

}  // namespace

std::unique_ptr<ShrinkOracle> make_exact_oracle(ShrinkTrial trial, int seeds, std::size_t jobs,
                                                Checkpoints* checkpoints) {
  if (jobs == 0) return std::make_unique<ExactOracle>(std::move(trial), seeds, checkpoints);
  return std::make_unique<ParallelOracle>(std::move(trial), seeds, jobs, checkpoints);
}

std::unique_ptr<ShrinkOracle> make_sampling_oracle(ShrinkTrial trial, const ScheduledTest& recorded,
                                                   int most, Duration patience) {
  return std::make_unique<SamplingOracle>(std::move(trial), recorded, most, patience);
}

}  // namespace faultline
