// The few texts of each format from which arguments are drawn, so that calls often meet.
#pragma once

#include <cstdint>
#include <string>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Such a text is longer than a page, and than most buffers.
inline constexpr std::int64_t kLargeText = 10'000;

// Returns the text of this shape that has this number, which is from 1 to 9.
std::string pool_text(const Shape& shape, std::int64_t number);

// A node may connect to an address that it is given, so such an example is never sent.
bool has_address(const Json& example);

}  // namespace faultline::api
