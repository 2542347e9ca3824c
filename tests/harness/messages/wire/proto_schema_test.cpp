#include "harness/messages/wire/proto_schema.hpp"

#include <gtest/gtest.h>

#include "harness/messages/wire/conversation.hpp"
#include "harness/messages/wire/fields_text.hpp"
#include "harness/messages/wire/protobuf.hpp"

namespace faultline::messages {
namespace {

using namespace std::string_literals;

constexpr const char* kRaftProto = R"(
  syntax = "proto3"; package a.raft; import "x/y.proto";
  option (x.all) = { a: "};" };  /* message Hidden {} */
  enum Type { option allow_alias = true; HUP = 0; APP = 3 [deprecated = true]; }
  message Msg {  // This is the root.
    message Entry { optional uint64 index = 1 [(x.nullable) = false]; }
    reserved 20 to 30;
    Type type = 1; int32 prev = 2; sint64 delta = 3; repeated Entry entries = 4;
    repeated uint32 ids = 5; map<int32, string> names = 6; bool ok = 7; .a.raft.Msg inner = 8;
    oneof choice { string text = 9; x.Unknown other = 10; }
  };
  service Raft { rpc Step(stream Msg) returns (Msg.Entry) {} rpc Ping(x.Empty) returns (Msg); })";

TEST(ProtoSchema, NamesFieldsAndFillsInZeros) {
  const auto schema = ProtoSchema::parse({kRaftProto}, "Msg");
  ASSERT_TRUE(schema) << schema.error().message;
  EXPECT_EQ(fields_text(*schema->read("a.raft.Msg", ""), 200),
            R"({type:"HUP" prev:0 delta:0 entries:[] ids:[] names:{} ok:false})");
  const std::string bytes =
      "\x08\x03\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01\x18\x03\x22\x00\x2a\x02\x01\x02\x28\x03"
      "\x32\x05\x08\x07\x12\x01x\x38\x01\x52\x01y"s;
  const WireMessage message = read_datagram(bytes, &*schema).at(0);
  EXPECT_EQ(message.kind, "APP");
  EXPECT_EQ(fields_text(message.fields, 200),
            R"({type:"APP" prev:-1 delta:-2 entries:[{index:0}] ids:[1 2 3] )"
            R"(names:{7:"x"} ok:true other:"y"})");
  EXPECT_EQ(schema->type_of_call("/a.raft.Raft/Step", true), "a.raft.Msg.Entry");
  EXPECT_EQ(schema->type_of_call("/a.raft.Raft/Ping", false), "");
}

std::string read_as_m(const std::string& proto, const std::string& bytes) {
  const auto schema = ProtoSchema::parse({proto}, "M");
  if (!schema) return schema.error().message;
  return fields_text(schema->read(schema->root_type(), bytes).value_or("invalid"), 200);
}

TEST(ProtoSchema, AnAbsentFieldHasItsDeclaredDefault) {
  const std::string proto = R"(syntax = "proto2"; enum E { NO = 5; YES = 0; }
    message M { optional bool a = 1 [default = true]; required sint64 b = 2 [default = -0x10];
      optional uint64 c = 3 [(x.y) = false, default = 18446744073709551615]; optional E d = 4;
      optional E e = 5 [default = YES]; optional string f = 6 [default = "a" 'b'];
      optional bytes g = 7 [default = "\x41\""]; optional float h = 8 [default = 1.5];
      oneof o { bool i = 9 [default = true]; } })";
  EXPECT_EQ(read_as_m(proto, ""),
            R"({a:true b:-16 c:18446744073709551615 d:"NO" e:"YES" f:"ab" g:"A\"" h:1.5})");
  EXPECT_TRUE(read_as_m(proto, "\x08\x00"s).starts_with("{a:false "));
}

TEST(ProtoSchema, AWrapperBecomesItsValue) {
  EXPECT_EQ(read_as_m(R"(message M { google.protobuf.BoolValue a = 1;
                google.protobuf.UInt64Value b = 2; google.protobuf.BoolValue c = 3; })",
                      "\x0a\x00\x12\x02\x08\x07"s),
            "{a:false b:7}");
}

TEST(ProtoSchema, AMessageOfAnotherTypeGetsNoNames) {
  EXPECT_EQ(read_as_m("message M { uint64 term = 1; string id = 2; }", "\x08\x01\x10\x02"),
            "{1:1 2:2}");
}

TEST(ProtoSchema, ToleratesWhatItDoesNotNeed) {
  for (const std::string proto :
       {"\xef\xbb\xbfmessage M { int32 a = 1; }",
        R"(edition = "2023"; message M { reserved b; int32 a = 1 [features.x = Y]; })",
        R"(message M { option (x) = { a: [1] }; extensions 5 to max; extend N { int32 b = 9; }
                optional group G = 2 { optional int32 c = 3; }
                required int32 a = 1 [(x) = { extensions: { option: 1 } }]; } /* /* */)",
        "import public 'gone.proto'; message M {} message M { int32 a = 1; gone.T b = 2; }"}) {
    EXPECT_EQ(read_as_m(proto, "\x08\x03"), "{a:3}") << proto;
  }
}

TEST(ProtoSchema, SaysWhatIsWrong) {
  EXPECT_EQ(ProtoSchema::parse({"message A {\n optional int32 a 1; }"}, "").error().message,
            ".proto file 1:2: Missing field number");
  std::string nested;
  for (int i = 0; i < 100'000; ++i) nested += "message A {";
  EXPECT_EQ(ProtoSchema::parse({nested}, "").error().message,
            ".proto file 1:1: it is nested more than 30 deep");
  EXPECT_EQ(ProtoSchema::parse({kRaftProto}, "Hidden").error().message,
            "the .proto files define no message Hidden");
  const std::string text = kRaftProto;
  for (std::size_t size = 0; size < text.size(); ++size) {
    EXPECT_NO_THROW((void)ProtoSchema::parse({text.substr(0, size)}, ""));
  }
}

TEST(Protobuf, IsReadWithoutASchema) {
  EXPECT_EQ(fields_text(*read_protobuf("\x10\x01\x0a\x01x\x10\x02\x1d\x01\0\0\0"s), 99),
            R"({1:"x" 2:[1 2] 3:1})");
  EXPECT_FALSE(read_protobuf("\x0a\x05x"));
  EXPECT_FALSE(read_protobuf("\x01"));
}

}  // namespace
}  // namespace faultline::messages
