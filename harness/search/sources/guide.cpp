#include "harness/search/sources/guide.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include "harness/plan/environment_traits.hpp"

namespace faultline {
namespace {

constexpr std::size_t kFreshAtFirst = 10;  // runs, until it can be told what is rare

// The run that reached `there`, with other faults from soon after that on.
TestPlan branched(TestPlan plan, const Reached& there, Rng& rng) {
  constexpr std::array<Duration, 4> kMost{100 * kMicrosecond, 2 * kMillisecond, 20 * kMillisecond,
                                          200 * kMillisecond};
  // In virtual time a branch has changed the operations even before its first fault.
  const bool only_faults = !traits_of(plan.environment).emulates_kernel;
  std::erase_if(plan.branches, [&](const Branch& branch) {
    return (only_faults && branch.after >= there.faults) || branch.time >= there.time;
  });
  const Duration most = kMost[rng.below(kMost.size())];
  const Time time = there.time + rng.between(1, most / kMicrosecond) * kMicrosecond;
  constexpr std::uint64_t kSeeds = 1'000'000'000;  // short enough to be typed
  plan.branches.push_back({time, there.faults, rng.below(kSeeds)});
  return plan;
}

// How much of a run is left after `there`, in permille: only that can show something new.
std::uint64_t rest_after(const Reached& there, const TestPlan& plan) {
  const auto whole = static_cast<std::uint64_t>(std::max<Duration>(1, plan.time_limit));
  const auto before = static_cast<std::uint64_t>(there.time);
  return before >= whole ? 0 : 1000 * (whole - before) / whole;
}

}  // namespace

std::vector<Reached> RunGuide::learn(const TestPlan& plan, const std::vector<Reached>& reached) {
  std::vector<Reached> first;
  for (const Reached& each : reached) {
    if (each.score) {
      if (add_record(each)) first.push_back(each);
      continue;
    }
    auto known = known_.find(each.what);
    if (known == known_.end()) {
      if (known_.size() == kMost) continue;
      known = known_.emplace(each.what, Known{each, plans_.size()}).first;
      first.push_back(each);
    }
    ++known->second.runs;
  }
  if (!first.empty()) plans_.push_back(plan);
  ++runs_;
  return first;
}

// Returns whether the step is a record. It then belongs to the plan that is kept next.
bool RunGuide::add_record(const Reached& step) {
  constexpr std::size_t kMostRecords = 8;
  if (known() >= kMost && !records_.contains(step.what)) return false;
  Records& records = records_[step.what];
  const auto beats = [](const Reached& a, const Reached& b) {
    return a.score >= b.score && a.time <= b.time;
  };
  if (std::ranges::any_of(records, [&](const Known& old) { return beats(old.first, step); })) {
    return false;
  }
  std::erase_if(records, [&](const Known& old) { return beats(step, old.first); });
  const auto worse =
      std::ranges::find_if(records, [&](const Known& old) { return old.first.score < step.score; });
  const bool is_kept = static_cast<std::size_t>(worse - records.begin()) < kMostRecords;
  records.insert(worse, Known{step, plans_.size()});
  if (records.size() > kMostRecords) records.pop_back();
  return is_kept;
}

RunGuide::Known& RunGuide::choose_rare(Rng& rng) {
  constexpr std::uint64_t kWhole = 1'000;
  std::vector<std::uint32_t> weights;
  for (const auto& [what, known] : known_) {
    const std::uint64_t rest = rest_after(known.first, plans_[known.plan]);
    const std::uint64_t share = kWhole * rest / (known.runs * known.runs) / (1 + known.tried);
    weights.push_back(static_cast<std::uint32_t>(std::max<std::uint64_t>(1, share)));
  }
  return std::next(known_.begin(), static_cast<std::ptrdiff_t>(rng.weighted(weights)))->second;
}

// Each record counts a quarter as much as the next closer one, and less the more often it was tried
// in vain. The guidance of a goal that some run has reached counts little.
RunGuide::Known& RunGuide::choose_record(Rng& rng) {
  constexpr std::uint64_t kOfOpenGoal = 1'024;
  constexpr std::uint64_t kOfReachedGoal = 32;
  std::vector<Known*> all;
  std::vector<std::uint32_t> weights;
  for (auto& [what, records] : records_) {
    const std::uint64_t whole = known_.contains(what) ? kOfReachedGoal : kOfOpenGoal;
    std::size_t rank = 0;
    for (Known& record : records) {
      const std::uint64_t rest = rest_after(record.first, plans_[record.plan]);
      const std::uint64_t share = (whole * rest >> (2 * rank++)) / (1 + record.tried);
      all.push_back(&record);
      weights.push_back(static_cast<std::uint32_t>(std::max<std::uint64_t>(1, share)));
    }
  }
  return *all[rng.weighted(weights)];
}

TestPlan RunGuide::next(const TestPlan& fresh) {
  Rng rng = Rng(fresh.seed).split("guide");
  if (runs_ < kFreshAtFirst || known() == 0) return fresh;
  const bool climbs = !records_.empty() && rng.chance(1, 2);
  if (!climbs && (known_.empty() || rng.chance(1, 2))) return fresh;
  Known& chosen = climbs ? choose_record(rng) : choose_rare(rng);
  ++chosen.tried;
  return branched(plans_[chosen.plan], chosen.first, rng);
}

}  // namespace faultline
