// Unpacks the answer of an HTTP or gRPC server. A pure function.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace faultline::api {

// Takes gzip, and deflate with or without its header. Returns nullopt if the bytes are damaged or
// break off, or if they stand for more than `max_bytes`.
std::optional<std::string> inflated(std::string_view packed, std::size_t max_bytes);

}  // namespace faultline::api
