#include "harness/verdict/run_verdict.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <utility>

#include "checkers/stats.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/run/schedule.hpp"
#include "harness/verdict/agreement.hpp"
#include "harness/verdict/assertions/assertion_check.hpp"
#include "harness/verdict/complete.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/contents.hpp"
#include "harness/verdict/crashes/crash_check.hpp"
#include "harness/verdict/earlier_failure.hpp"
#include "harness/verdict/excuses.hpp"
#include "harness/verdict/health.hpp"
#include "harness/verdict/injected_faults.hpp"
#include "harness/verdict/notes/slow_start.hpp"
#include "harness/verdict/protocol.hpp"
#include "harness/verdict/recovery.hpp"
#include "harness/verdict/service.hpp"
#include "harness/verdict/steps.hpp"
#include "harness/verdict/terms.hpp"
#include "harness/verdict/upgrades.hpp"

namespace faultline {
namespace {

// Decides which check gives the reason if several have the verdict of the run.
enum class CheckRole : std::uint8_t {
  observation,  // says that answers or data are wrong, which nothing else says better
  symptom,      // says that the system did not serve, or that the run shows little
  cause,        // says why a system may not have served
};

// The state of a judgement while the checks take their turns.
struct Checking {
  const CheckedRun& run;
  const Excuses excuses;
  std::vector<Report> parts = {};
  std::vector<CheckRole> roles = {};  // of the parts
  std::vector<std::string> notes = {};

  void add(std::optional<Report> part) {
    if (part) parts.push_back(std::move(*part));
  }
  Verdict verdict() const {
    Verdict all = Verdict::valid;
    for (const Report& part : parts) all = worst(all, part.verdict);
    return all;
  }
  bool has_logs() const { return run.has_programs() && !run.directory.empty(); }
};

// The check of a user's own workload may rely on its last operations.
Report with_caution(Report part, const CheckedRun& run) {
  const bool is_of_program = !part.findings.empty() && part.findings[0].kind == "check-failed";
  if (is_of_program && ended_at_once(run.history)) {
    cast_doubt({DoubtKind::incomplete, part.reason + "; but the run had no final phase"}, part);
  }
  return part;
}

void add_workload(Checking& checking) {
  const CheckedRun& run = checking.run;
  if (run.workload == nullptr) return;
  Report report = check_safely(*run.workload, run.history, run.watch);
  if (report.checker != "composed") return checking.add(with_caution(std::move(report), run));
  for (Report& part : report.parts) checking.add(with_caution(std::move(part), run));
}

// A target may return a suspect (see suspect_of), which is judged here.
void add_checks_of_target(Checking& checking) {
  if (!checking.run.check_target) return;
  const Verdict verdict = checking.verdict();
  bool is_explained = verdict == Verdict::valid;
  for (std::size_t i = 0; i < checking.roles.size(); ++i) {
    is_explained = is_explained || (checking.roles[i] == CheckRole::observation &&
                                    checking.parts[i].verdict == verdict);
  }
  for (Report& part : checking.run.check_target()) {
    // A schedule has operations of its own, and often too few for each kind to succeed.
    const bool wants_more = part.verdict == Verdict::unknown &&
                            std::ranges::all_of(part.doubts, [](const Doubt& doubt) {
                              return doubt.kind == DoubtKind::too_little_tested;
                            });
    if (wants_more && checking.run.is_scripted()) continue;
    const bool is_suspect = part.verdict == Verdict::valid && !part.findings.empty();
    if (is_suspect && is_explained) {
      part.findings.clear();
    } else if (is_suspect && verdict == Verdict::unknown) {
      cast_doubt({DoubtKind::broken_client, part.reason}, part);
    } else if (is_suspect) {
      part.verdict = verdict;
    }
    checking.roles.push_back(is_suspect ? CheckRole::cause : CheckRole::observation);
    checking.add(std::move(part));
  }
}

struct RunCheck {
  CheckRole role;
  void (*add)(Checking& checking);  // adds its parts, if it has something to say
  bool needs_cluster = true;        // It does not apply to the command of `faultline run`.
};

// A cause that stands later knows more than one before it: a node that never comes back says more
// than its crash, and a failed upgrade more than both.
constexpr std::array kRunChecks{
    RunCheck{CheckRole::symptom,
             [](Checking& c) { c.add(check_completeness(c.run.history, c.run.why_halted)); },
             false},
    RunCheck{CheckRole::symptom,
             [](Checking& c) { c.add(check_safely(*make_stats(), c.run.history)); }},
    RunCheck{CheckRole::observation, add_workload, false},
    RunCheck{CheckRole::observation,
             [](Checking& c) {
               if (c.run.check_twin) c.add(c.run.check_twin());
               if (c.run.check_failing_calls) c.add(c.run.check_failing_calls());
             }},
    RunCheck{CheckRole::cause, [](Checking& c) { c.add(check_steps(c.run)); }},
    RunCheck{CheckRole::symptom, [](Checking& c) { c.add(check_recovery(c.run, c.excuses)); }},
    RunCheck{CheckRole::observation, [](Checking& c) { c.add(check_contents(c.run, c.excuses)); }},
    RunCheck{CheckRole::observation,
             [](Checking& c) {
               if (c.run.plan.agreement) c.add(check_agreement(c.run.history, c.parts));
             }},
    RunCheck{CheckRole::observation, [](Checking& c) { c.add(check_protocol(c.run, c.excuses)); }},
    RunCheck{CheckRole::observation, [](Checking& c) { c.add(check_terms(c.run, c.excuses)); }},
    RunCheck{CheckRole::symptom, [](Checking& c) { c.add(check_service(c.run, c.excuses)); }},
    RunCheck{CheckRole::cause,
             [](Checking& c) {
               if (c.has_logs()) c.add(check_crashes(c.run, c.excuses, c.notes));
             }},
    RunCheck{CheckRole::cause,
             [](Checking& c) {
               const bool has_passed =
                   c.run.plan.target == kCommandTarget && c.verdict() == Verdict::valid;
               if (has_passed && c.has_logs()) c.add(check_sanitizers(c.run));
             },
             false},
    RunCheck{CheckRole::cause, [](Checking& c) { c.add(check_health(c.run, c.excuses, c.notes)); }},
    RunCheck{CheckRole::observation, add_checks_of_target},
    RunCheck{CheckRole::observation,
             [](Checking& c) {
               if (c.run.check_earlier_data) c.add(c.run.check_earlier_data());
             }},
    RunCheck{CheckRole::cause,
             [](Checking& c) { c.add(check_assertions(c.run.history, c.notes)); }},
    RunCheck{CheckRole::cause, [](Checking& c) { c.add(check_upgrades(c.run, c.notes)); }},
    RunCheck{CheckRole::symptom,
             [](Checking& c) {
               if (c.verdict() == Verdict::valid) c.add(check_injected_faults(c.run));
             }},
    RunCheck{CheckRole::symptom,
             [](Checking& c) {
               if (c.verdict() == Verdict::valid) c.add(check_earlier_rate(c.run.plan));
             },
             false},
};

// Returns the part that gives the reason: the first one that has the run's verdict, unless that is
// no observation and there is a cause.
std::size_t decisive_part(const Checking& checking) {
  const Verdict verdict = checking.verdict();
  const auto first = static_cast<std::size_t>(
      std::ranges::find(checking.parts, verdict, &Report::verdict) - checking.parts.begin());
  if (checking.roles[first] == CheckRole::observation) return first;
  for (std::size_t i = checking.parts.size(); i-- > first;) {
    const Report& part = checking.parts[i];
    if (checking.roles[i] != CheckRole::cause || part.verdict != verdict) continue;
    // A check that only tested too little explains no other result.
    if (!part.findings.empty() || part.doubts.front().kind != DoubtKind::too_little_tested)
      return i;
  }
  return first;
}

// Only this function sets the verdict of a run, and its reason is the last thing that it makes.
Report combine(Checking& checking) {
  const CheckedRun& run = checking.run;
  Report all;
  all.checker = "all";
  all.verdict = checking.verdict();
  if (all.verdict != Verdict::valid) {
    const std::size_t decisive = decisive_part(checking);
    const auto collect = [&all](const Report& part) {
      std::ranges::copy(part.findings, std::back_inserter(all.findings));
      std::ranges::copy(part.doubts, std::back_inserter(all.doubts));
    };
    collect(checking.parts[decisive]);
    for (std::size_t i = 0; i < checking.parts.size(); ++i) {
      if (i != decisive) collect(checking.parts[i]);
    }
    std::string busy = all.verdict == Verdict::unknown ? note_on_busy_machine(run) : "";
    if (!busy.empty()) all.doubts.push_back({DoubtKind::busy_machine, std::move(busy)});
    const bool is_symptom = checking.roles[decisive] == CheckRole::symptom;
    const std::string deaths = is_symptom ? why_no_node_is_left(run) : "";
    all.reason = deaths.empty() ? checking.parts[decisive].reason : deaths;
    if (all.verdict == Verdict::unknown && has_tested_nothing(checking.parts)) {
      all.reason += hint_at_early_schedule(run);
    }
  }
  all.parts = std::move(checking.parts);
  return all;
}

}  // namespace

RunVerdict decide(const CheckedRun& run) {
  Checking checking{run, Excuses(run)};
  for (const RunCheck& check : kRunChecks) {
    if (check.needs_cluster && run.plan.target == kCommandTarget) continue;
    check.add(checking);
    checking.roles.resize(checking.parts.size(), check.role);
  }
  RunVerdict verdict{combine(checking), std::move(checking.notes), {}};
  if (std::string note = note_on_earlier_failure(run.plan, verdict.report); !note.empty())
    verdict.notes.push_back(std::move(note));
  FaultCounts counts = count_faults(run);
  for (const auto& [kind, count] : counts.injected) verdict.report.facts.emplace_back(kind, count);
  verdict.idle_faults = std::move(counts.idle);
  return verdict;
}

bool was_too_busy(const Report& report) {
  return report.verdict == Verdict::unknown &&
         std::ranges::count(report.doubts, DoubtKind::busy_machine, &Doubt::kind) > 0;
}

}  // namespace faultline
