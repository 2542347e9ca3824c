// Brings gets and puts that name a version into the terms of the model versioned-kv. MIT's course
// 6.5840 records them as Porcupine's operations, with the input {Op, Key, Value, Version} and the
// output {Value, Version, Err}. The same members may also stand in the record itself. Pure
// functions.
#pragma once

#include <optional>

#include "harness/import/records/records.hpp"

namespace faultline::formats {

// The parts of a record, as they were written.
struct LiteralOperation {
  Symbol f;
  Value argument;
  std::optional<Value> result;
};

// Returns whether the first records are as that course has them. If the user has said that the puts
// are versioned, any record with a version will do.
bool has_versioned_puts(const Source& source, const Schema& given);

// The op has the function and the argument of its record.
void restate_versioned_call(const Schema& given, Op& op);
// `invoked` has been restated, and `parts` are those of the record that has the completion.
void restate_versioned_end(const Op& invoked, const LiteralOperation& parts, Op& op);

}  // namespace faultline::formats
