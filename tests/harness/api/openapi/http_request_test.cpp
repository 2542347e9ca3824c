#include "harness/api/openapi/http_request.hpp"

#include <gtest/gtest.h>

namespace faultline::api {
namespace {

using In = HttpRoute::Parameter::In;

// Returns the target, the headers and the body, with bars between them.
std::string encoded(const HttpRoute& route, const char* arguments, const std::string& base = "") {
  const EncodedRequest request = encode_request(base, route, Json::parse(arguments));
  std::string text = request.target;
  for (const auto& [name, value] : request.headers) text.append("|" + name).append(": " + value);
  return request.body.empty() ? text : text + "|" + request.body;
}

TEST(HttpRequest, FillsThePath) {
  const HttpRoute route{"GET", "/{a}/{b}", {{"b", "b", In::path, "", true}}};
  EXPECT_EQ(encoded(route, R"({"a":"x/ü{b}","b":"y/z?"})", "/v1/"), "/v1/x%2F%C3%BC%7Bb%7D/y/z%3F");
  EXPECT_EQ(encoded(route, R"({"a":[1,2],"b":"../c"})"), "/1,2/%2E%2E/c");
  EXPECT_EQ(encoded(route, R"({"b":"/host"})"), "/host");
  EXPECT_EQ(encoded(route, "null"), "/");
}

TEST(HttpRequest, PutsUnlistedFieldsIntoTheQuery) {
  EXPECT_EQ(encoded({"GET", "/a?raw"}, R"({"l":[1,"&"],"n":null,"o":{"x":true}})"),
            "/a?raw&l=1&l=%26&x=true");
}

TEST(HttpRequest, FollowsTheStyleOfAQueryParameter) {
  const auto with = [](std::string_view separator, const char* arguments) {
    return encoded({"GET", "/", {{"a", "q", In::query, std::string(separator)}}}, arguments);
  };
  EXPECT_EQ(with(",", R"({"a":[1,","]})"), "/?q=1,%2C");
  EXPECT_EQ(with(" ", R"({"a":[1,2]})"), "/?q=1%202");
  EXPECT_EQ(with(",", R"({"a":{"x":1}})"), "/?q=x,1");
  EXPECT_EQ(with(kAsDeepObject, R"({"a":{"x":1}})"), "/?q%5Bx%5D=1");
  EXPECT_EQ(with(kAsJsonText, R"({"a":[1]})"), "/?q=%5B1%5D");
}

TEST(HttpRequest, EncodesBodies) {
  const auto with = [](std::string_view type, const char* arguments) {
    return encoded({"PUT", "/", {}, std::string(type)}, arguments);
  };
  EXPECT_EQ(with("", R"({"body":"a"})"), "/|Content-Type: text/plain|a");
  EXPECT_EQ(with("", "[1]"), "/|Content-Type: application/json|[1]");
  EXPECT_EQ(with("a/b+json", R"({"body":"a"})"), "/|Content-Type: a/b+json|\"a\"");
  EXPECT_EQ(with(kFormMediaType, R"({"body":{"a":[1," "]}})"),
            "/|Content-Type: application/x-www-form-urlencoded|a=1&a=%20");
  EXPECT_EQ(with(kMultipartMediaType, R"({"body":{"\"":"faultline-boundary"}})"),
            "/|Content-Type: multipart/form-data; boundary=faultline-0-boundary|"
            "--faultline-0-boundary\r\nContent-Disposition: form-data; name=\"%22\"\r\n\r\n"
            "faultline-boundary\r\n--faultline-0-boundary--\r\n");
  EXPECT_EQ(encode_request("", {"PUT", "/"}, "\xff").body, "\"\xEF\xBF\xBD\"");
}

TEST(HttpRequest, NoTextBreaksOutOfItsLine) {
  const HttpRoute route{
      "G T",
      "a \n#",
      {{"h", "X:\n", In::header}, {"l", "content-LENGTH", In::header}, {"c", "c=", In::cookie}},
      "t\n"};
  EXPECT_EQ(encoded(route, R"({"h":"a\r\nb","l":1,"c":"; d","body":1})", "//b\r"),
            "/b%0D/a%20%0A%23|X%3A%0A: a%0D%0Ab|Content-Type: t%0A|Cookie: c%3D=%3B%20d|1");
  EXPECT_EQ(encode_request("", route, nullptr).method, "G%20T");
}

}  // namespace
}  // namespace faultline::api
