// Reads the messages of a trace (harness/environments/sim/trace.hpp), for event_log. Pure.
#pragma once

#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/store/source.hpp"

namespace faultline {

struct TraceMessages {
  std::vector<std::string> names;  // see EventLog
  std::vector<RunEvent> messages;  // in the order of sending
  std::vector<Time> instants;      // of all lines of the trace in the window, ascending
  bool is_torn = false;            // see EventLog
};

// Returns an error that names file and line if the trace cannot be understood. Only the lines of
// messages in the window are parsed in full. `keep` may be null.
Result<TraceMessages> read_messages(const Source& trace, const EventWindow& window,
                                    const EventTest& keep);

// Returns the node that has answered an operation: the only one whose messages reached the clients
// in the last `time_to_read` before the operation was complete, or else while it ran. Returns an
// empty text if there is none, or several.
std::string answering_node(const Source& trace, Duration time_to_read, Time invoked,
                           Time completed);

}  // namespace faultline
