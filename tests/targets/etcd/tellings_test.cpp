#include "targets/etcd/tellings.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/core/tools/base64.hpp"
#include "targets/etcd/store_names.hpp"

namespace faultline::etcd::store {
namespace {

using nlohmann::json;

json created(int watch, int revision) {
  return json::parse(fmt::format(
      R"({{"header":{{"revision":"{}"}},"watch_id":"{}","created":true}})", revision, watch));
}

json progress(int revision) {
  return json::parse(fmt::format(R"({{"header":{{"revision":"{}"}},"watch_id":"-1"}})", revision));
}

// At the revision n the key n got the value n.
json events(int watch, std::initializer_list<int> revisions) {
  json all = json::array();
  for (const int n : revisions) {
    all.push_back({{"kv",
                    {{"key", base64_encode(key_text(0, n))},
                     {"value", base64_encode(value_text(n))},
                     {"create_revision", "1"},
                     {"mod_revision", std::to_string(n)}}}});
  }
  return {{"header", {{"revision", "99"}}}, {"watch_id", std::to_string(watch)}, {"events", all}};
}

Value telling(int from, int to, std::initializer_list<int> revisions) {
  Value::List told;
  for (const int n : revisions) told.emplace_back(Value::List{n, n, n});
  return Value::List{from, to, Value(std::move(told))};
}

WatchPlan plan_of(int watches) {
  WatchPlan plan;
  plan.watches = watches;
  return plan;
}

TEST(Tellings, FromThePresentBeginsAfterWhatThereWas) {
  Tellings tellings(0, plan_of(1), 0);
  EXPECT_EQ(tellings.requests().find("start_revision"), std::string::npos);
  EXPECT_FALSE(tellings.reach(1));
  EXPECT_TRUE(tellings.take(created(0, 7)));
  EXPECT_TRUE(tellings.reach(7));
  EXPECT_EQ(tellings.told(true), telling(8, 7, {})) << "nothing has happened";
  EXPECT_TRUE(tellings.take(events(0, {8, 9})));
  EXPECT_FALSE(tellings.reach(10)) << "the header of an event promises nothing";
  EXPECT_EQ(tellings.told(false), telling(8, 9, {8, 9}));
  EXPECT_EQ(tellings.told(false), Value());
  EXPECT_NE(tellings.requests().find(R"("start_revision":"10")"), std::string::npos)
      << "on the next connection it goes on";
}

TEST(Tellings, AWatchFromThePresentMayBeginBeforeItsCreatedAnswer) {
  Tellings tellings(0, plan_of(1), 0);
  tellings.requests();
  tellings.take(created(0, 7));
  tellings.take(events(0, {6}));
  tellings.take(events(0, {7, 8}));
  EXPECT_EQ(tellings.told(true), telling(8, 8, {8}));
  tellings.take(events(0, {7}));
  EXPECT_EQ(tellings.told(true), telling(9, 8, {7})) << "a later event must not be that old";
}

TEST(Tellings, ProgressPromisesThatAllWasTold) {
  Tellings tellings(0, plan_of(2), 5);
  tellings.requests();
  for (const json& each : {created(0, 7), created(1, 7), progress(7)}) tellings.take(each);
  EXPECT_TRUE(tellings.reach(7));
  EXPECT_EQ(tellings.told(true), telling(5, 7, {}));
  // It was not so: what comes late must be seen to.
  EXPECT_TRUE(tellings.take(events(0, {6, 8})));
  EXPECT_EQ(tellings.told(false), telling(8, 8, {6, 8}));
}

TEST(Tellings, ManyThatAgreeTellOnce) {
  Tellings tellings(0, plan_of(3), 5);
  tellings.requests();
  for (const int watch : {0, 1, 2}) tellings.take(created(watch, 7));
  tellings.take(events(0, {5, 6, 7, 8}));
  tellings.take(events(1, {5, 6, 7}));
  tellings.take(events(2, {5}));
  EXPECT_FALSE(tellings.reach(7));
  tellings.take(events(2, {6, 7}));
  EXPECT_TRUE(tellings.reach(7));
  EXPECT_EQ(tellings.told(true), telling(5, 7, {5, 6, 7})) << "as far as all have come";
  tellings.take(events(1, {8, 9}));
  tellings.take(events(2, {9}));
  EXPECT_EQ(tellings.told(false),
            Value(Value::List{telling(8, 8, {8}), telling(8, 9, {8, 9}), telling(8, 9, {9})}))
      << "one has missed a change";
}

// Changes go on while they are created.
TEST(Tellings, EachFromAPresentOfItsOwn) {
  Tellings tellings(0, plan_of(2), 0);
  tellings.requests();
  tellings.take(created(0, 5));
  tellings.take(created(1, 7));
  EXPECT_EQ(tellings.told(true), telling(6, 5, {}));
  tellings.take(events(0, {6, 7, 8}));
  tellings.take(events(1, {8}));
  EXPECT_EQ(tellings.told(true), Value(Value::List{telling(6, 8, {6, 7, 8}), telling(8, 8, {8})}));
}

TEST(Tellings, HidesNoDisorder) {
  Tellings tellings(0, plan_of(2), 5);
  tellings.requests();
  for (const int watch : {0, 1}) tellings.take(created(watch, 9));
  tellings.take(events(0, {5, 6, 7, 5, 6}));
  tellings.take(events(1, {5}));
  EXPECT_EQ(tellings.told(true),
            Value(Value::List{telling(5, 7, {5, 6, 7, 5, 6}), telling(5, 5, {5})}));
}

TEST(Tellings, OneThatWasCutOffByACompactionHoldsNobodyUp) {
  Tellings tellings(0, plan_of(2), 5);
  tellings.requests();
  for (const int watch : {0, 1}) tellings.take(created(watch, 9));
  tellings.take(events(0, {5, 6, 7}));
  EXPECT_TRUE(
      tellings.take(json::parse(R"({"watch_id":"1","canceled":true,"compact_revision":"6"})")));
  tellings.take(progress(9));
  EXPECT_EQ(tellings.compacted(), 6);
  EXPECT_TRUE(tellings.reach(9));
  EXPECT_EQ(tellings.told(true), telling(5, 9, {5, 6, 7}));
}

TEST(Tellings, KnowWhichPreviousValueThereWas) {
  WatchPlan plan;
  plan.has_previous = true;
  Tellings tellings(0, plan, 5);
  tellings.requests();
  tellings.take(created(0, 9));
  json all = events(0, {5, 6, 7, 8});
  all["events"][0]["kv"]["create_revision"] = "5";
  all["events"][1]["prev_kv"] = {{"value", base64_encode(value_text(3))}};
  all["events"][3]["type"] = "DELETE";
  tellings.take(all);
  const Value::List told = tellings.told(false).items()[2].items();
  EXPECT_EQ(told[0], Value(Value::List{5, 5, 5, Value()})) << "the key is new";
  EXPECT_EQ(told[1], Value(Value::List{6, 6, 6, 3}));
  EXPECT_EQ(told[2], Value(Value::List{7, 7, 7})) << "it was compacted";
  EXPECT_EQ(told[3], Value(Value::List{8, 8, Value()})) << "the same, of a key that is gone";
}

TEST(WatchPlan, IsTheSameAgainAndDiffersFromOthers) {
  std::set<WatchPlan::Start> starts;
  std::set<bool> moves;
  for (Process process = 0; process < 40; ++process) {
    const WatchPlan plan = WatchPlans(Rng(7)).plan(process, 1);
    EXPECT_EQ(plan.distance, WatchPlans(Rng(7)).plan(process, 1).distance);
    starts.insert(plan.start);
    moves.insert(plan.moves);
  }
  EXPECT_GE(starts.size(), 3U);
  EXPECT_EQ(moves.size(), 2U);
}

// Clients that ask for progress, or have many watches on a connection, find the same mistake each
// time, so most runs have none of them.
TEST(WatchPlan, FewRunsWatchInWaysThatHideAllElse) {
  int asking = 0;
  int many = 0;
  int oldest = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const WatchPlans plans{Rng(seed)};
    std::set<bool> asks;
    std::set<bool> has_many;
    std::set<bool> begins_at_oldest;
    for (Process process = 0; process < 20; ++process) {
      const WatchPlan plan = plans.plan(process, 0);
      asks.insert(plan.asks_progress);
      has_many.insert(plan.watches > 1);
      begins_at_oldest.insert(plan.start == WatchPlan::Start::compacted);
    }
    asking += static_cast<int>(asks.contains(true));
    many += static_cast<int>(has_many.contains(true));
    oldest += static_cast<int>(begins_at_oldest.contains(true));
  }
  for (const int runs : {asking, many, oldest}) {
    EXPECT_GT(runs, 15);
    EXPECT_LT(runs, 70);
  }
}

TEST(WatchPlan, ManyRunsThatCompactHaveManyWatches) {
  int many = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const WatchPlans plans(Rng(seed), true);
    int most = 0;
    for (Process process = 0; process < 20; ++process) {
      most = std::max(most, plans.plan(process, 0).watches);
    }
    many += most > 1 ? 1 : 0;
  }
  EXPECT_GT(many, 100);
  EXPECT_LT(many, 170);
}

}  // namespace
}  // namespace faultline::etcd::store
