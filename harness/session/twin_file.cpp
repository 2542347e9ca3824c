#include "harness/session/twin_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "checkers/outcome.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TwinOutcome, calls, checked, runs, varying, doubt, reason, field,
                                   text, events)

namespace {

constexpr const char* kTwinFile = "twin.json";

std::optional<TwinOutcome> stored_twin_outcome(const RunDirectory& run, std::size_t events) {
  const Result<Json> json = run.read_json(kTwinFile);
  try {
    if (!json) return std::nullopt;
    const auto outcome = nlohmann::json(*json).get<TwinOutcome>();
    const auto is_missing = [events](std::size_t event) { return event >= events; };
    return std::ranges::any_of(outcome.events, is_missing) ? std::nullopt : std::optional(outcome);
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

Report report_of_twin(const TwinOutcome& outcome, const History& history) {
  if (!outcome.reason.empty()) {
    Finding finding =
        finding_in(history, kUnexplainedAnswer, printable(outcome.reason), outcome.events);
    finding.identity = printable(outcome.field);
    return conclude(kTwinOccasion, {finding});
  }
  if (!outcome.doubt.empty()) {
    const std::string reason =
        fmt::format("the twin has checked only {} of {} calls: {}", outcome.checked, outcome.calls,
                    printable(outcome.doubt));
    return conclude(kTwinOccasion, {}, {{DoubtKind::undecided, reason}});
  }
  if (outcome.calls == 0) {
    return conclude(kTwinOccasion, {},
                    {{DoubtKind::too_little_tested, "no call came before 'compare: twin'"}});
  }
  return valid_with(kTwinOccasion, fmt::format("{} calls have an order in which a healthy twin "
                                               "gives the same answers",
                                               outcome.calls));
}

}  // namespace

bool asks_for_twin(const History& history) {
  return std::ranges::any_of(history, is_twin_mark);
}

void store_twin_outcome(const TwinOutcome& outcome, const RunDirectory& run) {
  require(run.write_json(kTwinFile, Json(nlohmann::json(outcome))));
}

std::optional<Report> check_twin_outcome(const History& history, const RunDirectory& run) {
  if (!asks_for_twin(history)) return std::nullopt;
  const std::optional<TwinOutcome> outcome = stored_twin_outcome(run, history.size());
  if (!outcome) {
    const std::string reason = fmt::format(
        "{} is missing or damaged; only a whole run in --env virtual has a twin", kTwinFile);
    return conclude(kTwinOccasion, {}, {{DoubtKind::incomplete, reason}});
  }
  Report report = report_of_twin(*outcome, history);
  for (std::string_view rest = outcome->text; !rest.empty();) {
    const std::size_t end = std::min(rest.find('\n'), rest.size() - 1);
    report.text += printable(rest.substr(0, end)) + "\n";
    rest.remove_prefix(end + 1);
  }
  report.facts = {{"calls", outcome->calls},
                  {"checked_calls", outcome->checked},
                  {"runs_of_twins", outcome->runs},
                  {"varying", Value::List(outcome->varying.begin(), outcome->varying.end())}};
  return report;
}

}  // namespace faultline
