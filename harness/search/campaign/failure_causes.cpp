#include "harness/search/campaign/failure_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "harness/failures/failure_signs.hpp"
#include "harness/failures/former_failures.hpp"
#include "harness/failures/sign_groups.hpp"
#include "harness/verdict/earlier_failure.hpp"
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

std::set<std::string> known_bugs_of(std::size_t run, const SignGroup& group) {
  std::set<std::string> names;
  for (const RunsWithSign* sign : group) {
    const auto own = sign->runs.find(run);
    if (own == sign->runs.end()) continue;
    names.insert(own->second.known_bugs.begin(), own->second.known_bugs.end());
  }
  return names;
}

std::string name_of_finding(const RunFailure& failure) {
  return finding_name(failure.check, failure.kind, failure.identity);
}

bool is_shrunk(const RunRecord& record, const RunFailure& failure) {
  return record.short_test && record.short_test->finding == name_of_finding(failure);
}

// Returns what shows that a group has the same bug as another one: the cause of its short test, the
// findings that a short test has at once, and the known bug that all of its runs fit.
std::set<std::string> links_of(const SignGroup& group, const std::vector<RunRecord>& records) {
  std::set<std::string> links;
  std::set<std::set<std::string>> bugs;
  for (const RunsWithSign* sign : group) {
    if (!sign->failure().kind.empty()) links.insert(name_of_finding(sign->failure()));
    for (const auto& [run, failure] : sign->runs) {
      bugs.insert(known_bugs_of(run, group));
      if (!is_shrunk(records[run], failure)) continue;
      const ShortTest& test = *records[run].short_test;
      if (!test.cause.empty()) links.insert("cause " + test.cause);
      links.insert(test.findings.begin(), test.findings.end());
    }
  }
  if (bugs.size() == 1 && bugs.begin()->size() == 1) links.insert("bug " + *bugs.begin()->begin());
  return links;
}

// Two crashes or assertions stay apart, since the programs' own words tell them apart.
std::vector<SignGroup> joined_by_links(const std::vector<SignGroup>& groups,
                                       const std::vector<RunRecord>& records) {
  const auto has_cause = [](const SignGroup& group) {
    return std::ranges::any_of(group, &RunsWithSign::is_cause);
  };
  std::vector<SignGroup> joined;
  std::vector<std::set<std::string>> links;  // of each one in `joined`
  for (const SignGroup& group : groups) {
    joined.push_back(group);
    links.push_back(links_of(group, records));
    for (std::size_t later = joined.size() - 1, i = later; i-- > 0;) {
      const auto is_shared = [&](const std::string& link) { return links[i].contains(link); };
      if (std::ranges::none_of(links[later], is_shared) ||
          (has_cause(joined[i]) && has_cause(joined[later])))
        continue;
      joined[i].insert(joined[i].end(), joined[later].begin(), joined[later].end());
      links[i].merge(links[later]);
      joined.erase(joined.begin() + static_cast<std::ptrdiff_t>(later));
      links.erase(links.begin() + static_cast<std::ptrdiff_t>(std::exchange(later, i)));
    }
  }
  return joined;
}

FailureCause cause_of(const Campaign& campaign, const std::vector<RunRecord>& all,
                      const SignGroup& group, const TraitCounts& traits) {
  std::map<std::size_t, const RunFailure*> runs;  // by the position of their records
  for (const RunsWithSign* sign : group) {
    for (const auto& [run, failure] : sign->runs) {
      if (!runs.contains(run) || is_shrunk(all[run], failure)) runs[run] = &failure;
    }
  }
  const auto [example, failure] = *std::ranges::min_element(runs, {}, [&](const auto& run) {
    const RunRecord& its = all[run.first];
    return std::tuple(!is_shrunk(its, *run.second), its.short_test.has_value(),
                      !known_bugs_of(run.first, group).empty(), its.kept.empty(), its.ops,
                      its.number);
  });
  const RunRecord& record = all[example];
  FailureCause cause{record.verdict,       runs.size(),  record, campaign.cells[record.cell].name,
                     failure->best_line(), failure->kind};
  cause.first.reason = failure->reason;
  cause.finding = name_of_finding(*failure);
  for (const RunsWithSign* sign : group) {
    const auto own = sign->runs.find(example);
    if (own == sign->runs.end() || &own->second != failure)
      cause.also.push_back(sign->failure().line);
  }
  std::vector<const RunRecord*> records;
  for (const auto& run : runs) {
    records.push_back(&all[run.first]);
    const std::set<std::string> names = known_bugs_of(run.first, group);
    for (const std::string& name : names) ++cause.known_bugs[name];
    if (!names.empty()) ++cause.runs_with_known_bug;
  }
  cause.shared = traits.shared_by(records);
  return cause;
}

}  // namespace

const ShortTest* FailureCause::short_test() const {
  return first.short_test && first.short_test->finding == finding ? &*first.short_test : nullptr;
}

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
  for (std::size_t run = 0; run < records.size(); ++run) {
    const RunRecord& record = records[run];
    if (record.verdict == Verdict::valid) continue;
    for (FailureSign& sign : signs_of_record(record)) {
      const auto [its, is_new] =
          known.try_emplace({record.verdict, sign.key}, RunsWithSign{sign.is_cause});
      if (is_new) signs.push_back(&its->second);
      its->second.runs.emplace(run, std::move(sign.failure));
      its->second.cells.insert(record.cell);
    }
  }
  if (signs.empty()) return {};
  const TraitCounts traits(campaign, records);
  std::vector<FailureCause> causes;
  for (const SignGroup& group : joined_by_links(groups_of(signs), records))
    causes.push_back(cause_of(campaign, records, group, traits));
  std::ranges::stable_sort(causes, [](const FailureCause& a, const FailureCause& b) {
    return std::tuple(b.verdict, b.runs, a.first.number) <
           std::tuple(a.verdict, a.runs, b.first.number);
  });
  return causes;
}

}  // namespace faultline
