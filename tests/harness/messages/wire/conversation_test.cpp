#include "harness/messages/wire/conversation.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/messages/wire/wire_lines.hpp"

namespace faultline::messages {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;

TEST(Conversation, PairsPipelinedRepliesOfHttp) {
  EXPECT_THAT(
      wire_lines({opener(http_post("/v1/kv/17", R"({"a":1})") +
                         "GET /vote?term=3&id=n%201 HTTP/1.1\r\n\r\nHEAD /x HTTP/1.1\r\n\r\n"),
                  acceptor("HTTP/1.1 100 Continue\r\n\r\n"
                           "HTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\nno"
                           "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
                           "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n")}),
      ElementsAre("/v1/kv/# 1 {a:1}", R"(/vote 2 {term:3 id:"n 1"})", "/x 3 {}",
                  "/v1/kv/# 1 reply failed {}", "/vote 2 reply {}", "/x 3 reply {}"));
}

TEST(Conversation, AStatusBelow100HasABody) {
  EXPECT_THAT(wire_lines({opener("GET /w HTTP/1.1\r\n\r\n"),
                          acceptor("HTTP/1.1 000 x\r\nContent-Length: 3\r\n\r\n[1]")}),
              ElementsAre("/w 1 {}", "/w 1 reply [1]"));
}

TEST(Conversation, ReadsValuesBeforeTheirBodyEnds) {
  EXPECT_THAT(wire_lines({opener("GET /w HTTP/1.1\r\n\r\n"),
                          acceptor(kChunkedReply + "a\r\n{\"a\":1}\n{\"\r\n5\r\nb\":2}\r\n"s)}),
              ElementsAre("/w 1 {}", "/w 1 reply {a:1}", "/w 1 reply {b:2}"));
  EXPECT_THAT(
      wire_lines({opener("GET /w HTTP/1.0\r\n\r\n"), acceptor("HTTP/1.0 200 OK\r\n\r\n[1]")}),
      ElementsAre("/w 1 {}", "/w 1 reply [1]"));
}

TEST(Conversation, GoesOnAfterAnUnknownBody) {
  EXPECT_THAT(
      wire_lines({opener(http_post("/a", "\x07\xff\x01") + http_post("/raft", "\x0a\x02\x08\x01") +
                         http_post("/c", "\x81\x01\x02"))}),
      ElementsAre("/a 1 problem", "/raft 2 {1:{1:1}}", "/c 3 {1:2}"));
}

TEST(Conversation, ReadsTheStreamsOfEtcd) {
  EXPECT_THAT(
      wire_lines(
          {opener("GET /raft/stream/message/88fb HTTP/1.1\r\n\r\n"),
           acceptor(
               kChunkedReply + "22\r\n"s +
               wire_hex("000000000000001a0812109dfab3e0b8c7d89d8e0118cabdb4d8d9a6e0fd88012002"))}),
      ElementsAre("/raft/stream/message/# 1 {}",
                  "/raft/stream/message/# 1 reply {1:18 2:10248893384903949597 "
                  "3:9870625075547152074 4:2}"));
  const std::string full = wire_hex("02000000000000000e08032002280130043a0410021805");
  const std::string next = wire_hex("0100000000000000010000000000000004100218060000000000000005");
  EXPECT_THAT(wire_lines({opener("GET /raft/stream/msgapp/88fb HTTP/1.1\r\n\r\n"),
                          acceptor(kChunkedReply + "fff\r\n\0"s + full + '\0' + next + next)}),
              ElementsAre(testing::_, testing::EndsWith("{1:3 4:2 5:1 6:4 7:{2:2 3:5}}"),
                          testing::EndsWith("{1:3 4:2 5:2 6:5 7:{2:2 3:6} 8:5}"),
                          testing::HasSubstr(" 6:6 ")));
  EXPECT_THAT(wire_lines({opener(
                  http_post("/raft/snapshot", wire_hex("00000000000000020807") + "a raw file"))}),
              ElementsAre("/raft/snapshot 1 {1:7}", "/raft/snapshot 1 problem"));
}

// The bytes of the next four tests come from Go 1.26 and grpc-go 1.64.
TEST(Conversation, ReadsGoRpcWithInterfaces) {
  EXPECT_THAT(
      wire_lines(
          {opener(wire_hex("434f4e4e454354202f5f676f5250435f20485454502f312e300a0a")),
           acceptor(
               wire_hex("485454502f312e302032303020436f6e6e656374656420746f20476f205250430a0a")),
           opener(wire_hex(
               "2e7f030101075265717565737401ff80000102010d536572766963654d6574686f64010c0001"
               "03536571010600000010ff80010b526166742e417070656e640031ff81030101044172677301"
               "ff8200010301045465726d0104000104507265760104000107456e747269657301ff86000000"
               "1bff850201010c5b5d6d61696e2e456e74727901ff860001ff84000028ff8303010105456e74"
               "727901ff8400010201045465726d0104000107436f6d6d616e64011000000030ff8201040101"
               "0102010401024f70ff87030101024f7001ff8800010201034b6579010c000105496e6e657201"
               "1000000034ff881d01016b0102496eff8903010102496e01ff8a00010101014e010400000007"
               "ff8a03010a0000000203696e740402000e0000")),
           acceptor(wire_hex(
               "3aff8b03010108526573706f6e736501ff8c000103010d536572766963654d6574686f64010c"
               "00010353657101060001054572726f72010c00000010ff8c010b526166742e417070656e6400"
               "28ff8d030101055265706c7901ff8e00010201045465726d0104000107537563636573730102"
               "00000005ff8e010400")),
           opener(wire_hex("12ff80010b526166742e417070656e6401010003ff8200")),
           acceptor(wire_hex(
               "16ff8c010b526166742e417070656e64010101026e6f000aff8f030102ff9000000003ff9000"))}),
      ElementsAre("Append 1 {Term:2 Prev:-1 Entries:[{Term:2 Command:{Key:\"k\" Inner:{N:5}}} "
                  "{Term:0 Command:7}]}",
                  "Append 1 reply {Term:2 Success:false}", "Append 2 {Term:0 Prev:0 Entries:[]}",
                  "Append 2 reply failed {}"));
}

TEST(Conversation, ReadsEveryShapeOfGob) {
  EXPECT_THAT(wire_lines({opener(wire_hex(
                  "39ff9103010103416c6c01ff9200010601014601080001014d01ff940001014101ff96000101"
                  "5001ff8a00010142010a0001015401ff980000001eff930401010e6d61705b696e745d737472"
                  "696e6701ff94000104010c000017ff95010101075b325d75696e7401ff960001060104000016"
                  "ff8903010102496e01ff8a00010101014e010400000010ff970501010454696d6501ff980000"
                  "0023ff9201fef83f0101060178010200fe012c030f010000000e7791f70100000000ffff00"))}),
              ElementsAre(R"( 0 {F:1.5 M:{3:"x"} A:[0 300] B:"" T:<15 bytes>})"));
}

// A program numbers its types in the order in which it first uses them.
TEST(Conversation, ReadsGoRpcWhateverNumberItsHeaderHas) {
  for (int id = 0x82; id < 0x100; id += 2) {
    const std::string bytes = wire_hex(fmt::format(
        "2fff{0:02x}030101075265717565737401ff{1:02x}000102010d536572766963654d6574686f64010c0001"
        "035365710106000000"
        "10ff{1:02x}0109526166742e566f7465010100"
        "0304000e",
        id - 1, id));
    EXPECT_THAT(lines_in_pieces({opener(bytes)}, 1 << 30), ElementsAre("Vote 2 7")) << id;
  }
}

TEST(Conversation, ReadsJsonRpc) {
  EXPECT_THAT(
      wire_lines(
          {opener(R"({"method":"Raft.Append","params":[{"Term":2,"Prev":0,"Entries":null}],"id":0})"
                  "\n"),
           acceptor(R"({"id":0,"result":{"Term":2,"Success":false},"error":null})"
                    "\n"),
           opener(R"({"method":"Raft.Append","params":[{"Term":0,"Prev":0,"Entries":null}],"id":1})"
                  "\n"),
           acceptor(R"({"id":1,"result":null,"error":"no"})"
                    "\n")}),
      ElementsAre("Append 1 {Term:2 Prev:0}", "Append 1 reply {Term:2 Success:false}",
                  "Append 2 {Term:0 Prev:0}", "Append 2 reply failed {}"));
}

TEST(Conversation, ReadsGrpc) {
  EXPECT_THAT(
      wire_lines(
          {acceptor(wire_hex("00000c040000000000000500004000000100002000")),
           opener(wire_hex("505249202a20485454502f322e300d0a0d0a534d0d0a0d0a000000040000000000")),
           acceptor(wire_hex("000000040100000000")),
           opener(wire_hex(
               "00000004010000000000004101040000000183864595626b2b22f394742675fb857c651d099d"
               "8bd3949d7f41026e315f8b1d75d0620d263d4c4d65647a8a9acac8b4c7602bb8d2e140027465"
               "864d833505b11f0000050001000000010000000000")),
           acceptor(wire_hex("0000040800000000000000000500000806000000000002041010090e0707")),
           opener(wire_hex("00000806010000000002041010090e0707")),
           acceptor(wire_hex(
               "00000e010400000001885f8b1d75d0620d263d4c4d6564000007000000000001000000000208"
               "01")),
           opener(wire_hex("0000040800000000000000000700000806000000000002041010090e0707")),
           acceptor(wire_hex(
               "00001801050000000140889acac8b21234da8f013040899acac8b5254207317f000000080601"
               "0000000002041010090e0707")),
           opener(wire_hex("0000070104000000038386c2c1c0bfbe00000900010000000300000000040a026b76")),
           acceptor(wire_hex("0000040800000000000000000900000806000000000002041010090e0707")),
           opener(wire_hex("00000806010000000002041010090e0707")),
           acceptor(wire_hex("00001401050000000388c07f0001357f008bb6aeb51fc54a20b677310b")),
           opener(wire_hex(
               "00001c01040000000583864594626b2b22f394742675fb857c651d099d8e434927c2c1c0bf00"
               "00050001000000050000000000")),
           acceptor(wire_hex("0000040800000000000000000500000806000000000002041010090e0707")),
           opener(wire_hex("00000806010000000002041010090e0707")),
           acceptor(wire_hex("00000201040000000588c200000700000000000500000000020801")),
           opener(wire_hex("0000040800000000000000000700000806000000000002041010090e0707")),
           acceptor(wire_hex("00000700000000000500000000020802"))}),
      ElementsAre("Check 1 {}", "Check 1 reply {1:1}", "Check 3 {1:\"kv\"}",
                  "Check 3 reply failed {}", "Watch 5 {}", "Watch 5 reply {1:1}",
                  "Watch 5 reply {1:2}"));
}

TEST(Conversation, ReadsPaddedAndContinuedFramesOfHttp2) {
  EXPECT_THAT(wire_lines({opener("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" +
                                 wire_hex("00000901280000000101000000001004020000000209040000000"
                                          "12f78") +
                                 wire_hex("000005000900000001015b315d00"))}),
              ElementsAre("/x 1 [1]"));
}

TEST(Conversation, ReadsTheTransportOfHashicorpRaft) {
  const std::string map =
      "\x82\xa4Term\x02\xa4"
      "Data\xa1\xff";
  EXPECT_THAT(wire_lines({opener("\x01\x01" + map + '\0' + map),
                          acceptor("\xa0" + map + "\xa2no" + map), opener("snapshot")}),
              ElementsAre("type-1 0 {Term:2 Data:<1 byte>}", "type-0 0 {Term:2 Data:<1 byte>}",
                          "type-1 0 reply {Term:2 Data:<1 byte>}",
                          "type-0 0 reply failed {Term:2 Data:<1 byte>}", " 0 problem"));
}

TEST(Conversation, ReadsMsgpackRpc) {
  EXPECT_THAT(wire_lines({opener("\x94\x00\x08\xa4vote\x91\x81\xa1t\xd0\xfe"s),
                          acceptor("\x94\x01\x08\xc0\xc3")}),
              ElementsAre("vote 9 {t:-2}", "vote 9 reply true"));
}

TEST(Conversation, FindsKindsInFields) {
  EXPECT_THAT(
      wire_lines({opener(R"({"msgType":"a, b"} {"Type":3}{"Vote":{"t":"}\""}})")}),
      ElementsAre(R"(a__b 0 {msgType:"a, b"})", "type-3 0 {Type:3}", R"(Vote 0 {Vote:{t:"}\""}})"));
}

TEST(Conversation, FindsEveryLengthWithEveryPayload) {
  // The sizes are those whose first byte means something in JSON or MessagePack.
  for (const std::size_t size : {10, 32, 91, 123, 133, 148, 165}) {
    const std::string json = R"({"t":")" + std::string(size - 8, 'x') + "\"}";
    const std::string msgpack =
        "\x81\xa1t\xd9"s + static_cast<char>(size - 5) + std::string(size - 5, 'x');
    std::string protobuf = size % 2 == 0 ? "" : "\x08\x81\x01";
    while (protobuf.size() < size) protobuf += "\x10\x01";
    const std::string n(1, static_cast<char>(size));
    const std::string zeros(3, '\0');
    const std::pair<std::string, std::string> headers[] = {
        {zeros + n, ""},
        {n + zeros, ""},
        {std::string(7, '\0') + n, ""},
        {n + std::string(7, '\0'), ""},
        {'\0' + n, ""},
        {size < 128 ? n : n + '\1', ""},
        {std::string("\2\0\0\0", 4) + n, "type-2"},
        {fmt::format("{}{}\2", zeros, n), "type-2"},
        {zeros + static_cast<char>(size + 1) + '\2', "type-2"},
        {zeros + static_cast<char>(size + 4), ""}};
    for (const auto& [header, kind] : headers) {
      for (const std::string& payload : {json, msgpack, protobuf}) {
        const std::string line = kind + " 0 " + fields_text(read_datagram(payload)[0].fields, 200);
        for (const std::size_t piece : {5, 999}) {
          // The start of a protobuf can be a whole message in another format.
          if (piece == 5 && payload == protobuf) continue;
          EXPECT_THAT(
              lines_in_pieces({opener(fmt::format("{0}{1}{0}{1}", header, payload))}, piece),
              ElementsAre(line, line))
              << testing::PrintToString(header + payload);
        }
      }
    }
  }
}

TEST(Conversation, ReadsAnEmptyReplyInTheFormatOfTheRequest) {
  EXPECT_THAT(wire_lines({opener(wire_hex("000000020801")), acceptor(wire_hex("00000000"))}),
              ElementsAre(" 0 {1:1}", " 0 {}"));
}

TEST(Conversation, GivesUpOnUnknownBytes) {
  Conversation conversation;
  EXPECT_FALSE(conversation.is_undecided());
  EXPECT_EQ(conversation.read(Side::opener, "\x16\x03\x01\x02").at(0).problem, "it is TLS");
  EXPECT_TRUE(conversation.read(Side::opener, "{}").empty());
  EXPECT_TRUE(conversation.is_undecided());
  // These are the handshake of canonical/raft, the protocol of Redis, and too deep a value.
  for (const std::string& bytes :
       {wire_hex("0100000000000000020000000000000010000000"),
        "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$9\r\nsomething\r\n*1\r\n$4\r\nPING\r\n"s,
        "{\"a\":" + std::string(200, '[')}) {
    EXPECT_THAT(wire_lines({opener(bytes)}), ElementsAre(" 0 problem"));
  }
}

TEST(Conversation, ReadsAnObjectWithManyKeysInSmallWrites) {
  std::string json = "{";
  for (int i = 0; i < 30'000; ++i) json += "\"" + std::to_string(i) + "\":1,";
  json.back() = '}';
  EXPECT_THAT(lines_in_pieces({opener(json)}, 64), ElementsAre(testing::StartsWith(" 0 {0:1 1:1")));
}

TEST(Conversation, ReadsDatagrams) {
  EXPECT_EQ(read_datagram(R"({"type":"ping"})").at(0).kind, "ping");
  EXPECT_EQ(read_datagram("\x03\x81\xa1t\x01").at(0).kind, "type-3");
  EXPECT_TRUE(read_datagram("\x08\x01").at(0).is_protobuf);
  EXPECT_NE(read_datagram("hello").at(0).problem, "");
  EXPECT_NE(read_datagram("").at(0).problem, "");
}

}  // namespace
}  // namespace faultline::messages
