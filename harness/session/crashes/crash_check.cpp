#include "harness/session/crashes/crash_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <cstring>
#include <map>
#include <optional>
#include <string_view>

#include "checkers/starvation.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/core/upgrade_op.hpp"
#include "harness/session/crashes/crash_form.hpp"
#include "harness/session/crashes/crash_log.hpp"
#include "harness/session/judgement/node_deaths.hpp"
#include "harness/session/judgement/target_file.hpp"
#include "harness/session/run_events.hpp"

namespace faultline {
namespace {

constexpr Time kSlack = 10 * kMillisecond;  // between the note in a log and the mark

// How a program ended: one of them is not 0, or it exited with status 0, or `is_known` is false.
struct End {
  bool is_known = false;
  int status = 0;
  int signal = 0;
};

// Reads "exited with status 2" and "was ended by signal 11". A shell that ran the program exits
// with 128 and the signal.
End end_of(std::string_view how) {
  constexpr std::string_view kExited = "exited with status ";
  constexpr std::string_view kSignalled = "was ended by signal ";
  constexpr int kShell = 128;
  End end;
  const bool exited = how.starts_with(kExited);
  if (!exited && !how.starts_with(kSignalled)) return end;
  how.remove_prefix(exited ? kExited.size() : kSignalled.size());
  int number = 0;
  end.is_known = std::from_chars(how.data(), how.data() + how.size(), number).ec == std::errc();
  (exited ? end.status : end.signal) = number;
  static constexpr std::array kOfShells{SIGABRT, SIGSEGV, SIGBUS,  SIGILL, SIGFPE,
                                        SIGTRAP, SIGKILL, SIGTERM, SIGSYS};
  if (exited && std::ranges::find(kOfShells, number - kShell) != kOfShells.end()) {
    end.signal = number - kShell;
  }
  return end;
}

std::string name_of_signal(int signal) {
  const char* const name = ::sigabbrev_np(signal);
  return name == nullptr ? "" : fmt::format(" (SIG{})", name);
}

// One failure of a node, or one end that is none.
struct Finding {
  enum class Kind { failure, doubt, note };
  Kind kind = Kind::failure;
  std::string node;
  Time at = 0;
  std::string what;                 // "n2 was ended by signal 11 (SIGSEGV) at 3.1 s"
  std::string headline;             // what its log says about it, if it does
  std::string last_words;           // what it printed before it exited, if that is all there is
  std::size_t line = 0;             // of the log
  std::vector<std::string> report;  // the lines that matter
};

// Whether the last change of the cluster's members before `at` that names the node removed it. It
// is no part of the cluster then, and a real one would be shut down.
bool was_removed(const History& history, const std::string& node, Time at) {
  static const Symbol kChangeMembers = Symbol::of("change-members");
  bool removed = false;
  for (const Op& op : history) {
    if (op.time > at) break;
    const bool changes = op.f == kChangeMembers || op.f == kBeginChange;
    if (!op.is_nemesis() || op.type != OpType::invoke || !changes) continue;
    const Value::List words = op.value.items();
    for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
      if (words[i + 1] == Value(node)) removed = words[i] == Value("remove");
    }
  }
  return removed;
}

// Returns false if the corruption that begins at this position ended without a damaged read.
bool has_damaged_reads(const History& history, std::size_t begin) {
  static const Symbol kStop = Symbol::of("stop-corruption");
  for (std::size_t i = begin; i < history.size(); ++i) {
    const Op& op = history[i];
    if (!op.is_nemesis() || op.f != kStop || op.type != OpType::info) continue;
    const Value::List parts = op.value.items();
    return parts.size() != 2 || parts[1] != Value(0);
  }
  return true;
}

// Whether the node's disk gave errors at that time or shortly before: to end then is what many
// programs do by design, with whatever signal or message. A program may notice at any later time
// that its disk has returned wrong data, so that excuses it for the rest of the run.
bool had_bad_disk(const History& history, const std::string& node, Time at) {
  static const Symbol kFail = Symbol::of("fail-disk");
  static const Symbol kRestore = Symbol::of("restore-disk");
  static const Symbol kCorrupt = Symbol::of("start-corruption");
  Time until = -1;  // it was bad, or is
  for (std::size_t i = 0; i < history.size() && history[i].time <= at; ++i) {
    const Op& op = history[i];
    const bool corrupts = op.is_nemesis() && op.f == kCorrupt && op.value.is_text();
    if (corrupts && op.value.text().starts_with(node + "=") && has_damaged_reads(history, i)) {
      return true;
    }
    if (!op.is_nemesis() || (op.f != kFail && op.f != kRestore)) continue;
    if (op.f == kRestore) {
      if (until == kNever && op.type == OpType::info) until = op.time + kSecond;
    } else if (op.value.is_text() &&
               (" " + op.value.text()).find(" " + node + "=") != std::string::npos) {
      until = kNever;
    }
  }
  return at <= until;
}

// A line of a log with blanks in place of tabs.
std::string shown(std::string_view line) {
  std::string text;
  for (const char c : line) c == '\t' ? text += "    " : text += c;
  return printable(text);
}

// The last thing that was printed; empty if nothing was.
std::string last_line(const std::vector<std::string>& lines) {
  const auto last = std::find_if(lines.rbegin(), lines.rend(), [](const std::string& line) {
    return line.find_first_not_of(" \t\r") != std::string_view::npos;
  });
  return last == lines.rend() ? "" : shown(*last);
}

class Judge {
 public:
  Judge(const TestPlan& plan, const History& history, const RunDirectory& run)
      : history_(history),
        run_(run),
        bound_(plan.recovery_bound),
        faults_(faults_of(history)),
        starvation_(history),
        patterns_(crash_patterns_of(run)),
        starts_again_(is_started_again(run)),
        is_far_away_(plan.environment == "ssh") {
    // An upgrade takes one node away for a moment, which is no reason for a majority to give up.
    std::erase_if(faults_, [&](const RunPage::Fault& fault) {
      return plan.nodes > 2 && (fault.name == kUpgrade.name() || fault.name == kDowngrade.name());
    });
    std::map<std::string, std::vector<NodeDeath>> deaths;
    for (NodeId node = 0; node < plan.nodes; ++node) deaths[node_name(node)];
    for (NodeDeath& death : deaths_in(history)) deaths[death.node].push_back(std::move(death));
    for (const auto& [node, its] : deaths) add(node, its);
    std::ranges::stable_sort(findings_, {}, &Finding::at);
  }

  CrashCheck result() const {
    CrashCheck check;
    check.report.checker = kCrashes;
    check.report.verdict = Verdict::valid;
    for (const auto& [kind, verdict] : {std::pair(Finding::Kind::failure, Verdict::invalid),
                                        std::pair(Finding::Kind::doubt, Verdict::unknown)}) {
      if (check.report.verdict == Verdict::valid) describe(kind, verdict, check.report);
    }
    for (const Finding& finding : findings_) {
      if (finding.kind != Finding::Kind::note) continue;
      check.notes.push_back(fmt::format("{}; its log: {}", finding.what, log_of(finding.node)));
    }
    return check;
  }

 private:
  std::string log_of(const std::string& node) const { return run_.file(node + ".log").string(); }

  void add(const std::string& node, const std::vector<NodeDeath>& deaths) {
    const CrashLog log = read_crash_log(log_of(node), patterns_);
    auto end = log.ends.begin();
    for (const NodeDeath& death : deaths) {
      const bool is_noted = end != log.ends.end() && end->noted <= death.at + kSlack;
      add(death, is_noted ? *end : LoggedEnd());
      if (is_noted) ++end;
    }
    for (const LoggedCrash& crash : log.crashes) {
      const bool is_told = std::ranges::any_of(
          log.ends.begin(), end, [&](const LoggedEnd& each) { return each.crash == crash.line; });
      if (is_told || had_bad_disk(history_, node, crash.after) ||
          (crash.may_be_giving_up && is_explained(crash.after, crash.before)))
        continue;
      Finding finding;
      finding.node = node;
      finding.at = crash.after;
      finding.what =
          fmt::format("{} reported a failure after {:.1f} s", node, to_seconds(crash.after));
      add_report(crash.report, crash.line, finding);
      findings_.push_back(std::move(finding));
    }
  }

  static void add_report(const std::vector<std::string>& report, std::size_t line,
                         Finding& finding) {
    finding.headline = printable(headline_of(report));
    finding.line = line;
    finding.report = report;
  }

  void add(const NodeDeath& death, const LoggedEnd& logged) {
    const End end = end_of(death.how);
    Finding finding;
    finding.node = death.node;
    finding.at = death.at;
    finding.what =
        fmt::format("{} {}{} at {:.1f} s", printable(death.node), printable(death.how),
                    end.signal != 0 ? name_of_signal(end.signal) : "", to_seconds(death.at));
    finding.report = logged.report;
    finding.line = logged.line;
    if (logged.explains) {
      add_report(logged.report, logged.crash != 0 ? logged.crash : logged.line, finding);
    }
    finding.kind = kind_of(death, end, logged, finding.what);
    if (finding.headline.empty() && end.signal == 0) finding.last_words = last_line(logged.report);
    findings_.push_back(std::move(finding));
  }

  // Adds to `what` why it may be no failure.
  Finding::Kind kind_of(const NodeDeath& death, const End& end, const LoggedEnd& logged,
                        std::string& what) const {
    if (!end.is_known || (end.status == 0 && end.signal == 0)) return Finding::Kind::note;
    if (logged.ignored) {
      what += ", which target.json ignores";
      return Finding::Kind::note;
    }
    if (was_removed(history_, death.node, death.at)) {
      what += ", after it had been removed from the cluster";
      return Finding::Kind::note;
    }
    const bool is_wild = end.signal == SIGSEGV || end.signal == SIGBUS;
    if (!is_wild && had_bad_disk(history_, death.node, death.at)) {
      what += ", as its disk failed";
      return Finding::Kind::note;
    }
    if (logged.explains && !logged.may_be_giving_up) return Finding::Kind::failure;
    if (ProgramEnd::of(death.how)->lacked_memory) return Finding::Kind::doubt;
    if (end.signal == SIGKILL && is_far_away_) {
      what += ": perhaps its machine ran out of memory";
      return Finding::Kind::doubt;
    }
    if (end.signal != 0) return Finding::Kind::failure;
    if (starts_again_) return Finding::Kind::note;
    if (!is_explained(death.at, death.at)) return Finding::Kind::failure;
    what += ", which a fault may explain";
    return Finding::Kind::note;
  }

  // Whether a program may have given up between these times because of what was done to the
  // cluster, or as it had no processor.
  bool is_explained(Time from, Time to) const {
    const Time since = from - std::min(from, bound_);
    const bool by_fault = std::ranges::any_of(faults_, [&](const RunPage::Fault& fault) {
      return fault.from <= to && (fault.to == kNever || fault.to >= since);
    });
    return by_fault || !starvation_.excuse(std::max<Time>(0, from - 5 * kSecond), from).empty();
  }

  // The failures of that kind; nothing if there are none.
  void describe(Finding::Kind kind, Verdict verdict, Report& report) const {
    constexpr std::size_t kMostTold = 5;
    std::vector<const Finding*> all;
    for (const Finding& finding : findings_) {
      if (finding.kind == kind) all.push_back(&finding);
    }
    if (all.empty()) return;
    const Finding& first = *all.front();
    report.verdict = verdict;
    report.reason = first.what;
    if (!first.headline.empty()) report.reason += ": " + first.headline;
    if (!first.last_words.empty()) report.reason += "; it printed last: " + first.last_words;
    Value::List nodes;
    for (const Finding* finding : all) {
      if (std::ranges::find(nodes, Value(finding->node)) == nodes.end()) {
        nodes.emplace_back(finding->node);
      }
    }
    report.facts.emplace_back("failures", static_cast<std::int64_t>(all.size()));
    report.facts.emplace_back("nodes", std::move(nodes));
    for (std::size_t i = 0; i < std::min(all.size(), kMostTold); ++i) report.text += told(*all[i]);
    if (all.size() > kMostTold) {
      report.text += fmt::format("{} more failures are not shown.\n", all.size() - kMostTold);
    }
  }

  std::string told(const Finding& finding) const {
    if (finding.report.empty()) {
      return fmt::format("{}; its log says nothing: {}\n\n", finding.what, log_of(finding.node));
    }
    std::string text = fmt::format("{}; {}:{} {}:\n\n", finding.what, log_of(finding.node),
                                   finding.line, finding.headline.empty() ? "ends" : "says");
    for (const std::string& line : finding.report) text += "  " + shown(line) + "\n";
    return text + "\n";
  }

  const History& history_;
  const RunDirectory& run_;
  const Duration bound_;
  std::vector<RunPage::Fault> faults_;
  const Starvation starvation_;
  const CrashPatterns patterns_;
  const bool starts_again_;
  const bool is_far_away_;  // nobody knows what the kernel did there
  std::vector<Finding> findings_;
};

}  // namespace

CrashCheck check_crashes(const TestPlan& plan, const History& history, const RunDirectory& run) {
  return Judge(plan, history, run).result();
}

}  // namespace faultline
