#include "harness/api/grpc/proto_reader.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>

#include <map>
#include <utility>

#include "harness/api/grpc/proto_files.hpp"

namespace faultline::api {
namespace {

// proto3 cannot require a field, but the first one mostly names the object: `string key = 1`.
bool is_leading_field(const proto::FieldDescriptor& field) {
  const bool is_declared_optional = field.has_presence() && field.message_type() == nullptr;
  return field.index() == 0 && !field.is_repeated() && field.containing_oneof() == nullptr &&
         !is_declared_optional;
}

bool is_always_sent(const proto::FieldDescriptor& field) {
  constexpr int kMaxChain = 8;
  if (!is_leading_field(field)) return field.is_required();
  // `message Node { Node next = 1; }` must be able to end.
  const proto::Descriptor* type = field.message_type();
  for (int i = 0; i < kMaxChain; ++i) {
    if (type == nullptr || type->field_count() == 0 || !is_leading_field(*type->field(0))) {
      return true;
    }
    type = type->field(0)->message_type();
  }
  return field.is_required();
}

// Adds the shapes of messages to an Api. It does not recurse, since a chain of types may be long.
class ProtoShapes {
 public:
  explicit ProtoShapes(Api& api) : api_(api) {}

  ShapeId add(const proto::Descriptor& type) {
    const ShapeId id = reserve(type);
    while (!unfinished_.empty()) {
      const proto::Descriptor& next = *unfinished_.back();
      unfinished_.pop_back();
      Shape shape = is_well_known(next) ? well_known(next) : record(next);
      api_.shapes[ids_.at(next.full_name())] = std::move(shape);
    }
    return id;
  }

 private:
  using Kind = Shape::Kind;
  using Field = proto::FieldDescriptor;

  ShapeId reserve(const proto::Descriptor& type) {
    if (!ids_.contains(type.full_name())) {
      ids_[type.full_name()] = api_.add({});
      unfinished_.push_back(&type);
    }
    return ids_.at(type.full_name());
  }

  Shape record(const proto::Descriptor& type) {
    Shape shape{Kind::record};
    for (int i = 0; i < type.field_count(); ++i) {
      const Field& field = *type.field(i);
      const proto::OneofDescriptor* group = field.real_containing_oneof();
      shape.members.push_back({std::string(field.name()), of_field(field), is_always_sent(field),
                               group == nullptr ? 0 : group->index() + 1});
    }
    return shape;
  }

  Shape well_known(const proto::Descriptor& type) {
    const std::string_view name = type.name();
    if (name == "Timestamp") return {.kind = Kind::text, .format = "date-time"};
    if (name == "Duration") return {.kind = Kind::text, .format = "seconds"};
    if (name == "Struct") return {.kind = Kind::map, .parts = {api_.add({})}};
    if (name == "ListValue") return {.kind = Kind::list, .parts = {api_.add({})}};
    if (name == "Value") return {};
    // The file does not say what may stand in these two, so they are sent empty.
    if (name == "Any") return {Kind::record};
    if (name == "FieldMask") return {Kind::constant, std::vector<Json>(1, "")};
    return scalar(*type.field(0));  // a wrapper, such as Int64Value
  }

  ShapeId of_field(const Field& field) {
    if (!field.is_repeated()) return of_item(field);
    if (!field.is_map()) return api_.add({.kind = Kind::list, .parts = {of_item(field)}});
    const ShapeId value = of_item(*field.message_type()->field(1));
    const Kind key = scalar(*field.message_type()->field(0)).kind;
    if (key == Kind::text) return api_.add({.kind = Kind::map, .parts = {value}});
    Shape shape{Kind::record};
    shape.members.push_back({key == Kind::boolean ? "false" : "1", value});
    shape.members.push_back({key == Kind::boolean ? "true" : "2", value});
    return api_.add(std::move(shape));
  }

  ShapeId of_item(const Field& field) {
    if (field.message_type() != nullptr) return reserve(*field.message_type());
    const proto::EnumDescriptor* type = field.enum_type();
    if (type == nullptr) return api_.add(scalar(field));
    if (ids_.contains(type->full_name())) return ids_.at(type->full_name());
    Shape shape{Kind::constant};
    for (int i = 0; i < type->value_count(); ++i) shape.values.emplace_back(type->value(i)->name());
    return ids_[type->full_name()] = api_.add(std::move(shape));
  }

  static Shape scalar(const Field& field) {
    if (field.type() == Field::TYPE_BYTES) return {.kind = Kind::text, .format = "byte"};
    switch (field.cpp_type()) {
      case Field::CPPTYPE_STRING: return {Kind::text};
      case Field::CPPTYPE_BOOL: return {Kind::boolean};
      case Field::CPPTYPE_UINT32:
      case Field::CPPTYPE_UINT64: return {.kind = Kind::integer, .min = 0};
      default: return {Kind::integer};
    }
  }

  Api& api_;
  std::map<std::string_view, ShapeId> ids_;  // by the full names of messages and enums
  std::vector<const proto::Descriptor*> unfinished_;
};

std::string name_with_service(const proto::MethodDescriptor& method) {
  return fmt::format("{}.{}", method.service()->name(), method.name());
}

}  // namespace

Result<ProtoApi> read_proto(const std::vector<std::filesystem::path>& files,
                            const std::vector<std::filesystem::path>& imports) {
  if (files.empty()) return Error{"expected at least one .proto file"};
  const auto loaded = ProtoFiles::load(files, imports);
  if (!loaded) return loaded.error();
  ProtoApi read{{}, *loaded};
  if (read.files->methods().empty()) {
    return Error{fmt::format("{}: it has no service with a method; name the file that has one",
                             files.front().string())};
  }
  std::map<std::string, int> uses;
  for (const auto& [path, method] : read.files->methods()) {
    ++uses[std::string(method->name())];
    ++uses[name_with_service(*method)];
  }
  ProtoShapes shapes(read.api);
  for (const auto& [path, method] : read.files->methods()) {
    std::string name(method->name());
    if (uses[name] > 1) name = name_with_service(*method);
    if (uses[name] > 1) name = method->full_name();
    if (method->client_streaming() || method->server_streaming()) {
      read.api.unusable.push_back(
          {name, method->server_streaming() ? "it returns a stream" : "it takes a stream"});
      continue;
    }
    Call call{name, shapes.add(*method->input_type())};
    call.is_read = method->options().idempotency_level() == proto::MethodOptions::NO_SIDE_EFFECTS;
    call.route.path = path;
    read.api.calls.push_back(std::move(call));
  }
  return read;
}

}  // namespace faultline::api
