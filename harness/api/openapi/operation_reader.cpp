#include "harness/api/openapi/operation_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/api/openapi/http_request.hpp"
#include "harness/core/tools/lower_ascii.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api::openapi {
namespace {

using In = HttpRoute::Parameter::In;

// Returns true for a header whose random value would only spoil the request or its answer.
bool is_dropped_header(const std::string& name) {
  const std::string lower = lower_ascii(name);
  return is_transport_header(name) || lower == "accept" || lower.starts_with("accept-") ||
         lower == "authorization" || lower == "cookie" || lower.starts_with("proxy-");
}

std::string separator_of(const Element& parameter, In in) {
  if (in == In::query && parameter.contains("content")) {
    const Element& content = object_field(parameter, "content");
    return content.contains("application/json") ? std::string(kAsJsonText) : "";
  }
  const bool is_swagger_list = field(parameter, "type") == "array";
  const std::string& style = text_field(parameter, is_swagger_list ? "collectionFormat" : "style");
  if (style == "deepObject" && in == In::query) return std::string(kAsDeepObject);
  if (style == "multi" || is_set(parameter, "explode")) return "";
  if (style == "ssv" || style == "spaceDelimited") return " ";
  if (style == "pipes" || style == "pipeDelimited") return "|";
  if (style == "tsv") return "\t";
  return is_swagger_list || parameter.contains("explode") ? "," : "";
}

// "/m/{c}" with the list [3, 4] is "/m/.3.4" as an exploded label, and "/m/;c=3,4" as a matrix.
void read_path_style(const Element& declared, HttpRoute::Parameter& parameter) {
  const std::string& style = text_field(declared, "style");
  parameter.is_exploded = is_set(declared, "explode");
  if (style != "label" && style != "matrix") return;
  parameter.prefix = style == "label" ? "." : ";" + parameter.name + "=";
  parameter.separator = parameter.is_exploded ? parameter.prefix : ",";
}

// The encodings of a body, from the most to the least preferred one.
enum class BodyEncoding : std::uint8_t { json, merge_patch, other_json, any, form, multipart, raw };

BodyEncoding encoding_of(const std::string& content_type) {
  const std::string type = bare_media_type(content_type);
  if (type == "application/json") return BodyEncoding::json;
  if (type == "application/merge-patch+json") return BodyEncoding::merge_patch;
  if (type == "*/*" || type.starts_with("application/*")) return BodyEncoding::any;
  if (is_json_media_type(type)) return BodyEncoding::other_json;
  if (type == kFormMediaType) return BodyEncoding::form;
  return type == kMultipartMediaType ? BodyEncoding::multipart : BodyEncoding::raw;
}

std::string preferred_type(const std::vector<std::string>& types) {
  std::map<BodyEncoding, std::string> ranked;
  for (const std::string& type : types) ranked.emplace(encoding_of(type), type);
  return ranked.empty() ? "application/json" : ranked.begin()->second;
}

class OperationReader {
 public:
  OperationReader(const Operation& operation, DescriptionFiles& files, SchemaReader& schemas,
                  Api& api)
      : operation_(operation), files_(files), schemas_(schemas), api_(api) {}

  Result<Call> read() {
    const std::string& method = route_.method = operation_.method;
    if (method == "HEAD" || method == "OPTIONS" || method == "TRACE") {
      return Error{fmt::format("{} neither changes nor returns data", method)};
    }
    declare_parameters(operation_.item);
    declare_parameters(operation_.own);
    if (field(operation_.own, "responses").contains("101") ||
        has_only(inherited_list("schemes"), {"ws", "wss"})) {
      return Error{"it opens a WebSocket, or switches to another protocol"};
    }
    const Answering answering = way_of_answering();
    if (answering == Answering::endless) return Error{"it returns a stream of events"};
    if (const Result<void> body = read_body(); !body) return body.error();
    read_path();
    for (const auto& [name, declared] : declared_["query"]) add(name, In::query, *declared);
    for (const auto& [name, declared] : declared_["header"]) {
      if (!is_dropped_header(name)) add(name, In::header, *declared);
    }
    for (const auto& [name, declared] : declared_["cookie"]) add(name, In::cookie, *declared);
    Shape record{.kind = Shape::Kind::record};
    for (const auto& [name, member] : arguments_) record.members.push_back(member);
    return Call{.name = "",
                .arguments = api_.add(std::move(record)),
                .is_read = method == "GET",
                .route = std::move(route_),
                .returns_stream = answering == Answering::stream};
  }

 private:
  enum class Answering : std::uint8_t { once, stream, endless };

  static bool has_only(const std::vector<std::string>& types, const std::set<std::string>& wanted) {
    return !types.empty() && std::all_of(types.begin(), types.end(), [&](const std::string& type) {
      return wanted.contains(bare_media_type(type));
    });
  }

  // Returns the keys of an object, or the items of a list.
  std::vector<std::string> names_in(const Element& all) {
    std::vector<std::string> names;
    for (const auto& [key, value] : all.items()) {
      names.push_back(all.is_object() ? key : scalar_text(value));
      files_.charge(value, names.back().size());
    }
    return names;
  }

  // In Swagger 2, the top of the file has the defaults for lists such as `consumes`.
  std::vector<std::string> inherited_list(const std::string& key) {
    return names_in(field(operation_.own.contains(key) ? operation_.own : operation_.root, key));
  }

  void declare_parameters(const Element& owner) {
    for (const Element& entry : list_field(owner, "parameters")) {
      const Element& parameter = files_.resolved(entry);
      const std::string name = scalar_text(field(parameter, "name"));
      files_.charge(entry, sizeof(HttpRoute::Parameter) + name.size());
      const auto place = declared_.find(text_field(parameter, "in"));
      if (place == declared_.end()) {
        reject(parameter, "\"in\" must be path, query, header, cookie, body or formData");
      }
      const bool is_body = place->first == "body";
      if (name.empty() && !is_body) reject(parameter, "a parameter needs a \"name\"");
      place->second[is_body ? "" : name] = &parameter;
    }
  }

  Answering way_of_answering() {
    const Element& responses = field(operation_.own, "responses");
    const Element* success = &field(responses, responses.contains("200") ? "200" : "default");
    try {
      success = &files_.resolved(*success);
    } catch (const BadDescription&) {
      files_.charge(*success);  // Only the limit is fatal: requests do not need their responses.
    }
    // grpc-gateway appends "(streaming responses)".
    const std::string description = scalar_text(field(*success, "description"));
    files_.charge(*success, description.size());
    const Element& content = field(*success, "content");
    const auto types = content.empty() ? inherited_list("produces") : names_in(content);
    if (has_only(types, {"text/event-stream", "multipart/x-mixed-replace"}))
      return Answering::endless;
    return description.find("(streaming") != std::string::npos ||
                   has_only(types, {"application/stream+json"})
               ? Answering::stream
               : Answering::once;
  }

  // A parameter counts as a schema, since it has examples, and in Swagger 2 also the type.
  ShapeId shape_of(const Element& parameter) {
    const Element& content = object_field(parameter, "content");
    const Element& holder = content.empty() ? parameter : content.front();
    const ShapeId shape = schemas_.read({&field(holder, "schema"), &holder});
    return content.empty() ? text_if_any(shape) : shape;
  }

  ShapeId text_if_any(ShapeId id) {
    const Shape& shape = api_.shapes[id];
    const bool is_unknown = shape.kind == Shape::Kind::any && shape.values.empty();
    return is_unknown ? api_.add({.kind = Shape::Kind::text}) : id;
  }

  void add(const std::string& name, In in, const Element& declared, bool keeps_slashes = false) {
    static constexpr const char* kSuffixes[] = {"_path", "_query", "_header", "_cookie"};
    std::string argument = name;
    while (argument == "body" || arguments_.contains(argument)) {
      argument += kSuffixes[static_cast<std::size_t>(in)];
      files_.charge(declared, argument.size());
    }
    files_.charge(operation_.own, sizeof(Shape));
    arguments_[argument] = {argument, shape_of(declared),
                            in == In::path || is_set(declared, "required")};
    route_.parameters.push_back({argument, name, in, separator_of(declared, in), keeps_slashes});
    // This matches whatever version there is (RFC 9110, 13.1.1).
    if (in == In::header && lower_ascii(name) == "if-match")
      arguments_[argument].shape = api_.add({Shape::Kind::text, std::vector<Json>(1, "*")});
    if (in == In::path) read_path_style(declared, route_.parameters.back());
  }

  void read_path() {
    static const Element kUndeclared;
    // Some files append "#something" to give one path several operations with the same method.
    std::string_view rest = std::string_view(operation_.path).substr(0, operation_.path.find('#'));
    if (!rest.starts_with('/')) route_.path = "/";
    std::set<std::string> seen;
    for (std::size_t open = 0; (open = rest.find('{')) != std::string_view::npos;) {
      const std::size_t close = rest.find('}', open);
      if (close == std::string_view::npos) reject(operation_.item, "the path lacks a \"}\"");
      // Routers write "{key+}", "{*key}", "{key:.*}" or "{key=**}" for several segments.
      const std::string inner(rest.substr(open + 1, close - open - 1));
      const bool keeps_slashes = inner.find('*') != std::string::npos || inner.ends_with('+');
      std::string name = inner.substr(0, inner.find_first_of(":="));
      std::erase_if(name, [](char c) { return c == '*' || c == '+'; });
      if (name.empty()) name = "path";
      route_.path += fmt::format("{}{{{}}}", rest.substr(0, open), name);
      rest.remove_prefix(close + 1);
      if (!seen.insert(name).second) continue;
      auto found = declared_["path"].extract(declared_["path"].contains(inner) ? inner : name);
      if (!found && route_.path.find('?') != std::string::npos) {  // "/key?id={id}"
        found = declared_["query"].extract(name);
      }
      const Element& declared = found ? *found.mapped() : kUndeclared;
      add(name, In::path, declared, keeps_slashes || is_set(declared, "allowReserved"));
    }
    route_.path += rest;
  }

  Result<void> read_body() {
    const Element& body = files_.resolved(object_field(operation_.own, "requestBody"));
    if (const Element& content = object_field(body, "content"); !content.empty()) {
      const std::string type = preferred_type(names_in(content));
      const Element& media = object_field(content, type);
      for (const auto& [name, how] : object_field(media, "encoding").items()) {
        const std::string& part = text_field(how, "contentType");
        route_.form.push_back({.name = name, .separator = separator_of(how, In::query)});
        route_.form.back().file_type = part.substr(0, part.find(','));
        if (is_json_media_type(part)) route_.form.back().separator = kAsJsonText;
        files_.charge(how, name.size() + part.size());
      }
      return add_body(type, schemas_.read({&field(media, "schema"), &media}));
    }
    std::vector<std::string> types = inherited_list("consumes");
    if (!declared_["body"].empty()) {
      const Element& schema = field(*declared_["body"].begin()->second, "schema");
      return add_body(preferred_type(types), schemas_.read({&schema}));
    }
    if (declared_["formData"].empty()) return {};
    Shape form{.kind = Shape::Kind::record};
    for (const auto& [name, declared] : declared_["formData"]) {
      form.members.push_back({name, shape_of(*declared), is_set(*declared, "required")});
    }
    std::erase_if(types, [](const auto& type) { return encoding_of(type) < BodyEncoding::form; });
    const bool is_multipart = encoding_of(preferred_type(types)) == BodyEncoding::multipart;
    return add_body(std::string(is_multipart ? kMultipartMediaType : kFormMediaType),
                    api_.add(std::move(form)));
  }

  Result<void> add_body(std::string type, ShapeId id) {
    const BodyEncoding encoding = encoding_of(type);
    if (encoding == BodyEncoding::raw) id = text_if_any(id);
    const Shape& shape = api_.shapes[id];
    if (encoding == BodyEncoding::any) {
      type = shape.kind == Shape::Kind::text ? "application/octet-stream" : "application/json";
    }
    const bool is_structured = shape.kind == Shape::Kind::record ||
                               shape.kind == Shape::Kind::map || shape.kind == Shape::Kind::list;
    // JSON is valid YAML, and a JSON object is a valid line of "application/x-ndjson".
    const bool takes_json =
        type.find("yaml") != std::string::npos ||
        (type.find("json") != std::string::npos && shape.kind != Shape::Kind::list);
    if (encoding == BodyEncoding::raw &&
        ((is_structured && !takes_json) || type.starts_with("multipart/"))) {
      return Error{fmt::format("Faultline cannot make a body of the type {}",
                               printable(type.substr(0, 100)))};
    }
    if (encoding == BodyEncoding::form || encoding == BodyEncoding::multipart) {
      if (!find_files(shape, encoding == BodyEncoding::multipart))
        return Error{"it needs a file upload, but does not take multipart/form-data"};
    }
    route_.content_type = std::move(type);
    // Many files omit `required`, although their servers refuse an empty body.
    arguments_["body"] = {"body", id, true};
    return {};
  }

  // Returns false if the form needs a file, and cannot have one.
  bool find_files(const Shape& form, bool is_multipart) {
    for (const Shape::Member& member : form.members) {
      files_.charge(operation_.own);
      const Shape& own = api_.shapes[member.shape];
      const bool is_file = (own.parts.empty() ? own : api_.shapes[own.parts[0]]).format == "binary";
      if (is_file && !is_multipart && (member.is_required || form.members.size() == 1))
        return false;
      auto part = std::ranges::find(route_.form, member.name, &HttpRoute::Parameter::name);
      if (is_file && part == route_.form.end())
        part = route_.form.insert(part, {.name = member.name});
      if (part == route_.form.end()) continue;
      if (!is_file) part->file_type.clear();
      if (is_file && (part->file_type.empty() || part->file_type.ends_with('*')))
        part->file_type = "application/octet-stream";
    }
    return true;
  }

  const Operation& operation_;
  DescriptionFiles& files_;
  SchemaReader& schemas_;
  Api& api_;
  // The parameters by their "in" and their name.
  std::map<std::string, std::map<std::string, const Element*>> declared_ = {
      {"path", {}}, {"query", {}}, {"header", {}}, {"cookie", {}}, {"body", {}}, {"formData", {}}};
  std::map<std::string, Shape::Member> arguments_;
  HttpRoute route_;
};

}  // namespace

Result<Call> read_operation(const Operation& operation, DescriptionFiles& files,
                            SchemaReader& schemas, Api& api) {
  return OperationReader(operation, files, schemas, api).read();
}

}  // namespace faultline::api::openapi
