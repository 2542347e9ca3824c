// The conflicts that the deciders report, their limits, and the use of them for crashed removes.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "checkers/linearizability/decide.hpp"
#include "checkers/unique/decide_unique.hpp"
#include "checkers/unique/deciders.hpp"
#include "checkers/unique/empties.hpp"
#include "checkers/unique/takers.hpp"
#include "tests/checkers/linearizability/scenario_object.hpp"

namespace faultline::conflicts_test {
namespace {

using Indices = std::vector<std::uint32_t>;

// A scenario whose object is a collection of unique items.
struct Collection : ScenarioObject {
  using ScenarioObject::ScenarioObject;

  // The result points into this object.
  unique::ItemHistory items() const {
    unique::ItemHistory all = unique::read_items(object, model).value();
    EXPECT_EQ(unique::measure_items(all), all.values.size());
    return all;
  }

  void expect_decided(bool valid, const Indices& ops) const {
    const auto found = decide_unique(object, model);
    ASSERT_TRUE(found);
    EXPECT_EQ(found->valid, valid);
    EXPECT_EQ(found->ops, ops);
  }
};

struct Kind {
  const char* model = nullptr;
  unique::Decider decider = nullptr;
  std::string add;
  std::string remove;
};

const Kind kKinds[] = {
    {"fifo-queue", unique::decide_queue, "0 enqueue ", "0 dequeue "},
    {"bag", unique::decide_bag, "0 enqueue ", "0 dequeue "},
    {"priority-queue", unique::decide_priority_queue, "0 enqueue ", "0 dequeue "},
    {"stack", unique::decide_stack, "0 push ", "0 pop "}};

TEST(Conflicts, AreNoMoreThanWereAskedFor) {
  for (const Kind& kind : kKinds) {
    const Collection collection(
        kind.model, numbered(3, kind.add + "#;") + numbered(4, kind.remove + "-> nil;"));
    for (const std::size_t most : {1U, 2U, 5U}) {
      EXPECT_EQ(kind.decider(collection.items(), most).conflicts.size(), most) << kind.model;
    }
  }
}

TEST(Conflicts, OfAStackAreLimitedWhateverTheirKind) {
  const std::string disorder = numbered(3, "0 push 1#; 0 push 2#; 0 pop -> 1#; 0 pop -> 2#;");
  for (const char* first : {"", "0 push 1; 0 pop -> nil; 0 pop -> 1;"}) {
    const Collection stack("stack", first + disorder);
    EXPECT_EQ(unique::decide_stack(stack.items(), 1).conflicts.size(), 1U) << first;
    EXPECT_EQ(unique::decide_stack(stack.items(), 2).conflicts.size(), 2U) << first;
  }
}

// Each of these conflicts forces a deadline, so that one round settles all the items.
TEST(Conflicts, NameEachItemThatStaysWhileNothingIsFound) {
  for (const Kind& kind : kKinds) {
    const Collection collection(kind.model, numbered(3, kind.add + "#;") + kind.remove + "-> nil");
    Indices alone;
    for (const unique::Conflict& conflict : kind.decider(collection.items(), 100).conflicts) {
      if (conflict.items.size() == 1) alone.push_back(conflict.items.front());
    }
    for (const unique::ItemIndex item : {0U, 1U, 2U}) {
      EXPECT_GT(std::ranges::count(alone, item), 0) << kind.model << " " << item;
    }
  }
}

TEST(Conflicts, TheSearchForHopelessEmptyRemovesEndsAtItsLimit) {
  const Collection bag("bag", "0 enqueue 1;" + numbered(4, "0 dequeue -> nil;"));
  EXPECT_EQ(unique::place_empties(bag.items(), 2).hopeless, (Indices{1, 2}));
}

TEST(Conflicts, OfASetNameTheFirstElementThatIsWrong) {
  Collection("set", "0 contains 1 -> true; 0 contains 2 -> true").expect_decided(false, {0});
}

// Without 6, which hides it later, 8 could be added after the dequeue that found nothing.
TEST(Conflicts, OfAPriorityQueueIncludeWhatMadeAnItemArriveEarly) {
  Collection("priority-queue",
             "0 enqueue 8 ...; 1 peek ...; 2 enqueue 6; 2 dequeue ...; 1 -> 8; 1 peek ...; 0 -> 8;"
             "1 -> 6; 0 dequeue ...; 2 -> 6; 0 -> nil")
      .expect_decided(false, {0, 1, 2, 3, 4, 5});
}

TEST(Takers, ExplainNothingThatEndedBeforeThem) {
  Collection("stack", "0 push 1; 0 pop -> nil; 0 pop info").expect_decided(false, {0, 1, 2});
}

TEST(Takers, AreNotLookedForIfThereAreNone) {
  Collection("stack", "0 push 1; 0 push 2; 0 peek -> 1").expect_decided(false, {0, 1, 2});
}

// The conflict of the peek has two items that stay, but that of the pop has only one.
TEST(Takers, AreGuessedOnlyIfNothingIsForced) {
  Collection("stack", "0 pop info; 1 push 2; 1 push 6; 1 push 1; 1 peek -> 2; 1 pop -> 6")
      .expect_decided(false, {0, 1, 2, 4, 5});
}

TEST(Takers, AWrongGuessProvesNothing) {
  const Collection stack("stack",
                         "0 push 11 ...; 1 push 9 ...; 0 info; 2 pop ...; 3 peek -> 11;"
                         "3 push 7 ...; 4 peek ...; 1 -> 9; 2 info; 3 -> 7; 1 pop ...; 4 -> nil;"
                         "1 info");
  EXPECT_EQ(decide(stack.object, stack.model).verdict, Verdict::valid);
}

TEST(Takers, MayHaveTakenAnItemBeforeASmallerOneCame) {
  Collection("priority-queue",
             "0 enqueue 2; 0 dequeue ...; 1 peek ...; 0 info; 2 enqueue 1; 2 dequeue ...;"
             "1 -> nil; 2 info")
      .expect_decided(true, {0, 1, 2, 3, 4});
}

TEST(ItemHistory, LeavesOutACrashedAddThatNobodyObserved) {
  for (const Kind& kind : kKinds) {
    SCOPED_TRACE(kind.model);
    Collection(kind.model, kind.add + "1;" + kind.add + "2 info").expect_decided(true, {0});
  }
}

TEST(ItemHistory, LeavesOutAnOpenPeekAtAnItemThatNobodyAdded) {
  Collection queue("fifo-queue", "0 enqueue 1; 0 peek -> 9");
  queue.object.ops[1].returned = ObjectHistory::kNever;
  EXPECT_TRUE(queue.items().ops_of(1).empty());
  queue.expect_decided(true, {0});
}

TEST(ItemHistory, ClosesTheGapsThatOtherObjectsLeave) {
  const std::string others = "key 2;" + numbered(100, "1 enqueue #;") + "key 1;";
  const Collection queue("fifo-queue",
                         "key 1; 0 enqueue 1; 0 enqueue 2;" + others + "0 dequeue -> 2");
  EXPECT_EQ(queue.items().invoked, (Indices{0, 2, 4}));
  EXPECT_EQ(queue.items().returned, (Indices{1, 3, 5}));
  queue.expect_decided(false, {0, 1, 2});
}

TEST(ItemHistory, RefusesAReadOfAllItemsEvenIfItIsOpen) {
  Collection set("set", "0 add 1; 0 read -> [1]");
  set.object.ops[1].returned = ObjectHistory::kNever;
  EXPECT_FALSE(unique::read_items(set.object, set.model));
}

TEST(ItemHistory, IsNotDecidedAsASetIfAnOperationNamesNoElement) {
  for (const char* scenario : {"0 enqueue 1; 0 dequeue -> nil", "0 enqueue 1; 0 dequeue info"}) {
    EXPECT_FALSE(unique::decide_set(Collection("fifo-queue", scenario).items())) << scenario;
  }
}

TEST(ItemHistory, OfAPriorityQueueMayHaveTexts) {
  const std::string both = "0 enqueue pear; 0 enqueue apple;";
  Collection("priority-queue", both + "0 dequeue -> apple").expect_decided(true, {0, 1, 2});
  Collection("priority-queue", both + "0 dequeue -> pear").expect_decided(false, {0, 1, 2});
}

}  // namespace
}  // namespace faultline::conflicts_test
