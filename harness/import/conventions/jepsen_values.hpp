// Reads the values of completions by the conventions of those who record histories: the operation
// was refused, wrote something else, or is merely "done". These are pure functions on a history
// that has its final order, for any thread.
#pragma once

#include "harness/store/recorded_history.hpp"

namespace faultline {

// A get of a key that says nil has seen that it is absent: Knossos, in which a read of nil says
// nothing, has no such function.
bool is_of_keys(const History& ops);

// A cas may name its parts, as in {:old 1 :new 2}: makes it [1 2].
void take_named_cas(History& ops);

// A cas, an acquire, a release or an enqueue that returned false was refused, though its type be
// ok: makes it one that failed, and says so in a note.
void fail_refused(RecordedHistory& history);

// A contains that returned 1 or 0, as that of Redis does, found it or did not.
void take_numbers_for_found(History& ops);

// An increment or a decrement that was given no amount is by one, whatever it returned.
void take_totals(RecordedHistory& history);

// Where an ok says that something else was written than was asked for, that is what was written, as
// in Knossos: the invocation gets the value of its completion. What all writes return alike, such
// as 200, is an acknowledgement. Where others than Jepsen recorded it, what was asked for is kept
// in history.restated.
void take_completed_values(RecordedHistory& history, bool is_by_jepsen = true);

}  // namespace faultline
