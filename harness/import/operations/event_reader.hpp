// Makes a history of records that are events, invocations and completions:
// {:type :invoke, :process 0, :f :read}, or the same in another notation. Any thread.
#pragma once

#include "harness/core/result.hpp"
#include "harness/import/records/records.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

// A read of nil says nothing, as in Jepsen, unless the history gets and puts keys, has other names
// or words than Jepsen's, or was written by EdnEncoder and says otherwise. The order is that of
// :index if every op has one, else that of time, else that of the file. An absent :process is
// process 0, and an absent :f is empty, as in Elle's bare histories.
//
// `is_by_jepsen` says that the records are known to be Jepsen's, whatever other fields they have.
Result<RecordedHistory> read_events(const Records& records, const Schema& schema,
                                    bool is_by_jepsen);

}  // namespace faultline::formats
