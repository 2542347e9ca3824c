#include "harness/search/sources/failure_memory.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"

namespace faultline {
namespace {

using RememberedRuns = std::vector<const FailureMemory::Run*>;

bool has_sign(const FailureMemory::Run& run, const std::string& sign) {
  return std::ranges::count(run.signs, sign, &FailureSign::key) > 0;
}

// Looks at the calls, too, since a search with only one workload does not list that as avoidable.
bool is_of_api(const FailureMemory::Run& run) {
  return std::ranges::any_of(run.ingredients, [](const auto& one) {
    return is_about_api(one.first) || one.first == avoided_workload(kApiWorkload);
  });
}

bool tries_again(std::uint64_t seed, const std::string& what) {
  return Rng(seed).split("steering").split(what).chance(1, 16);
}

// Returns the ingredient that was closest to the most failures, and that the fewest other runs had.
// Returns an empty text if no run that failed had any. If several are about as good, the failure
// may need all of them. So each run lacks one at random, and only their combination goes untested.
std::string best_suspect(const RememberedRuns& runs, const std::string& sign, Rng& rng) {
  constexpr double kNearly = 0.8;
  struct Record {
    double weight = 0;  // in the runs that failed
    double failed = 0;
    double runs = 0;

    // Among few runs a rare ingredient often fits by chance, so the share counts less than the
    // weight.
    double score() const { return weight * std::sqrt(failed / (runs + 1)); }
  };
  std::map<std::string, Record> records;
  for (const FailureMemory::Run* run : runs) {
    const bool has_failed = has_sign(*run, sign);
    for (const auto& [name, weight] : run->ingredients) {
      Record& record = records[name];
      record.weight += has_failed ? weight : 0;
      record.failed += has_failed ? 1 : 0;
      ++record.runs;
    }
  }
  double best = 0;
  for (const auto& [name, record] : records) best = std::max(best, record.score());
  std::vector<std::string> suspects;
  for (const auto& [name, record] : records) {
    if (record.failed > 0 && record.score() >= kNearly * best) suspects.push_back(name);
  }
  return suspects.empty() ? "" : rng.pick(suspects);
}

}  // namespace

void FailureMemory::add(Run run) {
  constexpr std::size_t kMaxRuns = 256;
  if (runs_.size() == kMaxRuns) runs_.pop_front();
  runs_.push_back(std::move(run));
}

// A failure may have several triggers, such as a kill by the clock and a kill at a point. So each
// further ingredient is chosen among the runs that had none of the earlier ones.
std::vector<std::string> FailureMemory::needs_of(const std::string& sign, Rng rng) const {
  constexpr std::size_t kMaxNeeds = 6;
  RememberedRuns left;
  for (const Run& run : runs_) left.push_back(&run);
  std::vector<std::string> needs;
  while (needs.size() < kMaxNeeds) {
    std::string name = best_suspect(left, sign, rng);
    if (name.empty()) break;
    std::erase_if(left, [&name](const Run* run) { return run->ingredients.contains(name); });
    needs.push_back(std::move(name));
  }
  return needs;
}

std::vector<std::string> FailureMemory::failing_workloads() const {
  std::map<std::string, std::pair<int, int>> counts;  // of all runs, and of those that failed
  for (const Run& run : runs_) {
    for (const auto& [name, weight] : run.ingredients) {
      if (!name.starts_with(kAvoidedWorkload)) continue;
      ++counts[name].first;
      counts[name].second += run.signs.empty() ? 0 : 1;
    }
  }
  std::vector<std::string> names;
  for (const auto& [name, count] : counts) {
    if (count.second >= 3 && 2 * count.second > count.first) names.push_back(name);
  }
  return names;
}

std::vector<std::string> FailureMemory::choose(std::uint64_t seed, const Triggers& triggers) {
  std::map<std::string, std::vector<const RunFailure*>> failures;
  for (const Run& run : runs_) {
    const auto is_covered = [&](const FailureSign& sign) { return triggers.covers(sign.key); };
    if (is_of_api(run) && std::ranges::any_of(run.signs, is_covered)) continue;
    for (const FailureSign& sign : run.signs) failures[sign.key].push_back(&sign.failure);
  }
  std::set<std::string> avoided;
  for (const auto& [sign, its] : failures) {
    if (its.size() < 2 || 10 * its.size() <= runs_.size()) continue;
    const auto known = steerings_.find(sign);
    if (known != steerings_.end()) {
      constexpr std::size_t kMinRunsToGiveUp = 24;
      known->second.is_in_vain =
          runs_.size() >= kMinRunsToGiveUp && 10 * its.size() > 9 * runs_.size();
      if (known->second.is_in_vain) continue;
    }
    if (tries_again(seed, sign)) continue;
    std::vector<std::string> needs = needs_of(sign, Rng(seed).split("suspects").split(sign));
    if (needs.empty()) continue;
    avoided.insert(needs.begin(), needs.end());
    Steering& steering = steerings_.try_emplace(sign, Steering{*its.front(), {}}).first->second;
    steering.avoided = std::move(needs);
    ++steering.runs;
  }
  for (const std::string& name : triggers.avoided()) {
    if (!tries_again(seed, name)) avoided.insert(name);
  }
  return {avoided.begin(), avoided.end()};
}

}  // namespace faultline
