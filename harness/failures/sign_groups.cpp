#include "harness/failures/sign_groups.hpp"

#include <algorithm>
#include <functional>

#include "harness/core/api_driver.hpp"

namespace faultline {
namespace {

// One lost write shows as a lost update, as cycles of several kinds, and as incompatible orders.
bool are_anomalies_of_one_cell(const RunsWithSign& one, const RunsWithSign& other) {
  if (one.failure().check != "transactions" || other.failure().check != "transactions")
    return false;
  return std::ranges::includes(other.cells, one.cells);
}

// Two checks that see wrong data in the same runs mostly see one bug, even if one of them sees it
// far more often. A crash and wrong data are one bug only if neither is common without the other.
// The same goes for two fields of an API, once a few runs have shown that.
bool come_together(const RunsWithSign& rarer, const RunsWithSign& commoner) {
  const RunFailure& one = rarer.failure();
  const RunFailure& other = commoner.failure();
  const bool are_fields =
      one.kind == kDifferentAnswers && other.kind == kDifferentAnswers && rarer.runs.size() > 2;
  if (one.kind.empty() || other.kind.empty() || (one.check == other.check && !are_fields))
    return false;
  const auto together = static_cast<std::size_t>(std::ranges::count_if(
      rarer.runs, [&](const auto& run) { return commoner.runs.contains(run.first); }));
  return 3 * together >=
         2 * (rarer.is_cause || commoner.is_cause || are_fields ? commoner : rarer).runs.size();
}

}  // namespace

std::vector<SignGroup> groups_of(SignGroup signs) {
  std::ranges::stable_sort(signs, std::greater(),
                           [](const auto* sign) { return sign->runs.size(); });
  std::vector<SignGroup> groups;
  for (const RunsWithSign* sign : signs) {
    const auto group = std::ranges::find_if(groups, [sign](const SignGroup& known) {
      const bool has_cause = std::ranges::any_of(known, &RunsWithSign::is_cause);
      if (sign->is_cause && has_cause) return false;
      return std::ranges::any_of(known, [&](const auto* one) {
        return come_together(*sign, *one) || (!has_cause && are_anomalies_of_one_cell(*sign, *one));
      });
    });
    (group == groups.end() ? groups.emplace_back() : *group).push_back(sign);
  }
  return groups;
}

}  // namespace faultline
