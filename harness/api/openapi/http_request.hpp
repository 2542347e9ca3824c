// Turns the arguments of a call into the parts of an HTTP request. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/api/api.hpp"

namespace faultline::api {

struct EncodedRequest {
  std::string method;
  std::string target;  // It begins with exactly one slash, and has only visible ASCII characters.
  std::string body;
  // They include Content-Type if there is a body. The sender adds Host and Content-Length.
  std::vector<std::pair<std::string, std::string>> headers;
};

// Accepts any JSON as `arguments`; a value that is neither an object nor null is the body. A field
// that the route does not list fills its "{name}" in the path, or else goes into the query. A
// parameter that is missing or null is not sent. If the route has no content type, a string is sent
// as it is, and any other body as JSON. No input can break out of the request line or a header.
EncodedRequest encode_request(const std::string& base, const HttpRoute& route,
                              const Json& arguments);

// Returns true if the header controls the connection or the framing, so no argument may set it.
bool is_transport_header(std::string_view name);

// Returns "text/plain" for "Text/Plain; charset=utf-8".
std::string bare_media_type(std::string_view content_type);

// Returns true for types such as "application/merge-patch+json", but not for JSON lines.
bool is_json_media_type(std::string_view content_type);

inline constexpr std::string_view kFormMediaType = "application/x-www-form-urlencoded";
inline constexpr std::string_view kMultipartMediaType = "multipart/form-data";

// The fields of an object become query parameters of their own: "a=1&b=2". Two special values of
// HttpRoute::Parameter::separator select another form.
inline constexpr std::string_view kAsDeepObject = "[]";  // name[a]=1&name[b]=2
inline constexpr std::string_view kAsJsonText = "{}";    // name={"a":1,"b":2}

}  // namespace faultline::api
