// ProtoSchema: the types and methods of some .proto files, which name the fields of Protocol
// Buffers. It does not change after parse(), so any thread may use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::messages {

class ProtoSchema {
 public:
  // `root_message` is the type of the messages outside of gRPC, with or without its package, and
  // may be empty. Options are skipped, and a field of a type that no file defines stays bytes.
  // Returns an error with the name or number of the file and the line if a file is malformed.
  static Result<ProtoSchema> parse(const std::vector<std::string>& texts_of_proto_files,
                                   const std::string& root_message,
                                   const std::vector<std::string>& names = {});

  // Returns the type of the request or reply for a path such as "/raft.Raft/Vote". The type is
  // empty if the schema lacks it.
  std::string_view type_of_call(std::string_view path, bool is_reply) const;
  std::string_view root_type() const { return root_; }

  // Returns the fields by name. A missing scalar has its declared default, or else is zero or the
  // first value of its enum. Missing lists are empty, while missing messages and members of a oneof
  // are left out. A wrapper such as google.protobuf.BoolValue becomes its value.
  //
  // If the type is unknown, or the fields that were sent are encoded for other types, it returns
  // them by their numbers. Returns nullopt if the bytes are not a message.
  std::optional<Json> read(std::string_view type, std::string_view bytes) const;

 private:
  class Definitions;
  class FieldReader;

  struct Field {
    std::string name = {};
    std::string type = {};  // It is a scalar type, a full name, or empty if it is unknown.
    std::uint64_t number = 0;
    bool is_scalar = false;
    bool is_repeated = false;
    bool is_in_oneof = false;
    Json declared_default = nullptr;
  };
  struct Message {
    std::vector<Field> fields = {};
    bool is_map_entry = false;  // It has the fields "key" and "value".
    bool is_wrapper = false;
  };
  struct Enum {
    std::map<std::int64_t, std::string> names = {};
    std::int64_t first = 0;
  };
  struct Method {
    std::string request = {};
    std::string reply = {};
  };

  // Returns the full name of a type that is used in `scope`, or an empty text if it is unknown.
  std::string resolve(std::string scope, const std::string& type) const;

  std::map<std::string, Message, std::less<>> messages_;
  std::map<std::string, Enum, std::less<>> enums_;
  std::map<std::string, Method, std::less<>> methods_;  // The keys are like "raft.Raft/Vote".
  std::string root_;
};

}  // namespace faultline::messages
