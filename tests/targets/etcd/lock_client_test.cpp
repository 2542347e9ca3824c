#include "targets/etcd/lock_client.hpp"

#include "tests/targets/etcd/claiming_client.hpp"

namespace faultline::etcd::lock_client_test {
namespace {

const Op kAcquireOp = invocation(Symbol::of("acquire"), {}, 7);
const Op kReleaseOp = invocation(Symbol::of("release"), {}, 7);

class LockClientTest : public ClaimingClientTest {
 protected:
  LockClientTest()
      : ClaimingClientTest(
            make_lock_client,
            {{"/v3/lock/lock", respond(200, R"({"header":{},"key":"azcvNGQ="})")},
             {"/v3/lock/unlock", respond(200, R"({"header":{}})")},
             {"/v3/kv/range", respond(200, R"({"kvs":[{"create_revision":"12"}],"count":"1"})")}}) {
  }
};

TEST_F(LockClientTest, ALockIsHadWhenItsKeyIsThere) {
  const Op acquired = invoke(kAcquireOp);
  EXPECT_EQ(acquired.type, OpType::ok) << to_string(acquired);
  EXPECT_EQ(acquired.value, Value(12)) << "the revision at which the key was created";
  EXPECT_EQ(asked(), "grant lock range");
  EXPECT_EQ(server->requests[1].body, R"({"name":"azc=","lease":"77"})");
  EXPECT_EQ(server->requests[2].body, R"({"key":"azcvNGQ="})");
  EXPECT_EQ(invoke(kAcquireOp), completion(kAcquireOp, OpType::fail, Symbol::of("taken")));
  EXPECT_EQ(invoke(kReleaseOp), completion(kReleaseOp, OpType::ok));
  EXPECT_EQ(asked(), "unlock");
  EXPECT_EQ(invoke(kAcquireOp).type, OpType::ok);
  EXPECT_EQ(asked(), "lock range") << "the lease goes on";
}

TEST_F(LockClientTest, WhatIsNotHeldIsNotReleased) {
  const Op refused = completion(kReleaseOp, OpType::fail, Symbol::of("not-held"));
  EXPECT_EQ(invoke(kReleaseOp), refused);
  invoke(kAcquireOp);
  invoke(kReleaseOp);
  asked();
  EXPECT_EQ(invoke(kReleaseOp), refused);
  EXPECT_EQ(asked(), "") << "it might be somebody else's by now";
}

// etcd grants it all the same.
TEST_F(LockClientTest, WhoseLeaseRanOutWhileHeWaitedDoesNotHaveTheLock) {
  replies["/v3/kv/range"] = respond(200, R"({"header":{"revision":"9"}})");
  EXPECT_EQ(invoke(kAcquireOp), completion(kAcquireOp, OpType::fail, Symbol::of("not-granted")));
  EXPECT_EQ(asked(), "grant lock range revoke");
  terms.kept_alive = false;
  client = nullptr;
  EXPECT_EQ(invoke(kAcquireOp), completion(kAcquireOp, OpType::ok))
      << "a careless one is sure of it";
}

TEST_F(LockClientTest, WhoGivesUpWaitingIsSureOnlyWhenHisLeaseIsRevoked) {
  time_out_soon();
  replies["/v3/lock/lock"] = kSilence;
  EXPECT_EQ(invoke(kAcquireOp), completion(kAcquireOp, OpType::fail, kTimeout));
  EXPECT_EQ(asked(), "grant lock revoke");
  replies["/v3/lease/revoke"] =
      respond(404, R"({"error":"etcdserver: requested lease not found","code":5})");
  EXPECT_EQ(invoke(kAcquireOp).type, OpType::fail) << "it has run out";
  replies["/v3/lease/revoke"] = respond(404, "Not Found");
  EXPECT_EQ(invoke(kAcquireOp).type, OpType::info);
  replies["/v3/lease/revoke"] = kSilence;
  EXPECT_EQ(invoke(kAcquireOp), completion(kAcquireOp, OpType::info, kTimeout));
}

TEST_F(LockClientTest, WithoutALeaseNothingHappens) {
  terms.timeout = 900 * kMillisecond;
  replies["/v3/lease/grant"] = respond(503, R"({"error":"etcdserver: request timed out"})");
  EXPECT_EQ(invoke(kAcquireOp), completion(kAcquireOp, OpType::fail, Symbol::of("no-lease")));
  EXPECT_EQ(asked().find("lock"), std::string::npos);
}

// An unlock that is still under way must not free the lock when the process has it again.
TEST_F(LockClientTest, AfterAnUnlockWithoutAnAnswerTheLeaseIsNotUsedAgain) {
  time_out_soon();
  invoke(kAcquireOp);
  replies["/v3/lock/unlock"] = kSilence;
  asked();
  EXPECT_EQ(invoke(kReleaseOp), completion(kReleaseOp, OpType::ok));
  EXPECT_EQ(asked(), "unlock revoke");
  invoke(kAcquireOp);
  EXPECT_EQ(asked(), "grant lock range");
  replies["/v3/lease/revoke"] = kSilence;
  EXPECT_EQ(invoke(kReleaseOp), completion(kReleaseOp, OpType::info, kTimeout));
}

// As it does when its process is retired: others need not wait until the lease has run out.
TEST_F(LockClientTest, AClientThatEndsGivesItsLeasesBack) {
  invoke(kAcquireOp);
  asked();
  const std::size_t before = server->requests.size();
  client = nullptr;
  Clock& clock = environment.clock();
  for (int i = 0; i < 100 && server->requests.size() == before; ++i) {
    environment.run(sleep_until(clock, clock.now() + 100 * kMillisecond));
  }
  EXPECT_EQ(asked(), "revoke");
}

}  // namespace
}  // namespace faultline::etcd::lock_client_test
