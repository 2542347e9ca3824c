// Guesses the roles of fields from their names and from a sample of their values: {"Op":"read",
// "ClientId":1} has a function and a process. Pure functions; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/import/records/members.hpp"
#include "harness/store/schema.hpp"

namespace faultline {

// Returns `given` and the roles that it leaves open, as far as they can be guessed.
Schema guessed_schema(const std::vector<Member>& members, const Schema& given);

// Says what records lack to be operations, what they have instead, and which option helps.
std::string missing_members(const std::vector<Member>& members, const Schema& given);
// Does the same for one JSON object.
std::string missing_members(std::string_view object, const Schema& given = {});

}  // namespace faultline
