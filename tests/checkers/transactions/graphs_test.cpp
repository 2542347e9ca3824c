// The algorithms on graphs that judge transactions, called directly: their results and their
// effort.
#include <gtest/gtest.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <numeric>
#include <optional>
#include <vector>

#include "checkers/transactions/choice_search.hpp"
#include "checkers/transactions/components.hpp"
#include "checkers/transactions/cycle_search.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/entanglement.hpp"
#include "checkers/transactions/link_all.hpp"
#include "checkers/transactions/serial_order.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/transactions/short_notation.hpp"

namespace faultline::graphs_test {
namespace {

using namespace transactions;
using Numbers = std::vector<std::uint32_t>;

class TransactionGraphs : public testing::Test {
 protected:
  CycleAnswer shortest(const Edges& edges, std::uint64_t effort) {
    return shortest_cycle(Graph(edges), {kWw, kWw, effort}, budget_);
  }

  const Limits limits_{.steps = 1'000'000};
  Watch watch_;
  Budget budget_{limits_, watch_};
};

// Has an edge from each node to each later one.
Edges forward_edges(std::uint32_t nodes) {
  Edges edges(nodes);
  for (std::uint32_t from = 0; from < nodes; ++from) {
    for (std::uint32_t to = from + 1; to < nodes; ++to) edges.add(from, to, kWw);
  }
  return edges;
}

Transactions three_at_once() {
  return *encode(ShortHistory().together({{"ax1"}, {"ay1"}, {"az1"}}));
}

TEST_F(TransactionGraphs, ComponentsFollowOnlyTheEdgesThatCount) {
  Edges edges(2);
  edges.add(0, 1, kWw);
  edges.add(1, 0, kRw);
  EXPECT_EQ(components_of(Graph(edges)).count, 1U);
  EXPECT_EQ(components_of(Graph(edges), kWw).count, 2U);
}

TEST_F(TransactionGraphs, AGraphWithoutCyclesTakesNoEffort) {
  const CycleAnswer answer = shortest(forward_edges(10), 0);
  EXPECT_FALSE(answer.cycle);
  EXPECT_TRUE(answer.tried_all);
}

TEST_F(TransactionGraphs, TheSearchForACycleGivesUpAtItsEffort) {
  Edges ring(50);
  for (std::uint32_t node = 0; node < ring.nodes; ++node) {
    ring.add(node, (node + 1) % ring.nodes, kWw);
  }
  EXPECT_TRUE(shortest(ring, 100).cycle);
  const CycleAnswer answer = shortest(ring, 10);
  EXPECT_FALSE(answer.cycle);
  EXPECT_FALSE(answer.tried_all);
}

TEST_F(TransactionGraphs, TheSearchEndsWithACycleOfTwo) {
  Edges edges = forward_edges(30);
  for (std::uint32_t node = 1; node < edges.nodes; ++node) edges.add(node, 0, kWw);
  const Limits one_pass{.steps = edges.all.size()};
  Budget budget(one_pass, watch_);
  const CycleAnswer answer = shortest_cycle(Graph(edges), {kWw, kWw, UINT64_MAX}, budget);
  ASSERT_TRUE(answer.cycle);
  EXPECT_EQ(answer.cycle->nodes.size(), 2U);
}

TEST_F(TransactionGraphs, FewTransactionsAreLinkedWithoutHubs) {
  Edges edges(4);
  link_all({0, 1}, {2, 3}, kRw, edges);
  EXPECT_EQ(edges.nodes, 4U);
  EXPECT_EQ(edges.all.size(), 4U);
}

TEST_F(TransactionGraphs, AHubThatNothingLeadsToHoldsNobodyBack) {
  Edges edges(3);
  edges.add(edges.add_hub(), 2, kRw | kGoesOn);
  edges.add(2, 1, kWr);
  edges.add(1, 0, kWr);
  const SerialOrder serial = order_serially(three_at_once(), {1, 1, 1}, Graph(edges));
  EXPECT_TRUE(serial.is_complete);
  EXPECT_EQ(serial.order, (Numbers{2, 1, 0}));
}

TEST_F(TransactionGraphs, ATransactionBehindACycleIsInNoTangle) {
  Edges edges(3);
  edges.add(0, 1, kWw);
  edges.add(1, 0, kWw);
  edges.add(1, 2, kWw);
  std::vector<Numbers> tangles;
  find_tangles(three_at_once(), Graph(edges), {1, 1, 1},
               [&](const Tangle& tangle) { tangles.push_back(tangle.transactions); });
  EXPECT_EQ(tangles, (std::vector<Numbers>{{0, 1}}));
}

TEST_F(TransactionGraphs, ACycleIsBlamedOnAsFewChoicesAsPossible) {
  const std::vector<DynamicOrder::Arc> certain{{0, 1}, {1, 2}, {2, 3}};
  DynamicOrder order(certain, Numbers{0, 1, 2, 3}, budget_);
  ASSERT_TRUE(order.add({0, 3}, 7));
  EXPECT_FALSE(order.add({3, 0}, 8));
  EXPECT_EQ(order.reasons(), Numbers{});
}

// The search is a SAT solver if its choices add no arcs and the objections are clauses. Each
// formula has a planted solution, and about as many clauses as make such formulas hardest.
TEST_F(TransactionGraphs, ChoicesAreMadeSoThatNoObjectionRemains) {
  constexpr std::uint32_t kChoices = 40;
  const Numbers begins(2 * kChoices + 1);
  Rng rng(1);
  for (int round = 0; round < 100; ++round) {
    Numbers planted;
    for (std::uint32_t i = 0; i < kChoices; ++i) planted.push_back(rng.chance(1, 2) ? 1 : 0);
    Numbers choices(kChoices);
    std::iota(choices.begin(), choices.end(), 0U);
    std::vector<Numbers> forbidden;
    while (forbidden.size() < std::size_t{5} * kChoices) {
      rng.shuffle(choices);
      Numbers three(choices.begin(), choices.begin() + 3);
      for (Literal& literal : three) literal = 2 * literal + (rng.chance(1, 2) ? 1 : 0);
      const auto is_planted = [&](Literal literal) { return planted[literal / 2] == literal % 2; };
      if (!std::ranges::all_of(three, is_planted)) forbidden.push_back(three);
    }
    DynamicOrder order({}, {}, budget_);
    ChoiceSearch search(begins, {}, order, budget_);
    int objections = 0;
    const auto object = [&]() -> std::optional<Numbers> {
      for (const Numbers& three : forbidden) {
        const bool holds = search.holds(three[0]) && search.holds(three[1]);
        if (holds && search.holds(three[2]) && ++objections < 1000) return three;
      }
      return std::nullopt;
    };
    ASSERT_TRUE(search.run(object)) << round;
    ASSERT_LT(objections, 1000) << round;
  }
}

TEST(TransactionBudget, RefusesAnAllocationBeforeItIsMade) {
  const Limits limits{.memory_bytes = std::size_t{64} << 20};
  const Watch watch;
  const Budget budget(limits, watch);
  EXPECT_NO_THROW(budget.require_memory(limits.memory_bytes / 4));
  EXPECT_THROW(budget.require_memory(2 * limits.memory_bytes), BudgetSpent);
}

TEST(TransactionBudget, EndsASearchThatTakesTooMuchMemory) {
  constexpr std::size_t kBytes = std::size_t{16} << 20;
  const Limits limits{.memory_bytes = std::size_t{1} << 20};
  const Watch watch;
  Budget budget(limits, watch);
  // The allocator might hand out pages that are resident already.
  void* pages = ::mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  ASSERT_NE(pages, MAP_FAILED);
  std::memset(pages, 1, kBytes);
  try {
    budget.spend();
    ADD_FAILURE() << "the search went on";
  } catch (const BudgetSpent& spent) {
    EXPECT_STREQ(spent.what(), "1 MB of memory were spent");
  }
  ::munmap(pages, kBytes);
}

}  // namespace
}  // namespace faultline::graphs_test
