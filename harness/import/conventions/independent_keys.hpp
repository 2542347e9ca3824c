// Which object each op is about, where keys are in the values (jepsen.independent), or not in all
// ops. Pure functions on a history that has its final order; any thread.
#pragma once

#include "harness/core/result.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

// Are the values [key value] of independent keys (jepsen.independent)? Reads tell, which are
// invoked with [key nil], or with a key that they come back with, and so does a cas of
// [key [old new]]: nothing else is. Every other op must be invoked with a pair, too, and no
// completion have another key.
bool has_independent_keys(const History& ops);

// May they be? Every op is invoked with a pair, but for reads, and there are several keys.
bool may_have_independent_keys(const History& ops);

// Takes every [key value] apart. An op that has a key already is left as it is; a read without one
// has that with which it came back. The error names the op whose value is no such pair, in `file`.
Result<void> lift_keys(const std::string& file, RecordedHistory& history);

// Of a history in which some ops name their object and others do not: a completion is about that of
// its invocation. Error: an operation that names none, so that it is not known which it is about.
Result<void> name_objects(const std::string& file, RecordedHistory& history);

}  // namespace faultline
