#include "harness/import/judgement/workload_judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checkers/labels.hpp"
#include "checkers/log.hpp"
#include "checkers/restate.hpp"
#include "checkers/stats.hpp"
#include "harness/core/invocation_flags.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

bool is_look(const Op& op) {
  return op.f == f::kRead || op.f == log_ops::kPoll || op.f == log_ops::kRewind;
}

// Returns the position of the last write of each key. The key nil stands for all keys.
std::map<Value, std::size_t> last_writes(const History& history) {
  std::map<Value, std::size_t> last;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    const bool moves = op.f == log_ops::kAssign || op.f == log_ops::kSubscribe ||
                       op.f == log_ops::kCrash || op.f == log_ops::kDebug;
    if (op.is_nemesis() || is_look(op) || moves) continue;
    if (op.type == OpType::invoke || op.type == OpType::ok) last[op.key] = last[Value()] = i;
  }
  return last;
}

// Follows the faults by the names of Jepsen's nemeses: stop-partition heals start-partition, resume
// heals pause, and start heals kill. Nothing but heal ends a fault of another name.
void follow_faults(const std::string& name, bool has_killed, std::set<std::string>& faults) {
  if (name.starts_with("heal")) {
    faults.clear();
  } else if (name.starts_with("stop")) {
    faults.erase("start" + name.substr(4));
  } else if (name == "resume") {
    faults.erase("pause");
  } else if (name == "start" && has_killed) {
    faults.erase("kill");
  } else {
    faults.insert(name);
  }
}

// Flags the last read of each process and key, if it succeeded after the last write.
void flag_last_reads(History& history) {
  const std::map<Value, std::size_t> written = last_writes(history);
  std::map<Process, std::size_t> open;
  std::map<std::pair<Process, Value>, std::size_t> last;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.is_nemesis() || !is_look(op)) continue;
    if (op.type == OpType::invoke) open[op.process] = i;
    if (op.type == OpType::ok) last[{op.process, op.key}] = open[op.process];
  }
  for (const auto& [reader, at] : last) {
    const auto write = written.find(reader.second);
    if (write == written.end() || write->second < at) history[at].error = kFinalRead;
  }
}

// The checkers of sets know only integers.
void number_elements(RecordedHistory& history) {
  const auto adds = [](const Op& op) { return !op.is_nemesis() && op.f != f::kRead; };
  const auto adds_other = [&](const Op& op) {
    return adds(op) && op.type == OpType::invoke && !op.value.is_integer();
  };
  if (std::ranges::none_of(history.ops, adds_other)) return;
  std::map<Value, std::int64_t> numbers;
  const auto number = [&](const Value& element) {
    return Value(numbers.emplace(element, std::ssize(numbers) + 1).first->second);
  };
  for (Op& op : history.ops) {
    if (adds(op)) {
      op.value = op.type == OpType::invoke ? number(op.value) : Value();
    } else if (!op.is_nemesis() && op.type == OpType::ok) {
      Value::List elements = op.value.items();
      std::ranges::transform(elements, elements.begin(), number);
      op.value = std::move(elements);
    }
  }
  history.notes.emplace_back("the elements are numbered from 1, in the order in which they appear");
}

// Neither ids nor totals depend on when an operation was invoked.
void add_invocations(RecordedHistory& history) {
  if (std::ranges::count(history.ops, OpType::invoke, &Op::type) > 0) return;
  const History ops = std::exchange(history.ops, {});
  const std::vector<std::uint32_t> lines = std::exchange(history.lines, {});
  for (std::size_t i = 0; i < ops.size(); ++i) {
    history.ops.insert(history.ops.end(), {completion(ops[i], OpType::invoke), ops[i]});
    history.lines.insert(history.lines.end(), 2, lines[i]);
  }
}

Report check_flagged(const History& ops, const Labels& labels, const WorkloadChecker& workload) {
  std::vector<std::unique_ptr<Checker>> checkers;
  checkers.push_back(make_stats());
  checkers.push_back(workload.make_checker());
  return compose(std::move(checkers))->check(ops, {.labels = &labels});
}

}  // namespace

bool flag_final_reads(History& history, Duration settle, bool is_healed) {
  const std::map<Value, std::size_t> written = last_writes(history);
  std::set<std::string> faults;
  Time disturbed = 0;
  bool has_killed = false;
  bool has_any = false;
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op& op = history[i];
    if (op.is_nemesis()) {
      has_killed = has_killed || op.f.name() == "kill";
      follow_faults(op.f.name(), has_killed, faults);
      disturbed = op.time;
    }
    if (op.is_nemesis() || op.type != OpType::invoke || !is_look(op)) continue;
    const auto write = written.find(op.key);
    const bool is_last = write == written.end() || write->second < i;
    const Time quiet =
        std::max(disturbed, write == written.end() ? 0 : history[write->second].time);
    const bool is_late = (is_healed || faults.empty()) && op.time - quiet >= settle;
    op.error = is_last && (is_late || op.error == kFinalRead) ? kFinalRead : Symbol();
    has_any = has_any || op.error == kFinalRead;
  }
  return has_any;
}

void restate_for_workload(const WorkloadChecker& workload, RecordedHistory& history) {
  if (workload.object.ends_with("set") || workload.object == "broadcast") number_elements(history);
  if (workload.object.ends_with("queue")) restate_final_drains(history.ops, history.lines);
  if (workload.object == "bank" || workload.object == "ids") add_invocations(history);
  for (Op& op : history.ops) {
    if (op.is_nemesis()) continue;
    if (workload.object == "pn-counter" && op.f.name().ends_with("crement")) {
      if (op.value.is_nothing()) op.value = 1;
      const bool is_taken = op.f.name() == "decrement" && op.value.is_integer();
      if (is_taken && op.value != Value(INT64_MIN)) op.value = -op.value.integer();
      op.f = f::kAdd;
    }
    if (workload.object != "echo" || op.type != OpType::ok) continue;
    // Maelstrom records the whole answer, {:type "echo_ok", :echo "text"}.
    const Value::List members = op.value.items();
    if (std::ranges::count(members, Value(Value::List{"type", "echo_ok"})) == 0) continue;
    for (const Value& member : members) {
      const Value::List parts = member.items();
      if (parts.size() == 2 && parts[0] == Value("echo")) op.value = parts[1];
    }
  }
}

Report check_by_workload(const RecordedHistory& history, const WorkloadChecker& workload) {
  const Labels labels{.lines = history.lines};
  if (!workload.settle) return check_flagged(history.ops, labels, workload);
  History ops = history.ops;
  flag_final_reads(ops, *workload.settle, workload.is_settle_given);
  Report report = check_flagged(ops, labels, workload);
  if (report.verdict != Verdict::unknown) return report;
  flag_last_reads(ops);
  report = check_flagged(ops, labels, workload);
  if (report.verdict != Verdict::invalid) return report;
  cast_doubt({DoubtKind::ambiguous_input,
              fmt::format(
                  "nothing shows that the replicas had time to converge: say with --settle SECONDS "
                  "how long they may take after the last write and the last op of the nemesis ({})",
                  report.reason)},
             report);
  return report;
}

}  // namespace faultline
