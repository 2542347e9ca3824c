// Shows a message of Protocol Buffers without its schema, by the numbers of its fields. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline::virtual_time {

// Returns "{1:8 4:2 7:{3:"key"}}" if the bytes are a message, or hold messages with their lengths
// in front of them, as in gRPC and between the members of etcd. Fields that are zero or empty are
// left out, and numbers that look like ids are hexadecimal. Returns nullopt for other bytes.
std::optional<std::string> protobuf_text(std::string_view bytes);

}  // namespace faultline::virtual_time
