// Sends gRPC calls with one request to a port of one node. On the run's event loop.
//
// The connection is kept between calls. A call without a whole answer resets it, so that the kernel
// does not deliver the request minutes later.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/api/grpc/proto_json.hpp"
#include "harness/api/node_link.hpp"
#include "harness/api/transport.hpp"

namespace faultline::api {

// The names of gRPC's status codes, by their numbers.
inline constexpr std::array<std::string_view, 17> kGrpcStatuses{
    "OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
    "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
    "ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
    "DATA_LOSS", "UNAUTHENTICATED"};

bool is_grpc_status(std::string_view name);

using GrpcHeaders = Headers;

// The status of a reply is one of kGrpcStatuses if the node has sent that. The others are:
//
//   "bad-arguments"                 refused    The request cannot be encoded, and was not sent.
//   "refused"                       unserved   The node has certainly not begun the call.
//   "malformed-answer"              unknown    The node says OK, but its message cannot be decoded.
//   "timeout", "connection-lost"    silent
//
// Unless the status is OK, the body is a text that says why. The body of a stream is a list.
class GrpcConnection {
 public:
  // `launching` must outlive the connection.
  GrpcConnection(LaunchingPower& launching, NodeId node, std::uint16_t port,
                 std::shared_ptr<const ProtoFiles> files, BytesAs bytes_as,
                 Duration connect_timeout = 500 * kMillisecond, Tls tls = {});
  GrpcConnection(GrpcConnection&&) = delete;
  ~GrpcConnection();

  // One call at a time. `path` is that of a call of the files. The references must outlive the
  // task.
  Task<Reply> call(const std::string& path, const Json& request, const GrpcHeaders& headers,
                   Duration timeout);

 private:
  struct Link;

  LaunchingPower& launching_;
  const NodeLink::Destination destination_;
  const std::shared_ptr<const ProtoFiles> files_;
  const BytesAs bytes_as_;
  const Duration connect_timeout_;
  std::unique_ptr<Link> link_;  // null if it is not connected
};

// Returns a GrpcConnection as a Transport. It has bytes in Base64, and sends `headers` each time.
std::unique_ptr<Transport> make_grpc_transport(LaunchingPower& launching, NodeId node,
                                               std::uint16_t port,
                                               std::shared_ptr<const ProtoFiles> files,
                                               GrpcHeaders headers, Tls tls = {});

}  // namespace faultline::api
