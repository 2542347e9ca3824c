#include "harness/run/failure_causes.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "harness/run/former_failures.hpp"
#include "harness/run/text_pattern.hpp"

namespace faultline {
namespace {

// Returns each way in which the run failed, by a key that is the same for the same cause.
std::map<std::string, RunFailure> failures_by_cause(const RunRecord& record) {
  std::map<std::string, RunFailure> causes;
  for (const RunFailure& failure : record.failures.all) {
    if (failure.kind.empty()) continue;
    causes.try_emplace(failure_line("", failure.check, failure.kind, failure.identity), failure);
  }
  if (!record.failures.doubt.empty()) causes[record.failures.doubt].reason = record.reason;
  if (!causes.empty()) return causes;
  // The records of older versions have only reasons, and so has a run that ended with an error.
  std::vector<std::string> reasons{record.reason};
  reasons.insert(reasons.end(), record.other_reasons.begin(), record.other_reasons.end());
  for (const std::string& reason : reasons) {
    const std::string line = line_of_reason(record.failures.former_lines(), reason);
    causes.try_emplace(pattern_of(reason), RunFailure{.reason = reason, .former_line = line});
  }
  return causes;
}

}  // namespace

std::vector<FailureCause> causes_of(const Campaign& campaign,
                                    const std::vector<RunRecord>& records) {
  std::map<std::pair<Verdict, std::string>, FailureCause> known;
  for (const RunRecord& record : records) {
    if (record.verdict == Verdict::valid) continue;
    for (const auto& [key, failure] : failures_by_cause(record)) {
      FailureCause& cause = known[{record.verdict, key}];
      if (cause.runs == 0 || record.number < cause.first.number) {
        cause.first = record;
        cause.first.reason = failure.reason;
        cause.line = failure.best_line();
        cause.kind = failure.kind;
      }
      cause.verdict = record.verdict;
      ++cause.runs;
    }
  }
  std::vector<FailureCause> causes;
  for (auto& [key, cause] : known) {
    cause.cell = campaign.cells[cause.first.cell].name;
    causes.push_back(std::move(cause));
  }
  std::ranges::sort(causes, [](const FailureCause& a, const FailureCause& b) {
    return std::tuple(b.verdict, b.runs, a.first.number) <
           std::tuple(a.verdict, a.runs, b.first.number);
  });
  return causes;
}

}  // namespace faultline
