// GrpcService: what the functions of a {"grpc": ...} client share. It checks their requests against
// the .proto files. Includes JSON: for the sources that read descriptions only.
#pragma once

#include <cstdint>
#include <string>

#include "harness/api/grpc/proto_reader.hpp"
#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {

class GrpcService {
 public:
  // Reads the client's own fields. If it refuses the files, nothing more is checked.
  GrpcService(Fields& fields, const DescriptionParts& parts);
  static bool is_own_field(const std::string& name);

  // Directs the call to the method that `place` names.
  void read_method(const Place& place, HttpCall& call) const;

 private:
  api::ProtoApi proto_;
  std::uint16_t port_ = 0;
  bool has_tls_ = false;
};

// Each refuses the place if it does not fit the call's gRPC method, and does nothing without one.
void check_grpc_body(const Place& place, const HttpCall& call);
void check_grpc_pointer(const Place& place, const HttpCall& call, const std::string& pointer);

}  // namespace faultline::folder
