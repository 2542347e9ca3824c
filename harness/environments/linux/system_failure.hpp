// system_failure: what the kernel refused, and why, as an Error.
#pragma once

#include <string_view>

#include "harness/core/result.hpp"

namespace faultline::local {

// "WHAT: the reason that errno has"
Error system_failure(std::string_view what);

}  // namespace faultline::local
