#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/api/grpc/proto_json.hpp"
#include "harness/api/grpc/proto_reader.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::api::proto_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Kind = Shape::Kind;

constexpr const char* kEcho = "\nservice S { rpc Echo(M) returns (M); }";
constexpr const char* kAllTypes = R"(
  import "google/protobuf/any.proto"; import "google/protobuf/duration.proto";
  import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto";
  enum E { A = 0; B = 1; }
  message M {
    string the_key = 1; bytes data = 2; uint64 big = 3; E e = 4; repeated sint32 list = 5;
    map<string, bool> flags = 6; map<int32, double> numbers = 7;
    oneof one { M inner = 8; int64 id = 9; }
    google.protobuf.Duration ttl = 10; google.protobuf.Int64Value limit = 11;
    google.protobuf.Struct extra = 12; google.protobuf.Any any = 13;
  })";

class Proto : public testing::Test {
 protected:
  void SetUp() override { testing::internal::CaptureStderr(); }
  void TearDown() override { EXPECT_EQ(testing::internal::GetCapturedStderr(), ""); }

  void write(const std::string& name, const std::string& text) {
    std::filesystem::create_directories((folder / name).parent_path());
    spill(folder / name, syntax + text);
  }
  // Returns the error.
  std::string read(const std::string& text, const std::string& service = kEcho) {
    write("api/a.proto", text + service);
    const auto result = read_proto({folder / "api/a.proto"}, {folder / "vendor"});
    if (result) proto = *result;
    return result ? "" : result.error().message;
  }
  const Shape::Member& member(int i) {
    return proto.api.shapes.at(proto.api.calls.at(0).arguments).members.at(i);
  }
  const Shape& shape(int i) { return proto.api.shapes.at(member(i).shape); }

  // These return the error, too.
  std::string encoded(const std::string& json, BytesAs bytes_as = BytesAs::base64) const {
    const auto bytes = encode_request(*proto.files, "/S/Echo", Json::parse(json), bytes_as);
    return bytes ? *bytes : bytes.error().message;
  }
  std::string decoded(const std::string& bytes, BytesAs bytes_as = BytesAs::base64) const {
    const auto json = decode_answer(*proto.files, "/S/Echo", bytes, bytes_as);
    return json ? json->dump() : json.error().message;
  }

  ScratchDirectory folder;
  std::string syntax = R"(syntax = "proto3"; )";
  ProtoApi proto;
};

TEST_F(Proto, NamesCallsAndFindsReadsWithoutTheImportsOfOptions) {
  ASSERT_EQ(read(R"(package p; import "google/api/a.proto"; import "gogoproto/gogo.proto";
    option (gogoproto.sizer_all) = true;
    message M { string key = 1 [(validate.rules).string.min_len = 1]; }
    service T {
      rpc Echo(M) returns (M) { option idempotency_level = NO_SIDE_EFFECTS; }
      rpc Get(M) returns (M) { option (google.api.http) = {get: "/a"}; }
      rpc List(M) returns (M) { option (google.api.http).get = "/a"; }
      rpc Put(M) returns (M) {
        option (google.api.http) = {post: "/get" additional_bindings {get: "/a"}};
      }
      rpc Watch(M) returns (stream M);
    })"),
            "");
  std::vector<std::string> calls;
  for (const Call& call : proto.api.calls) calls.push_back(call.name + (call.is_read ? "?" : "!"));
  EXPECT_THAT(calls, ElementsAre("S.Echo!", "T.Echo?", "Get?", "List?", "Put!"));
  EXPECT_EQ(proto.api.calls[0].route.path, "/p.S/Echo");
  EXPECT_EQ(proto.api.unusable.at(0).name, "Watch");
}

TEST_F(Proto, TakesFormsAndBehavioursFromOptionsAndExamplesFromComments) {
  syntax = "\xef\xbb\xbf" + syntax;
  ASSERT_EQ(read(R"(message M {
      string made = 1 [(google.api.field_behavior) = OUTPUT_ONLY];
      string parent = 2;
      // A country, such as "US".
      string region = 3 [(google.api.field_behavior) = REQUIRED];
    })",
                 R"(service S { rpc List(M) returns (stream M) {
                   option (google.api.http) = {get: "/v1/{parent=racks/*}/disks"}; } })"),
            "");
  const Call& call = proto.api.calls.at(0);
  EXPECT_TRUE(call.returns_stream);
  EXPECT_EQ(call.forms.at("/parent"), "racks/*");
  EXPECT_EQ(call.answer_types.at("/*"), "M");
  EXPECT_EQ(member(0).name, "parent");
  EXPECT_TRUE(member(1).is_required);
  EXPECT_THAT(shape(1).quoted, ElementsAre("US"));
}

TEST_F(Proto, FieldsBecomeShapes) {
  ASSERT_EQ(read(kAllTypes), "");
  EXPECT_EQ(member(0).name, "the_key");
  EXPECT_TRUE(member(0).is_required);
  EXPECT_FALSE(member(1).is_required);
  EXPECT_EQ(shape(1).format, "byte");
  EXPECT_EQ(shape(2).min, 0);
  EXPECT_EQ(Json(shape(3).values).dump(), R"(["A","B"])");
  EXPECT_EQ(shape(4).kind, Kind::list);
  EXPECT_EQ(shape(5).kind, Kind::map);
  EXPECT_EQ(shape(6).members.at(0).name, "1");
  EXPECT_EQ(member(7).shape, proto.api.calls[0].arguments);
  EXPECT_EQ(member(7).group, 1);
  EXPECT_EQ(member(8).group, 1);
  EXPECT_EQ(shape(9).format, "seconds");
  EXPECT_EQ(shape(10).kind, Kind::integer);
}

TEST_F(Proto, ARecursiveFirstFieldIsNotRequired) {
  ASSERT_EQ(read("message M { M next = 1; }"), "");
  EXPECT_FALSE(member(0).is_required);
}

TEST_F(Proto, Proto2KeepsRequiredAndPacked) {
  syntax = "";
  ASSERT_EQ(read(R"(message M {
    optional int32 a = 1; required int32 b = 2; repeated int32 c = 3 [(x) = 1, packed = true]; })"),
            "");
  EXPECT_FALSE(member(0).is_required);
  EXPECT_TRUE(member(1).is_required);
  EXPECT_EQ(encoded(R"({"c": [1, 2]})"), "\x1a\x02\x01\x02");
}

TEST_F(Proto, FindsImportsInFoldersBesideAndAbove) {
  write("vendor/x/b.proto", "message B {}");
  write("api/c.proto", R"(import "other/name/x/b.proto"; message C { B b = 1; })");
  write("types/d.proto", "message D {}");
  EXPECT_EQ(read(R"(import "x/b.proto"; import "org/c.proto"; import "org/types/d.proto";
    message M { B b = 1; C c = 2; D d = 3; })"),
            "");
}

TEST_F(Proto, ErrorsNameTheirPlace) {
  EXPECT_THAT(read("\nmessage M { string a }"), HasSubstr("a.proto:2: Missing field number"));
  EXPECT_THAT(read("import 'x.proto';\n\nmessage M { X x = 1; }"),
              HasSubstr("a.proto:3: \"X\" is not defined; these imports were not found: x.proto"));
  write("api/b.proto", "\nimport 'a.proto';");
  EXPECT_THAT(read("import 'b.proto';"), HasSubstr("b.proto:2: the import of a.proto forms a"));
  EXPECT_THAT(read("message M {}", ""), HasSubstr("a.proto: it has no service"));
  EXPECT_THAT(read("\x01\xff"), HasSubstr("a.proto:1: "));
  EXPECT_THAT(read_proto({folder / "no"}, {}).error().message, HasSubstr("no: No such file"));
  EXPECT_FALSE(read_proto({folder.path()}, {}));
}

TEST_F(Proto, RefusesDeepAndHugeFiles) {
  std::string deep;
  for (int i = 0; i < 100'000; ++i) deep += "message M {\n";
  EXPECT_THAT(read(deep), HasSubstr("a.proto:31: it is nested"));
  EXPECT_THAT(read(std::string(kMaxDescriptionBytes, ' ')), HasSubstr("more than 16 MiB"));
  EXPECT_THAT(read(std::string(600'000, ';')), HasSubstr("tokens"));
  EXPECT_THAT(read(std::string(300, 'a')), HasSubstr("a name has more than"));
  for (int i = 0; i < 200; ++i) write(fmt::format("api/{}", i), fmt::format("import '{}';", i + 1));
  EXPECT_THAT(read("import '0';"), HasSubstr("too many imports"));
}

TEST_F(Proto, ReadsALongChainOfTypes) {
  std::string text = "message M { M0 m = 1; } message M4998 {}";
  for (int i = 0; i < 4'998; ++i) text += fmt::format("message M{} {{ M{} m = 1; }}", i, i + 1);
  ASSERT_EQ(read(text), "");
  EXPECT_EQ(decoded(encoded(R"({"m": {}})")), R"({"m":{}})");
  EXPECT_THAT(read(text + "\nmessage N {}"), HasSubstr("a.proto:2: there are more than 5000"));
}

TEST_F(Proto, ValuesSurviveEncoding) {
  ASSERT_EQ(read(kAllTypes), "");
  EXPECT_EQ(decoded(""),
            R"({"the_key":"","data":"","big":0,"e":"A","list":[],"flags":{},"numbers":{}})");
  const std::string all =
      R"({"the_key":"k","data":"/w==","big":18446744073709551615,"e":"B","list":[-1,2],)"
      R"("flags":{"a":true,"b":false,"c":true},"numbers":{"1":0.5,"2":"NaN"},"id":0,"ttl":"5s",)"
      R"("limit":7,"extra":{"a":[1],"b":"x","c":null},"any":{}})";
  EXPECT_EQ(decoded(encoded(all)), all);
  EXPECT_EQ(encoded(R"({"flags": {"b": true, "a": true}})"),
            encoded(R"({"flags": {"a": true, "b": true}})"));
}

TEST_F(Proto, NumbersAndTextsFitStringsAndBytes) {
  ASSERT_EQ(read(kAllTypes), "");
  EXPECT_EQ(encoded(R"({"the_key": 1, "data": 2, "big": "3", "e": null})", BytesAs::text),
            "\n\0011\022\0012\030\003");
  EXPECT_EQ(encoded(R"({"data": "base64:/w=="})", BytesAs::text), "\x12\x01\xff");
  EXPECT_THAT(decoded("\x12\x01\xff", BytesAs::text), HasSubstr(R"("data":"base64:/w==")"));
  EXPECT_THAT(decoded("\x12\x01z", BytesAs::text), HasSubstr(R"("data":"z")"));
}

TEST_F(Proto, SaysWhatDoesNotFit) {
  ASSERT_EQ(read(kAllTypes), "");
  EXPECT_THAT(encoded(R"({"key": 1})"), HasSubstr("M has no field 'key'; there are: the_key,"));
  EXPECT_EQ(encoded(R"({"big": -1})"), "M.big: expected uint64, not -1");
  EXPECT_THAT(encoded(R"({"id": 1, "inner": {}})"), HasSubstr("only one field"));
  for (const char* field : {"data", "e", "list", "flags", "inner", "ttl", "limit", "any"}) {
    EXPECT_THAT(encoded(fmt::format(R"({{"{}": "?"}})", field)), HasSubstr(": expected"));
  }
  EXPECT_EQ(decoded("\n\x01\xff"), "the answer is not a valid M");
  EXPECT_THAT(decoded("\x6a\x06\n\x01t\x12\x01v"), HasSubstr(R"({"type_url":"t","value":"dg=="})"));
}

TEST_F(Proto, ChecksPointers) {
  ASSERT_EQ(read(kAllTypes), "");
  for (const char* good : {"", "/list", "/inner/list/0", "/flags/a", "/extra/a/b"}) {
    EXPECT_TRUE(check_answer_pointer(*proto.files, "/S/Echo", good)) << good;
  }
  for (const char* bad : {"/", "/data/", "/theKey", "/list/a", "/list/00", "/limit/value"}) {
    EXPECT_FALSE(check_answer_pointer(*proto.files, "/S/Echo", bad)) << bad;
  }
}

}  // namespace
}  // namespace faultline::api::proto_test
