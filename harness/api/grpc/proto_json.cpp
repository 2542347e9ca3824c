#include "harness/api/grpc/proto_json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/json_util.h>

#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <sstream>

#include "harness/api/grpc/proto_files.hpp"
#include "harness/core/tools/base64.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

using ProtoField = proto::FieldDescriptor;
using proto::Reflection;

constexpr std::string_view kBase64Prefix = "base64:";
constexpr int kMaxMessageDepth = 100;

std::string dumped(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string unquoted(const Json& json) {
  return json.is_string() ? json.get<std::string>() : dumped(json);
}

template <class T>
std::optional<T> number_in(const std::string& text) {
  T number{};
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

// Int64Value and its like stand for their only field.
bool is_wrapper(const proto::Descriptor& type) {
  return is_well_known(type) && type.field(0)->name() == "value";
}

Error no_such_field(const proto::Descriptor& type, const std::string& name) {
  std::vector<std::string_view> names;
  for (int i = 0; i < type.field_count(); ++i) names.emplace_back(type.field(i)->name());
  return {fmt::format("{} has no field '{}'; there are: {}", type.name(), printable(name),
                      fmt::join(names, ", "))};
}

Error wrong_value(std::string_view place, std::string_view expected, const Json& json) {
  return {fmt::format("{}: expected {}, not {}", place, expected,
                      printable(dumped(json).substr(0, 80)))};
}

struct MessageWriter {
  Result<void> fill(proto::Message& message, const Json& json) const {
    const proto::Descriptor& type = *message.GetDescriptor();
    if (depth > kMaxMessageDepth) return Error{"the request is nested too deeply"};
    if (is_wrapper(type)) return add(message, *type.field(0), json);
    if (is_well_known(type)) {
      if (proto::util::JsonStringToMessage(dumped(json), &message).ok()) return {};
      return wrong_value(type.full_name(), "its JSON form", json);
    }
    if (!json.is_object()) return wrong_value(type.name(), "an object", json);
    for (const auto& [name, value] : json.items()) {
      const ProtoField* field = type.FindFieldByName(name);
      if (field == nullptr) field = type.FindFieldByCamelcaseName(name);
      if (field == nullptr) return no_such_field(type, name);
      if (value.is_null()) continue;
      if (auto done = set(message, *field, value); !done) return done;
    }
    return {};
  }

  Result<void> set(proto::Message& message, const ProtoField& field, const Json& json) const {
    const proto::OneofDescriptor* group = field.real_containing_oneof();
    if (group != nullptr && message.GetReflection()->HasOneof(message, group)) {
      return Error{fmt::format("{}: only one field of a oneof may be set", group->full_name())};
    }
    if (!field.is_repeated()) return add(message, field, json);
    if (field.is_map() ? !json.is_object() : !json.is_array()) {
      return wrong_value(field.full_name(), field.is_map() ? "an object" : "a list", json);
    }
    for (const auto& [key, value] : json.items()) {
      if (value.is_null()) continue;
      auto done = field.is_map() ? add(message, field, {{"key", key}, {"value", value}})
                                 : add(message, field, value);
      if (!done) return done;
    }
    return {};
  }

  // Sets a singular field, or appends to a repeated one.
  Result<void> add(proto::Message& message, const ProtoField& field, const Json& json) const {
    const Reflection& access = *message.GetReflection();
    if (field.message_type() != nullptr) {
      proto::Message* inner = field.is_repeated() ? access.AddMessage(&message, &field)
                                                  : access.MutableMessage(&message, &field);
      return MessageWriter{bytes_as, depth + 1}.fill(*inner, json);
    }
    const auto put = [&](const auto& value, auto assign, auto append) -> Result<void> {
      if (!value) return wrong_value(field.full_name(), expected(field), json);
      (access.*(field.is_repeated() ? append : assign))(&message, &field, *value);
      return {};
    };
    using SetText = void (Reflection::*)(proto::Message*, const ProtoField*, std::string) const;
    const std::string text = unquoted(json);
    switch (field.cpp_type()) {
      case ProtoField::CPPTYPE_INT32:
        return put(number_in<std::int32_t>(text), &Reflection::SetInt32, &Reflection::AddInt32);
      case ProtoField::CPPTYPE_INT64:
        return put(number_in<std::int64_t>(text), &Reflection::SetInt64, &Reflection::AddInt64);
      case ProtoField::CPPTYPE_UINT32:
        return put(number_in<std::uint32_t>(text), &Reflection::SetUInt32, &Reflection::AddUInt32);
      case ProtoField::CPPTYPE_UINT64:
        return put(number_in<std::uint64_t>(text), &Reflection::SetUInt64, &Reflection::AddUInt64);
      case ProtoField::CPPTYPE_FLOAT:
        return put(number_in<float>(text), &Reflection::SetFloat, &Reflection::AddFloat);
      case ProtoField::CPPTYPE_DOUBLE:
        return put(number_in<double>(text), &Reflection::SetDouble, &Reflection::AddDouble);
      case ProtoField::CPPTYPE_BOOL:
        return put(text == "true" || text == "false" ? std::optional(text == "true") : std::nullopt,
                   &Reflection::SetBool, &Reflection::AddBool);
      case ProtoField::CPPTYPE_ENUM: {
        const proto::EnumValueDescriptor* named = field.enum_type()->FindValueByName(text);
        return put(named == nullptr ? number_in<int>(text) : named->number(),
                   &Reflection::SetEnumValue, &Reflection::AddEnumValue);
      }
      default:
        return put(bytes_of(field, text), SetText{&Reflection::SetString}, &Reflection::AddString);
    }
  }

  std::optional<std::string> bytes_of(const ProtoField& field, const std::string& text) const {
    if (field.type() != ProtoField::TYPE_BYTES) return text;
    if (bytes_as == BytesAs::base64) return base64_decode(text);
    if (!text.starts_with(kBase64Prefix)) return text;
    return base64_decode(text.substr(kBase64Prefix.size()));
  }

  static std::string expected(const ProtoField& field) {
    if (field.enum_type() != nullptr)
      return fmt::format("a value of {}", field.enum_type()->name());
    return field.type() == ProtoField::TYPE_BYTES ? "Base64" : std::string(field.type_name());
  }

  BytesAs bytes_as = BytesAs::base64;
  int depth = 0;
};

// The parser of libprotobuf has limited the depth of the message.
struct MessagePrinter {
  Json print(const proto::Message& message) const {
    const proto::Descriptor& type = *message.GetDescriptor();
    if (is_wrapper(type)) return item(message, *type.field(0));
    if (is_well_known(type)) {
      proto::util::JsonPrintOptions options;
      options.preserve_proto_field_names = true;
      std::string text;
      if (proto::util::MessageToJsonString(message, &text, options).ok()) {
        const auto sorted = nlohmann::json::parse(text, nullptr, false);
        if (!sorted.is_discarded()) return sorted;
      }
    }
    Json json = Json::object();
    for (int i = 0; i < type.field_count(); ++i) {
      const ProtoField& field = *type.field(i);
      if (field.has_presence() && !message.GetReflection()->HasField(message, &field)) continue;
      json[std::string(field.name())] =
          field.is_repeated() ? items(message, field) : item(message, field);
    }
    return json;
  }

  Json items(const proto::Message& message, const ProtoField& field) const {
    Json list = Json::array();
    const int size = message.GetReflection()->FieldSize(message, &field);
    for (int i = 0; i < size; ++i) list.push_back(item(message, field, i));
    if (!field.is_map()) return list;
    std::map<std::string, Json> sorted;
    for (Json& entry : list) {
      const std::string key = unquoted(entry["key"]);
      sorted[key] = std::move(entry["value"]);
    }
    return Json::object_t(sorted.begin(), sorted.end());
  }

  Json item(const proto::Message& message, const ProtoField& field, int index = 0) const {
    const Reflection& access = *message.GetReflection();
    const auto get = [&](auto singular, auto repeated) {
      return field.is_repeated() ? (access.*repeated)(message, &field, index)
                                 : (access.*singular)(message, &field);
    };
    switch (field.cpp_type()) {
      case ProtoField::CPPTYPE_INT32:
        return get(&Reflection::GetInt32, &Reflection::GetRepeatedInt32);
      case ProtoField::CPPTYPE_INT64:
        return get(&Reflection::GetInt64, &Reflection::GetRepeatedInt64);
      case ProtoField::CPPTYPE_UINT32:
        return get(&Reflection::GetUInt32, &Reflection::GetRepeatedUInt32);
      case ProtoField::CPPTYPE_UINT64:
        return get(&Reflection::GetUInt64, &Reflection::GetRepeatedUInt64);
      case ProtoField::CPPTYPE_FLOAT:
        return fraction(get(&Reflection::GetFloat, &Reflection::GetRepeatedFloat));
      case ProtoField::CPPTYPE_DOUBLE:
        return fraction(get(&Reflection::GetDouble, &Reflection::GetRepeatedDouble));
      case ProtoField::CPPTYPE_BOOL: return get(&Reflection::GetBool, &Reflection::GetRepeatedBool);
      case ProtoField::CPPTYPE_STRING:
        return text(field, get(&Reflection::GetString, &Reflection::GetRepeatedString));
      case ProtoField::CPPTYPE_ENUM: {
        const int number = get(&Reflection::GetEnumValue, &Reflection::GetRepeatedEnumValue);
        const proto::EnumValueDescriptor* named = field.enum_type()->FindValueByNumber(number);
        return named == nullptr ? Json(number) : Json(named->name());
      }
      default:
        return print(field.is_repeated() ? access.GetRepeatedMessage(message, &field, index)
                                         : access.GetMessage(message, &field));
    }
  }

  static Json fraction(double number) {
    if (std::isnan(number)) return "NaN";
    if (std::isinf(number)) return number > 0 ? "Infinity" : "-Infinity";
    return number;
  }

  // A string of proto2 need not be UTF-8, either.
  std::string text(const ProtoField& field, const std::string& bytes) const {
    const bool is_bytes = field.type() == ProtoField::TYPE_BYTES;
    if (is_bytes && bytes_as == BytesAs::base64) return base64_encode(bytes);
    std::string_view rest = bytes;
    while (!rest.empty() && utf8_length(rest) > 0) rest.remove_prefix(utf8_length(rest));
    const bool is_plain = rest.empty() && !(is_bytes && bytes.starts_with(kBase64Prefix));
    return is_plain ? bytes : std::string(kBase64Prefix) + base64_encode(bytes);
  }

  BytesAs bytes_as = BytesAs::base64;
};

}  // namespace

bool returns_stream(const ProtoFiles& files, const std::string& path) {
  return files.methods().at(path)->server_streaming();
}

Result<std::string> encode_request(const ProtoFiles& files, const std::string& path,
                                   const Json& request, BytesAs bytes_as) {
  const auto message = files.make(files.methods().at(path)->input_type());
  if (!request.is_null()) {
    const Result<void> filled = MessageWriter{bytes_as}.fill(*message, request);
    if (!filled) return filled.error();
  }
  std::string bytes;
  {
    proto::io::StringOutputStream stream(&bytes);
    proto::io::CodedOutputStream output(&stream);
    output.SetSerializationDeterministic(true);
    if (!message->SerializePartialToCodedStream(&output)) return Error{"the request is too large"};
  }
  return Result<std::string>(boost::system::in_place_value, std::move(bytes));
}

Result<Json> decode_answer(const ProtoFiles& files, const std::string& path, std::string_view bytes,
                           BytesAs bytes_as) {
  const proto::Descriptor* type = files.methods().at(path)->output_type();
  const auto message = files.make(type);
  if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return Error{fmt::format("the answer is not a valid {}", type->full_name())};
  }
  return Result<Json>(boost::system::in_place_value, MessagePrinter{bytes_as}.print(*message));
}

Result<void> check_answer_pointer(const ProtoFiles& files, const std::string& path,
                                  const std::string& pointer) {
  const proto::Descriptor* type = files.methods().at(path)->output_type();
  std::istringstream steps(pointer + '/');
  steps.ignore();
  for (std::string step; std::getline(steps, step, '/');) {
    if (type == nullptr || is_wrapper(*type)) {
      return Error{fmt::format("the field before '{}' has no parts", step)};
    }
    if (is_well_known(*type)) break;
    const ProtoField* field = type->FindFieldByName(step);
    if (field == nullptr) return no_such_field(*type, step);
    type = field->message_type();
    if (!field->is_repeated() || !std::getline(steps, step, '/')) continue;
    if (field->is_map()) {
      type = type->field(1)->message_type();
    } else if (std::to_string(number_in<std::uint32_t>(step).value_or(0)) != step) {
      return Error{fmt::format("'{0}' is a list; its first item is {0}/0", field->name())};
    }
  }
  return {};
}

}  // namespace faultline::api
