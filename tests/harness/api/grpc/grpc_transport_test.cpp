#include "harness/api/grpc/grpc_transport.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <thread>

#include "harness/api/grpc/proto_reader.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"

namespace faultline::api::grpc_transport_test {
namespace {

using asio::ip::tcp;
using namespace std::string_literals;
using Kind = Reply::Kind;

enum FrameType : char { kData = 0, kHeaders = 1, kReset = 3, kSettings = 4, kGoAway = 7 };

std::string word(char number) {
  return {0, 0, 0, number};
}
std::string sized(const std::string& text) {
  return static_cast<char>(text.size()) + text;
}
std::string frame(FrameType type, char flags, char stream, const std::string& body) {
  return std::string{0, 0, static_cast<char>(body.size()), type, flags} + word(stream) + body;
}
std::string header(const std::string& name, const std::string& value) {
  return '\0' + sized(name) + sized(value);
}
std::string success(char stream, const std::string& data = "\0\0\0\0\2\10\7"s) {
  return frame(kHeaders, 4, stream, header(":status", "200")) + frame(kData, 0, stream, data) +
         frame(kHeaders, 5, stream, header("grpc-status", "0"));
}
std::string failure(char stream, const std::string& code) {
  return frame(kHeaders, 5, stream,
               header(":status", "200") + header("grpc-status", code) +
                   header("grpc-message", "100%25 wrong%"));
}

class Grpc : public testing::Test {
 protected:
  Grpc() {
    const ScratchDirectory folder;
    spill(folder / "a", R"(message M { optional int32 n = 1; } service S { rpc F(M) returns (M);
      rpc G(M) returns (stream M) { option idempotency_level = NO_SIDE_EFFECTS; } })");
    proto = *read_proto({folder / "a"}, {});
    transport = make_grpc_transport(environment, 0, listener.local_endpoint().port(), proto.files,
                                    {{"Token", "<<<>>>"}});
  }

  // Makes a call, which the server answers with these bytes. Returns the status.
  std::string answer_with(const std::string& bytes, bool closes = false) {
    const std::jthread server([&] {
      if (!read_request()) {
        peer = listener.accept();
        read(24);  // the preface
        asio::write(peer, asio::buffer(frame(kSettings, 0, 0, "")));
        EXPECT_TRUE(read_request());
      }
      asio::write(peer, asio::buffer(bytes));
      if (closes) peer.shutdown(tcp::socket::shutdown_send);
    });
    environment.run(send(60 * kSecond));
    return reply.status;
  }

  Task<> send(Duration timeout) {
    Reply sent = co_await transport->send(proto.api.calls[method], arguments, timeout);
    reply = std::move(sent);
  }

  std::string read(std::size_t size) {
    std::string bytes(size, '\0');
    asio::read(peer, asio::buffer(bytes), error);
    received += bytes;
    return bytes;
  }

  bool read_request() {
    for (std::string head = read(9); !error; head = read(9)) {
      read(static_cast<unsigned char>(head[2]));
      if (head[3] == kData) return true;
    }
    return false;
  }

  etcd::LoopbackEnvironment environment{1};
  asio::io_context server_loop;
  tcp::acceptor listener{server_loop, {asio::ip::address_v4::loopback(), 0}};
  tcp::socket peer{server_loop};
  boost::system::error_code error;
  std::string received;
  ProtoApi proto;
  std::unique_ptr<Transport> transport;
  std::size_t method = 0;
  Json arguments = {{"n", 5}};
  Reply reply;
};

TEST_F(Grpc, AnswersKeepTheConnection) {
  EXPECT_EQ(answer_with(success(1)), "OK");
  EXPECT_EQ(reply.kind, Kind::done);
  EXPECT_EQ(reply.body.dump(), R"({"n":7})");
  EXPECT_THAT(received, testing::HasSubstr("<<<>>>"));  // Huffman's code would be longer.
  EXPECT_THAT(received, testing::EndsWith("\0\0\0\0\2\10\5"s));
  EXPECT_EQ(answer_with(failure(3, "5")), "NOT_FOUND");
  EXPECT_EQ(reply.kind, Kind::refused);
  EXPECT_EQ(reply.body.dump(), R"("100% wrong%")");
  EXPECT_EQ(answer_with(failure(5, "14")), "UNAVAILABLE");
  EXPECT_EQ(reply.kind, Kind::unknown);
  EXPECT_EQ(answer_with(failure(7, "99")), "UNKNOWN");
  EXPECT_EQ(environment.sockets, 1);
}

TEST_F(Grpc, AConnectionThatHasEndedIsReplaced) {
  EXPECT_EQ(answer_with(success(1), true), "OK");
  EXPECT_EQ(answer_with(frame(kGoAway, 0, 0, word(1) + word(0)) + success(1)), "OK");
  EXPECT_EQ(answer_with(success(1)), "OK");
  EXPECT_EQ(environment.sockets, 3);
}

TEST_F(Grpc, ACallThatWasNotBegunIsUnserved) {
  EXPECT_EQ(answer_with(frame(kReset, 0, 1, word(7))), "refused");
  EXPECT_EQ(answer_with(frame(kGoAway, 0, 0, word(0) + word(0))), "refused");
  listener.close();
  environment.run(send(kSecond));
  EXPECT_EQ(reply.kind, Kind::unserved);
}

TEST_F(Grpc, ACallThatMayHaveBegunIsSilent) {
  EXPECT_EQ(answer_with("", true), "connection-lost");
  EXPECT_EQ(answer_with(frame(kGoAway, 0, 0, word(1) + word(0)), true), "connection-lost");
  EXPECT_EQ(answer_with(frame(kReset, 0, 1, word(2))), "connection-lost");
  EXPECT_EQ(answer_with(frame(kHeaders, 5, 1, header(":status", "404"))), "connection-lost");
  EXPECT_EQ(answer_with("HTTP/1.1 400 Bad Request\r\n\r\n"), "connection-lost");
  EXPECT_EQ(reply.kind, Kind::silent);
}

TEST_F(Grpc, ATimeOutResetsTheConnection) {
  EXPECT_EQ(answer_with(success(1)), "OK");
  environment.run(send(20 * kMillisecond));
  EXPECT_EQ(reply.status, "timeout");
  read(10'000);
  EXPECT_EQ(error, asio::error::connection_reset);
}

TEST_F(Grpc, AMalformedAnswerLeavesTheEffectOpen) {
  EXPECT_EQ(answer_with(success(1, "")), "malformed-answer");
  EXPECT_EQ(answer_with(success(3, "\1\0\0\0\0"s)), "malformed-answer");
  EXPECT_EQ(answer_with(success(5, "\0\0\0\0\1\10"s)), "malformed-answer");
  EXPECT_EQ(reply.kind, Kind::unknown);
}

TEST_F(Grpc, ACompressedAnswerIsUnpacked) {
  const std::string packed = "\170\234\343\140\7\0\0\31\0\20"s;  // zlib's for "\10\7"
  EXPECT_EQ(answer_with(success(1, "\1\0\0\0"s + sized(packed))), "OK");
  EXPECT_EQ(reply.body.dump(), R"({"n":7})");
  EXPECT_EQ(answer_with(success(3, "\1\0\0\0"s + sized(packed.substr(0, 6)))), "malformed-answer");
}

TEST_F(Grpc, AStreamIsAListOnceItHasEnded) {
  const std::string two = "\0\0\0\0\2\10\7\0\0\0\0\2\10\6"s;
  EXPECT_EQ(answer_with(success(1, two)), "malformed-answer");
  method = 1;
  EXPECT_EQ(answer_with(success(3, two)), "OK");
  EXPECT_EQ(reply.body.dump(), R"([{"n":7},{"n":6}])");
  EXPECT_EQ(answer_with(success(5, "")), "OK");
  EXPECT_EQ(reply.body.dump(), "[]");
  EXPECT_EQ(answer_with(success(7, two.substr(0, 13))), "malformed-answer");
  EXPECT_EQ(
      answer_with(frame(kHeaders, 4, 9, header(":status", "200")) + frame(kData, 0, 9, two), true),
      "connection-lost");
}

TEST_F(Grpc, BadArgumentsAreNotSent) {
  arguments["n"] = "five";
  environment.run(send(kSecond));
  EXPECT_EQ(reply.kind, Kind::refused);
  EXPECT_EQ(environment.sockets, 0);
}

}  // namespace
}  // namespace faultline::api::grpc_transport_test
