// The heuristics of the search change no verdict, so only its effort shows that one was lost. The
// search is deterministic. Each budget is about a tenth above what it needs: lower it after an
// improvement, and raise it only for a reason.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "checkers/linearizability/decide.hpp"
#include "checkers/models/models.hpp"
#include "tests/checkers/closed_loop.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::effort_test {
namespace {

std::uint64_t configurations(const History& history, const char* name, Strategy strategy) {
  const Model& model = *find_model(name);
  const auto decision = decide(history, split_by_key(history)->front(), model,
                               *model.parse_initial(model.default_initial), {},
                               {.time = std::chrono::hours(1), .steps = 2'000'000}, {{}, strategy});
  EXPECT_NE(decision->verdict, Verdict::unknown) << decision->reason;
  return decision->configurations;
}

struct Budget {
  ClosedLoopShape shape;  // ops, clients, unique values, crashed, stale read
  Strategy strategy;
  std::uint64_t configurations;
};

TEST(Effort, RegistersAreDecidedWithinTheirBudgets) {
  using enum Strategy;
  const std::vector<Budget> budgets = {
      {{1000, 10, false, 0}, depth_first, 1600},   {{1000, 30, false, 0.05}, depth_first, 1350},
      {{1000, 5, false, 0.2}, depth_first, 2350},  {{1000, 20, true, 0.05}, depth_first, 1200},
      {{300, 8, false, 0}, breadth_first, 9500},   {{150, 4, false, 0.1}, breadth_first, 2050},
      {{300, 10, true, 0.1}, breadth_first, 6550}, {{2000, 10, false, 0, true}, race, 88'500},
      {{2000, 5, false, 0.02, true}, race, 3500},  {{1000, 20, true, 0.05, true}, race, 130'000},
  };
  for (std::size_t row = 0; row < budgets.size(); ++row) {
    ClosedLoopShape shape = budgets[row].shape;
    std::uint64_t spent = 0;
    for (shape.seed = 1; shape.seed <= 3; ++shape.seed) {
      spent += configurations(closed_loop(shape), "cas-register", budgets[row].strategy);
    }
    EXPECT_LE(spent, budgets[row].configurations) << "row " << row;
  }
}

// Eight clients append at once, beside two appends that time out. The reads tell the order.
TEST(Effort, AppendsAreOrderedByWhatWasRead) {
  const std::string appends = "key 1; 10 append x info; 11 append y info; 9 get ...;" +
                              numbered(8, "# append a# ...;") + numbered(8, "# -> nil;");
  const History history =
      parse_scenario(appends + "9 -> a8a3a7; 0 put b; 0 get -> by; 0 put a8a3a7; 0 get -> a8a3a7");
  EXPECT_LE(configurations(history, "kv-append", Strategy::depth_first), 47U);
  EXPECT_LE(configurations(history, "kv-append", Strategy::breadth_first), 48'000U);
}

}  // namespace
}  // namespace faultline::effort_test
