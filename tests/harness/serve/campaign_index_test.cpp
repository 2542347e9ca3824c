// Campaigns in the web view: their list, their pages, and the reports that these lead to.
#include "harness/serve/campaign_index.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/serve/served_runs.hpp"

namespace faultline::serve {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

constexpr const char* kJournal =
    R"({"faultline":"campaign","version":1,"command":"campaign --seeds 1-4"})"
    "\n"
    R"({"run":0,"verdict":"valid","reason":"said \"verdict\":\"invalid\""})"
    "\n"
    R"({"run":1,"verdict":"invalid","reason":"key 0"})"
    "\n"
    R"({"run":2,"verdict":"unknown","reason":""})"
    "\n"
    R"({"run":3,"verd)";

class Campaigns : public ::testing::Test {
 protected:
  Campaigns() {
    for (const std::string folder : {"mine", "campaigns/20261127T122656.973Z"}) {
      runs_.write(folder + "/campaign.jsonl", kJournal);
      runs_.write(folder + "/index.html", "<p>the campaign");
      runs_.write(folder + "/runs/1/raft-register/T/report.html", "<p>the report");
      runs_.write(folder + "/runs/1/raft-register/T/n1.log", "<script>");
    }
    runs_.add_run(ServedRuns::run());
  }

  Response get(const std::string& target) {
    Request request;
    request.method = "GET";
    request.target = target;
    request.host = "localhost:8080";
    request.local_address = "127.0.0.1";
    return router_.answer(request);
  }

  const ServedRuns runs_;
  const ResultsTree tree_ = runs_.tree();
  Router router_{tree_};
};

TEST_F(Campaigns, AreListedWithWhatCameOfThem) {
  Response response = get("/api/campaigns");
  const Json list = Json::parse(body_of(response))["campaigns"];
  ASSERT_EQ(list.size(), 2U);
  for (const Json& campaign : list) {
    EXPECT_EQ(campaign["command"], "campaign --seeds 1-4");
    EXPECT_EQ(campaign["runs"], 3) << "the last line is torn";
    EXPECT_EQ(campaign["invalid"], 1);
    EXPECT_EQ(campaign["unknown"], 1);
    EXPECT_EQ(get("/campaigns/" + campaign["id"].get<std::string>() + "/").status, 200);
  }
  runs_.write("mine/campaign.jsonl", std::string(kJournal) + "ict\":\"invalid\"}\n");
  response = get("/api/campaigns");
  EXPECT_THAT(body_of(response), HasSubstr(R"("invalid":2)")) << "it went on";
}

TEST_F(Campaigns, LeadToTheReportsOfTheirRuns) {
  for (const std::string folder :
       {"/campaigns/mine", "/campaigns/campaigns/20261127T122656.973Z"}) {
    const Response moved = get(folder);
    EXPECT_EQ(moved.status, 307);
    EXPECT_EQ(*moved.header("Location"), folder + "/") << "so that its links lead below it";
    for (const auto& [file, text] : {std::pair{"/", "<p>the campaign"},
                                     {"/index.html", "<p>the campaign"},
                                     {"/runs/1/raft-register/T/report.html", "<p>the report"}}) {
      Response response = get(folder + file);
      EXPECT_EQ(body_of(response), text) << file;
      EXPECT_THAT(*response.header("Content-Security-Policy"), StartsWith("sandbox allow-scripts"));
      EXPECT_THAT(*response.header("Content-Security-Policy"), Not(HasSubstr("allow-same-origin")));
    }
    const Response log = get(folder + "/runs/1/raft-register/T/n1.log");
    EXPECT_EQ(log.status, 200);
    EXPECT_THAT(*log.header("Content-Security-Policy"), StartsWith("sandbox;"));
  }
}

TEST_F(Campaigns, NothingElseIsServedAsOne) {
  for (const std::string target :
       {"/campaigns", "/campaigns/", "/campaigns/campaigns/", "/campaigns/nothing/",
        "/campaigns/mine/runs/", "/campaigns/mine/nothing", "/campaigns/mine/%2e%2e/secret",
        "/campaigns/raft-register/", "/campaigns/raft-register/20261127T122656.973Z/test.json"}) {
    EXPECT_EQ(get(target).status, 404) << target;
  }
}

}  // namespace
}  // namespace faultline::serve
