// How the controller, which is a program of the virtual world, asks the supervisor for something.
// service.hpp has the other end.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>

#include "harness/core/result.hpp"

namespace faultline::virtual_time {

// A controller with this variable has to call install_filter() before its first request.
inline constexpr const char* kUnfiltered = "FAULTLINE_UNFILTERED";

Result<nlohmann::json> ask(const nlohmann::json& request, std::size_t max_answer = 1 << 16);

// Throws EnvironmentLost instead of returning an error.
nlohmann::json require_answer(const nlohmann::json& request);

// These return how many processes of the world have ended, and how many system calls the supervisor
// has answered. That costs no request.
std::uint64_t count_ended_processes();
std::uint64_t count_stops();

}  // namespace faultline::virtual_time
