// Makes a history of records that are whole operations, each with the times of its call and its
// return. This is the simplest kind to record: docs/recording.md. Any thread.
#pragma once

#include "harness/core/result.hpp"
#include "harness/import/records/records.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

Result<RecordedHistory> read_operations(const Records& records, const Schema& schema);

}  // namespace faultline::formats
