// Original: the failing run as a schedule, and the tests that differ from it in one way. Plain
// values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/failures/same_failure.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/run/schedule.hpp"

namespace faultline::explain {

// Return the nearest whole microsecond that is earlier, or later. Futures begin at such times.
Time just_before(Time time);
Time just_after(Time time);

struct Original {
  const History& history;
  const std::vector<RunEvent>& events;
  ScheduledTest test;  // repeats the history
  Aims aims = Aims::as_hit;
  std::vector<std::size_t> named = {};  // invocations of the operations that the finding is about
  Time visible = 0;                     // when the finding was complete

  // Returns the run up to that time. After it no fault is injected and no operation is invoked. The
  // faults in force are healed as in the run, within a few seconds, and the workload's final phase
  // follows. A time after the main phase changes nothing.
  ScheduledTest ending_at(Time time) const;

  // Returns whether an experiment can take the event away: a fault, the invocation of an operation,
  // or a message between nodes that arrived.
  bool can_omit(const RunEvent& event) const;
  ScheduledTest without(const RunEvent& event, ScheduledTest from) const;
  // Returns the last moment at which runs with and without the event are surely the same. A message
  // has been sent by then, so that other random choices do not make it another message.
  Time fork_of(const RunEvent& event) const;

  // Returns the position of the invocation to which the event at this position belongs.
  std::size_t invocation_of(std::size_t position) const;
};

// Moves each fault to the time at which it began, since some take seconds. A strike stays at the
// time of its hit.
void date_faults_by_their_start(const History& history, std::vector<RunEvent>& events);

// Fills in `named` and `visible`.
void note_finding(const FoundFailure& found, Original& original);

// Returns the test with the random choices of the future with that number, from that time on.
ScheduledTest future_of(const ScheduledTest& test, Time time, int number);

// Returns a text that is the same for two histories if clients saw the same at the same times.
std::string fingerprint_of(const History& history);

}  // namespace faultline::explain
