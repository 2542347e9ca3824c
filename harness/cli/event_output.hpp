// Prints the events of a stored run on standard output, for `messages`, `debug --print`, and the
// --log options of `maelstrom test`.
#pragma once

#include "harness/report/content/event_log.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline::cli {

struct EventFormat {
  bool full = false;  // whole messages in place of their summaries
  bool json = false;
};

// Reads the values of --from and --to. Throws UsageError if they are no times, or in the wrong
// order.
EventWindow window_of(const std::optional<std::string>& from, const std::optional<std::string>& to);
void print_event(const RunEvent& event, const EventFormat& format);

struct MessageLogOptions {
  bool errors = false;    // what the nodes printed
  bool sent = false;      // every message
  bool received = false;  // those that arrived
};

// Throws SystemError if the run's trace cannot be read.
void print_messages(const RunDirectory& run, const MessageLogOptions& options);

}  // namespace faultline::cli
