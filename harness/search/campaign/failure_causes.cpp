#include "harness/search/campaign/failure_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "harness/failures/failure_signs.hpp"
#include "harness/failures/former_failures.hpp"
#include "harness/verdict/text_pattern.hpp"

namespace faultline {
namespace {

std::vector<FailureSign> signs_of_record(const RunRecord& record) {
  std::vector<FailureSign> signs = signs_of(record.failures);
  if (!record.failures.doubt.empty()) {
    signs.push_back({record.failures.doubt, false, {.reason = record.reason}});
  }
  if (!signs.empty()) return signs;
  // The records of older versions have only reasons, and so has a run that ended with an error.
  std::vector<std::string> reasons{record.reason};
  reasons.insert(reasons.end(), record.other_reasons.begin(), record.other_reasons.end());
  for (const std::string& reason : reasons) {
    const std::string line = line_of_reason(record.failures.former_lines(), reason);
    signs.push_back({pattern_of(reason), false, {.reason = reason, .former_line = line}});
  }
  return signs;
}

// These runs have one sign, each with its own finding.
struct RunsWithSign {
  bool is_cause = false;
  std::map<const RunRecord*, RunFailure> runs;

  const RunFailure& failure() const { return runs.begin()->second; }
};

// One lost write shows as a lost update, as cycles of several kinds, and as incompatible orders.
bool are_anomalies_of_one_cell(const RunsWithSign& one, const RunsWithSign& other) {
  if (one.failure().check != "transactions" || other.failure().check != "transactions")
    return false;
  std::set<std::size_t> cells;
  for (const auto& run : other.runs) cells.insert(run.first->cell);
  return std::ranges::all_of(one.runs,
                             [&](const auto& run) { return cells.contains(run.first->cell); });
}

// Two checks that see wrong data in the same runs mostly see one bug, even if one of them sees it
// far more often. A crash and wrong data are one bug only if neither is common without the other.
bool come_together(const RunsWithSign& rarer, const RunsWithSign& commoner) {
  const RunFailure& one = rarer.failure();
  const RunFailure& other = commoner.failure();
  if (one.kind.empty() || other.kind.empty() || one.check == other.check) return false;
  const auto together = static_cast<std::size_t>(std::ranges::count_if(
      rarer.runs, [&](const auto& run) { return commoner.runs.contains(run.first); }));
  return 3 * together >= 2 * (rarer.is_cause || commoner.is_cause ? commoner : rarer).runs.size();
}

using SignGroup = std::vector<const RunsWithSign*>;  // The commonest sign is first.

// A group never has two causes, since those are told apart by the programs' own words.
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

std::set<std::string> known_bugs_of(const RunRecord& record, const SignGroup& group) {
  std::set<std::string> names;
  for (const RunsWithSign* sign : group) {
    const auto own = sign->runs.find(&record);
    if (own == sign->runs.end()) continue;
    names.insert(own->second.known_bugs.begin(), own->second.known_bugs.end());
  }
  return names;
}

FailureCause cause_of(const Campaign& campaign, const SignGroup& group, const TraitCounts& traits) {
  std::map<const RunRecord*, const RunFailure*> runs;
  for (const RunsWithSign* sign : group) {
    for (const auto& [record, failure] : sign->runs) runs.emplace(record, &failure);
  }
  const auto [record, failure] = *std::ranges::min_element(runs, {}, [&](const auto& run) {
    return std::tuple(!known_bugs_of(*run.first, group).empty(), run.first->kept.empty(),
                      run.first->ops, run.first->number);
  });
  FailureCause cause{record->verdict,      runs.size(),  *record, campaign.cells[record->cell].name,
                     failure->best_line(), failure->kind};
  cause.first.reason = failure->reason;
  for (const RunsWithSign* sign : group) {
    const auto own = sign->runs.find(record);
    if (own == sign->runs.end() || &own->second != failure)
      cause.also.push_back(sign->failure().line);
  }
  std::vector<const RunRecord*> records;
  for (const auto& run : runs) {
    records.push_back(run.first);
    const std::set<std::string> names = known_bugs_of(*run.first, group);
    for (const std::string& name : names) ++cause.known_bugs[name];
    if (!names.empty()) ++cause.runs_with_known_bug;
  }
  cause.shared = traits.shared_by(records);
  return cause;
}

}  // namespace

std::vector<std::string> FailureCause::known_bug_lines() const {
  std::vector<std::string> lines;
  const auto add = [&](std::size_t count, std::string_view bug) {
    const std::string who = runs == 1 ? "the run" : fmt::format("{} of {} runs", count, runs);
    lines.push_back(fmt::format("{} may be {}", who, bug));
  };
  for (const auto& [name, count] : known_bugs) add(count, name);
  if (!lines.empty() && runs_with_known_bug < runs) {
    add(runs - runs_with_known_bug, "a new bug; see " + first.name());
  }
  return lines;
}

std::vector<FailureCause> causes_of(const Campaign& campaign,
                                    const std::vector<RunRecord>& records) {
  std::map<std::pair<Verdict, std::string>, RunsWithSign> known;
  SignGroup signs;
  for (const RunRecord& record : records) {
    if (record.verdict == Verdict::valid) continue;
    for (FailureSign& sign : signs_of_record(record)) {
      const auto [its, is_new] =
          known.try_emplace({record.verdict, sign.key}, RunsWithSign{sign.is_cause, {}});
      if (is_new) signs.push_back(&its->second);
      its->second.runs.emplace(&record, std::move(sign.failure));
    }
  }
  if (signs.empty()) return {};
  const TraitCounts traits(campaign, records);
  std::vector<FailureCause> causes;
  for (const SignGroup& group : groups_of(signs))
    causes.push_back(cause_of(campaign, group, traits));
  std::ranges::stable_sort(causes, [](const FailureCause& a, const FailureCause& b) {
    return std::tuple(b.verdict, b.runs, a.first.number) <
           std::tuple(a.verdict, a.runs, b.first.number);
  });
  return causes;
}

}  // namespace faultline
