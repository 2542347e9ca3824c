// Finds texts that match a regular expression of JSON Schema. A pure function.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace faultline::api {

// Returns up to four different texts with a length from `min` to `max`. Those of `preferred` that
// match come first. The others are made by following the pattern, and Boost.Regex has checked them.
// The result is empty if the pattern cannot be read, or if nothing was found.
std::vector<std::string> texts_matching(const std::string& pattern, std::int64_t min,
                                        std::int64_t max,
                                        const std::vector<std::string>& preferred);

}  // namespace faultline::api
