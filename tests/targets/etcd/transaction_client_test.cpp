#include "targets/etcd/transaction_client.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "harness/core/tools/base64.hpp"
#include "targets/etcd/etcd_request.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/real_cluster.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::etcd::transaction_client_test {
namespace {

using nlohmann::json;

Value step(const char* f, int key, Value value = {}, const Value& revision = {}) {
  Value::List parts{f, key, std::move(value)};
  if (!revision.is_nothing()) parts.push_back(revision);
  return Value(std::move(parts));
}

Op transaction(Value::List steps) {
  return invocation(Symbol::of("txn"), std::move(steps));
}

// An answer to a read of keys in their order; an empty text: there is no such key.
Reply holding(const std::vector<std::pair<int, std::string>>& keys) {
  json answer = {{"header", {{"revision", "9"}}}, {"succeeded", true}};
  for (const auto& [key, text] : keys) {
    json range = {{"header", json::object()}};
    if (!text.empty()) {
      range["kvs"] = {{{"key", base64_encode(key_name(key))},
                       {"mod_revision", std::to_string(key)},
                       {"value", base64_encode(text)}}};
      range["count"] = "1";
    }
    answer["responses"].push_back({{"response_range", range}});
  }
  return respond(200, answer.dump());
}

const char* const kDone = R"({"header":{"revision":"10"},"succeeded":true})";
const char* const kConflict = R"({"header":{"revision":"10"}})";

class TransactionClientTest : public ::testing::Test {
 protected:
  TransactionClientTest() {
    options.port = environment.free_port();
    options.op_timeout = options.read_timeout = options.connect_timeout = 20 * kSecond;
  }

  // The node answers the first request with `first`, and all others with `second`.
  Op invoke(Op op, const Reply& first, const Reply& second = {}) {
    server.reset();  // it has the port
    server = std::make_unique<ScriptedServer>(
        environment.loop(), environment.address(0), options.port,
        [&](const auto&) { return server->requests.size() == 1 ? first : second; });
    const auto client = make_transaction_client(environment, 0, options);
    environment.run(invoke_one(*client, op));
    return op;
  }

  json body(std::size_t request) { return json::parse(server->requests.at(request).body); }

  LoopbackEnvironment environment{1};
  ClientOptions options;
  std::unique_ptr<ScriptedServer> server;
};

TEST_F(TransactionClientTest, WritesIfNothingThatWasReadHasChanged) {
  const Op done = invoke(transaction({step("r", 7), step("append", 7, 5), step("r", 7),
                                      step("append", 8, 6), step("w", 9, 1)}),
                         holding({{7, "[3,4]"}, {8, ""}}), respond(200, kDone));
  ASSERT_EQ(done.type, OpType::ok) << to_string(done);
  EXPECT_EQ(done.value,
            Value(Value::List{step("r", 7, Value::List{3, 4}, 7), step("append", 7, 5, 10),
                              step("r", 7, Value::List{3, 4, 5}), step("append", 8, 6, 10),
                              step("w", 9, 1, 10)}))
      << "with revisions, but of what it wrote itself";
  const json request = body(1);
  ASSERT_EQ(request["compare"].size(), 2U);
  EXPECT_EQ(request["compare"][0]["mod_revision"], "7");
  EXPECT_EQ(request["compare"][1]["mod_revision"], "0") << "it was not there";
  ASSERT_EQ(request["success"].size(), 3U);
  EXPECT_EQ(request["success"][0]["request_put"]["value"], base64_encode("[3,4,5]"));
  EXPECT_EQ(request["success"][1]["request_put"]["value"], base64_encode("[6]"));
  EXPECT_EQ(request["success"][2]["request_put"]["value"], base64_encode("1"));
}

TEST_F(TransactionClientTest, ReadsWithOneRequest) {
  const Op done = invoke(transaction({step("r", 7), step("r", 8)}), holding({{7, "3"}, {8, ""}}));
  ASSERT_EQ(done.type, OpType::ok) << to_string(done);
  EXPECT_EQ(done.value, Value(Value::List{step("r", 7, 3, 7), step("r", 8)}));
  EXPECT_EQ(server->requests.size(), 1U);
}

TEST_F(TransactionClientTest, FailsIfSomebodyWasFaster) {
  const Op done =
      invoke(transaction({step("append", 7, 5)}), holding({{7, "[3]"}}), respond(200, kConflict));
  EXPECT_EQ(done.type, OpType::fail);
  EXPECT_EQ(done.error, kMismatch);
}

TEST_F(TransactionClientTest, ALostWriteMayHaveHappenedAndALostReadHasNot) {
  const Op op = transaction({step("append", 7, 5)});
  EXPECT_EQ(invoke(op, holding({{7, "[3]"}}), Reply{"", true}).type, OpType::info);
  options.op_timeout = 500 * kMillisecond;  // the read is repeated for so long
  EXPECT_EQ(invoke(op, Reply{"", true}, Reply{"", true}).type, OpType::fail);
}

TEST_F(TransactionClientTest, RefusesWhatIsNoTransaction) {
  for (const Op& op : {transaction({step("w", 7)}), transaction({step("add", 7, 5)}),
                       transaction({Value(3)}), invocation(f::kRead, {}, 7)}) {
    EXPECT_EQ(invoke(op, respond(200, kDone)).error, kUnsupported) << to_string(op);
    EXPECT_TRUE(server->requests.empty());
  }
}

class RealTransactions : public RealEtcd {};

TEST_F(RealTransactions, AReadSeesAllAppendsWithTheirRevision) {
  options.object = "txn";
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  Value::List written;
  for (const int item : {5, 6, 7}) {
    const Op done = invoke(0, transaction({step("append", 1, item), step("w", 2, item)}));
    ASSERT_EQ(done.type, OpType::ok) << to_string(done);
    written.push_back(done.value.list().front());
  }
  const Op read = invoke(0, transaction({step("r", 1), step("r", 2), step("r", 3)}));
  const Value revision = written.back().list().back();
  EXPECT_EQ(read.value, Value(Value::List{step("r", 1, Value::List{5, 6, 7}, revision),
                                          step("r", 2, 7, revision), step("r", 3)}));
  EXPECT_LT(written.front().list().back(), revision);
}

}  // namespace
}  // namespace faultline::etcd::transaction_client_test
