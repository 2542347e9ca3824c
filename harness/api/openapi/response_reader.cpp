#include "harness/api/openapi/response_reader.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/lower_ascii.hpp"

namespace faultline::api::openapi {
namespace {

// Returns "/items/*/id" for "/items/0/id".
std::string path_of_pointer(const std::string& pointer) {
  std::string path;
  for (std::size_t begin = 0, end = 0; begin < pointer.size(); begin = end) {
    end = std::min(pointer.find('/', begin + 1), pointer.size());
    const std::string step = pointer.substr(begin, end - begin);
    path += step.find_first_not_of("/0123456789") == std::string::npos ? "/*" : step;
  }
  return path;
}

class ResponseReader {
 public:
  ResponseReader(const std::map<std::string, Operation>& operations, DescriptionFiles& files,
                 Api& api)
      : operations_(operations), files_(files), api_(api) {
    for (Call& call : api.calls) {
      const Element& own = operations.at(call.name).own;
      by_element_[&own] = &call;
      by_id_[scalar_text(field(own, "operationId"))] = &call;
    }
    by_id_.erase("");
  }

  void read() {
    bool has_condition = false;
    for (Call& call : api_.calls) {
      for (const auto& [status, response] :
           field(operations_.at(call.name).own, "responses").items()) {
        if (status.starts_with('2') || status == "303" || status == "default")
          read_response(response, status != "default", call);
      }
      has_condition |= link_conditions(call);
    }
    for (Call& call : api_.calls) {
      if (has_condition) call.answer_headers.emplace_back("etag");
    }
  }

 private:
  static bool link_conditions(Call& call) {
    const std::size_t before = call.links.size();
    for (const HttpRoute::Parameter& one : call.route.parameters) {
      if (one.in == HttpRoute::Parameter::In::header && lower_ascii(one.name) == "if-match")
        call.links.push_back({"/" + one.argument, std::string(kHeaderStep) + "/etag"});
    }
    return call.links.size() > before;
  }

  void read_response(const Element& entry, bool is_success, Call& call) try {
    const Element& response = files_.resolved(entry);
    for (const Element& link : field(response, response.contains("links") ? "links" : "x-links"))
      read_link(files_.resolved(link), call);
    if (!is_success) return;
    for (const auto& [name, header] : object_field(response, "headers").items()) {
      files_.charge(header, name.size());
      if (lower_ascii(name) != "set-cookie") call.answer_headers.push_back(lower_ascii(name));
    }
    const Element& content = object_field(response, "content");
    visits_ = 0;
    note_types(field(content.empty() ? response : content.front(), "schema"), "", 2, call);
  } catch (const BadDescription&) {
    files_.charge(entry);  // Only the limit is fatal.
  }

  void note_types(const Element& schema, const std::string& path, int depth, Call& call) {
    constexpr int kMaxVisits = 40;
    if (!schema.is_object() || depth < 0 || ++visits_ > kMaxVisits) return;
    const Element& own = files_.resolved(schema);
    if (schema.contains("$ref"))
      call.answer_types.emplace(path, schema_name(text_field(schema, "$ref")));
    note_types(field(own, "items"), path + "/*", depth, call);
    for (const char* keyword : {"allOf", "anyOf", "oneOf"}) {
      for (const Element& part : list_field(own, keyword)) note_types(part, path, depth, call);
    }
    for (const auto& [name, property] : object_field(own, "properties").items()) {
      if (visits_ > kMaxVisits || depth == 0) return;
      files_.charge(property);
      const Element& type = field(property, "type");
      if (type.is_null() || type == "object" || type == "array")
        note_types(property, fmt::format("{}/{}", path, name), depth - 1, call);
    }
  }

  void read_link(const Element& link, Call& from) {
    Call* to = nullptr;
    if (const auto found = by_id_.find(text_field(link, "operationId")); found != by_id_.end())
      to = found->second;
    if (link.contains("operationRef"))
      to = by_element_[&files_.resolved(files_.target(field(link, "operationRef")))];
    if (to == nullptr) return;
    for (const auto& [name, expression] : object_field(link, "parameters").items()) {
      for (const HttpRoute::Parameter& one : to->route.parameters) {
        files_.charge(expression);
        if (name == one.name || name.substr(name.find('.') + 1) == one.name)  // "path.id"
          add_links(expression, "/" + one.argument, from, *to);
      }
    }
    add_links(field(link, "requestBody"), "/body", from, *to);
  }

  // Takes runtime expressions such as "$response.body#/id" and "{$request.path.name}".
  void add_links(const Element& value, const std::string& argument, Call& from, Call& to) {
    files_.charge(value, argument.size());
    for (auto part = value.begin(); value.is_object() && part != value.end(); ++part)
      add_links(*part, argument + "/" + part.key(), from, to);
    std::string text = scalar_text(value);
    if (text.starts_with('{') && text.ends_with('}')) text = text.substr(1, text.size() - 2);
    std::string rest;
    const auto begins = [&](std::string_view prefix) {
      if (text.starts_with(prefix)) rest = text.substr(prefix.size());
      return text.starts_with(prefix);
    };
    std::string path;
    if (begins("$response.body#")) path = path_of_pointer(rest);
    if (begins("$request.body#")) path = "?/body" + path_of_pointer(rest);
    if (begins("$request.path.") || begins("$request.query.") || begins("$request.header."))
      path = "?/" + rest;
    if (begins("$response.header.")) {
      from.answer_headers.push_back(lower_ascii(rest));
      path = std::string(kHeaderStep) + "/" + lower_ascii(rest) + "*";
    }
    if (!path.empty()) to.links.push_back({argument, from.name + " " + path});
  }

  const std::map<std::string, Operation>& operations_;
  DescriptionFiles& files_;
  Api& api_;
  std::map<const Element*, Call*> by_element_;
  std::map<std::string, Call*> by_id_;
  int visits_ = 0;  // in the schema of one response
};

}  // namespace

void read_responses(const std::map<std::string, Operation>& operations, DescriptionFiles& files,
                    Api& api) {
  ResponseReader(operations, files, api).read();
}

}  // namespace faultline::api::openapi
