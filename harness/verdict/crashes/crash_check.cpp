#include "harness/verdict/crashes/crash_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <optional>
#include <set>
#include <utility>

#include "checkers/starvation.hpp"
#include "checkers/variants.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/crashes/crash_form.hpp"
#include "harness/verdict/crashes/node_deaths.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// A failure of a node, or an end that is none.
struct Incident {
  enum class Weight { failure, doubt, note };
  Weight weight = Weight::failure;
  DoubtKind doubt = DoubtKind::undecided;
  Finding finding;                  // without its reason
  std::string variant;              // see checkers/variants.hpp
  std::string what;                 // "n2 was ended by signal 11 (SIGSEGV) at 3.1 s"
  std::string headline;             // what its log says about it, if it does
  std::string remark;               // follows the headline
  std::string stack;                // of a fatal signal
  std::size_t line = 0;             // of the log
  std::vector<std::string> report;  // the lines that matter

  const std::string& node() const { return finding.nodes.front(); }
  std::string reason() const { return what + (headline.empty() ? "" : ": " + headline) + remark; }
};

// Returns whether the program ended by a programming error, which no fault excuses.
bool is_inexcusable(const NodeDeath& death) {
  return death.logged.is_programming_error || death.signal() == SIGSEGV ||
         death.signal() == SIGBUS || death.signal() == SIGFPE;
}

class CrashJudge {
 public:
  CrashJudge(const CheckedRun& run, const Excuses& excuses)
      : run_(run), excuses_(excuses), starvation_(run.history) {
    std::set<std::string> nodes;
    for (NodeId node = 0; node < run.plan.nodes; ++node) nodes.insert(node_name(node));
    for (const Op& op : run.history) {
      if (const auto death = DeathMark::of(op)) nodes.insert(death->node);
      if (const auto down = DownMark::of(op)) down_.insert(down->node);
    }
    for (const std::string& node : nodes) add(node);
    std::ranges::stable_sort(incidents_, {}, [](const Incident& one) { return one.finding.time; });
  }

  Report report() const {
    std::vector<const Incident*> all = with_weight(Incident::Weight::failure);
    std::vector<Finding> findings;
    Value::List variants;
    for (const Incident* incident : all) {
      const auto is_same = [&](const Finding& known) {
        return known.kind == incident->finding.kind && known.identity == incident->finding.identity;
      };
      if (std::ranges::any_of(findings, is_same)) continue;
      findings.push_back(incident->finding);
      findings.back().reason = incident->reason();
      variants.emplace_back(incident->variant);
    }
    if (all.empty()) all = with_weight(Incident::Weight::doubt);
    std::vector<Doubt> doubts;
    if (findings.empty() && !all.empty()) doubts = {{all.front()->doubt, all.front()->reason()}};
    Report report = conclude("crashes", std::move(findings), std::move(doubts));
    if (!all.empty()) describe(all, report);
    add_variants(std::move(variants), report);
    return report;
  }

  void add_notes(std::vector<std::string>& notes) const {
    for (const Incident* incident : with_weight(Incident::Weight::note)) {
      if (down_.contains(incident->node())) continue;  // the check "health" says more
      notes.push_back(
          fmt::format("{}; its log: {}", incident->what, run_.log_of(incident->node())));
    }
  }

 private:
  std::vector<const Incident*> with_weight(Incident::Weight weight) const {
    std::vector<const Incident*> some;
    for (const Incident& incident : incidents_) {
      if (incident.weight == weight) some.push_back(&incident);
    }
    return some;
  }

  // Returns when the controller first started a node again that then stayed down. The ends after
  // that are the finding of the check "health".
  Time first_failed_restart(const std::string& node) const {
    bool is_healed = false;
    for (const Op& op : run_.history) {
      if (!op.is_nemesis() || !down_.contains(node)) continue;
      is_healed = is_healed || op.f == f::kHealed;
      if (is_healed && op.f == f::kRestarted && op.value == Value(node)) return op.time;
    }
    return kNever;
  }

  void add(const std::string& node) {
    const NodeRecord record = read_node(run_, node);
    const Time until = first_failed_restart(node);
    std::set<std::size_t> known;  // the lines of the reports with which the program ended
    for (const NodeDeath& death : record.deaths) {
      known.insert(death.logged.crash);
      if (death.at <= until || (is_inexcusable(death) && excuses_.may_stay_down(node))) add(death);
    }
    for (const LoggedCrash& crash : record.log.crashes) {
      if (!known.contains(crash.line) && crash.after < until) add(node, crash);
    }
  }

  bool has_restart_policy(const std::string& node) const {
    return std::ranges::count(run_.rules.restarted_nodes, node) > 0;
  }

  // Adds a failure that the program survived, or whose end has no mark: it was killed, or its
  // target started it again at once, as etcd's does while a node joins.
  void add(const std::string& node, const LoggedCrash& crash) {
    const auto exact = run_.time_of_line ? run_.time_of_line(node, crash.line) : std::nullopt;
    const Time at = exact.value_or(crash.after);
    if (!crash.is_programming_error && excuses_.had_disk_errors(node, at)) return;
    if (crash.may_be_giving_up && excuses_.may_give_up(crash.after, crash.before)) return;
    // Many services wait for others by failing and being restarted.
    const bool is_before_test = !run_.history.empty() && crash.before <= run_.history.front().time;
    if (is_before_test && !crash.is_programming_error && has_restart_policy(node)) return;
    Incident incident;
    incident.finding = {run_kind::kNodeCrashed, "", identity_of(crash.report), {}, {node}, at};
    incident.what = fmt::format("{} reported a failure {} {:.{}f} s", node, exact ? "at" : "after",
                                to_seconds(at), exact ? 6 : 1);
    incident.headline = printable(headline_of(crash.report));
    incident.variant = printable(place_of(crash.report));
    incident.line = crash.line;
    incident.report = crash.report;
    if (crash.may_be_giving_up) doubt_if_busy(incident);
    incidents_.push_back(std::move(incident));
  }

  void add(const NodeDeath& death) {
    const LoggedEnd& logged = death.logged;
    Incident incident;
    incident.finding = {death.is_crash() ? run_kind::kNodeCrashed : run_kind::kNodeExited,
                        "",
                        death.identity(),
                        {death.event},
                        {death.mark.node},
                        death.moment()};
    incident.what =
        fmt::format("{} {} at {}", printable(death.mark.node), death.how(), death.when());
    incident.headline = death.headline();
    incident.variant = death.variant();
    incident.stack = printable(logged.stack);
    incident.line = logged.crash != 0 ? logged.crash : logged.line;
    incident.report = logged.report;
    if (incident.headline.empty() && death.signal() == 0) {
      for (const std::string& line : last_lines_of(logged.report, 1)) {
        incident.remark = "; it printed last: " + line;
      }
      if (!logged.exception.empty())
        incident.remark = "; it logged: " + shown_line(logged.exception);
    }
    const bool reports_failure = logged.explains && !logged.may_be_giving_up;
    if (const std::optional<std::string> excuse = excuse_for(death)) {
      incident.weight = Incident::Weight::note;
      incident.what += *excuse;
    } else if (!reports_failure && may_have_lacked_memory(death, run_)) {
      incident.weight = Incident::Weight::doubt;
      incident.doubt = DoubtKind::out_of_memory;
      if (!death.mark.end()->lacked_memory) {
        incident.what += ": perhaps its machine ran out of memory";
      }
    } else if (!death.is_crash()) {
      doubt_if_busy(incident);
    }
    incidents_.push_back(std::move(incident));
  }

  // Returns the words that say why the end is no failure, which may be none. Returns nullopt if
  // nothing excuses it.
  std::optional<std::string> excuse_for(const NodeDeath& death) const {
    const std::string& node = death.mark.node;
    const std::optional<ProgramEnd> end = death.mark.end();
    if (death.logged.is_programming_error) return std::nullopt;
    if (!end || end->is_success()) return "";
    if (death.logged.ignored) return ", which target.json ignores";
    if (is_inexcusable(death)) return std::nullopt;
    if (excuses_.was_removed(node, death.at, death.at)) {
      return ", after it had been removed from the cluster";
    }
    if (excuses_.had_disk_errors(node, death.at)) return ", as its disk failed";
    if (death.signal() == 0 && excuses_.may_await_other_service(node, death.moment())) {
      return ", as it started while a fault may have held up a service that it depends on";
    }
    if (death.is_crash() || end->lacked_memory) return std::nullopt;
    if (run_.rules.restarts || has_restart_policy(node)) return "";
    // The check "health" judges a node that does not start later, either.
    const bool has_failed_to_recover = end->was_offline && !down_.contains(node) &&
                                       !excuses_.may_stay_down(node) &&
                                       !excuses_.may_give_up_offline(node, death.at);
    if (has_failed_to_recover) return std::nullopt;
    if (excuses_.may_give_up(death.at, death.at)) return ", which a fault may explain";
    return std::nullopt;
  }

  // A program may give up when it gets no processor, but nobody knows that it did.
  void doubt_if_busy(Incident& incident) const {
    const Time at = *incident.finding.time;
    const std::string busy = starvation_.excuse(std::max<Time>(0, at - 5 * kSecond), at);
    if (busy.empty()) return;
    incident.weight = Incident::Weight::doubt;
    incident.doubt = DoubtKind::busy_machine;
    incident.remark += busy;
  }

  void describe(const std::vector<const Incident*>& all, Report& report) const {
    constexpr std::size_t kMaxShown = 5;
    Value::List nodes;
    for (const Incident* incident : all) {
      const Value node(incident->node());
      if (std::ranges::find(nodes, node) == nodes.end()) nodes.push_back(node);
    }
    report.facts.emplace_back("failures", static_cast<std::int64_t>(all.size()));
    report.facts.emplace_back("nodes", std::move(nodes));
    for (std::size_t i = 0; i < std::min(all.size(), kMaxShown); ++i) report.text += text(*all[i]);
    if (all.size() > kMaxShown) {
      report.text += fmt::format("{} more failures are not shown.\n", all.size() - kMaxShown);
    }
  }

  std::string text(const Incident& incident) const {
    const std::string log = run_.log_of(incident.node());
    const std::string what =
        incident.what + (incident.stack.empty() ? "" : " in " + incident.stack);
    if (incident.report.empty()) {
      return fmt::format("{}; its log says nothing: {}\n\n", what, log);
    }
    std::string lines = fmt::format("{}; {}:{} {}:\n\n", what, log, incident.line,
                                    incident.headline.empty() ? "ends" : "says");
    for (const std::string& line : incident.report) lines += "  " + shown_line(line) + "\n";
    return lines + "\n";
  }

  const CheckedRun& run_;
  const Excuses& excuses_;
  const Starvation starvation_;
  std::set<std::string> down_;  // the nodes that did not come back
  std::vector<Incident> incidents_;
};

}  // namespace

Report check_crashes(const CheckedRun& run, const Excuses& excuses,
                     std::vector<std::string>& notes) {
  const CrashJudge judge(run, excuses);
  judge.add_notes(notes);
  return judge.report();
}

std::optional<Report> check_sanitizers(const CheckedRun& run) {
  const CrashLog log = read_crash_log(run.log_of(node_name(0)), {});
  const auto crash = std::ranges::find_if(log.crashes, [](const LoggedCrash& each) {
    return begins_sanitizer_report(each.report.front());
  });
  if (crash == log.crashes.end()) return std::nullopt;
  const std::string reason = "a sanitizer reported " + printable(headline_of(crash->report));
  Report report = conclude("sanitizers",
                           {{run_kind::kSanitizerReport, reason, identity_of(crash->report)}}, {});
  for (const std::string& line : crash->report) report.text += shown_line(line) + "\n";
  return report;
}

}  // namespace faultline
