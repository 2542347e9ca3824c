// Makes the history of records of any notation: settles their schema and their clock, and reads
// them as operations or as events. Any thread.
#pragma once

#include "harness/import/history_reader.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/import/records/records.hpp"

namespace faultline::formats {

enum class RecordsAre : std::uint8_t { operations, events, others };

RecordsAre what_they_are(const Records& records, const Schema& given);

// `log` is the log that the records were in, or null. If they have times by two clocks, the steady
// one counts, unless clients had several.
Result<RecordedHistory> history_of(const Records& records, const ReadOptions& options,
                                   const LogPayload* log);

}  // namespace faultline::formats
