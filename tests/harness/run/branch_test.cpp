// A branch of a run: the same up to its moment, then other faults.
#include "harness/plan/branch.hpp"
#include "harness/cli/plan_flags.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/nemesis_op.hpp"
#include "harness/session/single_run.hpp"
#include "tests/effort.hpp"

namespace faultline::branch_test {
namespace {

TEST(Branch, ComesBackFromItsText) {
  for (const Branch& branch : {Branch{}, Branch{12'345'678'000, 17, 99}, Branch{1, 0, 1},
                               Branch{60 * kSecond, 3, UINT64_MAX}}) {
    const auto back = parse_branch(to_string(branch));
    ASSERT_TRUE(back) << to_string(branch);
    EXPECT_EQ(*back, branch);
  }
  EXPECT_EQ(to_string({12'345'678'000, 17, 99}), "12.345678:17:99");
}

TEST(Branch, RefusesWhatIsNone) {
  for (const char* text :
       {"", "1", "1:2", ":2:3", "1:2:3:4", "-1:2:3", "1:-2:3", "1.5.5:2:3", "1. 5:2:3", "a:2:3",
        "1:2:3 ", "1.0000000001:2:3", "9999999999:2:3", "1:99999999999:3", "1e3:2:3", "1.-5:2:3"}) {
    EXPECT_FALSE(parse_branch(text)) << text;
  }
}

History history_of(const std::string& arguments) {
  return run_in_memory(cli::plan_of(arguments)).history;
}

History before(const History& history, Time time) {
  const auto end = std::ranges::find_if(history, [&](const Op& op) { return op.time >= time; });
  History part(history.begin(), end);
  return part;
}

const Op* first_fault_from(const History& history, Time time) {
  const auto found = std::ranges::find_if(history, [&](const Op& op) {
    return op.time >= time && op.is_nemesis() && op.type == OpType::invoke &&
           is_fault_or_cure(op.f);
  });
  return found == history.end() ? nullptr : &*found;
}

TEST(Branch, LeavesTheRunAsItWasUntilItsMoment) {
  for (int seed = 1; seed <= scaled(5); ++seed) {
    const std::string test = "test --time-limit 10 --seed " + std::to_string(seed);
    const History whole = history_of(test);
    const Time moment = 5 * kSecond + 123'456;
    const auto faults = std::ranges::count_if(before(whole, moment), [](const Op& op) {
      return op.is_nemesis() && op.type == OpType::invoke && is_fault_or_cure(op.f);
    });
    const Branch branch{moment, static_cast<int>(faults), 99};
    const std::string branched = test + " --branches " + to_string(branch);
    const History other = history_of(branched);
    EXPECT_TRUE(before(other, moment) == before(whole, moment)) << branched;
    EXPECT_FALSE(other == whole) << branched;
    EXPECT_TRUE(other == history_of(branched)) << branched;
    const Op* const strike = first_fault_from(other, moment);
    ASSERT_NE(strike, nullptr);
    EXPECT_LT(strike->time - moment, kSecond) << branched;  // it waits for one that is under way
  }
}

}  // namespace
}  // namespace faultline::branch_test
