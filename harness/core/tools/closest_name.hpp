// closest_name: what somebody may have meant who misspelt a name. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace faultline {

// The one of `names` that is a few letters from `name` at most; empty if none is.
std::string closest_name(std::string_view name, std::span<const std::string> names);

}  // namespace faultline
