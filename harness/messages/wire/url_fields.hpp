// Reads the kind of a message from the target of an HTTP request, and its fields from a query or a
// form. Pure.
#pragma once

#include <string>
#include <string_view>

#include "harness/json/json_value.hpp"

namespace faultline::messages {

// "/v1/kv/17?wait=1" becomes "/v1/kv/#".
std::string kind_of_target(std::string_view target);

// Returns the fields of a text such as "term=3&id=n%201" as an object. Numbers and truth values get
// their types, and a name that occurs several times has a list.
Json form_fields(std::string_view form);

// Returns whether the text has the shape of a form. Small programs often send no content type.
bool looks_like_form(std::string_view text);

}  // namespace faultline::messages
