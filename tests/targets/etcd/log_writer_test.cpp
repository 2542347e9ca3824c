#include "targets/etcd/log_writer.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::etcd::log_writer_test {
namespace {

// Three nodes, members 101 to 103; the second leads.
class LogWriterTest : public ::testing::Test {
 protected:
  LogWriterTest() {
    options.client.port = environment.free_port();
    options.status_timeout = 10 * kSecond;
    options.connections_end = 0;
    for (NodeId node = 0; node < 3; ++node) {
      servers[node] = std::make_unique<ScriptedServer>(
          environment.loop(), environment.address(node), options.client.port,
          [this, node](const auto& request) { return answer(node, request); });
    }
  }

  Reply answer(NodeId node, const ScriptedServer::Request& request) {
    if (request.path == "/v3/maintenance/status") {
      return respond(200, fmt::format(R"({{"header":{{"member_id":"{}"}},)"
                                      R"("leader":"102","raftTerm":"4","raftAppliedIndex":"7"}})",
                                      101 + node));
    }
    EXPECT_EQ(request.path, "/v3/kv/deleterange") << "of a key that is not there";
    if (refusals > 0) {
      --refusals;
      return respond(503, R"({"error":"etcdserver: leader changed"})");
    }
    ++entries[node_name(node)];
    return respond(200, R"({"header":{"revision":"7"}})");
  }

  std::int64_t write(std::int64_t count, NodeId without) {
    std::int64_t written = 0;
    const auto main = [&]() -> Task<> { written = co_await log->write(count, without); };
    environment.run(main());
    return written;
  }

  LoopbackEnvironment environment{3};
  EtcdOptions options;
  std::string version = "3.4.23";
  std::unique_ptr<ScriptedServer> servers[3];
  std::map<std::string, int> entries;
  int refusals = 0;
  std::unique_ptr<LogPower> log = make_log_writer(environment, options, version);
};

TEST_F(LogWriterTest, TheLeaderIsAskedOnceForEachEntry) {
  EXPECT_EQ(write(500, 2), 500);
  EXPECT_EQ(entries, (std::map<std::string, int>{{"n2", 500}}));
}

TEST_F(LogWriterTest, WhoeverIsLeftBehindIsNotAskedAndRefusalsAreMadeUpFor) {
  refusals = 40;
  EXPECT_EQ(write(200, 1), 200);
  EXPECT_EQ(entries.count("n2"), 0U);
  EXPECT_EQ(entries["n1"] + entries["n3"], 200);
}

}  // namespace
}  // namespace faultline::etcd::log_writer_test
