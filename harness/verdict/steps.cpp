#include "harness/verdict/steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/ready_op.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// The members of a set come in any order.
Value comparable_result(const Value& value, const CheckedRun& run) {
  if (!run.plan.workload.starts_with("set")) return value;
  Value::List items = value.items();
  std::sort(items.begin(), items.end());
  return items;
}

// Returns how the operation of a kExpectOutcome differs from it, or an empty text.
std::string unexpected_outcome(const CheckedRun& run, const Value::List& parts, Finding& finding) {
  const History& history = run.history;
  const int threads = std::max(run.plan.concurrency, 1);
  const auto invoked = std::find_if(
      std::ranges::lower_bound(history, parts[2].integer(), {}, &Op::time), history.end(),
      [&](const Op& op) {
        return op.type == OpType::invoke && op.process % threads == parts[1].integer() % threads;
      });
  const auto position = static_cast<std::size_t>(invoked - history.begin());
  const Op* const done = invoked == history.end() ? nullptr : completion_of(history, position);
  if (done == nullptr || parts.size() < 4) return "";
  finding.events = {position, static_cast<std::size_t>(done - history.data())};
  if (done->type != OpType::ok) {
    return parts[3] == Value("ok") ? fmt::format("it did not succeed ({})", done->error.name())
                                   : "";
  }
  if (parts[3] == Value("fail")) return "it succeeded";
  if (parts.size() < 5 || comparable_result(done->value, run) == comparable_result(parts[4], run))
    return "";
  return "it returned " + done->value.to_string();
}

// A schedule may repeat a wait to make it longer, so only the last one of a row counts.
std::optional<Doubt> wait_in_vain(const History& history) {
  const Op* failed = nullptr;
  for (const Op& op : history) {
    if (!op.is_nemesis() || op.type == OpType::invoke || is_mark(op.f)) continue;
    if (failed != nullptr && (failed->f != op.f || op.f == kAwaitEvent)) break;
    const bool is_wait = op.f == kAwaitElection || op.f == kAwaitEvent || op.f == kAwaitReady;
    failed = is_wait && !op.error.empty() ? &op : nullptr;
  }
  if (failed == nullptr) return std::nullopt;
  return Doubt{DoubtKind::incomplete,
               printable(fmt::format("the schedule's {} gave up at {:.3f} s: {}", failed->f.name(),
                                     to_seconds(failed->time), failed->error.name()))};
}

}  // namespace

std::optional<Report> check_steps(const CheckedRun& run) {
  const auto restarts = [](const Op& op) { return op.f == kRecover && is_of_trap(op); };
  if (!run.plan.first_strike.empty() && std::ranges::none_of(run.history, restarts))
    return conclude("steps", {}, {{DoubtKind::incomplete, "the first strike did not happen"}});
  if (run.plan.scenario.empty()) {
    const auto doubt = run.plan.requires_waits ? wait_in_vain(run.history) : std::nullopt;
    return doubt ? std::optional(conclude("steps", {}, {*doubt})) : std::nullopt;
  }
  std::vector<Finding> findings;
  std::vector<Doubt> doubts;
  std::int64_t elections = -1;  // The first leader does not count.
  for (const Op& op : run.history) {
    if (!op.is_nemesis() || op.type != OpType::invoke) continue;
    if (op.f == f::kLeader) ++elections;
    const Value::List parts = is_of_scenario(op.f) ? op.value.items() : Value::List();
    if (parts.size() < 2 || !parts[0].is_text()) continue;
    const std::string step = printable(parts[0].text());
    if (op.f == kMissedStep && parts[1].is_text())
      doubts.push_back(
          {DoubtKind::incomplete, step + " did not happen: " + printable(parts[1].text())});
    if (parts.size() < 3 || !parts[1].is_integer() || !parts[2].is_integer()) continue;
    Finding finding{.kind = run_kind::kUnmetExpectation, .identity = step, .time = op.time};
    std::string how = op.f == kExpectOutcome ? unexpected_outcome(run, parts, finding) : "";
    if (op.f == kExpectElections && elections < 0) {
      doubts.push_back({DoubtKind::incomplete, step + " cannot be judged: no leader was seen"});
    } else if (op.f == kExpectElections) {
      if (elections < parts[1].integer() || elections > parts[2].integer())
        how = fmt::format("the number of elections was {}", elections);
      elections = 0;
    }
    finding.reason = fmt::format("{} is not met: {}", step, printable(how));
    if (!how.empty() && std::ranges::count(findings, step, &Finding::identity) == 0)
      findings.push_back(std::move(finding));
  }
  return conclude("steps", std::move(findings), std::move(doubts));
}

}  // namespace faultline
