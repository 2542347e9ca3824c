#include "harness/api/openapi/openapi_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "harness/api/openapi/http_request.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::api {
namespace {

using testing::HasSubstr;

// A required member has "!", and "^" leads back to an enclosing shape.
std::string shape_text(const Api& api, ShapeId id, std::set<ShapeId> enclosing = {}) {
  static constexpr const char* kKinds[] = {"any",  "",    "bool", "int", "text",
                                           "list", "map", "",     "or"};
  if (!enclosing.insert(id).second) return "^";
  const Shape& shape = api.shapes.at(id);
  std::string text = kKinds[static_cast<int>(shape.kind)];
  if (!shape.format.empty()) text += "/" + shape.format;
  if (shape.min) text += fmt::format(">={}", *shape.min);
  if (shape.max) text += fmt::format("<={}", *shape.max);
  if (!shape.values.empty()) text += Json(shape.values).dump();
  std::vector<std::string> parts;
  for (const ShapeId part : shape.parts) parts.push_back(shape_text(api, part, enclosing));
  for (const Shape::Member& member : shape.members) {
    parts.push_back(member.name + (member.is_required ? "!" : ":") +
                    shape_text(api, member.shape, enclosing));
  }
  return parts.empty() ? text : fmt::format("{}({})", text, fmt::join(parts, " "));
}

class OpenapiReader : public testing::Test {
 protected:
  // Returns one line for each call, or the error.
  std::string calls(const std::string& description) {
    spill(folder_ / "api", description);
    Result<Api> api = read_openapi(folder_ / "api");
    api_ = api ? *api : Api();
    if (!api) return api.error().message;
    std::string text;
    for (const Call& call : api_.calls) {
      text +=
          fmt::format("{} {}{}\n", call.name, call.route.path, shape_text(api_, call.arguments));
    }
    return text;
  }

  static std::string with_body(const std::string& schema) {
    return "openapi: 3.1.0\npaths: {/: {put: {requestBody: {content: {application/json: "
           "{schema: {$ref: '#/S'}}}}}}}\nS: " +
           schema;
  }

  // Returns the shape of the schema "#/S", or the error.
  std::string shape(const std::string& schema) {
    std::string text = calls(with_body(schema));
    if (api_.calls.empty()) return text;
    return shape_text(api_, api_.shapes[api_.calls[0].arguments].members.at(0).shape);
  }

  ScratchDirectory folder_;
  Api api_;
};

TEST_F(OpenapiReader, ReadsParametersAndTheServer) {
  EXPECT_EQ(calls(R"(openapi: 3.0.3
servers: [{url: "{s}://node:{p}/v1/", variables: {s: {default: http}, p: {default: 81}}}]
paths:
  /items/{id}/{key=**}:
    parameters: [{name: id, in: path, schema: {type: integer}}, {name: q, in: query}]
    get:
      parameters:
      - {name: q, in: query, required: true, schema: {type: boolean}, example: true}
      - {name: id, in: header}
      - {name: body, in: cookie}
      - {name: HOST, in: header}
      - {name: Authorization, in: header})"),
            "get_items_id_key /items/{id}/{key}"
            "(body_cookie:text id!int id_header:text key!text q!bool[true])\n");
  EXPECT_EQ(api_.base, "/v1");
  EXPECT_EQ(api_.port, 81);
  EXPECT_TRUE(api_.calls.at(0).is_read);
  EXPECT_TRUE(api_.calls.at(0).route.parameters.at(1).keeps_slashes);
}

TEST_F(OpenapiReader, ReadsSwagger2) {
  EXPECT_EQ(calls(R"(swagger: 2.0
host: node:82
basePath: /v2
paths:
  /a:
    get: {parameters: [{name: l, in: query, type: array, items: {type: integer}}]}
    post: {parameters: [{name: f, in: formData, type: string, required: true}]}
    put: {consumes: ["*/*"], parameters: [{name: b, in: body, schema: {type: object}}]})"),
            "get_a /a(l:list(int))\npost_a /a(body!(f!text))\nput_a /a(body!map(any))\n");
  EXPECT_EQ(api_.base, "/v2");
  EXPECT_EQ(api_.port, 82);
  EXPECT_EQ(api_.calls.at(0).route.parameters.at(0).separator, ",");
  EXPECT_EQ(api_.calls.at(1).route.content_type, "application/x-www-form-urlencoded");
  EXPECT_EQ(api_.calls.at(2).route.content_type, "application/json");
}

TEST_F(OpenapiReader, PrefersALocalServer) {
  calls("openapi: 3\nservers: [url: http://h/x, url: //localhost/y]\npaths: {/: {get: {}}}");
  EXPECT_EQ(api_.base, "/y");
}

TEST_F(OpenapiReader, PutsDifferentBasesIntoThePaths) {
  EXPECT_EQ(
      calls("openapi: 3\nservers: [url: /x]\npaths: {/a: {get: {}, put: {servers: [url: y]}}}"),
      "get_a /x/a\nput_a /y/a\n");
  EXPECT_EQ(api_.base, "");
}

TEST_F(OpenapiReader, NamesDoNotDependOnOrderOrNotation) {
  const std::string expected = "x_y /a\nx_y_2 /c\nx_y_3 /b\n";
  EXPECT_EQ(calls("{openapi: 3, paths: {/c: {get: {operationId: x_y_2}},\r\n"
                  "/b: &b {get: {operationId: x y}}, /a: *b}}"),
            expected);
  EXPECT_EQ(calls("\xEF\xBB\xBF\r\n"
                  R"({"paths": {"/a": {"get": {"operationId": "x y"}},
      "/b": {"$ref": "#/paths/~1%61"}, "/c": {"get": {"operationId": "x_y_2"}}}, "openapi": "3"})"),
            expected);
}

TEST_F(OpenapiReader, FollowsStylesAndEncodings) {
  const auto sent = [this](const std::string& operation, const char* arguments) {
    calls("openapi: 3\npaths: {'/m/{c}': {put: " + operation + "}}");
    const EncodedRequest request =
        encode_request("", api_.calls.at(0).route, Json::parse(arguments));
    return request.body.empty() ? request.target : request.body;
  };
  const auto in_path = [&](const std::string& style, const char* value) {
    return sent("{parameters: [{name: c, in: path, " + style + "}]}",
                (R"({"c":)" + std::string(value) + "}").c_str());
  };
  EXPECT_EQ(in_path("style: matrix", "[3,4]"), "/m/;c=3,4");
  EXPECT_EQ(in_path("style: matrix, explode: true", "[3,4]"), "/m/;c=3;c=4");
  EXPECT_EQ(in_path("style: matrix, explode: true", R"({"a":1,"b":2})"), "/m/;a=1;b=2");
  EXPECT_EQ(in_path("style: label", "5"), "/m/.5");
  EXPECT_EQ(in_path("style: label, explode: true", "[3,4]"), "/m/.3.4");
  EXPECT_EQ(in_path("style: simple", R"({"a":1,"b":2})"), "/m/a,1,b,2");
  EXPECT_EQ(sent(R"({requestBody: {content: {application/x-www-form-urlencoded:
                     {encoding: {m: {style: deepObject}, l: {explode: false}}}}}})",
                 R"({"body":{"m":{"a":1},"l":[1,2]}})"),
            "m%5Ba%5D=1&l=1,2");
  EXPECT_THAT(sent(R"({requestBody: {content: {multipart/form-data:
                       {schema: {properties: {f: {type: string, format: binary}}}}}}})",
                   R"({"body":{"f":"x"}})"),
              HasSubstr(R"(name="f"; filename=)"));
}

TEST_F(OpenapiReader, ADiscriminatorOfAParentNamesTheChild) {
  const std::string pets = R"(
Pet: {discriminator: {propertyName: kind, mapping: {cat: '#/Cat'}}, properties: {kind: {}}}
Cat: {allOf: [$ref: '#/Pet']}
Dog: {allOf: [$ref: '#/Pet']})";
  EXPECT_THAT(shape("{$ref: '#/Cat'}" + pets), HasSubstr(R"("cat")"));
  EXPECT_THAT(shape("{$ref: '#/Dog'}" + pets), HasSubstr(R"("Dog")"));
  EXPECT_THAT(shape("{$ref: '#/Pet'}" + pets), HasSubstr(R"("cat")"));
}

TEST_F(OpenapiReader, ReadsALargeYamlFile) {
  std::string schemas;
  for (int i = 0; i < 100'000; ++i)
    schemas += fmt::format("\nS{}: {{type: string, title: text}}", i);
  EXPECT_EQ(shape("{type: boolean}" + schemas), "bool");
}

TEST_F(OpenapiReader, SetsAsideWhatItCannotSend) {
  EXPECT_EQ(calls(R"yaml(openapi: 3
paths:
  /a:
    head: {}
    get: {responses: {200: {content: {text/event-stream: {}}}}}
    post: {responses: {200: {description: "A successful response.(streaming responses)"}}}
    put: {requestBody: {content: {application/xml: {schema: {type: object}}}}}
    patch: {responses: {101: {}}}
  /b:
    get: {responses: {200: {$ref: "#/missing"}}}
    post: {parameters: [{name: f, in: formData, type: file}]}
    put: {requestBody: {content: {text/plain: {}}}})yaml"),
            "get_b /b\nput_b /b(body!text)\n");
  EXPECT_EQ(api_.unusable.size(), 6U);
}

TEST_F(OpenapiReader, ReadsScalars) {
  EXPECT_EQ(shape("{minimum: 1, exclusiveMinimum: true, exclusiveMaximum: 5}"), "int>=2<=4");
  EXPECT_EQ(shape("{format: uint64, maximum: 1e30}"), "int/uint64>=0<=9223372036854775807");
  EXPECT_EQ(shape("{type: number, minimum: 0.25, maximum: 0.75}"), "[0.5]");
  EXPECT_EQ(shape("{pattern: a, default: 1, examples: [a, []]}"), R"(text/pattern["1","a"])");
  EXPECT_EQ(shape("{type: string, enum: [1, on]}"), R"(["1","on"])");
  EXPECT_EQ(shape("{type: [integer, boolean]}"), "or(bool int)");
  EXPECT_EQ(shape("{type: integer, nullable: true}"), "or(int int int [null])");
  EXPECT_EQ(shape("{anyOf: [const: 1, nullable: true]}"), "or([1] [null])");
}

TEST_F(OpenapiReader, MergesAllOf) {
  EXPECT_EQ(shape("{allOf: [$ref: '#/T', {required: [b, r], properties: {b: {maximum: 3}}}]}\n"
                  "T: {properties: {r: {readOnly: true}, b: {minimum: 1}, a: {}}}"),
            "(a:any b!int>=1<=3)");
  EXPECT_EQ(shape("{allOf: [enum: [1, 2], enum: [2, 3]]}"), "[2]");
}

TEST_F(OpenapiReader, FixesTheDiscriminatorOfEachAlternative) {
  EXPECT_EQ(shape(R"(
  oneOf: [$ref: "#/A", $ref: "#/B", $ref: "#/C"]
  discriminator: {propertyName: t, mapping: {b: "#/B"}}
  properties: {t: {type: string}}
A: {allOf: [$ref: "#/S", properties: {x: {}}]}
B: {}
C: {properties: {t: {const: own}}})"),
            R"(or((t!["A"] x:any) (t!["b"]) (t!["own"])))");
}

TEST_F(OpenapiReader, AllowsRecursionButNoPureCycle) {
  EXPECT_EQ(shape("{additionalProperties: {$ref: '#/S'}}"), "map(map(^))");
  EXPECT_THAT(shape("{$ref: '#/S'}"), HasSubstr("api: /S: $ref or allOf forms a cycle"));
  EXPECT_THAT(shape("{allOf: [$ref: '#/S']}"), HasSubstr("/S: $ref or allOf forms a cycle"));
  EXPECT_THAT(calls("openapi: 3\npaths: {$ref: '#/paths'}"), HasSubstr("/paths: $ref forms a"));
}

TEST_F(OpenapiReader, FollowsReferencesOnlyWithinItsFolder) {
  std::filesystem::create_directory(folder_ / "sub");
  spill(folder_ / "sub/a", "A: {$ref: '#/B'}\nB: {$ref: '../api#/T'}\nC: {type: int}");
  EXPECT_EQ(shape("{$ref: 'sub/a#/A'}\nT: {type: boolean}"), "bool");
  EXPECT_THAT(shape("{$ref: 'sub/a#/C'}"), HasSubstr("sub/a: /C/type: the type must be"));

  const ScratchDirectory outside;
  spill(outside / "b", "{}");
  std::filesystem::create_symlink(outside / "b", folder_ / "link");
  ASSERT_EQ(::mkfifo((folder_ / "pipe").c_str(), 0600), 0);
  const std::string absolute = outside / "b";
  for (const std::string& name :
       std::vector<std::string>{"link", "pipe", "sub", "missing", absolute, "file://" + absolute,
                                (outside / "b").lexically_relative(folder_.path())}) {
    EXPECT_THAT(shape("{$ref: '" + name + "'}"), HasSubstr("api: /S/$ref: \"" + name + "\" is "));
  }
}

TEST_F(OpenapiReader, NamesThePlaceOfAMistake) {
  EXPECT_THAT(calls(""), HasSubstr("api: this is not OpenAPI"));
  EXPECT_THAT(calls("openapi: 4.0"), HasSubstr("api: /openapi: this version"));
  EXPECT_THAT(calls("swaggerVersion: 1.2"), HasSubstr("Swagger 1 is not supported"));
  EXPECT_THAT(calls("openapi: 3"), HasSubstr("no calls"));
  EXPECT_THAT(calls("\xFF\xFEx"), HasSubstr("UTF-16"));
  EXPECT_THAT(calls("{\"a\":\n1,}\n\n"), HasSubstr("api: line 2: this is not valid JSON"));
  EXPECT_THAT(calls("{\"a\":\n1e999}"), HasSubstr("api: line 2: this is not valid JSON"));
  EXPECT_THAT(calls("a: 1\nb: ]"), HasSubstr("api: line 2: this is not valid YAML"));
  EXPECT_THAT(calls("openapi: 3\npaths: {/a: {get: {parameters: [name: x]}}}"),
              HasSubstr("/paths/~1a/get/parameters/0: \"in\" must be"));
  EXPECT_THAT(shape("{$ref: '#/T'}"), HasSubstr("/S/$ref: \"#/T\" does not exist"));
}

TEST_F(OpenapiReader, RefusesWhatIsTooLarge) {
  EXPECT_THAT(calls("{\"a\":" + std::string(100'000, '[')), HasSubstr("nested too deeply"));
  EXPECT_THAT(calls(std::string(kMaxDescriptionBytes + 1, ' ')), HasSubstr("larger than 16 MiB"));
  std::string choices = "\n  allOf:";
  for (int i = 0; i < 40; ++i) choices += "\n  - oneOf: [{}, {}]";
  EXPECT_THAT(shape(choices), HasSubstr("too large once"));
}

TEST_F(OpenapiReader, ReadsALongChainOfSchemas) {
  constexpr int kLength = 10'000;
  std::string schemas = "{$ref: '#/0'}";
  for (int i = 0; i < kLength; ++i) {
    schemas += fmt::format("\n{}: {{items: {{$ref: '#/{}'}}}}", i, (i + 1) % kLength);
  }
  spill(folder_ / "api", with_body(schemas));
  EXPECT_TRUE(read_openapi(folder_ / "api"));
}

}  // namespace
}  // namespace faultline::api
