// Finds the calls that a user names in `api`, by their names, paths or patterns.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "targets/engine/api/api_description.hpp"

namespace faultline::folder {

// A single item needs no brackets, and a list may be empty.
std::vector<Place> one_or_more(const std::optional<Place>& place);

// Refuses a pattern that fits nothing. A login and an unusable call fit, but are not returned.
std::vector<api::Call*> calls_named(const Place& place, const std::string& pattern,
                                    ApiDescription& api);

// Checks a field such as "getItem /item/age".
void check_call_of(const Place& place, const std::string& field, ApiDescription& api);

// Reads the lists of calls, from 'reads' to 'leave_out', and drops the calls that are not wanted.
void read_selections(Fields& fields, ApiDescription& api);

}  // namespace faultline::folder
