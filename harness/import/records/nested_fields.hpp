// Brings the fields that a recorder has put into objects to the top of their record, where a schema
// can name them. A pure function; any thread.
#pragma once

#include "harness/import/records/record.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

// Unfolds what `given` names with dots, such as "meta.client", and these objects:
//   a call     "input":{"op":"put","key":"x"}, also as an enum of Rust in any of serde's taggings
//   arguments  "params":{"key":"x","value":4}
//   an event   {"Invoke":{"process":0,...}}
//   times      "timing":{"start":1,"end":2}
// Returns whether the record has changed. It then points into `given`, too.
bool unfold_nested_fields(Record& record, const Schema& given);

}  // namespace faultline::formats
