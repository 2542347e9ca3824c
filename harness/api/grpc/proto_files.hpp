// ProtoFiles: the types and services of .proto files, as libprotobuf describes them. Any thread may
// use it. This header includes libprotobuf, so it is only for the sources of this folder.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/dynamic_message.h>

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::api {

namespace proto = google::protobuf;

class ProtoFiles {
 public:
  // See read_proto() for the arguments and the errors.
  static Result<std::shared_ptr<const ProtoFiles>> load(
      const std::vector<std::filesystem::path>& files,
      const std::vector<std::filesystem::path>& imports);

  // Returns the methods of the named files, by paths such as "/package.Store/Get".
  const std::map<std::string, const proto::MethodDescriptor*>& methods() const { return methods_; }
  // Returns the options of a method or a field by its full name, with blanks between the tokens, as
  // in ` google.api.http : get : "/a"`. Their definitions need not be there.
  std::string options_of(std::string_view name) const {
    const auto found = options_.find(name);
    return found == options_.end() ? "" : found->second;
  }
  std::string comment_of(std::string_view field) const {
    return options_of("//" + std::string(field));
  }
  // Returns an empty message, which must not outlive this object.
  std::unique_ptr<proto::Message> make(const proto::Descriptor* type) const {
    return std::unique_ptr<proto::Message>(factory_.GetPrototype(type)->New());
  }

 private:
  proto::DescriptorPool pool_;
  mutable proto::DynamicMessageFactory factory_;  // It has a lock of its own.
  std::map<std::string, const proto::MethodDescriptor*> methods_;
  std::map<std::string, std::string, std::less<>> options_;
};

// Returns true iff JSON has a special form for the type, such as "5s" for a Duration.
bool is_well_known(const proto::Descriptor& type);

}  // namespace faultline::api
