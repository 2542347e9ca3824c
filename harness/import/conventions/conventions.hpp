// Brings the ops of any format into the terms of the models: the names of functions, keys inside
// values, numbers as texts, and the rules of Jepsen where Jepsen recorded them. Any thread.
#pragma once

#include <cstdint>

#include "harness/core/result.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/source.hpp"

namespace faultline {

// Says whose conventions the values of a format follow.
enum class Dialect : std::uint8_t {
  jepsen,
  unclear,  // Jepsen, or somebody who gives the fields the same names
  others,
  faultline,
};

// Ops without times get those of their lines in `log`, if that is not null, and the order that
// these give. Otherwise the ops of `history` must be in their final order. Its schema learns the
// conventions that made a difference. The error names an op that has no key where others have one,
// or says that nothing tells the order of the ops.
Result<void> apply_conventions(const Source& source, Dialect dialect, const ReadOptions& options,
                               const LogPayload* log, RecordedHistory& history);

}  // namespace faultline
