// The stages between a history of transactions and its verdict, called directly: the orders that
// they infer, the choices that they leave, and the steps that they take.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/transactions/dependencies.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/extract.hpp"
#include "checkers/transactions/few_transactions.hpp"
#include "checkers/transactions/real_time_proof.hpp"
#include "checkers/transactions/register_order.hpp"
#include "checkers/transactions/words.hpp"
#include "checkers/transactions/write_orders.hpp"
#include "tests/checkers/scenario.hpp"
#include "tests/checkers/transactions/random_transactions.hpp"
#include "tests/checkers/transactions/short_notation.hpp"

namespace faultline::inference_test {
namespace {

using namespace transactions;
using Numbers = std::vector<std::uint32_t>;
using Pairs = std::set<std::pair<std::uint32_t, std::uint32_t>>;

// A history with its analysis, and a budget of steps for the stages that follow.
struct Analyzed {
  explicit Analyzed(const History& ops, std::uint64_t steps = 1'000'000)
      : history(*encode(ops)), limits{.steps = steps} {}

  Schedule schedule(Isolation isolation) {
    return find_schedule(history, analysis, isolation, Extent::data, budget);
  }
  WriteOrders write_orders() { return {history, analysis, Extent::data, budget}; }
  std::size_t choices() { return write_orders().choices().begins.size() / 2; }

  Transactions history;
  Analysis analysis = analyze(history);
  Limits limits;
  Watch watch;
  Budget budget{limits, watch};
};

TEST(TransactionAnalysis, FindsTheOrderOfAStrictlySerialHistory) {
  for (const ShortHistory& history : {lists().then("ax1").together({{"rx12"}, {"ax2"}}),
                                      registers().then("wx1").together({{"rx2"}, {"rx1 wx2"}}),
                                      registers().then("wx1@1").together({{"rx2@2"}, {"wx2@2"}})}) {
    EXPECT_EQ(Analyzed(history).analysis.order, (Numbers{0, 2, 1}));
  }
}

TEST(TransactionAnalysis, TheFirstReadTellsTheObjectIfNothingIsWritten) {
  EXPECT_EQ(encode(parse_scenario("0 txn [[r x 1] [r y [1]]]"))->object,
            Transactions::Object::registers);
}

TEST(TransactionAnalysis, AFailedTransactionLeavesNothingInRegisters) {
  const Analyzed some(registers().together({{"wx1", -1, OpType::fail}, {"wx2"}}));
  EXPECT_EQ(some.analysis.accesses->of(0).size(), 0U);
  EXPECT_EQ(some.analysis.accesses->of(1).size(), 1U);
}

// The encoder compares a read with 16 lists at most, so it keeps [1 2] apart from [1 2 3].
TEST(TransactionAnalysis, ABeginningOfTheLongestListDoesNotDisagreeWithIt) {
  const Analyzed some(parse_scenario("0 txn [[r x [9]]]; 0 txn [[r x [1 2 3]]];" +
                                     numbered(16, "0 txn [[r x [10#]]];") + "0 txn [[r x [1 2]]]"));
  const ListOrder& order = some.analysis.list_order;
  EXPECT_EQ(some.history.lists.at(order.keys.at(0).list).versions.size(), 3U);
  EXPECT_EQ(order.disagreements.size(), 1U + 16U);
}

// Returns the pairs of writers that real time orders, directly or through hubs.
Pairs writers_in_real_time(const History& history) {
  const Analyzed some(history);
  Edges edges(some.history.all.size());
  add_real_time_of_registers(some.history, some.analysis.writers, *some.analysis.accesses, edges);
  Pairs pairs;
  for (std::uint32_t start = 0; start < some.history.all.size(); ++start) {
    for (Numbers open{start}; !open.empty();) {
      const std::uint32_t node = open.back();
      open.pop_back();
      for (const Edges::Edge& edge : edges.all) {
        if (edge.from != node || (edge.mask & kWwByRealtime) == 0) continue;
        if (edge.to < some.history.all.size()) {
          pairs.emplace(start, edge.to);
        } else {
          open.push_back(edge.to);
        }
      }
    }
  }
  return pairs;
}

TEST(RegistersInRealTime, AWriterComesBeforeAllLaterWritersOfItsKey) {
  EXPECT_EQ(writers_in_real_time(registers().then("wx1").then("wx2").then("wx3").then("wy1")),
            (Pairs{{0, 1}, {0, 2}, {1, 2}}));
}

TEST(RegistersInRealTime, AReadOfAnIntermediateVersionOrdersNoWriters) {
  EXPECT_EQ(writers_in_real_time(
                registers().begin(0, "wx1 wx2").then("wx3").then("rx1").end(0, "wx1 wx2")),
            Pairs{});
}

TEST(RegistersInRealTime, AProofNeedsTwoVersionsOfOneKeyThatWereWrittenOnce) {
  const auto is_proved = [](const History& history) {
    const Analyzed some(history);
    return real_time_proof(some.history, some.analysis.writers, *some.analysis.accesses, 0, 1, true)
        .has_value();
  };
  EXPECT_TRUE(is_proved(registers().then("wx1").then("wx2")));
  EXPECT_FALSE(is_proved(registers().then("wx1").then("wy2")));
  EXPECT_FALSE(is_proved(registers().then("wx1").then("rx1")));
  EXPECT_FALSE(is_proved(registers().then("wx1").then("wx2").then("wx1")));
  EXPECT_FALSE(is_proved(registers().then("wx1").then("wx2").then("wx2")));
}

TEST(WriteOrders, FailedAppendsAndRevisionsLeaveNoChoice) {
  EXPECT_EQ(Analyzed(lists().together({{"ax1"}, {"ax2"}})).choices(), 1U);
  EXPECT_EQ(Analyzed(lists().together({{"ax1"}, {"ax2", -1, OpType::fail}})).choices(), 0U);
  EXPECT_EQ(Analyzed(registers().together({{"wx1@1"}, {"wx2@2"}})).choices(), 0U);
}

TEST(WriteOrders, TheLikelyOrderFollowsRevisionsRatherThanTime) {
  Analyzed some(registers().then("wx1@3").then("wx2").then("wx3@1"));
  Pairs likely;
  for (const Edges::Edge& edge : some.write_orders().likely()) likely.emplace(edge.from, edge.to);
  EXPECT_EQ(likely, (Pairs{{2, 1}, {1, 0}}));
}

TEST(WriteOrders, RevisionsTakeALinearNumberOfEdges) {
  Analyzed some(parse_scenario(numbered(30, "0 txn [[w x # #]];")));
  const std::size_t edges = some.write_orders().certain().all.size();
  EXPECT_GE(edges, some.history.all.size() - 1);  // Each write but the first follows another.
  EXPECT_LE(edges, 2 * some.history.all.size());
}

TEST(WriteOrders, OnlyManyReadersOfAVersionShareAHub) {
  const std::string writes = "0 txn [[w x 1]]; 0 txn [[w x 2]];";
  Analyzed many(parse_scenario(writes + numbered(20, "# txn [[r x 1]];")));
  const std::size_t edges = many.write_orders().choices().edges.size();
  EXPECT_GE(edges, 3U);  // Each order of the writes needs one edge, and the readers need another.
  EXPECT_LT(edges, 20U);
  Analyzed few(parse_scenario(writes + "1 txn [[r x 1]]"));
  EXPECT_EQ(few.write_orders().certain().nodes, few.history.all.size());
}

TEST(FindSchedule, WritesInTheOrderOfTheirEndsTakeLinearSteps) {
  Analyzed some(parse_scenario(numbered(200, "# txn [[w x #]];")), 20'000);
  EXPECT_TRUE(some.schedule(Isolation::serial).is_possible);
}

// The writes of z took effect against the order of their ends, so a search is needed.
TEST(FindSchedule, PrefersAnOrderThatKeepsTheOrderOfEachProcess) {
  Analyzed some(
      registers().then("rx1", 0).then("wy1", 0).then("wx1").then("wz1 ra1").then("wz2 wa1"));
  const Numbers order = some.schedule(Isolation::serial).order;
  ASSERT_EQ(order.size(), 5U);
  EXPECT_TRUE(std::ranges::find(order, 0U) < std::ranges::find(order, 1U));
}

TEST(FindSchedule, AViewExistsIfSomeOrderOfUnreadAppendsHasNoSingleMiss) {
  const auto has_view = [](const History& history) {
    return Analyzed(history).schedule(Isolation::view).is_possible;
  };
  EXPECT_FALSE(has_view(lists().together({{"rx_ ay1 az1"}, {"rz_ ay2 ax1"}})));
  // In these two the appends to y must take effect against the order of their ends.
  EXPECT_TRUE(has_view(lists().together({{"ay2 ax1"}, {"rx_ ay1"}})));
  EXPECT_TRUE(has_view(lists().together({{"ax1 ay1"}, {"ay2 az1"}, {"rx_ rz1"}})));
}

// Each transaction reads from the two before it, which makes exponentially many paths.
TEST(FindSchedule, TheSearchForAViewVisitsEachTransactionOnce) {
  std::string ladder = "0 txn [[r 0 nil]]; 0 txn [[w 0 1] [w 1 1]];";
  for (int i = 2; i < 30; ++i) {
    ladder += fmt::format("0 txn [[r {} 1] [r {} 1] [w {} 1]];", i - 2, i - 1, i);
  }
  EXPECT_TRUE(Analyzed(parse_scenario(ladder), 20'000).schedule(Isolation::view).is_possible);
}

// The first five are a fork that no order explains. One of them also reads from the sixth.
ShortHistory fork_and_bystanders() {
  return registers().together(
      {{"wx1 wy1"}, {"wx2"}, {"wy2"}, {"rx2 ry1 rz1"}, {"rx1 ry2"}, {"wz1"}, {"wa1"}});
}

TEST(FindSchedule, SuspectsAreThoseInCyclesAndTheWritersThatTheyReadFrom) {
  EXPECT_EQ(Analyzed(fork_and_bystanders()).schedule(Isolation::serial).suspects,
            (Numbers{0, 1, 2, 3, 4, 5}));
}

TEST(FewTransactions, AreNotLookedForElsewhereIfTheSuspectsAreFew) {
  const Analyzed some(fork_and_bystanders().together({{"rb_ wc1"}, {"rc_ wb1"}}));
  const auto few = [&](const Numbers& suspects) {
    return few_transactions(some.history, some.analysis.writers, suspects, Isolation::serial,
                            Extent::data, Limits(), some.watch);
  };
  EXPECT_EQ(few({}), (Numbers{7, 8}));
  EXPECT_EQ(few({0, 1, 2, 3, 4, 5}), (Numbers{0, 1, 2, 3, 4}));
}

TEST(Extract, ListsLoseTheElementsOfOtherTransactions) {
  const Analyzed some(lists().then("ax1").then("ax2").then("ax3").then("rx12 rx123"));
  const Transactions part = Extract(some.history, some.analysis.writers).of(Numbers{0, 2, 3});
  EXPECT_EQ(describe(part, part.all.at(2)), "read x = [1], read x = [1 3]");
  EXPECT_EQ(part.lists.size(), 1U);
}

TEST(Extract, VersionsKeepTheirRevisions) {
  const Analyzed some(registers().then("wx1@5").then("wx2@7").then("wx3@6"));
  const Transactions part = Extract(some.history, some.analysis.writers).of(Numbers{1, 2});
  EXPECT_EQ(part.revisions, (std::vector<Value>{7, 6}));
}

// Without its heuristics the search gives up on some of these, and the SAT solver must take over.
TEST(OrderRegisters, FindsTheOrderOfASerialStoreWithManyClients) {
  Rng rng(1);
  for (int i = 0; i < 10; ++i) {
    const Transactions history = *encode(random_transactions(
        {.lists = false, .transactions = 150, .processes = 40, .keys = 5}, rng));
    const Writers writers = writers_of(history);
    const Limits limits{.steps = 1'000'000};
    const Watch watch;
    Budget budget(limits, watch);
    EXPECT_TRUE(order_registers(history, writers, RegisterAccesses(history, writers), budget)) << i;
  }
}

}  // namespace
}  // namespace faultline::inference_test
