#include "harness/verdict/steps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/election_count.hpp"
#include "harness/verdict/expected_result.hpp"
#include "harness/verdict/kinds.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline {
namespace {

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
  const bool is_set = run.plan.workload.starts_with("set") || run.plan.workload.ends_with("-set") ||
                      run.plan.workload == "broadcast";
  if (parts.size() < 5 || is_expected_result(parts[4], done->value, is_set)) return "";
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

class StepJudge {
 public:
  explicit StepJudge(const CheckedRun& run) : run_(run) {}

  void see(const Op& op) {
    elections_.see(op);
    if (op.f == kLoggedLine) return judge_line(op);
    if (op.f == kStrike && is_of_trap(op)) {
      for (auto& [step, is_excused] : forbidding_) is_excused = true;
    }
    if (op.type != OpType::invoke || !is_of_scenario(op.f)) return;
    is_excused_ |= op.f == kExcuseExpectations;
    const Value::List parts = op.value.items();
    if (parts.size() < 2 || !parts[0].is_text()) return;
    Finding finding{.kind = run_kind::kUnmetExpectation,
                    .identity = printable(parts[0].text()),
                    .time = op.time};
    if (op.f == kForbidLine) forbidding_.emplace(parts[0].text(), is_excused_);
    if (op.f == kMissedStep && parts[1].is_text()) {
      if (parts.size() > 2) return blame(std::move(finding), parts[1].text());
      return doubt(finding.identity + " did not happen: " + printable(parts[1].text()));
    }
    if (parts.size() < 3 || !parts[1].is_integer() || !parts[2].is_integer()) return;
    if (op.f == kExpectElections)
      return judge_elections(std::move(finding), parts[1].integer(), parts[2].integer());
    const std::string how = op.f == kExpectOutcome ? unexpected_outcome(run_, parts, finding) : "";
    if (!how.empty()) blame(std::move(finding), how);
  }

  Report report() && { return conclude("steps", std::move(findings_), std::move(doubts_)); }

 private:
  void doubt(std::string reason) { doubts_.push_back({DoubtKind::incomplete, std::move(reason)}); }

  void blame(Finding finding, const std::string& how) {
    finding.reason = fmt::format("{} is not met: {}", finding.identity, printable(how));
    if (is_excused_) return doubt(finding.reason + "; the trap's fault may explain that");
    if (std::ranges::count(findings_, finding.identity, &Finding::identity) == 0)
      findings_.push_back(std::move(finding));
  }

  // Only the first line of each step is reported.
  void judge_line(const Op& mark) {
    const Value::List parts = mark.value.items();
    if (parts.size() != 3 || !std::ranges::all_of(parts, &Value::is_text)) return;
    const auto step = forbidding_.extract(parts[0].text());
    if (step.empty()) return;
    is_excused_ = step.mapped();
    blame({.kind = run_kind::kUnmetExpectation,
           .identity = printable(parts[0].text()),
           .time = mark.time},
          fmt::format("{} logged '{}'", parts[1].text(), parts[2].text()));
  }

  void judge_elections(Finding finding, std::int64_t min, std::int64_t max) {
    const std::optional<ElectionCount::Bounds> count = elections_.take();
    if (!count) return doubt(finding.identity + " cannot be judged: no leader was seen");
    // The simulator marks every leader.
    const std::int64_t most = run_.has_programs() ? count->possible : count->seen;
    if (count->seen > max || most < min) {
      blame(std::move(finding), fmt::format("the number of elections was {}", count->seen));
    } else if (count->seen < min || most > max) {
      doubt(
          fmt::format("{} cannot be judged: the term rose by {}, but only {} of these elections "
                      "had a winner that Faultline saw",
                      finding.identity, most, count->seen));
    }
  }

  const CheckedRun& run_;
  ElectionCount elections_;
  bool is_excused_ = false;
  // These steps forbid lines. Each has whether the fault of a trap may explain such a line.
  std::map<std::string, bool> forbidding_;
  std::vector<Finding> findings_;
  std::vector<Doubt> doubts_;
};

}  // namespace

std::optional<Report> check_steps(const CheckedRun& run) {
  const auto restarts = [](const Op& op) { return op.f == kRecover && is_of_trap(op); };
  if (!run.plan.first_strike.empty() && std::ranges::none_of(run.history, restarts))
    return conclude("steps", {}, {{DoubtKind::incomplete, "the first strike did not happen"}});
  if (!run.plan.has_steps()) {
    const auto doubt = run.plan.requires_waits ? wait_in_vain(run.history) : std::nullopt;
    return doubt ? std::optional(conclude("steps", {}, {*doubt})) : std::nullopt;
  }
  StepJudge judge(run);
  for (const Op& op : run.history) {
    if (op.is_nemesis()) judge.see(op);
  }
  const Report report = std::move(judge).report();
  const std::vector<std::string> unreached = unreached_situations(run);
  if (report.verdict != Verdict::valid || unreached.empty()) return report;
  return valid_with("steps", fmt::format("the scenario did not reach its situation {}",
                                         fmt::join(unreached, ", ")));
}

std::string text_of_unreached(const Report& run) {
  const auto steps = std::ranges::find(run.parts, "steps", &Report::checker);
  return steps != run.parts.end() && steps->verdict == Verdict::valid ? steps->reason : "";
}

}  // namespace faultline
