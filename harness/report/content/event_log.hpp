// EventLog: what happened in a stored run, in order of time: messages, lines of logs, faults and
// operations, each as a value with a line of text. It only reads the run's files; `ensure_trace`
// (traced_run.hpp) first gives a run the trace that it lacks. Plain values; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/core/result.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// All texts are printable and have one line.
struct RunEvent {
  enum class Kind : std::uint8_t {
    message,
    log,
    fault,      // was injected or healed
    mark,       // of the controller: a node leads, died, or lost writes
    operation,  // of a client: its invocation, or its completion
  };

  Kind kind = Kind::message;
  Time at = 0;  // for a message, when it was sent
  // The sender of a message, the name of a log, or "process 3". Empty for faults and marks.
  std::string from = {};
  std::string to = {};  // the receiver of a message
  std::string text = {};

  // Only a message has these. `ended` is kNever if the trace has neither its arrival nor its loss.
  Time ended = kNever;
  std::string lost = {};     // why it was lost; empty if it was not
  std::string delayed = {};  // why it did not arrive at the first attempt, if it did later
  int copies = 0;            // how often it arrived
  std::string content = {};  // the whole message, if the trace has more than `text`
  // The numbers of its lines in the trace, or 0. They order the events of one instant.
  std::uint32_t sent_line = 0;
  std::uint32_t ended_line = 0;

  // The position of a fault, mark or operation in the history.
  std::optional<std::size_t> position = {};

  // Returns who did it: "n1 -> n2", "n1 log", "process 3", "fault" or "mark".
  std::string actor() const;
  // Returns what became of a message: "lost at 2.104000 s: the link is cut". Else empty.
  std::string fate() const;
  // Returns the time, the actor, the text and the fate, in columns.
  std::string line() const;

  friend bool operator==(const RunEvent&, const RunEvent&) = default;
};

// Returns "message", "log", "fault", "mark" or "operation".
std::string_view to_string(RunEvent::Kind kind);

struct EventWindow {
  Time from = 0;
  Time to = kNever;  // included

  bool contains(Time time) const { return from <= time && time <= to; }
};

using EventTest = std::function<bool(const RunEvent&)>;

struct EventLog {
  // Those in the window. A message is in it if it was sent, arrived or was lost there.
  std::vector<RunEvent> events;
  std::vector<std::string> names;  // of the nodes, of their services, and "clients", by the trace
  bool has_trace = false;          // Without one there are no messages.
  bool is_torn = false;            // The trace ends within a line, so later messages are missing.
  // How many log lines were left out since nothing says when they were printed.
  std::size_t untimed_lines = 0;
};

// Returns whether the run has a trace. A link or a pipe of that name does not count.
bool has_trace(const RunDirectory& run);

// Reads the events of `run`, whose history is `history`, and keeps those for which `keep` is true,
// or all. Returns an error that names file and line if the trace cannot be understood.
Result<EventLog> read_event_log(const RunDirectory& run, const History& history,
                                const EventWindow& window = {}, const EventTest& keep = nullptr);

}  // namespace faultline
