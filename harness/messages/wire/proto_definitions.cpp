// Makes a ProtoSchema of parsed .proto files. We resolve the names of types ourselves, because
// the DescriptorPool of libprotobuf refuses a whole file for one that is unknown or ambiguous.
#include <fmt/format.h>
#include <google/protobuf/io/tokenizer.h>

#include <cstdlib>

#include "harness/messages/wire/proto_schema.hpp"
#include "harness/messages/wire/wire_bytes.hpp"
#include "harness/proto/parsed_proto.hpp"

namespace faultline::messages {
namespace {

namespace proto = google::protobuf;

// Nobody keeps a copy of these imports beside their own files.
constexpr std::string_view kWellKnownProto = R"(syntax = "proto3"; package google.protobuf;
  message BoolValue { bool value = 1; }     message StringValue { string value = 1; }
  message Int32Value { int32 value = 1; }   message UInt32Value { uint32 value = 1; }
  message Int64Value { int64 value = 1; }   message UInt64Value { uint64 value = 1; }
  message FloatValue { float value = 1; }   message DoubleValue { double value = 1; }
  message BytesValue { bytes value = 1; }   message Any { string type_url = 1; bytes value = 2; })";

std::string proto_name_in(const std::string& scope, const std::string& name) {
  return scope.empty() ? name : scope + "." + name;
}

// The parser gives a number in decimal digits, and the value of an enum by its name.
Json declared_default(const proto::FieldDescriptorProto& field) {
  using Declared = proto::FieldDescriptorProto;
  const std::string& text = field.default_value();
  if (!field.has_default_value()) return nullptr;
  if (!field.has_type()) return kind_word(text);
  switch (field.type()) {
    case Declared::TYPE_BOOL: return text == "true";
    case Declared::TYPE_STRING: return text_or_binary(text);
    case Declared::TYPE_BYTES: {
      std::string bytes;
      proto::io::Tokenizer::ParseString('"' + text + '"', &bytes);
      return binary_of(bytes);
    }
    case Declared::TYPE_FLOAT:
    case Declared::TYPE_DOUBLE: return std::strtod(text.c_str(), nullptr);
    default:
      if (text.starts_with('-')) return std::strtoll(text.c_str(), nullptr, 10);
      return std::strtoull(text.c_str(), nullptr, 10);
  }
}

}  // namespace

class ProtoSchema::Definitions {
 public:
  explicit Definitions(ProtoSchema& schema) : schema_(schema) {}

  // Returns what is wrong with the file, or an empty text.
  std::string add_file(std::string_view text, const std::string& name) {
    const ParsedProto parsed(text, name);
    if (!parsed.has_definitions()) return parsed.error();
    const proto::FileDescriptorProto& file = parsed.file;
    for (const auto& type : file.message_type()) add_message(file.package(), type);
    for (const auto& type : file.enum_type()) add_enum(file.package(), type);
    for (const auto& service : file.service()) {
      for (const auto& method : service.method()) {
        schema_.methods_[proto_name_in(file.package(), service.name()) + "/" + method.name()] = {
            method.input_type(), method.output_type()};
      }
    }
    return "";
  }

 private:
  void add_enum(const std::string& scope, const proto::EnumDescriptorProto& type) {
    Enum& made = schema_.enums_[proto_name_in(scope, type.name())];
    if (type.value_size() > 0) made.first = type.value(0).number();
    for (const auto& value : type.value()) {
      made.names.emplace(value.number(), kind_word(value.name()));
    }
  }

  void add_message(const std::string& scope, const proto::DescriptorProto& type) {
    const std::string name = proto_name_in(scope, type.name());
    for (const auto& nested : type.nested_type()) add_message(name, nested);
    for (const auto& nested : type.enum_type()) add_enum(name, nested);
    Message made{.is_map_entry = type.options().map_entry()};
    for (const auto& field : type.field()) {
      if (field.type() == proto::FieldDescriptorProto::TYPE_GROUP) continue;
      const auto scalar = static_cast<proto::FieldDescriptor::Type>(field.type());
      made.fields.push_back(
          {.name = field.name(),
           .type = field.has_type() ? std::string(proto::FieldDescriptor::TypeName(scalar))
                                    : field.type_name(),
           .number = static_cast<std::uint64_t>(field.number()),
           .is_scalar = field.has_type(),
           .is_repeated = field.label() == proto::FieldDescriptorProto::LABEL_REPEATED,
           .is_in_oneof = field.has_oneof_index() && !field.proto3_optional(),
           .declared_default = declared_default(field)});
    }
    made.is_wrapper = scope == "google.protobuf" && name.ends_with("Value") &&
                      made.fields.size() == 1 && made.fields[0].is_scalar &&
                      !made.fields[0].is_in_oneof;
    schema_.messages_[name] = std::move(made);
  }

  ProtoSchema& schema_;
};

std::string ProtoSchema::resolve(std::string scope, const std::string& type) const {
  const bool is_absolute = type.starts_with('.');
  while (true) {
    std::string name = is_absolute ? type.substr(1) : proto_name_in(scope, type);
    if (messages_.contains(name) || enums_.contains(name)) return name;
    if (scope.empty()) return "";
    const std::size_t dot = scope.rfind('.');
    scope.resize(dot == std::string::npos ? 0 : dot);
  }
}

Result<ProtoSchema> ProtoSchema::parse(const std::vector<std::string>& texts_of_proto_files,
                                       const std::string& root_message,
                                       const std::vector<std::string>& names) {
  ProtoSchema schema;
  Definitions(schema).add_file(kWellKnownProto, "");
  for (std::size_t i = 0; i < texts_of_proto_files.size(); ++i) {
    const std::string name = i < names.size() ? names[i] : fmt::format(".proto file {}", i + 1);
    const std::string error = Definitions(schema).add_file(texts_of_proto_files[i], name);
    if (!error.empty()) return Error{error};
  }
  std::vector<std::string> roots;
  for (auto& [name, message] : schema.messages_) {
    if (name.ends_with("." + root_message) && !name.starts_with("google.protobuf.")) {
      roots.push_back(name);
    }
    for (Field& field : message.fields) {
      if (!field.is_scalar) field.type = schema.resolve(name, field.type);
    }
  }
  for (auto& [name, method] : schema.methods_) {
    method = {schema.resolve(name, method.request), schema.resolve(name, method.reply)};
  }
  if (root_message.empty()) return schema;
  if (schema.messages_.contains(root_message)) roots = {root_message};
  if (roots.empty()) return Error{"the .proto files define no message " + root_message};
  if (roots.size() > 1) {
    return Error{fmt::format("the message {} is ambiguous; write {} or {}", root_message, roots[0],
                             roots[1])};
  }
  schema.root_ = roots[0];
  return schema;
}

}  // namespace faultline::messages
