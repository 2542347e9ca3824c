#include "harness/search/campaign/shared_traits.hpp"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "harness/core/point.hpp"

namespace faultline {
namespace {

// Returns the probability that `failing` runs, drawn from all, have the trait (Fisher's test).
double probability_of(const SharedTrait& trait) {
  double probability = 1;
  for (std::size_t i = 1; i <= trait.failing; ++i) {
    probability *= static_cast<double>(trait.valid_with + i) / static_cast<double>(trait.valid + i);
  }
  return probability;
}

// The coverage calls every strike "point". But a case whose strike killed a node must not count as
// a run without a kill.
std::set<std::string> faults_of(const RunRecord& record) {
  std::set<std::string> names;
  for (const auto& [name, times] : record.coverage.faults) {
    if (times > 0) names.insert(name);
  }
  const std::string strike = record.swept && record.swept->has_struck ? record.swept->fault : "";
  if (strike.starts_with("kill") || strike == "power") names.emplace(kKillNemesis);
  return names;
}

}  // namespace

std::string SharedTrait::text() const {
  return fmt::format("{}: {} ({} of {} failing runs, {} of {} valid ones)", name, value, failing,
                     failing, valid_with, valid);
}

TraitCounts::TraitCounts(const Campaign& campaign, const std::vector<RunRecord>& records)
    : campaign_(campaign) {
  for (const RunRecord& record : records) {
    if (record.verdict == Verdict::valid) count(record, valid_);
  }
}

void TraitCounts::count(const RunRecord& record, CountsByName& counts) const {
  const auto add = [&counts](const std::string& name, const std::string& value) {
    Counts& its = counts[name];
    ++its.runs;
    if (!value.empty()) ++its.by_value[value];
  };
  add("combination", campaign_.cells[record.cell].name);
  for (const auto& [name, value] : record.dimensions) {
    if (name != "nodes") add("--" + name, value);
  }
  if (record.coverage.nodes > 0) {
    add("nodes", std::to_string(record.coverage.nodes));
    add("fault", "");
    for (const std::string& name : faults_of(record)) ++counts["fault"].by_value[name];
  }
  if (!record.swept) return;
  add("scenario", record.swept->scenario);
  add("point", record.swept->point.empty() ? "" : call_and_subject(record.swept->point));
  add("strike", record.swept->fault);
  add("role", record.swept->role);
  add("sequel", record.swept->sequel);
}

std::vector<SharedTrait> TraitCounts::shared_by(
    const std::vector<const RunRecord*>& failing) const {
  constexpr double kMaxProbability = 0.01;
  constexpr std::size_t kMaxTraits = 4;
  CountsByName counts;
  for (const RunRecord* const record : failing) count(*record, counts);
  std::multimap<double, SharedTrait> ranked;
  for (const auto& [name, its] : counts) {
    const auto valid = valid_.find(name);
    if (its.runs < 2 || valid == valid_.end()) continue;
    for (const auto& [value, runs] : its.by_value) {
      if (runs < its.runs) continue;
      const auto with = valid->second.by_value.find(value);
      const SharedTrait trait{name, value, runs,
                              with == valid->second.by_value.end() ? 0 : with->second,
                              valid->second.runs};
      ranked.emplace(probability_of(trait), trait);
    }
  }
  std::vector<SharedTrait> shared;
  for (const auto& [probability, trait] : ranked) {
    if (probability <= kMaxProbability && shared.size() < kMaxTraits) shared.push_back(trait);
  }
  return shared;
}

}  // namespace faultline
