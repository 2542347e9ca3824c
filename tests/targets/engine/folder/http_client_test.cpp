#include "targets/engine/folder/http_client.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "targets/engine/folder/http_outcome.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::folder {
namespace {

using etcd::LoopbackEnvironment;
using etcd::Reply;
using etcd::respond;
using etcd::ScriptedServer;
using Kind = HttpAnswer::Kind;

const Op kReadOp = invocation(f::kRead, {}, 7);
const Op kWriteOp = invocation(f::kWrite, 5, 7);
const Op kCasOp = invocation(f::kCas, Value(5, 6), 7);

Op judged(const Op& op, const HttpCall& call, int status, const std::string& body = "",
          std::string_view object = "register") {
  return outcome(op, object, call, {Kind::answered, status, body, ""});
}

HttpCall with_json(const std::string& pointer) {
  HttpCall call;
  call.json = pointer;
  return call;
}

TEST(HttpOutcome, NothingThatMayHaveHappenedIsAFail) {
  const HttpCall call;
  for (const int status : {100, 300, 307, 400, 404, 409, 500, 502, 503, 504}) {
    EXPECT_EQ(judged(kWriteOp, call, status).type, OpType::info) << status;
    EXPECT_EQ(judged(kReadOp, call, status).type, OpType::fail) << status;
  }
  for (const Kind kind : {Kind::lost, Kind::timed_out}) {
    EXPECT_EQ(outcome(kWriteOp, "register", call, {kind, 0, "", ""}).type, OpType::info);
    EXPECT_EQ(outcome(kReadOp, "register", call, {kind, 0, "", ""}).type, OpType::fail);
  }
  const Op refused = outcome(kWriteOp, "register", call, {Kind::refused, 0, "", ""});
  EXPECT_EQ(refused.type, OpType::fail);
  EXPECT_EQ(refused.error.name(), "refused");
}

TEST(HttpOutcome, StatusesMeanWhatTheDescriptionSays) {
  HttpCall call;
  call.ok = {202};
  call.fail = {{409, "mismatch"}};
  EXPECT_EQ(judged(kCasOp, call, 202).type, OpType::ok);
  EXPECT_EQ(judged(kCasOp, call, 202).value, Value(5, 6));
  EXPECT_EQ(judged(kCasOp, call, 200).type, OpType::info) << "'ok' names another";
  EXPECT_EQ(judged(kCasOp, call, 409).type, OpType::fail);
  EXPECT_EQ(judged(kCasOp, call, 409).error, kMismatch);
  HttpCall read;
  read.nothing = {404};
  EXPECT_EQ(judged(kReadOp, read, 404, "no such key").type, OpType::ok);
  EXPECT_TRUE(judged(kReadOp, read, 404, "no such key").value.is_nothing());
}

TEST(HttpOutcome, ReadsTheWholeTextOrWhatStandsAtThePointer) {
  const HttpCall text;
  for (const char* body : {"3", " 3\n", "\"3\""}) {
    EXPECT_EQ(judged(kReadOp, text, 200, body).value, Value(3)) << body;
  }
  EXPECT_TRUE(judged(kReadOp, text, 200, "").value.is_nothing());
  EXPECT_TRUE(judged(kReadOp, text, 200, "null").value.is_nothing());
  EXPECT_EQ(judged(kReadOp, with_json("/a/0"), 200, R"({"a":["3"]})").value, Value(3));
  EXPECT_EQ(judged(kReadOp, with_json("/elements"), 200, R"({"elements":["3",4,5]})", "set").value,
            Value(Value::List{3, 4, 5}));
}

TEST(HttpOutcome, ANumberThatAnAcquireAnswersIsItsToken) {
  const Op acquire = invocation(Symbol::of("acquire"), {}, 7);
  const auto token = [&](const HttpCall& call, const char* body) {
    const Op done = judged(acquire, call, 200, body, "lock");
    EXPECT_EQ(done.type, OpType::ok) << body;
    return done.value;
  };
  for (const char* body : {"41", "\"41\"\n"}) EXPECT_EQ(token({}, body), Value(41)) << body;
  for (const char* body : {"", "OK", R"({"done":true})", "true"}) {
    EXPECT_TRUE(token({}, body).is_nothing()) << body;
  }
  EXPECT_EQ(token(with_json("/epoch"), R"({"epoch":41})"), Value(41));
}

// A page of a proxy, or the wrong place: no value that the system has lost or made up.
TEST(HttpOutcome, WhatMakesNoSenseIsNoValue) {
  for (const char* body : {"<html>", R"({"value":3})", "3.5", "[1]", "true"}) {
    const Op done = judged(kReadOp, {}, 200, body);
    EXPECT_EQ(done.type, OpType::fail) << body;
    EXPECT_EQ(done.error.name(),
              fmt::format("malformed: expected an integer or null, but the answer is '{}'", body));
  }
  const Op elsewhere = judged(kReadOp, with_json("/value"), 200, "{}");
  EXPECT_EQ(elsewhere.type, OpType::fail);
  EXPECT_EQ(elsewhere.error.name(),
            "malformed: expected an integer or null at /value, but the answer is '{}'");
  EXPECT_EQ(judged(kWriteOp, with_json("/value"), 200, "{}").type, OpType::info);
}

// An answer that is not read would be an empty one, and that a violation.
TEST(HttpOutcome, WhatReturnsSomethingIsReadWithoutAPointer) {
  const Op discover = invocation(Symbol::of("discover"), {}, 7);
  EXPECT_EQ(judged(discover, {}, 200, "[1,\"2\"]", "service").value, Value(1, 2));
  EXPECT_EQ(judged(discover, {}, 200, "{}", "service").type, OpType::fail);
  const Op watch = invocation(Symbol::of("watch"), {}, 7);
  EXPECT_EQ(judged(watch, {}, 200, "[[3,0,1]]", "watch").value,
            Value(Value::List{Value::List{3, 0, 1}}));
  EXPECT_EQ(judged(watch, {}, 200, "", "watch").type, OpType::info)
      << "the next one would lack what this one has lost";
}

TEST(HttpOutcome, NothingIsWhatSuchAnObjectBeginsWith) {
  HttpCall call;
  call.nothing = {404};
  EXPECT_EQ(judged(kReadOp, call, 404, "", "counter").value, Value(0));
  EXPECT_EQ(judged(kReadOp, call, 404, "", "set").value, Value(Value::List{}));
}

Task<> invoke_into(Client& client, Op op, Op& done) {
  done = co_await client.invoke(std::move(op));
}

class HttpClientTest : public testing::Test {
 protected:
  HttpClientTest() : port_(environment_.free_port()) {
    call("read").url.path = Template("/kv/{key}", Quoting::url);
    HttpCall& write = call("write");
    write.method = "PUT";
    write.url.path = Template("/kv/{key}?on={node}", Quoting::url);
    write.body.add("{\"v\":");
    write.body.add({"value", ""}, Quoting::json);
    write.body.add("}");
    HttpCall& cas = call("cas");
    cas.url.path = Template("/cas/{old}/{new}?by={process}", Quoting::url);
  }

  HttpCall& call(const std::string& function) {
    HttpCall& made = description_.http[function];
    made.url.port = port_;
    return made;
  }

  void serve(NodeId node, ScriptedServer::Script script) {
    servers_[node] = std::make_unique<ScriptedServer>(
        environment_.loop(), environment_.address(node), port_, std::move(script));
  }

  Op invoke(const Op& op) {
    HttpClientOptions options;
    options.object = "register";
    options.op_timeout = op_timeout_;
    options.last_request = last_request_;
    const auto client = make_http_client(
        environment_, 0, description_,
        Places(environment_, environment_.size(), "/x", "/cache", Settings()), options);
    Op done;
    environment_.run(invoke_into(*client, op, done));
    return done;
  }

  Reply redirect(int status, const std::string& location) const {
    return {fmt::format("HTTP/1.1 {} Elsewhere\r\nLocation: {}\r\nContent-Length: 0\r\n\r\n",
                        status, location),
            false, 0};
  }

  LoopbackEnvironment environment_{3};
  const std::uint16_t port_;
  Duration op_timeout_ = 20 * kSecond;
  std::shared_ptr<std::int64_t> last_request_ = std::make_shared<std::int64_t>(0);
  ClientDescription description_;
  std::unique_ptr<ScriptedServer> servers_[3];
};

TEST_F(HttpClientTest, SaysWhatTheDescriptionSays) {
  serve(0, [](const auto&) { return respond(200, "3"); });
  EXPECT_EQ(invoke(kReadOp).value, Value(3));
  EXPECT_EQ(invoke(kWriteOp).type, OpType::ok);
  Op cas = kCasOp;
  cas.process = 12;
  EXPECT_EQ(invoke(cas).type, OpType::ok);
  const auto& requests = servers_[0]->requests;
  ASSERT_EQ(requests.size(), 3U);
  EXPECT_EQ(requests[0].method + requests[0].path, "GET/kv/7");
  EXPECT_EQ(requests[1].method + requests[1].path, "PUT/kv/7?on=n1");
  EXPECT_EQ(requests[1].body, R"({"v":5})");
  EXPECT_EQ(requests[2].path, "/cas/5/6?by=12");
}

TEST_F(HttpClientTest, EachRequestHasAnIdOfItsOwn) {
  *last_request_ = 1'000'000'000'000'000;  // This is ahead of the clock, as if that stood still.
  call("write").url.path = Template("/{request}");
  call("write").body = Template("{request}");
  serve(0, [](const auto&) { return respond(200, ""); });
  for (const std::string id : {"1000000000000001", "1000000000000002"}) {
    ASSERT_EQ(invoke(kWriteOp).type, OpType::ok);
    EXPECT_EQ(servers_[0]->requests.back().path, "/" + id);
    EXPECT_EQ(servers_[0]->requests.back().body, id);
  }
}

TEST_F(HttpClientTest, WhoCannotDoItFails) {
  EXPECT_EQ(invoke(invocation(Symbol::of("add"), 1, 1)).type, OpType::fail);
  EXPECT_EQ(invoke(kWriteOp).error.name(), "refused") << "nobody listens";
}

TEST_F(HttpClientTest, FollowsWhoSendsItToAnotherNode) {
  const std::string there = fmt::format("http://{}:{}/leader/7", environment_.address(2), port_);
  serve(0, [&](const auto&) { return redirect(307, there); });
  serve(2, [](const auto&) { return respond(200, ""); });
  EXPECT_EQ(invoke(kWriteOp).type, OpType::ok);
  ASSERT_EQ(servers_[2]->requests.size(), 1U);
  EXPECT_EQ(servers_[2]->requests[0].path, "/leader/7");
  EXPECT_EQ(servers_[2]->requests[0].method, "PUT");
  EXPECT_EQ(servers_[2]->requests[0].body, R"({"v":5})");
}

TEST_F(HttpClientTest, FollowsNobodyElseAndNotForEver) {
  std::string location = "/again";
  serve(0, [&](const auto&) { return redirect(307, location); });
  EXPECT_EQ(invoke(kWriteOp).type, OpType::info);
  EXPECT_LE(servers_[0]->requests.size(), 10U);
  for (const char* other : {"http://192.0.2.1:80/", "https://127.0.0.1/", "//127.0.0.1/", "x"}) {
    location = other;
    servers_[0]->requests.clear();
    EXPECT_EQ(invoke(kWriteOp).type, OpType::info) << location;
    EXPECT_EQ(servers_[0]->requests.size(), 1U) << location;
  }
}

TEST_F(HttpClientTest, AnAnswerThatComesTooLateIsNone) {
  op_timeout_ = 300 * kMillisecond;
  serve(0, [](const auto&) { return Reply{"", false, kSecond}; });
  const Op written = invoke(kWriteOp);
  EXPECT_EQ(written.type, OpType::info);
  EXPECT_EQ(written.error, kTimeout);
  EXPECT_EQ(invoke(kReadOp).type, OpType::fail);
}

// Returns a description with this call for cas, or what is wrong with it.
Result<TargetDescription> with_cas(const std::string& call) {
  const std::vector<KnownWorkload> workloads{{"register", {"register", {f::kCas}}}};
  return read_description(R"({"start": ["x"], "client": {"http": {"cas": )" + call + "}}}",
                          "/nowhere", workloads);
}

// The cas of Consul: it reads the index of the old value, and writes if that is still the same.
class TwoRequestsTest : public HttpClientTest {
 protected:
  void SetUp() override {
    const std::string server = fmt::format("http://{{address}}:{}", port_);
    const auto read = with_cas(R"({"first": {"url": ")" + server + R"(/k{key}",
        "fail": {"404": "absent"}, "expect": {"value": "{old}"},
        "take": {"index": "/0/Index", "value": {"json": "/0/Value", "decode": "base64"}}},
      "url": ")" + server + R"(/k{key}?cas={taken:index}", "body": "{new}",
      "outcomes": {"json": "", "ok": ["true"], "fail": {"false": "conflict"}}})");
    ASSERT_TRUE(read) << read.error().message;
    description_ = read->clients.front();
    serve(0, [this](const auto& request) { return request.method == "GET" ? first_ : second_; });
  }

  Reply first_ = respond(200, R"([{"Index": "a&b", "Value": "NQ=="}])");  // the value is 5
  Reply second_ = respond(200, "true\n");
};

TEST_F(TwoRequestsTest, TheSecondHasValuesOfTheFirstAndItsBodyDecides) {
  EXPECT_EQ(invoke(kCasOp).type, OpType::ok);
  ASSERT_EQ(servers_[0]->requests.size(), 2U);
  EXPECT_EQ(servers_[0]->requests[1].path, "/k7?cas=a%26b");
  EXPECT_EQ(servers_[0]->requests[1].body, "6");
  second_ = respond(200, "false");
  EXPECT_EQ(invoke(kCasOp), completion(kCasOp, OpType::fail, Symbol::of("conflict")));
  for (const Reply& unclear : {respond(200, "maybe"), respond(200, ""), respond(500, "false")}) {
    second_ = unclear;
    EXPECT_EQ(invoke(kCasOp).type, OpType::info);
  }
}

TEST_F(TwoRequestsTest, WhateverGoesWrongWithTheFirstIsAFailAndNothingIsWritten) {
  const std::pair<Reply, const char*> cases[] = {
      {respond(200, R"([{"Index": 1, "Value": "NA=="}])"), "mismatch"},
      {respond(200, R"([{"Index": 1, "Value": null}])"), "mismatch"},
      {respond(200, R"([{"Index": 1, "Value": "5"}])"), "malformed: expected base64"},
      {respond(200, R"([{"Value": "NQ=="}])"), "malformed: expected a value at '/0/Index'"},
      {respond(404, ""), "absent"},
      {respond(500, ""), "http-500"}};
  for (const auto& [reply, error] : cases) {
    first_ = reply;
    const Op done = invoke(kCasOp);
    EXPECT_EQ(done.type, OpType::fail) << error;
    EXPECT_THAT(done.error.name(), testing::StartsWith(error));
  }
  op_timeout_ = 300 * kMillisecond;
  first_ = Reply{"", false, kSecond};
  EXPECT_EQ(invoke(kCasOp).type, OpType::fail);
  for (const auto& request : servers_[0]->requests) EXPECT_EQ(request.method, "GET");
}

TEST(HttpDescription, RefusesValuesThatNobodyTakes) {
  const auto read = with_cas(R"({"url": "http://{address}:1/{taken:b}",
      "first": {"url": "http://{address}:1/{taken:a}", "take": {"a": "/a"}, "expect": {"c": "1"}},
      "outcomes": {"ok": ["x"], "fail": {"x": "no"}}})");
  ASSERT_FALSE(read);
  for (const char* wrong : {"cas/url: {taken:b} has no value", "first/url: {taken:a} has no value",
                            "expect/c: 'take' defines no value", "fail/x: this body is in 'ok'"}) {
    EXPECT_THAT(read.error().message, testing::HasSubstr(wrong));
  }
}

}  // namespace
}  // namespace faultline::folder
