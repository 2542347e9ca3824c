// Reads the gRPC services of .proto files as an Api. Any thread may use the result.
#pragma once

#include <filesystem>
#include <memory>
#include <vector>

#include "harness/api/api.hpp"
#include "harness/core/result.hpp"

namespace faultline::api {

class ProtoFiles;  // the types that are needed to encode the calls

struct ProtoApi {
  Api api;
  std::shared_ptr<const ProtoFiles> files;
};

// Returns the methods of the services in `files`. A call is named "Get", or "Store.Get" if several
// services have that method. Its path is "/package.Store/Get".
//
// Imports are looked for in the folders `imports`, and then beside and above the files. A missing
// import matters only if one of its types is used. An error begins with the file and the line.
Result<ProtoApi> read_proto(const std::vector<std::filesystem::path>& files,
                            const std::vector<std::filesystem::path>& imports);

}  // namespace faultline::api
