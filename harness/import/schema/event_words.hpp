// Finds the words by which a file tells calls from returns. Pure functions; any thread.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/import/records/members.hpp"
#include "harness/store/schema.hpp"

namespace faultline {

// Returns the type of an event with this word, which is ok for a word such as "return".
std::optional<OpType> type_of_word(std::string_view word);

// Returns whether a field with this name may have the types, if no field is named "type".
bool may_name_type(std::string_view name);

// Returns whether any field has a word such as "invoke", so that the records are events.
bool has_invocations(const std::vector<Member>& members, const Schema& given);

// Guesses what unknown words such as "req" and "resp" mean: the first event is a call, and if only
// one other word can mean success, it marks the returns. Returns `schema` with these types, or
// nullopt if there is nothing to guess. The guess holds only if all events then pair up, and some
// operation returns data.
std::optional<Schema> with_guessed_types(const std::vector<Member>& members, Schema schema);

}  // namespace faultline
