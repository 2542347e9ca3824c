// These tests check the requests of an operator; real_operator_test.cpp has members that join.
#include "targets/etcd/members.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "targets/etcd/maintenance.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"
#include "tests/targets/etcd/scripted_server.hpp"

namespace faultline::etcd::members_test {
namespace {

using testing::ElementsAre;
using Change = MembershipPower::Change;

// Three nodes, members 101 to 103; the second leads.
class EtcdMembersTest : public ::testing::Test {
 protected:
  EtcdMembersTest() {
    options.client.port = environment.free_port();
    options.status_timeout = options.command_timeout = 10 * kSecond;
    for (NodeId node = 0; node < 3; ++node) {
      servers[node] = std::make_unique<ScriptedServer>(
          environment.loop(), environment.address(node), options.client.port,
          [this, node](const auto& request) { return answer(node, request); });
    }
  }

  Reply answer(NodeId node, const ScriptedServer::Request& request) {
    if (silent[node]) return {};
    if (request.path == "/v3/maintenance/status") {
      return respond(200, fmt::format(R"({{"header":{{"member_id":"{}","revision":"50"}},)"
                                      R"("leader":"102","raftTerm":"4","raftAppliedIndex":"{}"}})",
                                      101 + node, 10 + node));
    }
    if (request.path == "/v3/cluster/member/list") return respond(200, list);
    commands.push_back(node_name(node) + " " + request.path + " " + request.body);
    return outcome;
  }

  std::string member(NodeId node, const char* more) const {
    return fmt::format(R"({{"ID":"{}","peerURLs":["http://{}:{}"]{}}})", 101 + node,
                       environment.address(node), options.peer_port, more);
  }

  // Returns "done", or the error of etcd.
  std::string change(Change what, NodeId node) {
    std::string said;
    const auto main = [&]() -> Task<> {
      const Result<void> done = co_await power->change(what, node);
      said = done ? "done" : done.error().message;
    };
    environment.run(main());
    return said;
  }

  std::optional<Membership> members() {
    std::optional<Membership> found;
    const auto main = [&]() -> Task<> { found = co_await power->members(); };
    environment.run(main());
    return found;
  }

  LoopbackEnvironment environment{3};
  EtcdOptions options;
  const std::string version = "3.4.23";
  std::unique_ptr<MembershipPower> power = make_members(environment, options, version);
  std::string list = fmt::format(R"({{"members":[{},{},{}]}})", member(0, R"(,"name":"n1")"),
                                 member(1, R"(,"name":"n2")"), member(2, R"(,"name":"n3")"));
  Reply outcome = respond(200, R"({"header":{}})");
  bool silent[3] = {};
  std::vector<std::string> commands;
  std::unique_ptr<ScriptedServer> servers[3];
};

TEST_F(EtcdMembersTest, AMemberIsOneThatHasJoined) {
  list = fmt::format(R"({{"members":[{},{},{}]}})", member(2, R"(,"name":"n3","isLearner":true)"),
                     member(0, R"(,"name":"n1")"), member(1, ""));
  const auto found = members();
  ASSERT_TRUE(found);
  EXPECT_THAT(found->voters, ElementsAre(0));
  EXPECT_THAT(found->learners, ElementsAre(2));
  options.status_timeout = options.command_timeout = 300 * kMillisecond;
  silent[0] = silent[1] = silent[2] = true;
  EXPECT_FALSE(members());
}

TEST_F(EtcdMembersTest, WhoLeadsIsAskedUnlessItIsAboutItself) {
  EXPECT_EQ(change(Change::lead, 2), "done");
  EXPECT_EQ(change(Change::remove, 0), "done");
  EXPECT_EQ(change(Change::remove, 1), "done");
  EXPECT_THAT(commands, ElementsAre(R"(n2 /v3/maintenance/transfer-leadership {"targetID":"103"})",
                                    R"(n2 /v3/cluster/member/remove {"ID":"101"})",
                                    R"(n3 /v3/cluster/member/remove {"ID":"102"})"));
  options.status_timeout = 300 * kMillisecond;
  silent[1] = true;
  commands.clear();
  EXPECT_EQ(change(Change::remove, 0), "done");
  EXPECT_THAT(commands, ElementsAre(R"(n3 /v3/cluster/member/remove {"ID":"101"})"))
      << "it has applied most";
}

TEST_F(EtcdMembersTest, TheErrorSaysWhyNot) {
  outcome = respond(503, R"({"error":"etcdserver: unhealthy cluster","code":14})");
  EXPECT_EQ(change(Change::remove, 0), "etcdserver: unhealthy cluster");
  options.command_timeout = 300 * kMillisecond;
  outcome = {};
  EXPECT_EQ(change(Change::remove, 0), "no-answer");
  list = fmt::format(R"({{"members":[{}]}})", member(1, R"(,"name":"n2")"));
  EXPECT_EQ(change(Change::remove, 0), "it is no member");
  EXPECT_EQ(change(Change::lead, 0), "it is no member");
  EXPECT_EQ(change(Change::add_voter, 0), "no-answer");
}

TEST_F(EtcdMembersTest, ALearnerThatWasAddedButHasNotJoinedIsAnEffect) {
  options.join_timeout = 0;
  EXPECT_EQ(change(Change::add_learner, 2), "unknown: it has not joined yet");
}

TEST_F(EtcdMembersTest, TheLeaderCompactsAndTheNamedNodeIsDefragmented) {
  const auto maintenance = make_maintenance(environment, options);
  std::vector<bool> done;
  const auto main = [&]() -> Task<> {
    done.push_back(bool(co_await maintenance->compact(10)));
    done.push_back(bool(co_await maintenance->compact(50)));
    done.push_back(bool(co_await maintenance->defragment(2)));
  };
  environment.run(main());
  EXPECT_THAT(done, ElementsAre(true, false, true));
  EXPECT_THAT(commands, ElementsAre(R"(n2 /v3/kv/compaction {"revision":"40"})",
                                    "n3 /v3/maintenance/defragment {}"));
}

TEST_F(EtcdMembersTest, ACompactionOfEverythingEndsAtTheNewestDeletion) {
  const auto deletion = std::make_shared<std::int64_t>(48);
  const auto maintenance = make_maintenance(environment, options, deletion);
  const auto compact_all = [&]() -> Task<> { (void)co_await maintenance->compact(0); };
  environment.run(compact_all());
  environment.run(compact_all());
  *deletion = 20;
  environment.run(compact_all());
  const std::string newest = R"(n2 /v3/kv/compaction {"revision":"50"})";
  EXPECT_THAT(commands, ElementsAre(R"(n2 /v3/kv/compaction {"revision":"48"})", newest, newest))
      << "not twice at the same one, and not if too much came after it";
}

}  // namespace
}  // namespace faultline::etcd::members_test
