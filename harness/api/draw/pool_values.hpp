// The few texts of each format from which arguments are drawn, so that calls often meet.
#pragma once

#include <cstdint>
#include <string>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Such a text is longer than a page, and than most buffers.
inline constexpr std::int64_t kLargeText = 10'000;

inline constexpr int kPoolSize = 3;
inline constexpr int kUnusedNumber = 9;  // The text with this number is not in the pool.

// Returns the text of this shape that has this number, which is from 1 to 9.
std::string pool_text(const Shape& shape, std::int64_t number);

// Puts the name in the place of each '*' of a form such as "racks/*". An empty form is one name.
std::string in_form(std::string form, const std::string& name);

// Returns other pools, for rules that a description does not state or only has in its prose, such
// as a date in the past or a strong password. They are tried if the usual texts are refused.
std::vector<std::vector<Json>> other_styles(const Shape& shape);

// Gives each shape with a pattern the texts that match it.
void fill_patterns(Api& api);

// A node may connect to an address that it is given, so such an example is never sent.
bool has_address(const Json& example);

}  // namespace faultline::api
