// ParsedProto: one .proto file as libprotobuf parses it, before any name is resolved. One thread.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <memory>
#include <string>
#include <string_view>

namespace faultline {

inline constexpr std::size_t kMaxProtoNameBytes = 200;

class ParsedProto {
 public:
  // `name` is for errors. `tokens_before` counts the tokens of other files against the limit.
  ParsedProto(std::string_view text, std::string name, int tokens_before = 0);
  ParsedProto(const ParsedProto&) = delete;
  ~ParsedProto();

  // Returns the first error as "NAME:LINE: WHY", or an empty text.
  const std::string& error() const;
  // Returns whether `file` has the types and methods. That may hold in spite of an error, as it
  // does for an edition that libprotobuf does not know, but then the file has nothing else.
  bool has_definitions() const { return has_definitions_; }
  int tokens() const { return tokens_; }

  // These add an error at the line of that part.
  void refuse(const google::protobuf::Message& part, std::string_view why);
  void refuse_import(const std::string& import, std::string_view why);
  // Resolves the names. Returns null after an error.
  const google::protobuf::FileDescriptor* build_in(google::protobuf::DescriptorPool& pool);

  google::protobuf::FileDescriptorProto file;

 private:
  struct Errors;

  std::string check_limits(std::string_view text, int tokens_before);
  bool parse(std::string_view text, Errors& errors);

  std::unique_ptr<Errors> errors_;
  int tokens_ = 0;
  bool has_definitions_ = false;
};

}  // namespace faultline
