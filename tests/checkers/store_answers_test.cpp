// Each kind of answer of a store with revisions: right, wrong and malformed.
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

#include "checkers/store/dating.hpp"
#include "checkers/store/explanation.hpp"
#include "checkers/store/store.hpp"
#include "checkers/store/timeline.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::store_answers_test {
namespace {

using enum Verdict;

// Key 1 has 10 since revision 2, and key 2 has 20 since revision 3. The next event is at line 6.
const std::string kTwoKeys = "key 0; 0 put [1 10] -> 2; 0 put [2 20] -> 3;";

void expect_store(std::initializer_list<Scenario> scenarios) {
  expect_reports(*make_store(5 * kSecond), scenarios, kTwoKeys);
}

TEST(StoreAnswers, MalformedOnesAreUnknown) {
  for (const char* operation :
       {"get one -> [3]", "get 1 -> 3", "get 1 -> [3 10]", "get 1 -> [-3]", "put [1 11] -> 0",
        "put [1 11 5] -> 4", "delete 1 -> [4 1 1]", "txn [[] [[7 1]] []] -> [3 1 [nil]]",
        "txn [[] [] []] -> [3 2 []]", "txn [[] [] []] -> [3 1 [nil]]",
        "txn [[] [[past 1 0]] []] -> [3 1 [[3 10]]]",
        "txn [[] [[put 1 11] [delete 2]] []] -> [4 1 [nil one]]"}) {
    expect_store({{std::string("1 ") + operation, unknown, "not an operation or answer"}});
  }
  expect_store({{"1 put [3 10] -> 4", unknown, "puts 10 again"}});
}

TEST(StoreAnswers, EachChangeHasOneRevisionAfterAllThatWereKnown) {
  expect_store({
      {"1 put [3 30] -> 3", invalid, "two changes have the revision 3"},
      {"1 put [3 30] -> 1", invalid, "revision 1, though 3 had been told"},
      {"1 get 1 -> [3 10 3]", invalid, "but it was revision 2"},
      {"1 put [3 30] info; 2 get 3 -> [5 30 4]; 3 get 3 -> [5 30 5]", invalid,
       "but it was revision 4|line 9"},
      {"1 watch -> [4 4 [[4 3 30]]]", invalid, "nobody put that there"},
      {"1 watch -> [5 5 []]; 2 put [3 30] -> 4", invalid, "though 5 had been told"},
  });
}

TEST(StoreAnswers, ReadsAreNotOlderThanWhatWasKnown) {
  expect_store({
      {"1 get 1 -> [2 10 2]", invalid, "of revision 2, though 3"},
      {"1 txn [[] [[get 1]] []] -> [2 1 [[10 2]]]", invalid, "of revision 2, though 3"},
  });
}

TEST(StoreAnswers, ARangeHasItsBoundsAndItsLimit) {
  expect_store({
      {"1 range [2 9 0] -> [3 1 [[2 20 3]]]", valid},
      {"1 range [0 9 1] -> [3 2 [[1 10 2]]]", valid},
      {"1 range [0 9 1] -> [3 1 [[1 10 2]]]", invalid, "1 keys at revision 3, where there were 2"},
      {"1 delete 1 -> [4 1]; 1 get 1 -> [4 10 2]", invalid, "deleted at revision 4"},
      {"1 get 1 -> [5 10 2]; 2 past [1 1 1] -> [4 0 []]", invalid, "still was at 5|line 7"},
      {"1 watch -> [5 5 [[5 1 nil 10]]]; 2 delete 1 info; 3 past [1 1 1] -> [4 0 []]", invalid},
  });
}

TEST(StoreAnswers, ATransactionTakesTheBranchThatItsConditionsChoose) {
  expect_store({
      {"1 txn [[[1 10]] [] []] -> [3 1 []]", valid},
      {"1 txn [[[1 11]] [] []] -> [3 0 []]", valid},
      {"1 txn [[[1 nil]] [] []] -> [3 1 []]", invalid, "at key 1|where 10 had been"},
      {"1 txn [[[1 10]] [] []] -> [3 0 []]", invalid, "but they did at revision 3|line 2"},
  });
}

TEST(StoreAnswers, TheStepsOfATransactionSeeTheStore) {
  expect_store({
      {"1 txn [[] [[get 1] [get 3]] []] -> [3 1 [[10 2] nil]]", valid},
      {"1 txn [[] [[get 1]] []] -> [3 1 [nil]]", invalid, "nothing at key 1"},
      {"2 delete 1 info; 1 txn [[] [[get 1]] []] -> [4 1 [nil]]", valid},
      {"1 txn [[] [[past 2 1] [past 1 1]] []] -> [3 1 [[2] [2 10 2]]]", valid},
      {"1 txn [[] [[past 1 1]] []] -> [3 1 [[2]]]", invalid, "nothing at key 1 at revision 2"},
      {"1 txn [[] [[put 1 11] [delete 3]] []] -> [4 1 [nil 0]]; 1 watch -> [4 4 [[4 1 11]]]",
       valid},
      {"1 delete 3 -> [4 1]", invalid, "1 deleted at key 3"},
  });
}

TEST(StoreAnswers, AWatchTellsOnlyChangesThatSomebodyAskedFor) {
  expect_store({
      {"1 watch -> [4 4 [[4 1 nil]]]", invalid, "deleted at revision 4, which nothing|line 2"},
      {"2 delete 1 info; 1 watch -> [4 4 [[4 1 nil]]]", valid},
      {"1 watch -> [4 3 []]", valid},
      {"0 put [1 11] -> 4; 0 put [1 12] -> 5; 1 watch -> [4 5 [[4 1 11] [5 1 12]]]", valid},
      {"2 put [1 11] info; 0 put [1 12] -> 5; 1 watch -> [5 5 [[5 1 12 11]]]", valid},
      {"0 put [1 12] -> 5; 1 watch -> [5 5 [[5 1 12 11]]]", invalid, "11 at key 1"},
      {"2 delete 1 info; 1 watch -> [4 4 []]; 1 get 1 -> [4]", invalid, "nothing at key 1"},
  });
}

TEST(StoreAnswers, EachLostDeletionExplainsOneDisappearanceAtARevisionOfItsOwn) {
  const std::string twice = "1 get 1 -> [4]; 0 put [1 11] -> 5; 1 get 1 -> [6]";
  const std::string both = "2 delete 1 info; 3 delete 2 info;";
  expect_store({
      {"2 delete 1 info;" + twice, invalid, "nothing at key 1 at revision 6"},
      {"2 delete 1 info; 3 delete 1 info;" + twice, valid},
      {both + "1 range [0 9 0] -> [5 0 []]", valid},
      {both + "1 range [0 9 0] -> [4 0 []]", invalid},
      {both + "4 delete 1 info; 1 range [0 9 0] -> [4 0 []]", invalid},
      {both + "4 delete 1 info; 1 watch -> [4 4 [[4 1 nil] [4 2 nil]]]", invalid},
  });
}

TEST(StoreAnswers, ASearchThatWasStoppedIsUnknown) {
  const History history = parse_scenario(kTwoKeys + "2 delete 1 info; 1 get 1 -> [4]");
  expect_report(make_store(kSecond)->check(history, {.should_stop = [] { return true; }}), unknown,
                "could not be decided whether");
}

TEST(StoreAnswers, OnlyARenewalThatSucceededKeepsAKeyAlive) {
  const std::string lease = "at 1; 3 register [7 70 3] -> 4; at 3;";
  const std::string gone = "; at 5; 1 get 7 -> [5]";
  expect_store({
      {lease + "3 renew" + gone, invalid, "nothing at key 7"},
      {lease + "3 renew fail" + gone, valid},
      {lease + "4 renew" + gone, valid},
  });
}

TEST(StoreAnswers, LeasesCanBeJudgedApart) {
  const std::string early = "at 1; 3 register [7 70 3] -> 4; 1 get 7 -> [5]";
  const std::string other = "1 get 1 -> [3]";
  expect_reports(*make_store(kSecond, StoreRules::all_but_leases),
                 {{early, valid}, {other, invalid}}, kTwoKeys);
  expect_reports(*make_store(kSecond, StoreRules::leases), {{early, invalid}, {other, valid}},
                 kTwoKeys);
}

TEST(StoreAnswers, AMemberMayBeBehindWhileNothingIsHealed) {
  expect_store({{"at 100; 1 dump -> [2 1 [[1 10 2]]]", valid}});
}

TEST(StoreAnswers, ThePreviousValueInAWatchShowsHowLongItWasThere) {
  expect_store({{"2 delete 1 info; 1 watch -> [6 6 [[6 1 nil 10]]]; 3 past [1 1 2] -> [4 0 []]",
                 invalid, "still was at 5"}});
}

TEST(StoreSearch, EachResultOfATransactionMayNeedAnotherLostChange) {
  expect_store(
      {{"2 delete 1 info; 3 delete 2 info;"
        "1 txn [[] [[get 1] [get 2]] []] -> [5 1 [nil nil]]",
        valid}});
}

TEST(StoreSearch, MovesALostTransactionBackToWhereItsConditionHeld) {
  expect_store(
      {{"1 txn [[[4 nil]] [[put 3 30]] []] info; 2 put [4 40] -> 5; 2 delete 3 -> [7 1]", valid}});
}

// Ten deletions have more orders than the search would try before it gives up.
TEST(StoreSearch, DoesNotTryEqualLostDeletionsInEveryOrder) {
  expect_store(
      {{numbered(10, "1# delete 1 info;") + numbered(11, "0 put [1 10#] -> #0; 1 get 1 -> [#1];"),
        invalid, "nothing at key 1 at revision 111"}});
}

// Returns how often the search places a change before it refutes the history. It asks once for each
// placement whether it should stop.
int placements_to_refute(const std::string& scenario) {
  const History history = parse_scenario(kTwoKeys + scenario);
  auto records = revisions::read_records(history, split_by_key(history)->front());
  EXPECT_FALSE(*revisions::date_changes(history, *records));
  int placements = 0;
  Watch watch;
  watch.should_stop = [&placements] {
    ++placements;
    return false;
  };
  EXPECT_TRUE(revisions::explain(history, *records, watch).violation);
  return placements;
}

TEST(StoreSearch, PlacesEqualDeletionsOnceIfAWatchNamesTheRevision) {
  EXPECT_EQ(placements_to_refute("2 delete 3 info; 0 get 2 -> [6 20 3]; 3 delete 3 info;"
                                 "1 watch -> [7 7 [[7 3 nil]]]"),
            1);
}

TEST(StoreSearch, RevisesNoChoiceForAnAnswerThatNoLostChangeCanExplain) {
  EXPECT_EQ(placements_to_refute("2 delete 1 info; 3 txn [[[1 10]] [[delete 1]] []] info;"
                                 "1 watch -> [4 4 [[4 1 nil]]]; 1 get 2 -> [4]"),
            1);
}

TEST(StoreTimeline, HasNoChangesBetweenRevisionsInTheWrongOrder) {
  revisions::Timeline timeline;
  for (const int revision : {1, 2, 3}) timeline.add({revision, 1, revision, {}});
  EXPECT_EQ(timeline.between(1, 3).size(), 3U);
  EXPECT_TRUE(timeline.between(3, 1).empty());
}

}  // namespace
}  // namespace faultline::store_answers_test
