// The names of calls and fields: their words, and the patterns by which users select them. A field
// is named like "getItem /item/tags/*", where '*' stands for each position in a list. Pure
// functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/json/json_value.hpp"

namespace faultline::api {

// Returns the words in lower case, without the 's' of a plural: "itemIDs" and "item_ids" both give
// "item" and "id".
std::vector<std::string> words_in(std::string_view name);

// A '*' in the pattern stands for any text.
bool fits_pattern(std::string_view pattern, std::string_view text);
// Returns whether the pattern names this very field. It may leave out the call.
bool names_field(std::string_view pattern, std::string_view field);
// Returns whether one of the patterns names the field, one above it, or its call.
bool covers_field(const std::vector<std::string>& patterns, std::string_view field);

// Returns a step of a JSON pointer, with its slash.
std::string pointer_step(std::string_view key);

struct Leaf {
  std::string pointer;  // "/items/0/id"
  std::string path;     // "/items/*/id"
  std::string name;     // "id"; an item of a list has the name of the list
  std::string parent;   // "items"
};
// Visits each number, text and boolean.
void for_each_leaf(const Json& json, const std::function<void(const Leaf&, const Json&)>& visit);

// Returns JSON on one line. Bytes that are not UTF-8 are replaced.
std::string json_text(const Json& json);
// Does the same, but a text has no quotes.
std::string bare_text(const Json& json);
// Returns the text itself if it is not JSON, or is nested too deeply.
Json json_or_text(const std::string& text);

}  // namespace faultline::api
