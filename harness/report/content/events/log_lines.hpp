// Reads the lines of a run's logs with the times at which they were printed, for event_log. In the
// simulator each line begins with its time. In virtual time a file beside the logs has the times
// (harness/environments/virtual/debugging/log_times.hpp). In real time they are not known.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/report/content/event_log.hpp"

namespace faultline {

struct LogLines {
  std::vector<RunEvent> events;  // log by log
  std::size_t untimed = 0;       // lines that were left out, of the whole run
};

// The simulator rounds the times in its logs to microseconds. A line gets the exact time back if
// one of the ascending `instants` fits. A log that cannot be read is left out.
LogLines read_log_lines(const RunDirectory& run, const EventWindow& window,
                        const std::vector<Time>& instants);

// Returns when the line with that number, from 1, was printed. It is known in virtual time only.
std::optional<Time> time_of_log_line(const RunDirectory& run, const std::string& log,
                                     std::size_t number);

}  // namespace faultline
