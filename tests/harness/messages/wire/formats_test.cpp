// Tests the ways in which small programs put their messages on the wire.
#include <gmock/gmock.h>

#include "tests/harness/messages/wire/wire_lines.hpp"

namespace faultline::messages {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;

TEST(WireFormats, AHeaderHoldsTheLength) {
  const FrameHeader header{6, 2, 2, false, false};
  for (const auto& [payload, line] : {std::pair(R"({"t":1})"s, " 0 {t:1}"),
                                      {"\x81\xa1t\x01", " 0 {t:1}"},
                                      {"\x08\x01\x10\x02", " 0 {1:1 2:2}"},
                                      {"vote {}", "vote 0 {}"},
                                      {"", " 0 {}"}}) {
    // This header begins like TLS.
    const std::string frame = "\x16\x03\0"s + static_cast<char>(payload.size()) + "cc" + payload;
    EXPECT_THAT(wire_lines({opener(frame + frame), acceptor(frame)}, header),
                ElementsAre(line, line, line));
    EXPECT_EQ(read_datagram(frame, nullptr, header).at(0).problem.empty(), !payload.empty());
  }
  EXPECT_THAT(wire_lines({opener("m\x05\0{}m\x02\0"s)}, FrameHeader{3, 1, 2, true, true}),
              ElementsAre(" 0 {}", " 0 problem"));
  EXPECT_NE(read_datagram("{}", nullptr, header).at(0).problem, "");
  EXPECT_THAT(wire_lines({opener(http_post("/a", "[1]"))}, header), ElementsAre("/a 1 [1]"));
}

TEST(WireFormats, TheLengthMayBeInDigits) {
  for (const std::string frame :
       {R"(       7{"a":1})", R"(0007{"a":1})", "7\r\n{\"a\":1}\r\n", R"(7:{"a":1},)"}) {
    EXPECT_THAT(wire_lines({opener(frame + frame)}), ElementsAre(" 0 {a:1}", " 0 {a:1}")) << frame;
  }
}

TEST(WireFormats, AHeaderNeedsNoLength) {
  EXPECT_THAT(wire_lines({opener("\xff\0{\"a\":1}\xff\1{\"b\":2}"s)}, FrameHeader{2}),
              ElementsAre(" 0 {a:1}", " 0 {b:2}"));
  EXPECT_THAT(wire_lines({opener("\xff\0{\"a\":1}\n\xff\1{\"b\":2}\n"s)}, FrameHeader{2}),
              ElementsAre(" 0 {a:1}", " 0 {b:2}"));
  EXPECT_THAT(wire_lines({opener("\n\1{\"a\":1}\n\1{\"b\":2}")}, FrameHeader{2}),
              ElementsAre(" 0 {a:1}", " 0 {b:2}"));
}

// These bytes come from Go's encoder.
TEST(WireFormats, TheTypeInAnInterfaceOfGobIsTheKind) {
  const std::string ask = wire_hex(
      "2f1000086d61696e2e41736b7f0301010341736b01ff80000102010642616c6c6f740104000104536c6f7401040"
      "0000006ff8003010200");
  EXPECT_THAT(
      wire_lines({opener(
          ask + wire_hex("2910000a2a612e622f632e596573ff810301010359657301ff82000101010642616c6c6f"
                         "74010400000004ff820100131000086d61696e2e41736bff800501040106000a10000369"
                         "6e740402000e"))}),
      ElementsAre("Ask 0 {Ballot:1 Slot:0}", "Yes 0 {Ballot:0}", "Ask 0 {Ballot:2 Slot:3}",
                  " 0 7"));
  EXPECT_EQ(read_datagram(ask).at(0).kind, "Ask");
  EXPECT_THAT(wire_lines({opener(http_post("/paxos", ask))}),
              ElementsAre("Ask 1 {Ballot:1 Slot:0}"));
}

TEST(WireFormats, AnEnvelopeOfGobHasTheKindOfItsContent) {
  EXPECT_THAT(wire_lines({opener(wire_hex(
                  "23ff8303010103456e7601ff84000102010446726f6d0104000104426f6479011000000032ff84"
                  "010201086d61696e2e41736b7f0301010341736b01ff80000102010642616c6c6f740104000104"
                  "536c6f74010400000007ff80030102000005ff84010400"))}),
              ElementsAre("Ask 0 {From:1 Body:{Ballot:1 Slot:0}}", " 0 {From:2}"));
  EXPECT_THAT(wire_lines({opener(wire_hex(
                  "26ff8503010105547970656401ff86000102010454797065010c00010556616c75650110000000"
                  "38ff86010661636365707401086d61696e2e41736b7f0301010341736b01ff8000010201064261"
                  "6c6c6f740104000104536c6f74010400000007ff800301020000"))}),
              ElementsAre(testing::StartsWith("accept 0 ")));
}

TEST(WireFormats, EachItemInABatchOfJsonRpcIsAMessage) {
  const std::string calls = R"([{"jsonrpc":"2.0","method":"vote","params":{"t":1},"id":1},
    {"jsonrpc":"2.0","method":"append","params":{"t":2},"id":2},
    {"jsonrpc":"2.0","method":"note","params":{"t":3}}, 7])";
  const std::string replies = R"([{"jsonrpc":"2.0","id":2,"result":{"t":4}},
    {"jsonrpc":"2.0","id":1,"error":{"code":1}}])";
  EXPECT_THAT(wire_lines({opener(calls), acceptor(replies)}),
              ElementsAre("vote 2 {t:1}", "append 3 {t:2}", "note 0 {t:3}", " 0 problem",
                          "append 3 reply {t:4}", "vote 2 reply failed {}"));
  Conversation conversation;
  const auto asked = conversation.read(Side::opener, http_post("/rpc", calls));
  const auto answered = conversation.read(Side::acceptor, "HTTP/1.0 200 OK\r\n\r\n" + replies);
  ASSERT_EQ(asked.size(), 4);
  ASSERT_EQ(answered.size(), 2);
  EXPECT_NE(asked[0].channel, asked[1].channel);
  EXPECT_EQ(answered[0].channel, asked[1].channel);
  EXPECT_EQ(answered[0].kind, "append");
  EXPECT_EQ(answered[1].channel, asked[0].channel);
}

TEST(WireFormats, AWordBeforeJsonIsTheKind) {
  for (const auto& [front, line] : {std::pair("request_vote ", "request_vote 0 {term:12}"),
                                    {"RV:", "RV 0 {term:12}"},
                                    {"V|", "V 0 {term:12}"},
                                    {"Vote\r\n", "Vote 0 {term:12}"},
                                    {"VOTE", "VOTE 0 {term:12}"},
                                    {"vote n1 7: ", R"(vote 0 {term:12 words:["n1" "7"]})"},
                                    {"3|", "type-3 0 {term:12}"},
                                    {"11        ", " 0 {term:12}"},
                                    {"0000000b", " 0 {term:12}"},
                                    {"Content-Length: 11\r\n\r\n", " 0 {term:12}"}}) {
    const std::string message = front + R"({"term":12})"s;
    EXPECT_THAT(wire_lines({opener((message + "\n").append(message))}), ElementsAre(line, line))
        << front;
    const std::string frame = "\0\0\0"s + static_cast<char>(message.size()) + message;
    EXPECT_THAT(wire_lines({opener(frame + frame)}), ElementsAre(line, line)) << front;
    const WireMessage datagram = read_datagram(message + "\n").at(0);
    EXPECT_EQ(datagram.kind + " 0 " + fields_text(datagram.fields, 99), line);
  }
}

TEST(WireFormats, ALineOfItsOwnDoesNotRenameTheNextMessage) {
  EXPECT_THAT(wire_lines({opener("HELLO n1\n{\"type\":\"vote\"}\n{\"type\":\"append\"}\n")}),
              ElementsAre(R"(vote 0 {type:"vote"})", R"(append 0 {type:"append"})"));
  EXPECT_THAT(wire_lines({opener("vote {}\nPING\nvote {}\n")}),
              ElementsAre("vote 0 {}", " 0 problem"));
}

TEST(WireFormats, ATupleMayBeginWithItsKind) {
  EXPECT_THAT(wire_lines({opener(R"(["vote",{"t":1}] ["a","b"])")}),
              ElementsAre("vote 0 {t:1}", R"( 0 ["a" "b"])"));
}

TEST(WireFormats, QueriesAndFormsHaveFields) {
  EXPECT_THAT(wire_lines({opener(http_post("/vote", "term=3&ok=False&e=a%20b&e=2") +
                                 http_post("/append?term=4&a=2", R"({"a":1})"))}),
              ElementsAre(R"(/vote 1 {term:3 ok:false e:["a b" 2]})", "/append 2 {a:1 term:4}"));
}

TEST(WireFormats, ABodyOfTextIsNotEmpty) {
  for (const auto& [body, line] : {std::pair("false\n", "/a 1 false"),
                                   {"3 yes", R"(/a 1 "3 yes")"},
                                   {"vote {\"t\":1}", "vote 1 {t:1}"},
                                   {"OK\n", "/a 1 {}"},
                                   {"<?xml version='1.0'?><methodCall/>", "/a 1 problem"}}) {
    EXPECT_THAT(wire_lines({opener(http_post("/a", body))}), ElementsAre(line));
  }
}

TEST(WireFormats, AFailureKeepsItsFields) {
  EXPECT_THAT(wire_lines({opener(http_post("/a", "")),
                          acceptor("HTTP/1.1 409 No\r\nContent-Length: 7\r\n\r\n{\"t\":5}")}),
              ElementsAre("/a 1 {}", "/a 1 reply failed {t:5}"));
}

TEST(WireFormats, HandwrittenHttpIsTolerated) {
  EXPECT_THAT(
      wire_lines({opener("POST /a HTTP/1.1\nTransfer-Encoding: chunked\n\n3;x=y\n[1]\n0\nA: b\n\n"
                         "\r\nPOST /b HTTP/1.1\nTransfer-Encoding: chunked\n\n0\n\n"),
                  acceptor("HTTP/1.1 200\nContent-Length: 3\n\n[2]HTTP/1.1 204 \r\n\r\n")}),
      ElementsAre("/a 1 [1]", "/b 2 {}", "/a 1 reply [2]", "/b 2 reply {}"));
  EXPECT_THAT(wire_lines({opener("GET /key\n")}), ElementsAre(" 0 problem"));
  EXPECT_THAT(wire_lines({opener("POST /a HTTP/1.1\r\n\r\n{\"t\":1}")}),
              ElementsAre("/a 1 {}", " 0 problem"));
}

TEST(WireFormats, ACallOfGrpcMustNotEndInsideAMessage) {
  const std::string headers = "\0\5:path\4/s/M\0\14content-type\20application/grpc"s;
  EXPECT_THAT(wire_lines({opener("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0"s +
                                 static_cast<char>(headers.size()) + "\1\4\0\0\0\1"s + headers +
                                 wire_hex("00000700010000000100000000090801"))}),
              ElementsAre("M 1 problem"));
}

}  // namespace
}  // namespace faultline::messages
