// Shows a message of Protocol Buffers without its schema, by the numbers of its fields. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline::virtual_time {

// Returns "{1:8 4:2 7:{3:"key"}}" if the bytes end in a message with its length in front of it, as
// in gRPC and between the members of etcd. Fields that are zero or empty are left out, and numbers
// that look like ids are hexadecimal. Returns nullopt for other bytes.
std::optional<std::string> protobuf_text(std::string_view bytes);

}  // namespace faultline::virtual_time
