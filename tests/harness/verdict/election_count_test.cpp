// Counts elections in histories in which the controller and a scenario saw different leaders.
#include "harness/verdict/election_count.hpp"

#include <gtest/gtest.h>

#include "harness/core/scenario_op.hpp"

namespace faultline::election_count_test {
namespace {

using Counts = std::pair<std::int64_t, std::int64_t>;

struct Elections {
  ElectionCount count;

  void mark(const LeaderMark& leader) { count.see(invocation(f::kLeader, leader.value())); }
  void await(const LeaderMark& leader) {
    const Value::List wait{"leader", "n1 n2", 1000, 40, Value(), leader.value()};
    count.see(completion(invocation(kAwait, wait), OpType::info));
  }
  Counts take() {
    const ElectionCount::Bounds bounds = count.take().value();
    return {bounds.seen, bounds.possible};
  }
};

TEST(ElectionCount, KnowsNothingWithoutALeader) {
  EXPECT_FALSE(ElectionCount().take().has_value());
}

TEST(ElectionCount, CountsEachTermOnceWhoeverSawIt) {
  Elections elections;
  elections.mark({"n1", 2});
  elections.await({"n1", 2});
  elections.await({"n2", 3});
  elections.await({"n1", 4});
  elections.mark({"n2", 3});
  elections.mark({"n2", 5});
  EXPECT_EQ(elections.take(), Counts(3, 3));
  EXPECT_EQ(elections.take(), Counts(0, 0));
}

TEST(ElectionCount, TakesATermWithoutAKnownLeaderForAPossibleElection) {
  Elections elections;
  elections.mark({"n1", 2});
  elections.mark({"n1", 8});
  EXPECT_EQ(elections.take(), Counts(1, 6));
}

TEST(ElectionCount, DoesNotTakeALateAnswerWithoutATermForAnElection) {
  Elections elections;
  elections.mark({"n1", {}});
  for (const char* node : {"n1", "n2", "n3"}) elections.await({node, {}});
  elections.mark({"n2", {}});
  elections.mark({"n3", {}});
  EXPECT_EQ(elections.take(), Counts(2, 2));
  elections.await({"n3", {}});
  EXPECT_EQ(elections.take(), Counts(0, 0));
}

}  // namespace
}  // namespace faultline::election_count_test
