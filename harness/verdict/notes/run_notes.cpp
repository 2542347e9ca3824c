#include "harness/verdict/notes/run_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <optional>

#include "harness/core/api_driver.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/injected_faults.hpp"
#include "harness/verdict/notes/doubtful_failures.hpp"
#include "harness/verdict/notes/slow_start.hpp"
#include "harness/verdict/service.hpp"

namespace faultline {
namespace {

// Clients that died or hung leave operations of unknown outcome, which make a verdict weaker.
std::string note_on_client_faults(const CheckedRun& run) {
  const std::string log = run.log_of("clients");
  std::ifstream lines(log);
  LogNote first;
  int count = 0;
  for (std::string line; std::getline(lines, line);) {
    const auto note = LogNote::of(line);
    if (note && ++count == 1) first = *note;
  }
  if (count == 0) return "";
  return fmt::format("a client died, hung or gave a malformed answer {} {:.3f} s: {}; see {}",
                     count == 1 ? "once, at" : fmt::format("{} times, the first at", count),
                     to_seconds(first.at), printable(first.what), log);
}

std::string note_on_unknown_leader(const CheckedRun& run) {
  constexpr Duration kLongEnough = 5 * kSecond;  // for one to be elected, and asked
  const History& history = run.history;
  if (!run.rules.has_leader || history.empty() || history.back().time < kLongEnough) return "";
  const bool known = std::ranges::any_of(
      history, [](const Op& op) { return op.is_nemesis() && op.f == f::kLeader; });
  return known ? ""
               : "no leader was ever found, so no fault was aimed at a leader: is 'leader' in "
                 "target.json correct? doctor --target shows the answers";
}

// If faults or waits of a schedule came to nothing, it may not have tested what it was written for.
std::string note_on_missed_faults(const CheckedRun& run) {
  if (!run.has_schedule) return "";
  const Op* first = nullptr;
  std::size_t count = 0;
  for (const NemesisOp& of : nemesis_ops(run.history)) {
    if (!of.completion) continue;
    const Op& op = run.history[*of.completion];
    if (is_mark(op.f) || op.error.empty() || kind_of(op.error) == ErrorKind::unconfirmed) continue;
    // The controller adds these to every schedule.
    if (op.f == kCompare || op.f == kCompareAnswers) continue;
    if (count++ == 0) first = &op;
  }
  if (first == nullptr) return "";
  return fmt::format("{} of the schedule did nothing, the first at {:.3f} s: {}: {}",
                     count == 1 ? "a fault" : fmt::format("{} faults", count),
                     to_seconds(first->time), printable(first->f.name()),
                     printable(first->error.name()));
}

// A race cannot show if clients never meet at a key. Operations that name no key count as being on
// the same one. The final reads do not count, and a schedule has the overlaps that it is meant to.
std::string note_on_missing_contention(const CheckedRun& run, Verdict verdict) {
  if (!run.shares_data || run.is_scripted() || verdict == Verdict::invalid) return "";
  std::map<Process, Value> open;  // the key of each operation that is running
  bool has_operations = false;
  for (const Op& op : run.history) {
    if (op.is_nemesis() && op.f == f::kHealed) break;
    if (op.is_nemesis()) continue;
    open.erase(op.process);
    if (op.type != OpType::invoke) continue;
    if (std::ranges::any_of(open, [&](const auto& other) { return other.second == op.key; })) {
      return "";
    }
    open.emplace(op.process, op.key);
    has_operations = true;
  }
  if (!has_operations) return "";
  const char* option = "--rate";
  if (run.plan.threads_per_key == 1) option = "--threads-per-key";
  if (run.plan.concurrency == 1) option = "--concurrency";
  return fmt::format(
      "no two operations on one key overlapped before the final reads, so races between clients "
      "were not tested; raise {}",
      option);
}

// Handovers after the last heal do not count, since no fault has forced them.
std::string note_on_steady_leader(const CheckedRun& run) {
  std::optional<LeaderMark> leader;
  for (const Op& op : run.history) {
    if (!op.is_nemesis() || op.type != OpType::invoke) continue;
    if (op.f == kHandOver) break;
    if (op.f != f::kLeader) continue;
    // A mark names only one of several leaders, so it is repeated if another of them has changed.
    const LeaderMark next = LeaderMark::of(op.value);
    if (leader && (next.node != leader->node || next.term == leader->term)) return "";
    leader = next;
  }
  if (run.plan.nodes < 2 || !leader || fault_periods(run.history).empty()) return "";
  return fmt::format(
      "{} was the only leader that was seen, so no failover was tested; a kill, pause or "
      "partition must hit the leader for long enough, so try more seeds or a longer --time-limit",
      printable(leader->node));
}

std::string note_on_missed_holds(const CheckedRun& run) {
  std::vector<std::string> missed;
  bool is_search_idle = false;
  for (const Op& op : run.history) {
    if (!op.is_nemesis() || op.type == OpType::invoke) continue;
    if (op.f == kStartHolds) is_search_idle = true;
    if (const auto asked = op.f == kHoldThread ? Hold::parse(op.value) : Error{})
      missed.push_back(asked->place);
    if (const std::optional<Hold> hold = Hold::of(op)) {
      is_search_idle = false;
      std::erase_if(missed,
                    [&](const std::string& asked) { return matches_place(asked, hold->place); });
    }
  }
  if (!missed.empty())
    return fmt::format(
        "no thread got to `{}` in time, so none was held there; does the program have that place?",
        printable(missed.front()));
  return is_search_idle ? "no thread was held; that needs a program with several threads, or with "
                          "workers that it forks"
                        : "";
}

std::string note_on_idle_nemeses(const CheckedRun& run) {
  std::vector<std::string> idle = run.plan.nemeses;
  std::erase(idle, "none");
  for (const FaultPeriod& fault : fault_periods(run.history)) {
    if (fault.kind != nullptr) std::erase(idle, fault.kind->name);
  }
  if (idle.empty()) return "";
  return fmt::format("no fault of {} took effect; try more seeds, or a longer --time-limit",
                     printable(fmt::format("{}", fmt::join(idle, " or "))));
}

std::string note_on_idle_preferences(const CheckedRun& run, Verdict verdict) {
  const std::vector<std::string>& preferred = run.plan.preferred;
  const auto is_preferred = [&](const Op& op) {
    const std::optional<Strike> strike = Strike::of(op);
    return strike && std::ranges::count(
                         preferred, PointPair{point_id(strike->point), strike->fault}.text()) > 0;
  };
  if (preferred.empty() || verdict != Verdict::valid ||
      std::ranges::any_of(run.history, is_preferred))
    return "";
  return "no fault of --prefer struck; that needs the nemesis point, and a point that is in this "
         "run's points.json";
}

// A few dead keys can use up the final phase. The checker may then name a healthy key, which no
// client had time to read.
std::string note_on_silent_keys(const CheckedRun& run, Verdict verdict) {
  constexpr std::size_t kMaxKeys = 5;
  if (verdict == Verdict::valid || !run.has_programs()) return "";
  std::map<Value, std::pair<Time, Time>> silent;  // from when and until when
  bool is_healed = false;
  for (const Op& op : run.history) {
    is_healed = is_healed || (op.is_nemesis() && op.f == f::kHealed);
    if (!is_healed || op.is_nemesis() || op.key.is_nothing()) continue;
    silent.try_emplace(op.key, op.time, op.time).first->second.second = op.time;
    if (op.type != OpType::invoke && is_answer(op)) silent.erase(op.key);
  }
  std::vector<std::string> keys;
  for (const auto& [key, period] : silent) {
    if (period.second - period.first > run.plan.recovery_bound) keys.push_back(key.to_string());
  }
  if (keys.empty()) return "";
  if (keys.size() > kMaxKeys) {
    keys.resize(kMaxKeys);
    keys.emplace_back("...");
  }
  return printable(
      fmt::format("at the end, {} {} had not answered for longer than the recovery bound",
                  keys.size() == 1 ? "key" : "keys", fmt::join(keys, ", ")));
}

}  // namespace

std::vector<std::string> notes_on(const CheckedRun& run, const RunVerdict& verdict) {
  std::vector<std::string> notes{note_on_slow_start(run),     note_on_late_clients(run),
                                 note_on_client_faults(run),  note_on_busy_machine(run),
                                 note_on_unknown_leader(run), note_on_missed_faults(run),
                                 note_on_missed_holds(run)};
  for (const auto& [fault, note] : failed_fault_commands(run.history)) {
    if (note != verdict.report.reason) notes.push_back(note);
  }
  notes.insert(notes.end(), verdict.notes.begin(), verdict.notes.end());
  notes.push_back(note_on_doubtful_failures(run, verdict.report));
  notes.push_back(note_on_missing_contention(run, verdict.report.verdict));
  notes.push_back(note_on_silent_keys(run, verdict.report.verdict));
  notes.push_back(note_on_idle_preferences(run, verdict.report.verdict));
  if (run.has_programs() && !run.is_scripted() && verdict.report.verdict == Verdict::valid) {
    notes.insert(notes.end(), {note_on_steady_leader(run), note_on_idle_nemeses(run)});
  }
  std::erase(notes, "");
  return notes;
}

}  // namespace faultline
