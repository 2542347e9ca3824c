#include "harness/failures/same_failure.hpp"

#include <algorithm>
#include <cassert>

#include "checkers/variants.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

std::vector<FoundFailure> all_failures_in(const Report& run) {
  std::vector<FoundFailure> all;
  for (const Report& part : run.parts) {
    for (std::size_t i = 0; i < part.findings.size(); ++i) all.push_back({&part, i});
  }
  return all;
}

bool may_have_caused(const Finding& cause, const Finding& effect) {
  const bool is_cause = cause.kind == run_kind::kNodeCrashed ||
                        cause.kind == run_kind::kNodeExited ||
                        cause.kind == run_kind::kBrokenAssertion;
  // A node that keeps crashing and a node that stays down are two views of one failure.
  const bool is_same_end = effect.kind == run_kind::kNodeDown && effect.identity == cause.identity;
  return is_cause && !is_same_end && cause.time.value_or(0) <= effect.time.value_or(kNever);
}

bool is_news_to(const SameFailure& failure, const FoundFailure& found) {
  const FailureName name = found.name();
  return name != failure.name && std::ranges::count(failure.known, name) == 0;
}

}  // namespace

FailureName FailureName::of(const Report& part, std::size_t finding) {
  const Finding& found = part.findings[finding];
  return {part.checker, found.kind, found.identity, variant_of(part, finding)};
}

SameFailure SameFailure::of(const Report& run) {
  assert(!run.findings.empty());
  SameFailure failure;
  for (const FoundFailure& found : all_failures_in(run)) {
    failure.known.push_back(found.name());
    if (found.position == 0 && found.finding() == run.findings.front()) failure.name = found.name();
  }
  return failure;
}

FoundFailure SameFailure::find_in(const Report& run) const {
  const std::vector<FoundFailure> all = all_failures_in(run);
  const auto same = std::ranges::find(all, name, &FoundFailure::name);
  if (same == all.end()) return {};
  const bool has_other_cause = std::ranges::any_of(all, [&](const FoundFailure& other) {
    return may_have_caused(other.finding(), same->finding()) && is_news_to(*this, other);
  });
  return has_other_cause ? FoundFailure() : *same;
}

std::vector<FoundFailure> SameFailure::others_in(const Report& run) const {
  std::vector<FoundFailure> others;
  for (const FoundFailure& found : all_failures_in(run)) {
    const bool has_check = !others.empty() && others.back().part == found.part;
    if (!has_check && is_news_to(*this, found)) others.push_back(found);
  }
  return others;
}

}  // namespace faultline
