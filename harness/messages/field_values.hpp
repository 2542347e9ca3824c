// Reads single values of a message as numbers, ballots, flags and digests. Pure functions. Each
// takes null for a field that is absent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/json/json_value.hpp"

namespace faultline::messages {

// Returns a text as it is, and the decimal form of a number or a flag. Any other value gives "".
std::string scalar_text(const Json* value);
// Does the same, but gives a digest for bytes, lists and objects that are not empty.
std::string compared_text(const Json* value);

// Returns ProtocolMessage::kUnknown unless the value is a whole number, or a text that is one.
std::int64_t number_in(const Json* value);
// Returns the number of a node that is written as 3, "n3" or "10.99.0.3:7000", or kUnknown.
std::int64_t node_number_in(const Json* value);
// Returns one number that keeps the order of such pairs, or kUnknown.
std::int64_t pair_of(const Json* round, const Json* proposer);
// Returns the two parts of a text such as "3.1" or "3-n1" as a list.
std::optional<Json> parts_of_ballot(const Json& value);
// Returns true for true, a number that is not 0, and a text such as "OK".
bool says_yes(const Json& value);

// Returns a hash that does not depend on the order in maps, or 0 if the value is empty.
std::uint64_t digest_of(const Json& value, bool is_protobuf);

}  // namespace faultline::messages
