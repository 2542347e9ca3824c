// Lets an HttpCall stand for a gRPC call, so that both kinds of client share their rules for
// outcomes. The bodies of the request and of the answer are JSON, with bytes as text.
#pragma once

#include <optional>
#include <string_view>

#include "harness/api/grpc/grpc_transport.hpp"
#include "targets/engine/http_connection.hpp"

namespace faultline::folder {

// Returns the number that stands for a status such as "NOT_FOUND", or nullopt if gRPC has no such
// status. OK is 200.
std::optional<int> grpc_status_number(std::string_view name);
std::string_view grpc_status_name(int number);

// An answer with an error has the error's message as its body. The references must outlive the
// task.
Task<HttpAnswer> ask_by_grpc(api::GrpcConnection& connection, const HttpRequest& request,
                             Duration timeout);

// These statuses are Faultline's own, and the body says what is wrong.
inline constexpr int kBadGrpcRequest = 998;  // It was not sent.
inline constexpr int kBadGrpcAnswer = 999;

}  // namespace faultline::folder
