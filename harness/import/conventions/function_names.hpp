// function_names: what clients call their functions, in the words of the models: lock is acquire,
// compare-and-set is cas, READ is read. Pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "harness/store/recorded_history.hpp"

namespace faultline {

// Returns whether clients of some model or workload call a function so.
bool is_known_function(std::string_view name);

// `functions`: those of the clients' ops, which are renamed, too. A get or a put without a key is
// that of a register. The schema of the history has the names that the user gave, which stay,
// and gets the others.
void take_known_names(RecordedHistory& history, std::vector<Symbol>& functions, bool has_keys);

// Renames the functions as the user said, for formats whose readers take no schema.
void take_given_names(History& ops, const Schema& given);

// Completions that do not repeat the function have that of their invocation.
void name_completions(History& ops);

// Moves a lock's mode, "shared" or "exclusive", from the value into the function (acquire-read),
// unless all are exclusive. Refused operations must already be marked as failed.
void take_ways_of_locks(RecordedHistory& history);

}  // namespace faultline
