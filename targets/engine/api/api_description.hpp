// ApiDescription: what the field `api` of a target says, with the files that it names.
// docs/reference/api.md is its manual.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/api/grpc/proto_reader.hpp"
#include "harness/api/tested_api.hpp"
#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {

struct ApiDescription : api::TestedApi {
  std::shared_ptr<const api::ProtoFiles> proto;  // It is null unless the calls use gRPC.
  Command client;                                // It is empty unless a program sends the calls.
  bool has_tls = false;
  api::TlsFiles tls_files;            // of the target
  bool may_find_login = true;         // The user has said nothing about credentials.
  Question leader;                    // Unless it is empty, it replaces that of the target.
  Settable<Duration> timeout;         // The target's `timeouts.answer`, or 0.
  std::vector<std::string> settings;  // The calls need these, such as "acls=on".

  // Adds those that `given` leaves open.
  std::vector<std::string> with_own_settings(std::vector<std::string> given) const;
};

// Reads the field, and adds the workload `api`. The target has its clients and nodes already.
void read_api(const Place& place, const DescriptionParts& parts, TargetDescription& target);

// Reads the long form from a text that is a part of the program.
std::shared_ptr<const ApiDescription> built_in_api(std::string_view text);

}  // namespace faultline::folder
