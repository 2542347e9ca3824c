#include "harness/report/content/event_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <utility>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/op_text.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/report/content/events/log_lines.hpp"
#include "harness/report/content/events/trace_messages.hpp"
#include "harness/report/content/run_events.hpp"

namespace faultline {
namespace {

using Events = std::vector<RunEvent>;

void add_operations(const History& history, const EventWindow& window, Events& events) {
  const OpText words(history);
  std::map<Process, std::size_t> open;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.is_nemesis()) continue;
    const bool begins = op.type == OpType::invoke;
    if (begins) open[op.process] = i;
    const auto invocation = open.find(op.process);
    if (!window.contains(op.time) || invocation == open.end()) continue;
    const std::optional<CommandEnd> end = CommandEnd::of(op);
    events.push_back(
        {.kind = RunEvent::Kind::operation,
         .at = op.time,
         .from = fmt::format("process {}", op.process),
         .text = begins ? "begins " + words.call(op)
                 : end  ? fmt::format("the command runs, and ends with status {}", end->status)
                        : words.whole(history[invocation->second], &op),
         .position = i});
  }
}

// An operation of the nemesis is shown when it is complete, since only then all is known of it.
void add_faults(const History& history, const EventWindow& window, Events& events) {
  for (const NemesisOp& of : nemesis_ops(history)) {
    const std::size_t position = of.completion.value_or(of.invocation);
    const Op& op = history[position];
    const bool is_fault = is_fault_or_cure(op);
    if ((!is_fault && !is_mark(op.f)) || !window.contains(op.time)) continue;
    events.push_back({.kind = is_fault ? RunEvent::Kind::fault : RunEvent::Kind::mark,
                      .at = op.time,
                      .text = nemesis_text(op),
                      .position = position});
  }
}

// Events of one instant are ordered as they usually cause each other: a fault or a call, a line of
// the log, a message, and the end of a call.
int rank_in_instant(const RunEvent& event, const History& history) {
  if (event.kind == RunEvent::Kind::log) return 1;
  if (event.kind == RunEvent::Kind::message) return 2;
  const bool is_operation = event.kind == RunEvent::Kind::operation;
  return is_operation && history[event.position.value_or(0)].type != OpType::invoke ? 3 : 0;
}

// A process may end one operation and begin the next in the same instant, so the events of the
// history keep their order.
void sort_by_time(const History& history, Events& events) {
  std::vector<std::pair<std::pair<Time, int>, std::size_t>> order;
  std::pair<Time, int> last_of_history{0, 0};
  for (std::size_t i = 0; i < events.size(); ++i) {
    std::pair key(events[i].at, rank_in_instant(events[i], history));
    if (events[i].position) key = last_of_history = std::max(key, last_of_history);
    order.emplace_back(key, i);
  }
  std::ranges::sort(order);
  Events sorted;
  sorted.reserve(events.size());
  for (const auto& [key, index] : order) sorted.push_back(std::move(events[index]));
  events = std::move(sorted);
}

}  // namespace

std::string RunEvent::actor() const {
  if (kind == Kind::message) return from + " -> " + to;
  if (kind == Kind::log) return from + " log";
  return kind == Kind::operation ? from : std::string(to_string(kind));
}

std::string RunEvent::fate() const {
  if (kind != Kind::message) return "";
  if (ended == kNever) return "never arrived";
  if (!lost.empty()) return fmt::format("lost at {:.6f} s: {}", to_seconds(ended), lost);
  return fmt::format("arrived at {:.6f} s{}{}", to_seconds(ended),
                     copies > 1 ? fmt::format(", {} times in all", copies) : "",
                     delayed.empty() ? "" : "; delayed: " + delayed);
}

std::string RunEvent::line() const {
  const std::string end = fate();
  return fmt::format("{:9.6f} s  {:<13}  {}{}", to_seconds(at), actor(), text,
                     end.empty() ? "" : "  [" + end + "]");
}

std::string_view to_string(RunEvent::Kind kind) {
  switch (kind) {
    case RunEvent::Kind::message: return "message";
    case RunEvent::Kind::log: return "log";
    case RunEvent::Kind::fault: return "fault";
    case RunEvent::Kind::mark: return "mark";
    case RunEvent::Kind::operation: return "operation";
  }
  return "";
}

bool has_trace(const RunDirectory& run) {
  std::error_code ignored;
  return is_regular_file(std::filesystem::symlink_status(run.file(sim::kTraceFile), ignored));
}

Result<EventLog> read_event_log(const RunDirectory& run, const History& history,
                                const EventWindow& window, const EventTest& keep) {
  EventLog log;
  Events& events = log.events;
  add_faults(history, window, events);
  add_operations(history, window, events);
  std::ranges::sort(events, {}, &RunEvent::position);
  TraceMessages traced;
  log.has_trace = has_trace(run);
  if (log.has_trace) {
    const Result<Source> trace = Source::open(run.file(sim::kTraceFile));
    if (!trace) return trace.error();
    Result<TraceMessages> read = read_messages(*trace, window, keep);
    if (!read) return read.error();
    traced = std::move(*read);
  }
  log.names = std::move(traced.names);
  log.is_torn = traced.is_torn;
  LogLines lines = read_log_lines(run, window, traced.instants);
  log.untimed_lines = lines.untimed;
  std::ranges::move(lines.events, std::back_inserter(events));
  if (keep) std::erase_if(events, [&](const RunEvent& event) { return !keep(event); });
  events.reserve(events.size() + traced.messages.size());
  std::ranges::move(std::exchange(traced.messages, {}), std::back_inserter(events));
  sort_by_time(history, events);
  return log;
}

}  // namespace faultline
