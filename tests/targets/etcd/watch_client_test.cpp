#include "targets/etcd/watch_client.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <string>

#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::etcd::watch_client_test {
namespace {

const Op kWatchOp = invocation(Symbol::of("watch"), {}, 7);

Task<> carry_out(Client& client, Op& op) {
  Op done = co_await client.invoke(op);
  op = std::move(done);
}

// An answer that goes on, or ends here.
Reply stream(const std::string& lines, bool ends = false) {
  const std::string created = R"({"result":{"header":{"revision":"7"},"created":true}})";
  return {"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n" + created + "\n" + lines,
          ends};
}

// The value n of key 3, put at revision n.
std::string event(int n) {
  const std::string value = n == 8 ? "OA==" : "OQ==";
  return R"({"result":{"events":[{"kv":{"key":"azcvMw==","mod_revision":")" + std::to_string(n) +
         R"(","value":")" + value + "\"}}]}}\n";
}
Value told(int n) {
  return Value::List{n, 3, n};
}

// One node, which says what the store's newest revision is, and that of the group.
class WatchClientTest : public ::testing::Test {
 protected:
  WatchClientTest() {
    options.port = environment.free_port();
    options.op_timeout = 10 * kSecond;  // a test that waits for it shortens it
    options.read_timeout = 200 * kMillisecond;
    const auto script = [this](const ScriptedServer::Request& request) {
      if (request.path != "/v3/watch") {
        return respond(200, fmt::format(R"({{"header":{{"revision":"{0}"}},)"
                                        R"("kvs":[{{"mod_revision":"{0}"}}]}})",
                                        newest));
      }
      asked_from += request.body.substr(request.body.find("start_revision") + 17, 1);
      if (streams.empty()) return stream("");
      Reply reply = streams.front();
      streams.pop_front();
      return reply;
    };
    server = std::make_unique<ScriptedServer>(environment.loop(), environment.address(0),
                                              options.port, script);
    client = make_watch_client(environment, 0, options);
  }

  Op watch() {
    Op op = kWatchOp;
    environment.run(carry_out(*client, op));
    return op;
  }

  LoopbackEnvironment environment{1};
  ClientOptions options;
  int newest = 7;
  std::deque<Reply> streams;  // what watches are answered, one after the other
  std::string asked_from;     // the first revision of each, a digit
  std::unique_ptr<ScriptedServer> server;
  std::unique_ptr<Client> client;
};

// In a chunk, as etcd sends it.
Reply chunk(const std::string& lines) {
  return {fmt::format("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n",
                      lines.size(), lines)};
}

TEST_F(WatchClientTest, StaysAtASilentNodeOnlyIfToldTo) {
  options.op_timeout = 3 * kSecond;  // A client leaves a silent node after half a second.
  for (const Silent silent : {Silent::stay, Silent::leave}) {
    client = make_watch_client(environment, 0, options, silent);
    asked_from.clear();
    streams = {chunk(event(8))};
    newest = 7;
    watch();
    newest = 9;
    EXPECT_EQ(watch().error, kTimeout);
    EXPECT_THAT(asked_from, testing::MatchesRegex(silent == Silent::stay ? "8" : "89{1,6}"));
  }
}

TEST_F(WatchClientTest, GoesOnWhereItWasCut) {
  streams = {stream(event(8), true), stream(event(9))};
  EXPECT_EQ(watch().value, Value(Value::List())) << "it begins after what there is";
  EXPECT_EQ(asked_from, "8");
  newest = 9;
  const Op done = watch();
  EXPECT_EQ(done.type, OpType::ok) << to_string(done);
  EXPECT_EQ(done.value, Value(Value::List{told(8), told(9)}));
  EXPECT_EQ(asked_from, "89");
  EXPECT_EQ(watch().value, Value(Value::List())) << "nothing is told twice";
}

TEST_F(WatchClientTest, WhatItHadWhenItGaveUpComesWithTheNextOne) {
  options.op_timeout = 700 * kMillisecond;
  client = make_watch_client(environment, 0, options);
  streams = {stream(event(8))};
  watch();
  newest = 9;
  EXPECT_EQ(watch(), completion(kWatchOp, OpType::fail, kTimeout));
  newest = 8;
  EXPECT_EQ(watch().value, Value(Value::List{told(8)}));
}

TEST_F(WatchClientTest, AfterACompactionItBeginsAnew) {
  streams = {stream(R"({"result":{"canceled":true,"compact_revision":"9"}})"
                    "\n")};
  watch();
  newest = 9;
  EXPECT_EQ(watch(), completion(kWatchOp, OpType::fail, Symbol::of("compacted")));
  newest = 8;
  streams = {stream(event(9))};
  EXPECT_EQ(watch().value, Value(Value::List()));
  newest = 9;
  EXPECT_EQ(watch().value, Value(Value::List{told(9)}));
}

// As it came: to find what is wrong is not the client's business.
TEST_F(WatchClientTest, HidesNothing) {
  streams = {stream(event(9) + event(8) + event(9))};
  watch();
  newest = 9;
  EXPECT_EQ(watch().value, Value(Value::List{told(9), told(8), told(9)}));
}

TEST_F(WatchClientTest, PutsKeysOfTheGroup) {
  Op op = invocation(Symbol::of("put"), Value(3, 8), 7);
  environment.run(carry_out(*client, op));
  EXPECT_EQ(op.type, OpType::ok);
  EXPECT_EQ(server->requests[0].path, "/v3/kv/put");
  EXPECT_EQ(server->requests[0].body, R"({"key":"azcvMw==","value":"OA=="})");
}

}  // namespace
}  // namespace faultline::etcd::watch_client_test
