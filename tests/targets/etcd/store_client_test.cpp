#include "targets/etcd/store_client.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "harness/core/tools/base64.hpp"
#include "targets/etcd/store_names.hpp"
#include "targets/etcd/watch_plan.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::etcd::store_client_test {
namespace {

const Rng kRng(1);

Task<> carry_out(Client& client, Op& op) {
  Op done = co_await client.invoke(op);
  op = std::move(done);
}

std::string kv(std::int64_t key, const std::string& value, int changed) {
  return fmt::format(R"({{"key":"{}","value":"{}","create_revision":"2","mod_revision":"{}"}})",
                     base64_encode(store::key_text(0, key)), base64_encode(value), changed);
}

// One node, whose answers are given by their paths.
class StoreClientTest : public ::testing::Test {
 protected:
  StoreClientTest() {
    options.port = environment.free_port();
    options.op_timeout = 10 * kSecond;
    options.read_timeout = 200 * kMillisecond;
    const auto script = [this](const ScriptedServer::Request& request) {
      const auto found = replies.find(request.path);
      return found == replies.end() ? respond(200, R"({"header":{"revision":"9"}})")
                                    : found->second;
    };
    server = std::make_unique<ScriptedServer>(environment.loop(), environment.address(0),
                                              options.port, script);
  }

  Op ask(const char* f, Value value, Process process = 0) {
    if (!client) client = make_store_client(environment, 0, process, {options, 1, kRng});
    Op op = invocation(Symbol::of(f), std::move(value), 0);
    environment.run(carry_out(*client, op));
    return op;
  }

  void set_error(const std::string& path, const std::string& message) {
    replies[path] = respond(400, fmt::format(R"({{"error":"{}","code":11}})", message));
  }

  LoopbackEnvironment environment{1};
  ClientOptions options;
  std::map<std::string, Reply> replies;
  std::unique_ptr<ScriptedServer> server;
  std::unique_ptr<Client> client;
};

const Value kNothing = Value::List{};
// If key 1 is absent, it is put, and read as it was two revisions ago.
const Value kTransaction = Value::List{
    Value(Value::List{Value(Value::List{1, Value()})}),
    Value(Value::List{Value(Value::List{"put", 1, 5}), Value(Value::List{"past", 1, 2})}),
    kNothing};

// etcd promises that such a transaction has changed nothing. That a member did it all the same is
// for the checker to find (etcd's issue 18667).
TEST_F(StoreClientTest, ATransactionThatReadsWhatIsGoneFails) {
  set_error("/v3/kv/txn", "etcdserver: mvcc: required revision has been compacted");
  const Op gone = ask("txn", kTransaction);
  EXPECT_EQ(gone.type, OpType::fail);
  EXPECT_EQ(gone.error.name(), "compacted");
  set_error("/v3/kv/txn", "etcdserver: mvcc: required revision is a future revision");
  EXPECT_EQ(ask("txn", kTransaction).error.name(), "future");
  EXPECT_NE(server->requests.back().body.find(R"("revision":"7")"), std::string::npos)
      << "two before the newest";
}

TEST_F(StoreClientTest, WhatMayHaveBeenWrittenIsUnknown) {
  options.op_timeout = 700 * kMillisecond;  // reads are repeated for so long
  for (const char* path : {"/v3/kv/put", "/v3/kv/deleterange", "/v3/kv/txn", "/v3/kv/compaction"}) {
    replies[path] = {"", true};
  }
  EXPECT_EQ(ask("put", Value(1, 2)).type, OpType::info);
  EXPECT_EQ(ask("delete", 1).type, OpType::info);
  EXPECT_EQ(ask("txn", kTransaction).type, OpType::info);
  EXPECT_EQ(ask("compact", 1).type, OpType::info);
  const Value reads =
      Value::List{kNothing, Value(Value::List{Value(Value::List{"get", 1})}), kNothing};
  EXPECT_EQ(ask("txn", reads).type, OpType::fail) << "it changes nothing";
  replies["/v3/kv/range"] = {"", true};
  EXPECT_EQ(ask("get", 1).type, OpType::fail);
}

TEST_F(StoreClientTest, ADamagedValueIsNotTakenForAWholeOne) {
  std::int64_t large = 0;
  while (store::value_text(large).size() < 100) ++large;
  const std::string whole = store::value_text(large);
  for (const std::string& value : {whole, whole.substr(1), whole.substr(0, 50), whole + " "}) {
    replies["/v3/kv/range"] = respond(
        200,
        fmt::format(R"({{"header":{{"revision":"9"}},"kvs":[{}],"count":"1"}})", kv(1, value, 4)));
    const Op got = ask("get", 1);
    const std::int64_t expected = value == whole ? large : store::kDamaged;
    EXPECT_EQ(got.value, Value(Value::List{9, expected, 4}));
  }
}

TEST_F(StoreClientTest, SaysOnceThatItsWatchWasCompacted) {
  Process process = 0;
  const auto suits = [&](int number) {
    const store::WatchPlan plan = store::WatchPlans(kRng).plan(process, number);
    return plan.start == store::WatchPlan::Start::past && plan.watches == 1 && !plan.has_previous &&
           !plan.asks_progress;
  };
  while (!suits(0) || !suits(1)) ++process;
  const std::string head =
      "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n"
      R"({"result":{"header":{"revision":"9"},"created":true}})"
      "\n";
  const std::string event =
      fmt::format(R"({{"result":{{"events":[{{"kv":{}}}]}}}})", kv(3, store::value_text(1), 9));
  const std::string end = R"({"result":{"canceled":true,"compact_revision":"12"}})"
                          "\n";
  replies["/v3/watch"] = {head + event + "\n" + end};
  const Op told = ask("watch", {}, process);
  EXPECT_EQ(told.type, OpType::ok) << to_string(told);
  EXPECT_EQ(told.value.items().at(2), Value(Value::List{Value(Value::List{9, 3, 1})}));
  EXPECT_EQ(ask("watch", {}).error.name(), "compacted");
  replies["/v3/watch"] = {head + end};
  EXPECT_EQ(ask("watch", 2).error.name(), "compacted") << "and when nothing else was told";
  const std::string& body = server->requests.back().body;
  EXPECT_TRUE(body.find(R"("start_revision":"7")") != std::string::npos ||
              body.find(R"("start_revision":"12")") != std::string::npos)
      << "two back, or the oldest that is left";
}

TEST_F(StoreClientTest, WhoeverLosesItsMemberMayWatchFromTheOldestRevisionAgain) {
  std::uint64_t seed = 0;
  const auto suits = [&] {
    const store::WatchPlan plan = store::WatchPlans(Rng(seed), true).plan(0, 0);
    return plan.begins_anew && plan.watches == 1;
  };
  while (!suits()) ++seed;
  client = make_store_client(environment, 0, 0, {options, 1, Rng(seed), true});
  EXPECT_EQ(ask("compact", 1).type, OpType::ok);  // nothing was heard of before
  EXPECT_EQ(ask("compact", 1).value, Value(8));
  const std::string head =
      "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n"
      R"({"result":{"header":{"revision":"9"},"created":true}})"
      "\n";
  const std::string event =
      fmt::format(R"({{"result":{{"events":[{{"kv":{}}}]}}}})", kv(3, store::value_text(1), 9));
  replies["/v3/watch"] = {head + event + "\n", true};
  const auto first_told = [&] {
    const Op told = ask("watch", {});
    return told.type == OpType::ok ? told.value.items().at(0) : Value();
  };
  EXPECT_EQ(first_told(), Value(8));
  (void)first_told();  // it notices that the connection is lost
  EXPECT_EQ(first_told(), Value(8));
}

TEST_F(StoreClientTest, HalfOfTheClientsAskForNothingThatTheyKnowToBeGone) {
  std::map<std::string, int> asked;
  for (Process process = 0; process < 20; ++process) {
    client = nullptr;
    EXPECT_EQ(ask("compact", 1, process).type, OpType::ok);  // nothing was heard of before
    EXPECT_EQ(ask("compact", 1, process).value, Value(8));
    ask("past", Value::List{0, 9, 5}, process);
    const std::string& body = server->requests.back().body;
    const std::size_t at = body.find(R"("revision":")");
    ASSERT_NE(at, std::string::npos);
    ++asked[body.substr(at + 12, 1)];
  }
  EXPECT_GT(asked["4"], 3) << "five back from 9";
  EXPECT_GT(asked["8"], 3) << "the oldest that is left";
  EXPECT_EQ(asked["4"] + asked["8"], 20);
}

TEST_F(StoreClientTest, AnyClientCompactsUpToTheNewestDeletion) {
  const auto compacted_after = [&](const char* deleted) {
    const StoreClientOptions all{options, 1, kRng, false, std::make_shared<std::int64_t>(0)};
    replies["/v3/kv/deleterange"] =
        respond(200, fmt::format(R"({{"header":{{"revision":"7"}},"deleted":"{}"}})", deleted));
    client = make_store_client(environment, 0, 0, all);
    EXPECT_EQ(ask("delete", 1).type, OpType::ok);
    client = make_store_client(environment, 0, 1, all);
    EXPECT_EQ(ask("put", Value(1, 2)).value, Value(9));
    return ask("compact", 0).value;
  };
  EXPECT_EQ(compacted_after("1"), Value(7));
  EXPECT_EQ(compacted_after("0"), Value(9)) << "there was nothing to delete";
}

// After a chunk of an answer comes a line feed, which is no news.
TEST_F(StoreClientTest, KeepsTheConnectionToAMemberThatHasNothingToTell) {
  Process process = 0;
  const auto suits = [&] {
    const store::WatchPlan plan = store::WatchPlans(kRng).plan(process, 0);
    return plan.start == store::WatchPlan::Start::present && plan.watches == 1 &&
           !plan.reconnects && !plan.asks_progress;
  };
  while (!suits()) ++process;
  const std::string created = R"({"result":{"header":{"revision":"9"},"created":true}})"
                              "\n";
  replies["/v3/watch"] = {
      fmt::format("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n",
                  created.size(), created)};
  replies["/v3/kv/range"] = respond(
      200,
      fmt::format(R"({{"header":{{"revision":"12"}},"kvs":[{}],"count":"1"}})", kv(3, "1", 9)));
  for (int i = 0; i < 2; ++i) {
    const Op told = ask("watch", {}, process);
    EXPECT_EQ(told.value, Value(Value::List{10, 9, kNothing})) << to_string(told);
  }
  const auto watches =
      std::ranges::count(server->requests, "/v3/watch", &ScriptedServer::Request::path);
  EXPECT_EQ(watches, 1);
}

}  // namespace
}  // namespace faultline::etcd::store_client_test
