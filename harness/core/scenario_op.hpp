// The operations of the nemesis with which a scenario watches the cluster. They break nothing. They
// are operations and not marks, so that a schedule of the run repeats them.
#pragma once

#include "harness/core/symbol.hpp"

namespace faultline {

// Asks nodes until they are in a certain state; see harness/run/own_ops/cluster_waits.hpp.
inline const Symbol kAwait = Symbol::of("await");

// Each of these has the text of its step as the first part of its value, and the verdict reads it.
// [step, why]: the step did not happen, and the scenario ends. A third part "ok" says that the step
// was expected to happen, so that this is a failure of the system.
inline const Symbol kMissedStep = Symbol::of("missed-step");
// [step, process, time, outcome, result]: the operation that this client invoked at that time has
// the outcome "ok", "fail" or "any". If it is ok, it returns the result, which may be left out.
inline const Symbol kExpectOutcome = Symbol::of("expect-outcome");
// [step, min, max]: so many elections were seen since the start, or since the last such operation.
inline const Symbol kExpectElections = Symbol::of("expect-elections");
// [step]: the fault of a trap may explain why the expectations from this step on are not met.
inline const Symbol kExcuseExpectations = Symbol::of("excuse-expectations");
// [step, text, nodes]: from now on none of these nodes logs the text. Without nodes, no node does.
inline const Symbol kForbidLine = Symbol::of("forbid-line");

// [step, node, line]: this mark at the end of a run says that a node has logged a forbidden text.
inline const Symbol kLoggedLine = Symbol::of("logged-line");

inline bool is_of_scenario(Symbol f) {
  return f == kAwait || f == kMissedStep || f == kExpectOutcome || f == kExpectElections ||
         f == kExcuseExpectations || f == kForbidLine;
}

}  // namespace faultline
