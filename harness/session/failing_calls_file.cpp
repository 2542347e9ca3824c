#include "harness/session/failing_calls_file.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/api/answer_check.hpp"
#include "harness/api/compare/outcome.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

constexpr const char* kWorkingCallsFile = "twin-calls.json";

std::vector<api::Anomaly> failing_calls_in(const Op& event) {
  if (event.f != kCompareAnswers || occasion_of(event) != kErrorsOccasion) return {};
  return api::Outcome::of(event).value_or(api::Outcome()).failing;
}

}  // namespace

bool has_failing_calls(const History& history) {
  return std::ranges::any_of(history, [](const Op& op) { return !failing_calls_in(op).empty(); });
}

void store_working_calls(const std::vector<std::string>& names, const RunDirectory& run) {
  require(run.write_json(kWorkingCallsFile, Json(names)));
}

std::optional<Report> check_failing_calls(const History& history, const RunDirectory& run) {
  if (!has_failing_calls(history)) return std::nullopt;
  const Result<Json> working = run.read_json(kWorkingCallsFile);
  std::vector<Finding> findings;
  std::vector<Doubt> doubts;
  for (std::size_t i = 0; i < history.size() && findings.empty(); ++i) {
    for (const api::Anomaly& one : failing_calls_in(history[i])) {
      if (!working || !working->is_array()) {
        doubts.push_back({DoubtKind::undecided,
                          describe(one) + "; only --env virtual can tell whether a fault is the "
                                          "cause. If not, list the status in 'unknown' in 'api'"});
      } else if (std::ranges::count(*working, Json(one.call)) > 0) {
        findings.push_back({kFailingCall,
                            describe(one) + "; it works on a twin without faults",
                            printable(one.call),
                            {i},
                            {one.second.node},
                            one.second.time});
      }
    }
  }
  if (findings.empty() && doubts.empty()) return std::nullopt;
  return conclude("server-errors", std::move(findings), std::move(doubts));
}

}  // namespace faultline
