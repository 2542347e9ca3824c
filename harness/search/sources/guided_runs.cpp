#include "harness/search/sources/guided_runs.hpp"

#include <fmt/format.h>

#include "harness/core/errors.hpp"
#include "harness/session/checkpoints.hpp"

namespace faultline {
namespace {

// Returns whether the entry is a run that the cell has, apart from its start, its branches, and
// what it preferred or avoided. A file of the corpus may come from anybody, and must not change
// what is tested.
bool is_of(const GuidedRuns::Cell& cell, const Corpus::Entry& entry) {
  if (entry.options != cell.options) return false;
  try {
    TestPlan ours = cell.plan(entry.run.plan.seed, entry.run.plan.avoided);
    ours.branches = entry.run.plan.branches;
    if (ours.preferred.empty()) ours.preferred = entry.run.plan.preferred;
    if (!ours.start_seed && may_have_checkpoints(ours)) ours.start_seed = entry.run.plan.start_seed;
    return ours == entry.run.plan;
  } catch (const UsageError&) {  // with that seed there is none
    return false;
  }
}

}  // namespace

GuidedRuns::GuidedRuns(const std::vector<Cell>& cells, Corpus corpus) : corpus_(std::move(corpus)) {
  for (const Cell& cell : cells) {
    if (!cell.example.is_in_virtual_time()) {
      throw UsageError(
          fmt::format("--guided: it needs --env sim or virtual, where runs can be repeated up to "
                      "any moment; {} runs in {}",
                      cell.example.target, cell.example.environment));
    }
    cells_.push_back({cell, {}});
  }
  look_for_new();
}

void GuidedRuns::look_for_new() {
  for (const Corpus::Entry& entry : corpus_.take_new()) {
    for (GuidedCell& each : cells_) {
      if (is_of(each.cell, entry)) each.guide.learn(entry.run);
    }
  }
}

TestPlan GuidedRuns::choose(std::size_t cell, const TestPlan& fresh) {
  constexpr std::size_t kRunsBetweenLooks = 20;
  if (++chosen_ % kRunsBetweenLooks == 0) look_for_new();
  return cells_[cell].guide.next(fresh);
}

std::size_t GuidedRuns::learn(std::size_t cell, const TestPlan& plan,
                              const std::vector<Reached>& reached) {
  GuidedCell& of = cells_[cell];
  const std::vector<Reached> first = of.guide.learn(plan, reached);
  if (!first.empty()) corpus_.add({of.cell.options, {plan, first}});
  return first.size();
}

std::size_t GuidedRuns::known() const {
  std::size_t sum = 0;
  for (const GuidedCell& each : cells_) sum += each.guide.known();
  return sum;
}

}  // namespace faultline
