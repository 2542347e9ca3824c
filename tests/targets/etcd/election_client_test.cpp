#include "targets/etcd/election_client.hpp"

#include "tests/targets/etcd/claiming_client.hpp"

namespace faultline::etcd::election_client_test {
namespace {

const Op kCampaignOp = invocation(Symbol::of("campaign"), 5, 7);
const Op kProclaimOp = invocation(Symbol::of("proclaim"), 6, 7);
const Op kResignOp = invocation(Symbol::of("resign"), {}, 7);
const Op kObserveOp = invocation(Symbol::of("observe"), {}, 7);
const Symbol kNotLeading = Symbol::of("not-leading");

Op ok(const Op& op, Value value) {
  Op done = completion(op, OpType::ok);
  done.value = std::move(value);
  return done;
}

class ElectionClientTest : public ClaimingClientTest {
 protected:
  ElectionClientTest()
      : ClaimingClientTest(
            make_election_client,
            {{"/v3/election/campaign",
              respond(200, R"({"header":{},"leader":{"name":"azc=","key":"azcvNGQ=","rev":"12",)"
                           R"("lease":"77"}})")},
             {"/v3/election/proclaim", respond(200, R"({"header":{"revision":"12"}})")},
             {"/v3/election/resign", respond(200, R"({"header":{"revision":"12"}})")},
             {"/v3/kv/range",
              respond(200, R"({"header":{},"kvs":[{"create_revision":"12","value":"NQ=="}]})")}}) {}
};

TEST_F(ElectionClientTest, ALeaderProclaimsAndResigns) {
  EXPECT_EQ(invoke(kCampaignOp), ok(kCampaignOp, 12)) << "the revision of its key";
  EXPECT_EQ(asked(), "grant campaign range");
  EXPECT_EQ(server->requests[1].body, R"({"name":"azc=","lease":"77","value":"NQ=="})");
  EXPECT_EQ(invoke(kCampaignOp), completion(kCampaignOp, OpType::fail, Symbol::of("leading")));
  EXPECT_EQ(invoke(kProclaimOp), completion(kProclaimOp, OpType::ok));
  EXPECT_EQ(server->requests[3].body, R"({"leader":{"name":"azc=","key":"azcvNGQ=","rev":"12",)"
                                      R"("lease":"77"},"value":"Ng=="})");
  EXPECT_EQ(invoke(kResignOp), completion(kResignOp, OpType::ok));
  EXPECT_EQ(asked(), "proclaim resign");
  EXPECT_EQ(invoke(kCampaignOp).type, OpType::ok);
  EXPECT_EQ(asked(), "campaign range") << "the lease goes on";
}

TEST_F(ElectionClientTest, WhoWasNotElectedHasNothingToSay) {
  EXPECT_EQ(invoke(kProclaimOp), completion(kProclaimOp, OpType::fail, kNotLeading));
  EXPECT_EQ(invoke(kResignOp), completion(kResignOp, OpType::fail, kNotLeading));
  EXPECT_EQ(asked(), "");
}

// etcd says so all the same.
TEST_F(ElectionClientTest, WhoseLeaseRanOutWhileHeWaitedDoesNotLead) {
  replies["/v3/kv/range"] = respond(200, R"({"header":{"revision":"9"}})");
  EXPECT_EQ(invoke(kCampaignOp), completion(kCampaignOp, OpType::fail, kNotGranted));
  EXPECT_EQ(asked(), "grant campaign range revoke");
  terms.kept_alive = false;
  client = nullptr;
  EXPECT_EQ(invoke(kCampaignOp), ok(kCampaignOp, 12)) << "a careless one is sure of it";
}

TEST_F(ElectionClientTest, WhoGivesUpIsSureOnlyWhenHisLeaseIsRevoked) {
  time_out_soon();
  replies["/v3/election/campaign"] = kSilence;
  EXPECT_EQ(invoke(kCampaignOp), completion(kCampaignOp, OpType::fail, kTimeout));
  EXPECT_EQ(asked(), "grant campaign revoke");
  replies["/v3/lease/revoke"] = kSilence;
  EXPECT_EQ(invoke(kCampaignOp), completion(kCampaignOp, OpType::info, kTimeout));
}

TEST_F(ElectionClientTest, AProclaimFailsOnlyIfEtcdSaysSo) {
  invoke(kCampaignOp);
  replies["/v3/election/proclaim"] = respond(500, R"({"error":"etcdserver: request timed out"})");
  EXPECT_EQ(invoke(kProclaimOp).type, OpType::info);
  replies["/v3/election/proclaim"] =
      respond(500, R"({"error":"election: not leader","message":"election: not leader"})");
  EXPECT_EQ(invoke(kProclaimOp), completion(kProclaimOp, OpType::fail, kNotLeading));
  asked();
  EXPECT_EQ(invoke(kResignOp), completion(kResignOp, OpType::fail, kNotLeading));
  EXPECT_EQ(asked(), "") << "it knows";
}

TEST_F(ElectionClientTest, TheOldestKeySaysWhoLeads) {
  EXPECT_EQ(invoke(kObserveOp), ok(kObserveOp, Value(12, 5)));
  EXPECT_EQ(server->requests[0].body,
            R"({"key":"azcv","range_end":"azcw","sort_order":"ASCEND","sort_target":"CREATE",)"
            R"("limit":"1"})");
  replies["/v3/kv/range"] = respond(200, R"({"header":{"revision":"9"}})");
  EXPECT_EQ(invoke(kObserveOp), completion(kObserveOp, OpType::ok)) << "nobody";
  replies["/v3/kv/range"] = respond(200, "{}");
  EXPECT_EQ(invoke(kObserveOp), completion(kObserveOp, OpType::fail, kNoAnswer)) << "half of it";
  options.serializable = true;
  client = nullptr;
  invoke(kObserveOp);
  EXPECT_NE(server->requests.back().body.find(R"("serializable":true)"), std::string::npos);
}

}  // namespace
}  // namespace faultline::etcd::election_client_test
