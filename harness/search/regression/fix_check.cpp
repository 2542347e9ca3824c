#include "harness/search/regression/fix_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/same_failure.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/regression/regression.hpp"
#include "harness/store/source.hpp"
#include "harness/verdict/earlier_failure.hpp"
#include "harness/verdict/injected_faults.hpp"

namespace faultline {
namespace {

constexpr int kMinRuns = 5;  // so that "in 2 of 5 runs" says something
constexpr int kRunsWithoutRate = 20;
constexpr std::uint64_t kFirstFreshSeed = 2'000'001;  // `shrink` has used smaller ones.

// The file names the target as it was typed, perhaps in another directory.
std::optional<ScheduledTest> read_test_of(const std::filesystem::path& file, const TestPlan& plan) {
  const Result<Source> source = Source::open(file);
  if (!source) return std::nullopt;
  std::string text(source->text());
  const std::size_t begin = text.find("\n{") + 1;
  const std::size_t length = text.find('\n', begin) - begin;
  Json head = Json::parse(text.substr(begin, length), nullptr, false);
  if (!head.is_object()) return std::nullopt;
  const Json own = to_json(plan);
  for (const char* field : {"target", "compose", "versions"}) {
    if (own.contains(field)) head[field] = own[field];
  }
  text.replace(begin, length, head.dump(-1, ' ', false, Json::error_handler_t::replace));
  Result<ScheduledTest> test = read_schedule(Source::of_text(source->name(), std::move(text)));
  return test ? std::optional(std::move(*test)) : std::nullopt;
}

}  // namespace

FixCheck::FixCheck(const RecordedRun& recorded, const History& history, const Report& report)
    : test_{recorded.plan, recorded.schedule.value_or(Schedule()), !recorded.schedule},
      rate_(stored_failure_rate(recorded.run)) {
  std::optional<ShortTest> made = stored_short_test(recorded.run.path());
  if (made && made->is_stand_in) made.reset();
  const auto file = (made ? made->run : recorded.run.path()) / kRegressionFile;
  if (std::optional<ScheduledTest> test = read_test_of(file, recorded.plan)) {
    const auto rate = FailureRate::parse(test->plan.failed_in).value_or(FailureRate());
    if (rate.runs_to_rule_out() || !rate_.runs_to_rule_out()) {
      test_ = std::move(*test);
      file_ = (made ? made->file : file).string();
      rate_ = rate;
    }
  }
  TestPlan& plan = test_.plan;
  // A regression test that has just failed for another reason says nothing about that one's rate.
  if (file_.empty() && has_finding(report, plan.failed_with))
    rate_ = FailureRate::parse(plan.failed_in).value_or(rate_);
  // answer() judges the rate. The runs need only know that every step must be played.
  if (!plan.failed_in.empty()) plan.failed_in = kSureFailure;
  if (!file_.empty()) findings_.insert(plan.failed_with);
  const FailureName seen = SameFailure::of(report).name;
  if (!file_.empty() && plan.failed_with != finding_name(seen.check, seen.kind, seen.identity))
    other_finding_ = plan.failed_with;
  plan.failed_with.clear();
  for (const Report& part : report.parts) {
    for (const Finding& finding : part.findings)
      findings_.insert(finding_name(part.checker, finding.kind, finding.identity));
  }
  // The rate was measured with these, which fit no other seed.
  if (!plan.reseeds.empty() || !plan.lost_messages.empty() || !plan.branches.empty()) rate_ = {};
  forget_other_seeds(plan);
  test_.schedule.ending = Schedule::Ending::whole;
  if (file_.empty()) test_.schedule.last.reset();
  for (const Op& op : history) {
    const bool has_struck = op.is_nemesis() && op.type != OpType::invoke && is_fault_or_cure(op);
    if (file_.empty() && has_struck && op.error.empty())
      missing_faults_.emplace(name_of_fault(op.f));
  }
  missing_faults_.erase("");
  if (!test_.random || !plan.has_steps()) return;
  if (const auto& steps = scenario::steps_of(plan))
    obstacle_ = find_obstacle(*steps, plan).value_or(StepObstacle()).what;
}

std::string FixCheck::describe() const {
  const std::string what = file_.empty() ? "the same test" : "the short test " + printable(file_);
  return rate_.tried == 0 ? what : fmt::format("{}, which failed in {}", what, rate_.text());
}

// `test` stops at its first failure, so a rate that rests on one failure tends to be too high.
int FixCheck::planned() const {
  const std::optional<int> runs = rate_.runs_to_rule_out();
  return runs ? std::max(kMinRuns, (rate_.failed == 1 ? 2 : 1) * *runs) : kRunsWithoutRate;
}

void FixCheck::count(const Report& report) {
  ++tried_;
  if (report.verdict != Verdict::invalid) return;
  const auto is_there = [&report](const std::string& name) { return has_finding(report, name); };
  if (std::ranges::any_of(findings_, is_there)) {
    ++same_;
  } else if (other_++ == 0) {
    other_reason_ = report.reason;
  }
}

void FixCheck::add_repetition(const StoredRun& run) {
  count(run.judgement.report);
}

// A failure of another kind may hide the old one in some runs, so those go on.
bool FixCheck::is_decided() const {
  if (same_ > 0) return tried_ >= kMinRuns;
  return valid_ + other_ >= planned() || other_ >= kMinRuns ||
         undecided_ >= std::max(kMinRuns, valid_);
}

void FixCheck::run(Runner& runner, const std::string& results,
                   const std::function<void(const FinishedTrial&)>& see) {
  std::size_t begun = 0;
  const auto propose = [&]() -> std::optional<Trial> {
    if (!obstacle_.empty() || is_decided()) return std::nullopt;
    Trial trial{.test = test_, .id = begun++, .keep = Trial::Keep::failures, .results = results};
    trial.test.plan.seed = kFirstFreshSeed + trial.id;
    return trial;
  };
  runner.run_in_order(propose, [&](FinishedTrial finished) {
    TrialOutcome& outcome = finished.outcome;
    if (outcome.was_cut_short && outcome.verdict() != Verdict::invalid) {
      outcome.discard();
      return false;
    }
    count(outcome.report());
    valid_ += outcome.verdict() == Verdict::valid ? 1 : 0;
    if (outcome.verdict() == Verdict::unknown && undecided_++ == 0)
      doubt_ = outcome.report().reason;
    for (const auto& [kind, times] : outcome.tally.injected) {
      if (times > 0) missing_faults_.erase(kind);
    }
    see(finished);
    return !is_decided();
  });
}

// A few undecided runs are usual. If there are many, the bug may be just in those.
std::string FixCheck::why_unplayable() const {
  if (!obstacle_.empty()) return obstacle_;
  if (4 * undecided_ > valid_)
    return fmt::format("{} of {} had no verdict: {}", undecided_,
                       counted(static_cast<std::size_t>(tried_), "run"), doubt_);
  if (missing_faults_.empty() || valid_ < planned()) return "";
  return fmt::format("no run had the fault {}", printable(*missing_faults_.begin()));
}

FixCheck::Answer FixCheck::answer() const {
  const std::string runs = counted(static_cast<std::size_t>(tried_), "run");
  if (same_ > 0) {
    const std::string more =
        other_ > 0 ? fmt::format("; {} more failed in another way", other_) : "";
    return {Verdict::invalid, "still-fails",
            fmt::format("It still fails, in {} of {}{}", same_, runs, more)};
  }
  if (other_ > 0) {
    return {
        Verdict::invalid, "fails-otherwise",
        fmt::format("It now fails in another way, in {} of {}: {}", other_, runs, other_reason_)};
  }
  const auto not_known = [](const std::string& why) {
    return Answer{Verdict::unknown, "not-known", "Nobody knows whether the bug is gone: " + why};
  };
  if (const std::string why = why_unplayable(); !why.empty())
    return not_known("the steps could no longer be played; " + why);
  if (!rate_.runs_to_rule_out()) {
    return not_known(
        fmt::format("none of {} failed, but before the change {}. Before you fix a bug, let shrink "
                    "finish, to get a test with a known rate",
                    runs, rate_.why_too_low()));
  }
  if (valid_ < planned()) {
    return not_known(
        fmt::format("it stopped after {} of {} valid runs; see --for", valid_, planned()));
  }
  const std::string what = other_finding_.empty()
                               ? "The failure"
                               : fmt::format("The finding '{}' of that run", other_finding_);
  return {Verdict::valid, "gone",
          fmt::format("{} is gone: {} fresh seeds passed. At its earlier rate of {}, it "
                      "would have been missed less than once in a hundred times",
                      what, valid_, rate_.text())};
}

}  // namespace faultline
