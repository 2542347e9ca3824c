#include "harness/search/regression/regression_search.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "harness/plan/environment_traits.hpp"
#include "harness/search/regression/regression.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"
#include "harness/verdict/notes/slow_start.hpp"

namespace faultline {
namespace {

// Limits how much is tried. The longer a run takes, the less.
struct Budget {
  int most_runs = 0;        // of a candidate, until it is known how often it fails
  int enough_failures = 0;  // to know it
  int trials = 0;           // of the whole test that comes of it
};

Budget budget_for(const TestPlan& plan) {
  if (!traits_of(plan.environment).runs_programs) return {200, 8, 10};
  return traits_of(plan.environment).emulates_kernel ? Budget{12, 4, 0} : Budget{6, 3, 0};
}

struct SeedTries {
  int failed = 0;
  int tried = 0;
  int undecided = 0;
  int held = 0;
  std::int64_t ops = 0;
  std::uint64_t failing_seed = 0;  // the first

  void add(const TrialOutcome& outcome, const SameFailure& failure, std::uint64_t seed) {
    const Report& report = outcome.report();
    ++tried;
    ops += outcome.tally.total();
    if (report.verdict == Verdict::unknown || has_tested_nothing(report.parts)) {
      ++undecided;
    } else if (report.verdict == Verdict::valid) {
      ++held;
    } else if (failure.is_in(report) && failed++ == 0) {
      failing_seed = seed;
    }
  }
};

bool needs_no_faults(const ScheduledTest& least) {
  return least.schedule.ending != Schedule::Ending::whole &&
         least.plan.nemeses == std::vector<std::string>{"none"};
}

ScheduledTest short_and_without_faults(ScheduledTest random) {
  random.plan.nemeses = {"none"};
  random.plan.preferred.clear();
  random.plan.all_lead = false;
  random.plan.time_limit = std::min(random.plan.time_limit, 3 * kSecond);
  return random;
}

RegressionTest with_rate(RegressionTest found, const SeedTries& tries) {
  found.rate = {tries.failed, tries.tried};
  found.test.runs = std::max(found.test.runs, found.rate.runs_to_rule_out().value_or(1));
  return found;
}

class RegressionSearch {
 public:
  RegressionSearch(const ShrunkFailure& failure, Runner& runner)
      : failure_(failure), runner_(runner), budget_(budget_for(failure.plan)) {}

  std::optional<RegressionTest> find() { return best_of(schedules()); }

 private:
  std::vector<ScheduledTest> schedules() const {
    std::vector<ScheduledTest> candidates;
    if (auto small = with_healthy_beginning(failure_.least, failure_.history)) {
      candidates.push_back(std::move(*small));
    }
    candidates.push_back(random_test(failure_.plan, failure_.history));
    // Each edit of a real program changes when it does what. That hides a failure that needs its
    // operations at certain times, so the random test is the first choice there.
    const auto& traits = traits_of(failure_.plan.environment);
    if (traits.emulates_kernel && needs_no_faults(failure_.least)) {
      candidates.push_back(short_and_without_faults(candidates.back()));
    }
    if (traits.runs_programs) std::ranges::reverse(candidates);
    return candidates;
  }

  std::optional<RegressionTest> best_of(std::vector<ScheduledTest> candidates) {
    std::optional<RegressionTest> best;
    std::int64_t best_ops = 0;
    for (ScheduledTest& candidate : candidates) {
      name_settings_of_bugs(candidate.plan);
      const SeedTries tries = try_seeds(candidate, failure_.plan.seed + 1, budget_.most_runs);
      if (!is_good(tries)) continue;
      candidate.runs = std::min(runs_needed(tries.failed, tries.tried), budget_.most_runs);
      candidate.plan.seed = tries.failing_seed;
      const std::int64_t ops = candidate.runs * tries.ops / tries.tried;
      if (best && ops >= best_ops) continue;
      auto test = proven(candidate, tries);
      if (!test) continue;
      best = std::move(test);
      best_ops = ops;
      if (candidate.runs <= kFewRuns) break;
    }
    return best;
  }

  static constexpr std::uint64_t kSeedsOfTrials = 1'000'000;
  static constexpr int kFewRuns = 100;

  // Returns whether the test fails often enough. The bugs of a user's system cannot be switched off
  // to see whether the test is valid without them, so there every run must have been decided.
  bool is_good(const SeedTries& tries) const {
    constexpr int kFewestFailures = 3;
    if (failure_.plan.bugs.empty() && tries.undecided > 0) return false;
    return tries.failed >= std::min(kFewestFailures, budget_.enough_failures);
  }

  // Runs the whole test as often as is worth it, each time with other seeds; then without its bugs.
  // `all` are the runs until now: with each seed that fails there, the test fails at once.
  std::optional<RegressionTest> proven(const ScheduledTest& test, SeedTries all) {
    RegressionTest result{test};
    if (budget_.trials == 0) return with_rate({test, all.failed, all.tried}, all);
    while (result.tried < budget_.trials && !runner_.is_stopped()) {
      const auto runs = static_cast<std::uint64_t>(test.runs);
      const std::uint64_t first = kSeedsOfTrials + static_cast<std::uint64_t>(result.tried) * runs;
      ++result.tried;
      const SeedTries tries = try_seeds(test, first, test.runs, 1);
      if (tries.failed > 0) ++result.failed;
      all.failed += tries.failed;
      all.tried += tries.tried;
    }
    if (5 * result.failed < 4 * result.tried || result.tried == 0) return std::nullopt;
    // The trials have shown more precisely how often a run fails.
    result = with_rate(std::move(result), all);
    if (!test.plan.bugs.empty() && !holds_without_bugs(result.test)) return std::nullopt;
    return result;
  }

  bool holds_without_bugs(ScheduledTest test) {
    test.plan.bugs.clear();
    const SeedTries tries = try_seeds(test, test.plan.seed, test.runs, 1);
    return tries.held == tries.tried && !runner_.is_stopped();
  }

  // Runs the test with seeds in a row, until it failed often enough.
  SeedTries try_seeds(const ScheduledTest& test, std::uint64_t first, int most) {
    return try_seeds(test, first, most, budget_.enough_failures);
  }
  SeedTries try_seeds(const ScheduledTest& test, std::uint64_t first, int most, int enough) {
    constexpr std::int64_t kMostOps = 20'000;
    SeedTries tries;
    std::size_t begun = 0;
    const auto propose = [&]() -> std::optional<Trial> {
      if (std::cmp_equal(begun, most)) return std::nullopt;
      Trial trial{.test = test, .id = begun++};
      trial.test.plan.seed = first + trial.id;
      return trial;
    };
    runner_.run_in_order(propose, [&](const FinishedTrial& finished) {
      // A candidate may be too small for real programs to start, and is undecided then.
      if (runner_.jobs() == 0) finished.outcome.rethrow();
      tries.add(finished.outcome, failure_.failure, finished.trial.test.plan.seed);
      return tries.failed < enough && (tries.ops <= kMostOps || enough == 1);
    });
    return tries;
  }

  const ShrunkFailure& failure_;
  Runner& runner_;
  const Budget budget_;
};

}  // namespace

std::optional<RegressionTest> find_regression_test(const ShrunkFailure& failure, Runner& runner) {
  return RegressionSearch(failure, runner).find();
}

}  // namespace faultline
