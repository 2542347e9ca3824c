// The reports of the checkers that need no search, on histories with an unusual feature each.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "checkers/bank.hpp"
#include "checkers/counter.hpp"
#include "checkers/echo.hpp"
#include "checkers/election.hpp"
#include "checkers/eventual.hpp"
#include "checkers/fenced_lock.hpp"
#include "checkers/final_sum.hpp"
#include "checkers/lease.hpp"
#include "checkers/lock.hpp"
#include "checkers/log.hpp"
#include "checkers/long_fork.hpp"
#include "checkers/member_lists.hpp"
#include "checkers/monotonic.hpp"
#include "checkers/queue.hpp"
#include "checkers/regular.hpp"
#include "checkers/sequential.hpp"
#include "checkers/sequential_register.hpp"
#include "checkers/set.hpp"
#include "checkers/stats.hpp"
#include "checkers/store/store.hpp"
#include "checkers/unique_ids.hpp"
#include "checkers/watch.hpp"
#include "checkers/witnesses.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::reports_test {
namespace {

using enum Verdict;

// The machine had no processor for the run from second 1 to second 30.
const std::string kStarvedRun = "nemesis starved [1000000000 30000000000 29000000000];";

TEST(Reports, AProcessWithTwoOpenOperationsIsUnknownToEveryChecker) {
  for (const auto& checker :
       {make_bank(),     make_counter(),      make_echo(),       make_election(),
        make_eventual(), make_fenced_lock(),  make_final_sum(),  make_lease(kSecond),
        make_lock(),     make_log(),          make_long_fork(),  make_monotonic(),
        make_queue(),    make_regular(),      make_sequential(), make_sequential_register(),
        make_set(),      make_store(kSecond), make_unique_ids(), make_watch()}) {
    expect_reports(*checker,
                   {{"at 1; 0 read ...; 0 read ...", unknown, "op 1: process 0 invokes"}});
  }
}

TEST(Reports, ReadsOfRegistersCountOnlyIfTheyReturnedIntegers) {
  expect_reports(*make_regular(),
                 {{"1 read ...; 2 read -> 1", valid, "reads=1;"},
                  {"1 read fail; 2 read -> 1", valid, "reads=1;|!invalid_keys"},
                  {"1 read -> one", unknown, "expected nil, an integer"},
                  {"1 read -> nil", invalid, "read nil"}},
                 "at 1; 0 write 1;");
}

TEST(Reports, EveryBadKeyIsListedButOnlyTwentyMoreReasons) {
  expect_reports(*make_lock(), {{numbered(22, "key #; 0 acquire; 1 acquire;"), invalid,
                                 "invalid_keys=[1 2 3|21 22];|key 21:|!key 22:"}});
}

TEST(Reports, ALongValueWithoutBlanksIsCutInTheDrawing) {
  expect_reports(*make_echo(),
                 {{"at 1; 0 echo a -> " + std::string(200, 'b'), invalid, "bbb ...|wrong=1;"}});
}

TEST(Reports, AFinalSumIsComparedWithAllThatMayHaveBeenAdded) {
  const std::string healed = "at 1; nemesis healed; at 30;";
  expect_reports(*make_final_sum(),
                 {{healed + "1 read -> 3", invalid, "all that was added comes to 2"},
                  {"0 add 5 info;" + healed + "1 read -> 3", invalid, "from 2 to 7"},
                  {healed + kStarvedRun + "1 read -> 3", unknown, "read 3"},
                  {"0 add two", unknown, "adds of integers"},
                  {"0 write 2", unknown, "adds of integers"}},
                 "0 add 2;");
}

TEST(Reports, ACounterNamesItsFirstImpossibleRead) {
  expect_reports(*make_counter(),
                 {{"1 read ...; 2 read fail; 3 read -> 2", valid, "reads=1;"},
                  {"1 read -> 5; 2 read -> 6", invalid, "read 5, but only 2|out_of_bounds=2;"},
                  {"1 add two; 1 read -> 2", unknown, "cannot be checked|!within its bounds"}},
                 "0 add 2;");
}

TEST(Reports, OnlyAcknowledgedTransfersAreCounted) {
  expect_reports(*make_bank({.accounts = 2}),
                 {{"0 transfer [0 1 1]; 0 transfer [0 1 1] fail; 1 transfer [0 1 1] info;"
                   "2 read -> [9 11]",
                   valid, "transfers=1;"}});
}

TEST(Reports, EventualNamesTheFirstBadKeyAndListsAll) {
  expect_reports(*make_eventual(),
                 {{numbered(2, "key #; 0 write 1; 1 read -> #7;") + "nemesis healed", invalid,
                   "key 1:|!key 2:|invalid_keys=[1 2];"}});
}

TEST(Reports, ALockKnowsOnlyAcquireAndRelease) {
  expect_reports(*make_lock(), {{"0 acquire; 0 steal", unknown, "expected acquire or release"}});
}

TEST(Reports, AHolderWhoseReleaseFailedMayBeGivenItsTokenAgain) {
  expect_reports(*make_fenced_lock(),
                 {{"0 release fail busy; 0 acquire -> 5", valid},
                  {"0 release; 0 acquire -> 5", invalid, "given twice"}},
                 "1 acquire -> 4; 1 release; 0 acquire -> 5;");
}

TEST(Reports, LongForkRefusesTransactionsOfAnotherShape) {
  expect_reports(*make_long_fork(), {{"0 txn [[append 1 1]]", unknown, "cannot be checked"},
                                     {"0 txn [[w x 1]]", unknown, "cannot be checked"},
                                     {"0 txn [[r 1 nil] [r 1 nil]]", unknown, "a key twice"}});
}

TEST(Reports, ALeaseIsShownWithItsLastRenewal) {
  expect_reports(
      *make_lease(kSecond),
      {{"at 4; 1 discover -> []", invalid, "did not find 7|line 6"},
       {"at 20; 1 discover -> [7]", invalid, "nobody renewed it|line 6"},
       {"at 19; 0 renew fail gone; at 20; 1 discover -> [7]", invalid, "nobody renewed"}},
      "at 1; nemesis healed; 0 register [7 3]; at 3; 0 renew;");
}

TEST(Reports, ALogIsJudgedByWhatEachClientWasGiven) {
  const std::string end = "at 1; nemesis healed; at 30; 2 rewind [0];";
  const std::string first = "1 poll -> [[0 [[0 7]]]];";
  expect_reports(*make_log(),
                 {{"1 poll -> [[0 [[2 9]]]]; key 0; 0 send 9 -> [2 9]", invalid, "only sent later"},
                  {numbered(2, "# poll -> [[0 [[2 9]]]];"), invalid, "nobody sent|thin_air=1;"},
                  {"1 poll -> [[0 [[1 8] [0 7]]]]", invalid, "offset 0 after 1|line 7"},
                  {first + "1 assign [0];" + first, invalid, "offset 0 after 0"},
                  {first + "1 assign []; 1 assign [0];" + first, unknown, "nonmonotonic=0;"},
                  {end + "2 poll -> [[0 [[0 7]]]]", unknown, "to its end|unknown_keys=[0];"},
                  {end + "2 poll fail", unknown, "to its end"},
                  {end + "2 poll -> []", invalid, "lost=2;"},
                  {end + kStarvedRun + "2 poll -> []", unknown, "nobody ever polled it|lost=0;"}},
                 "key 0; 0 send 7 -> [0 7]; 0 send 8 -> [1 8]; key nil;");
}

TEST(Reports, StatsCountOnlyClientsAndTheirErrors) {
  expect_reports(*make_stats(), {{"nemesis kill n1; 0 write 1; 0 read -> 1", valid, "ops=2;|!kill"},
                                 {"0 write 1; 0 read -> 1; nemesis died n1 ...", valid, "!deaths"},
                                 {"0 write 1; 1 cas [1 2] info", valid, "no cas succeeded"},
                                 {"0 write 1 fail; 0 read -> 1", valid},
                                 {"0 write 0; 0 cas [0 1] info", valid},
                                 {"0 write 1 fail; 0 read -> 0", unknown, "nothing was changed"}});
}

TEST(Reports, MembersAreJudgedByWhatWasLastDoneToTheNodes) {
  const std::string late = "; at 20; 1 read -> [n1 n3]";
  expect_reports(*make_member_lists(3, 10 * kSecond),
                 {{"nemesis died n2" + late, valid},
                  {"nemesis died n2; nemesis start n2" + late, invalid, "does not list n2|line 5"},
                  {"nemesis kill n2; nemesis start" + late, invalid, "does not list n2"},
                  {"nemesis kill n3; nemesis healed ...; nemesis info refused" + late, unknown},
                  {"nemesis kill n2; nemesis start n2; at 3; 1 read -> [n1 n2 n3]; at 20; 1 read "
                   "-> [n1 n2 n3]",
                   valid, "start_noticed_ms=[1998 1998];"}},
                 "at 1;");
}

TEST(Reports, AWriteOfUnknownOutcomeEndsItsSession) {
  expect_reports(*make_sequential_register(),
                 {{"0 write 1; 0 write 2 info; 0 read -> 1; 1 read -> 1; 1 read -> 2", valid}});
  expect_reports(*make_sequential(),
                 {{"key 1; 0 write 1 info; key 2; 0 write 1; key 3; 0 write 1; 1 read -> 1;"
                   "key 2; 1 read -> 1; key 1; 1 read -> nil",
                   valid}});
}

TEST(Reports, ASessionThatGoesBackIsToldWhatItKnew) {
  expect_reports(*make_monotonic(),
                 {{"1 write 9; 1 read -> 2; 1 read -> 1", invalid,
                   "older than the 2 that it had read|process 0 wrote 1 before 2"},
                  {"2 write 3; 2 write 4; 1 read -> 2; 1 read -> 4; 1 read -> 1", invalid,
                   "older than the 2 that|wrote 1 before 2"},
                  {"1 read -> 2", valid, "sessions=2;"}},
                 "0 write 1; 0 write 2;");
}

TEST(Reports, AWatcherMissesOnlyWhatCertainlyHappened) {
  expect_reports(*make_watch(),
                 {{"0 put [1 11] info; 3 watch fail; 1 watch -> []", valid, "watchers=1;"},
                  {"0 put [1 11] info; 2 watch -> [[3 1 11]]; 1 watch -> []", invalid,
                   "process 1 was not told|line 11"}},
                 "1 watch -> []; 0 put [1 10]; 1 watch -> [[2 1 10]];");
}

TEST(Reports, OnlyOperationsOfClientsAreDrawn) {
  const History history = parse_scenario("nemesis kill n1; 0 read -> nil");
  EXPECT_FALSE(view_witnesses(history, "", {0, 1}, {}, 72));
  EXPECT_EQ(view_witnesses(history, "", {1, 3}, {}, 72).value().failing.label, "read nil");
}

}  // namespace
}  // namespace faultline::reports_test
