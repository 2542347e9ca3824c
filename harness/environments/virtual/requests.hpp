// How the controller, which is a program of the virtual world, asks the supervisor for something.
// service.hpp has the other end.
#pragma once

#include <nlohmann/json.hpp>

#include "harness/core/result.hpp"

namespace faultline::virtual_time {

Result<nlohmann::json> ask(const nlohmann::json& request, std::size_t max_answer = 1 << 16);

// Throws EnvironmentLost instead of returning an error.
nlohmann::json require_answer(const nlohmann::json& request);

}  // namespace faultline::virtual_time
