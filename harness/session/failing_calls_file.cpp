#include "harness/session/failing_calls_file.hpp"

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

constexpr const char* kTriedCallsFile = "twin-calls.json";

Json stored_form_of(const TriedCall& call) {
  return {{"event", call.event}, {"call", call.name}, {"works", call.works}};
}

}  // namespace

bool has_failing_calls(const History& history) {
  return std::ranges::any_of(history, [](const Op& op) { return !FailingCall::in(op).empty(); });
}

void store_tried_calls(const std::vector<TriedCall>& calls, const RunDirectory& run) {
  Json all = Json::array();
  for (const TriedCall& call : calls) all.push_back(stored_form_of(call));
  require(run.write_json(kTriedCallsFile, all));
}

std::optional<Report> check_failing_calls(const History& history, const RunDirectory& run) {
  if (!has_failing_calls(history)) return std::nullopt;
  const Result<Json> tried = run.read_json(kTriedCallsFile);
  std::vector<Finding> findings;
  std::vector<Doubt> doubts;
  for (std::size_t i = 0; i < history.size() && findings.empty(); ++i) {
    for (const FailingCall& call : FailingCall::in(history[i])) {
      const auto is_stored = [&](bool works) {
        return tried && std::ranges::count(*tried, stored_form_of({i, call.name, works})) > 0;
      };
      const std::string reason = printable(call.reason);
      if (is_stored(true)) {
        findings.push_back({kFailingCall,
                            reason + "; it works on a twin without faults",
                            printable(call.name),
                            {i},
                            {call.node},
                            history[i].time});
      } else if (!is_stored(false)) {
        doubts.push_back(
            {DoubtKind::undecided,
             reason +
                 (tried ? "; a twin did not get to answer it"
                        : "; only --env virtual can tell whether a fault is the cause") +
                 ". If it fails by design, list its status in 'unknown' in 'api'"});
      }
    }
  }
  if (findings.empty() && doubts.empty()) return std::nullopt;
  return conclude("server-errors", std::move(findings), std::move(doubts));
}

}  // namespace faultline
