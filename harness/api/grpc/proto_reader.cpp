#include "harness/api/grpc/proto_reader.hpp"

#include <fmt/format.h>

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

// Returns the first rule of a method's option `google.api.http`, or an empty text.
std::string http_rule_in(const std::string& options) {
  const std::size_t begin = std::min(options.find("api.http "), options.size());
  return options.substr(begin, options.find(" additional_bindings ", begin) - begin);
}

// The fields that a rule names are needed. `post: "/v1/{parent=racks/*}/disks" body: "disk"` also
// says what the first of them looks like.
std::map<std::string, std::string> forms_in(const std::string& rule) {
  std::map<std::string, std::string> forms;
  const auto add = [&forms](std::string field, const std::string& form) {
    std::ranges::replace(field, '.', '/');
    forms["/" + field] = form.find('/') == std::string::npos ? "" : form;
  };
  for (std::size_t open = 0; (open = rule.find('{', open)) != std::string::npos; ++open) {
    const std::string inner = rule.substr(open + 1, rule.find('}', open) - open - 1);
    const std::size_t sign = inner.find('=');
    add(inner.substr(0, sign), sign == std::string::npos ? "" : inner.substr(sign + 1));
  }
  constexpr std::string_view kBody = " body : \"";
  if (const std::size_t at = rule.find(kBody); at != std::string::npos) {
    const std::string rest = rule.substr(at + kBody.size());
    add(rest.substr(0, rest.find('"')), "");
  }
  return forms;
}

// Notes the names of the messages near the top of an answer.
void note_types(const proto::Descriptor& type, const std::string& path, int depth, Call& call) {
  constexpr std::size_t kMaxTypes = 50;
  call.answer_types[path] = type.name();
  for (int i = 0; depth > 0 && i < type.field_count() && call.answer_types.size() < kMaxTypes;
       ++i) {
    const proto::FieldDescriptor& field = *type.field(i);
    if (field.message_type() == nullptr || field.is_map()) continue;
    note_types(*field.message_type(),
               fmt::format("{}/{}{}", path, field.name(), field.is_repeated() ? "/*" : ""),
               depth - 1, call);
  }
}

// Adds the shapes of messages to an Api. It does not recurse, since a chain of types may be long.
class ProtoShapes {
 public:
  ProtoShapes(Api& api, const ProtoFiles& files) : api_(api), files_(files) {}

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
      const std::string options = files_.options_of(field.full_name());
      const auto behaves = [&options](const char* how) {
        return options.find(fmt::format("field_behavior : {}", how)) != std::string::npos;
      };
      if (behaves("OUTPUT_ONLY") && !behaves("IDENTIFIER") && field.name() != "name") continue;
      const bool is_required =
          behaves("REQUIRED") || (is_always_sent(field) && !behaves("OPTIONAL"));
      shape.members.push_back({std::string(field.name()), of_field(field), is_required,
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
    if (name == "Any") return {Kind::record};  // The file does not say what may stand in it.
    if (name == "FieldMask") return {Kind::constant, std::vector<Json>(1, ""), {}, {}, kFieldMask};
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
    if (type == nullptr) {
      Shape shape = scalar(field);
      shape.quoted = quoted_in(files_.comment_of(field.full_name()));
      return api_.add(std::move(shape));
    }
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
  const ProtoFiles& files_;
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
  ProtoShapes shapes(read.api, *read.files);
  for (const auto& [path, method] : read.files->methods()) {
    std::string name(method->name());
    if (uses[name] > 1) name = name_with_service(*method);
    if (uses[name] > 1) name = method->full_name();
    if (method->client_streaming()) {
      read.api.unusable.push_back({name, "it takes a stream"});
      continue;
    }
    const std::string options = read.files->options_of(method->full_name());
    const std::string rule = http_rule_in(options);
    Call call{name, shapes.add(*method->input_type())};
    call.is_read = options.find("idempotency_level : NO_SIDE_EFFECTS") != std::string::npos ||
                   rule.find(" get : ") != std::string::npos;
    call.returns_stream = method->server_streaming();
    call.forms = forms_in(rule);
    note_types(*method->output_type(), call.returns_stream ? "/*" : "", 2, call);
    call.route.path = path;
    if (call.returns_stream && !call.is_read) {
      read.api.unusable.push_back({name, kUnreadStream, std::move(call)});
    } else {
      read.api.calls.push_back(std::move(call));
    }
  }
  return read;
}

}  // namespace faultline::api
