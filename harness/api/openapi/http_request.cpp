#include "harness/api/openapi/http_request.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/tools/lower_ascii.hpp"
#include "harness/core/tools/trimmed.hpp"

namespace faultline::api {
namespace {

// These characters stay as they are, besides letters, digits and "-._~".
constexpr std::string_view kKeptInTarget = "!$&'()*+,;=:@/?%";
constexpr std::string_view kKeptInToken = "!#$&'*+^`|";
constexpr std::string_view kKeptInCookie = "!#$&'()*+/:<=>?@[]^`{|}";

std::string percent_encoded(std::string_view text, std::string_view kept = "") {
  std::string out;
  for (const char c : text) {
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
        c == '.' || c == '_' || c == '~' || kept.find(c) != std::string_view::npos) {
      out += c;
    } else {
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return out;
}

std::string header_value(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_control = static_cast<unsigned char>(c) < ' ' || c == '\x7f';
    out += is_control ? percent_encoded({&c, 1}) : std::string(1, c);
  }
  return out;
}

std::string json_text(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string plain_text(const Json& value) {
  return value.is_string() ? value.get<std::string>() : json_text(value);
}

// Returns the items of a list, or the value itself.
std::vector<std::string> item_texts(const Json& value) {
  if (value.is_object()) return {json_text(value)};
  std::vector<std::string> items;
  for (const Json& item : value) items.push_back(plain_text(item));
  return items;
}

std::string encoded_list(const Json& value, std::string_view separator, std::string_view kept) {
  std::vector<std::string> items = item_texts(value);
  for (std::string& item : items) item = percent_encoded(item, kept);
  const std::string between = separator.empty() ? "," : percent_encoded(separator, ",/");
  return fmt::format("{}", fmt::join(items, between));
}

// Appends "name=value" to a query or a form.
void append_pairs(std::string& out, std::string_view name, const Json& value,
                  std::string_view separator = "") {
  const auto append = [&](const std::string& encoded) {
    out += fmt::format("{}{}={}", out.empty() ? "" : "&", percent_encoded(name), encoded);
  };
  if (separator.empty()) {
    for (const std::string& item : item_texts(value)) append(percent_encoded(item));
  } else {
    append(encoded_list(value, separator, ""));
  }
}

void append_to_query(std::string& query, const HttpRoute::Parameter& parameter, const Json& value) {
  const std::string& separator = parameter.separator;
  if (separator == kAsJsonText) return append_pairs(query, parameter.name, json_text(value));
  const bool is_deep = separator == kAsDeepObject;
  if (!value.is_object()) {
    return append_pairs(query, parameter.name, value, is_deep ? "" : separator);
  }
  Json flat = Json::array();
  for (const auto& [key, member] : value.items()) {
    if (is_deep || separator.empty()) {
      append_pairs(query, is_deep ? fmt::format("{}[{}]", parameter.name, key) : key, member);
    } else {
      flat.push_back(key);
      flat.push_back(plain_text(member));
    }
  }
  if (!flat.empty()) append_pairs(query, parameter.name, flat, separator);
}

// Writes the styles `simple`, `label` and `matrix` as RFC 6570 does.
std::string styled_value(const HttpRoute::Parameter& parameter, const Json& value,
                         std::string_view kept) {
  const bool has_pairs = value.is_object() && parameter.is_exploded;
  const std::string prefix =
      percent_encoded(has_pairs ? parameter.prefix.substr(0, 1) : parameter.prefix, ";=");
  std::vector<std::string> items;
  for (const auto& [key, item] : value.items()) {
    const std::string name =
        value.is_object() ? percent_encoded(key) + (has_pairs ? "=" : ",") : "";
    items.push_back(name + percent_encoded(plain_text(item), kept));
  }
  const std::string between = parameter.is_exploded && !prefix.empty() ? prefix : ",";
  return fmt::format("{}{}", prefix, fmt::join(items, between));
}

std::string path_value(const HttpRoute::Parameter& parameter, const Json& value) {
  const std::string_view kept = parameter.keeps_slashes ? "/" : "";
  std::string text = encoded_list(value, parameter.separator, kept);
  if (value.is_object() || !parameter.prefix.empty()) text = styled_value(parameter, value, kept);
  // A server would take the segments "." and ".." for steps to another call's path.
  const std::string framed = "/" + text + "/";
  if (framed.find("/./") == std::string::npos && framed.find("/../") == std::string::npos) {
    return text;
  }
  std::string out;
  for (const char c : text) out += c == '.' ? "%2E" : std::string(1, c);
  return out;
}

std::string filled_path(std::string_view path, const std::map<std::string, std::string>& values) {
  std::string out;
  while (true) {
    const std::size_t open = path.find('{');
    const std::size_t close = path.find('}', open);
    if (close == std::string_view::npos) return out + percent_encoded(path, kKeptInTarget);
    out += percent_encoded(path.substr(0, open), kKeptInTarget);
    const auto value = values.find(std::string(path.substr(open + 1, close - open - 1)));
    if (value != values.end()) out += value->second;
    path.remove_prefix(close + 1);
  }
}

const HttpRoute::Parameter* part_of_form(const HttpRoute& route, const std::string& name) {
  const auto found = std::ranges::find(route.form, name, &HttpRoute::Parameter::name);
  return found == route.form.end() ? nullptr : &*found;
}

// Returns the content type, which names the boundary.
std::string write_multipart(std::string& out, const HttpRoute& route, const Json& fields) {
  std::string boundary = "faultline-boundary";
  const std::string all = json_text(fields);
  for (int i = 0; all.find(boundary) != std::string::npos; ++i) {
    boundary = fmt::format("faultline-{}-boundary", i);
  }
  for (const auto& [name, value] : fields.items()) {
    const HttpRoute::Parameter* const part = part_of_form(route, name);
    const bool is_file = part != nullptr && !part->file_type.empty();
    const bool is_json = value.is_object() || (part != nullptr && part->separator == kAsJsonText);
    const std::string rest =
        is_file   ? "; filename=\"file\"\r\nContent-Type: " + header_value(part->file_type)
        : is_json ? "\r\nContent-Type: application/json"
                  : "";
    for (const std::string& item : is_json ? std::vector{json_text(value)} : item_texts(value)) {
      out += fmt::format("--{}\r\nContent-Disposition: form-data; name=\"{}\"{}\r\n\r\n{}\r\n",
                         boundary, percent_encoded(name, " []"), rest, item);
    }
  }
  out += fmt::format("--{}--\r\n", boundary);
  return fmt::format("{}; boundary={}", kMultipartMediaType, boundary);
}

void set_body(EncodedRequest& request, const HttpRoute& route, const Json& body) {
  std::string content_type = route.content_type;
  if (content_type.empty()) content_type = body.is_string() ? "text/plain" : "application/json";
  const std::string type = bare_media_type(content_type);
  if (type == kFormMediaType && body.is_object()) {
    for (const auto& [name, value] : body.items()) {
      if (value.is_null()) continue;
      if (const HttpRoute::Parameter* const part = part_of_form(route, name)) {
        append_to_query(request.body, *part, value);
      } else {
        append_pairs(request.body, name, value);
      }
    }
  } else if (type == kMultipartMediaType && body.is_object()) {
    content_type = write_multipart(request.body, route, body);
  } else if (is_json_media_type(type)) {
    request.body = json_text(body);
  } else if (!body.is_null()) {
    request.body = plain_text(body);
  }
  request.headers.emplace_back("Content-Type", header_value(content_type));
}

HttpRoute::Parameter parameter_for(const HttpRoute& route, const std::string& argument) {
  using In = HttpRoute::Parameter::In;
  for (const HttpRoute::Parameter& parameter : route.parameters) {
    if (parameter.argument == argument) return parameter;
  }
  const bool is_in_path = route.path.find("{" + argument + "}") != std::string::npos;
  return {.argument = argument, .name = argument, .in = is_in_path ? In::path : In::query};
}

}  // namespace

EncodedRequest encode_request(const std::string& base, const HttpRoute& route,
                              const Json& arguments) {
  using In = HttpRoute::Parameter::In;
  EncodedRequest request;
  request.method = route.method.empty() ? "GET" : percent_encoded(route.method);
  std::map<std::string, std::string> path_values;
  std::string query;
  std::string cookies;
  if (!arguments.is_object() && !arguments.is_null()) {
    set_body(request, route, arguments);
  }
  for (auto it = arguments.begin(); arguments.is_object() && it != arguments.end(); ++it) {
    if (it.key() == "body") set_body(request, route, *it);
    if (it.key() == "body" || it->is_null()) continue;
    const HttpRoute::Parameter parameter = parameter_for(route, it.key());
    const std::string token = percent_encoded(parameter.name, kKeptInToken);
    if (parameter.in == In::path) {
      path_values[parameter.name] = path_value(parameter, *it);
    } else if (parameter.in == In::query) {
      append_to_query(query, parameter, *it);
    } else if (parameter.in == In::cookie) {
      cookies += fmt::format("{}{}={}", cookies.empty() ? "" : "; ", token,
                             encoded_list(*it, parameter.separator, kKeptInCookie));
    } else if (!token.empty() && !is_transport_header(token)) {
      const std::string between = parameter.separator.empty() ? "," : parameter.separator;
      request.headers.emplace_back(
          token, header_value(fmt::format("{}", fmt::join(item_texts(*it), between))));
    }
  }
  if (!cookies.empty()) request.headers.emplace_back("Cookie", cookies);

  std::string& target = request.target;
  target = percent_encoded(base.substr(0, base.find_last_not_of('/') + 1), kKeptInTarget);
  if (!route.path.starts_with('/')) target += '/';
  target += filled_path(route.path, path_values);
  target.replace(0, target.find_first_not_of('/'), "/");  // "//name" would be a host.
  if (!query.empty() && !target.ends_with('?')) {
    target += target.find('?') == std::string::npos ? '?' : '&';
  }
  target += query;
  return request;
}

bool is_transport_header(std::string_view name) {
  static const std::set<std::string> kNames = {"connection",     "content-encoding",
                                               "content-length", "content-type",
                                               "expect",         "host",
                                               "keep-alive",     "te",
                                               "trailer",        "transfer-encoding",
                                               "upgrade"};
  return kNames.contains(lower_ascii(name));
}

std::string bare_media_type(std::string_view content_type) {
  return lower_ascii(trimmed(content_type.substr(0, content_type.find(';'))));
}

bool is_json_media_type(std::string_view content_type) {
  const std::string type = bare_media_type(content_type);
  return type.ends_with("/json") || type.ends_with("+json");
}

}  // namespace faultline::api
