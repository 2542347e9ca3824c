// Reads a listing that comes in pages. Pure functions.
#pragma once

#include <optional>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Finds the optional argument of each read that is named like a cursor, such as "page_token". It is
// never drawn.
void find_cursors(TestedApi& api);

// Takes a successful answer, and removes its cursors, since they need not be equal at all nodes.
// Returns the arguments that ask for the next page, or nullopt after the last one.
std::optional<Json> take_next_page(const Api& api, const Call& call, const Json& arguments,
                                   Reply& page);

// Appends the lists of a page to those at the same places, and adds the keys that are new.
void append_page(Json& all, const Json& page);

}  // namespace faultline::api
