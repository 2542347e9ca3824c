// The verdicts of linearizability on unusual histories, and the words in which they are told.
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <tuple>

#include "checkers/labels.hpp"
#include "checkers/linearizability/counterexample.hpp"
#include "checkers/linearizability/story.hpp"
#include "checkers/linearizable.hpp"
#include "checkers/models/models.hpp"
#include "checkers/online.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::model_reports_test {
namespace {

using enum Verdict;

void expect_model(const char* name, std::initializer_list<Scenario> scenarios) {
  const Model& model = *find_model(name);
  expect_reports(*make_linearizable(model, *model.parse_initial(model.default_initial)), scenarios,
                 model.per_key ? "key 1;" : "");
}

TEST(ModelReports, InitialStatesAreShownOrRefused) {
  for (const auto& [name, text, phrases] : {
           std::tuple{"mutex", "held", "is held"},
           {"reentrant-mutex", "free", "is free"},
           {"read-write-lock", "free", "is free"},
           {"at-least-once-queue", "empty", "is empty"},
           {"multi-register", "x=1,y=2", "is x=1 y=2"},
           {"kv-append", "\"a\"", "is \"a\""},
           {"kv-append", "1", "refused"},
           {"multi-register", "x=one", "refused|'one'"},
           {"versioned-register", "1:one", "refused|'one'"},
           {"fenced-mutex", "one", "refused|'one'"},
           {"bag", "one", "refused|'one'"},
           {"priority-queue", "one", "refused|'one'"},
           {"at-least-once-queue", "one", "refused|'one'"},
       }) {
    SCOPED_TRACE(name);
    const Model& model = *find_model(name);
    const auto state = model.parse_initial(text);
    expect_phrases(state ? "is " + model.show_state(*state) : "refused: " + state.error().message,
                   phrases);
  }
}

TEST(ModelReports, EachModelNamesItsOperations) {
  expect_model("kv", {{"0 cas [1 2]", invalid, "cas 1->2"},
                      {"0 cas [nil nil] fail mismatch", invalid, "list of keys"},
                      {"0 put 1; 0 delete 1; 0 get -> nil", valid}});
  expect_model("multi-register",
               {{"0 txn [[read x 1] [read y 2] [write z 3]]", invalid, "txn r x=1 y=2 w z=3"}});
  expect_model("versioned-register", {{"0 read -> [3 7]", invalid, "read 7 v3"},
                                      {"0 read -> nil; 1 read info", valid},
                                      {"0 write [nil nil] -> [1 7]; 0 read -> [1 7]", valid},
                                      {"0 write [nil 7]; 0 cas [nil [8 9]]", invalid, "cas 8->9"}});
  expect_model("fenced-mutex",
               {{"0 acquire -> 5; 0 release; 1 acquire -> 4", invalid, "the token 4"},
                {"0 acquire -> [[fence 5]]; 0 release; 1 acquire -> [7 [fence 4]]", invalid},
                {"0 release", invalid, "!the token"},
                {"0 acquire; 1 try-acquire -> false", valid},
                {"1 try-acquire -> false", invalid, "returned false"}});
}

TEST(ModelReports, KeysThatAreNotValidAreListed) {
  expect_model("register", {
                               {numbered(13, "key #; 0 read -> 7;"), invalid, "11 and 2 more"},
                               {numbered(22, "key #; 0 read -> 7;"), invalid, "key 21:|!key 22:"},
                               {"key 1; 0 read; key 2; 0 pop", unknown, "unknown_keys=[2];"},
                               {"0 read ...; 0 read ...", unknown, "process 0 invokes"},
                               {"0 write -> 1; 0 read -> 1", valid, "decided_"},
                           });
}

TEST(ModelReports, AStaleReadIsToldByTheLastWritesThatMatter) {
  expect_model(
      "register",
      {{"0 write 1; 0 write 1; 0 write 1; 0 write 2; 1 read -> 1; 0 write 1", invalid,
        "write 1 finished, then write 2 finished; a later read still returned 1"},
       {"0 write 1; 1 read -> nil", invalid, "still returned nil|!nothing had"},
       {"1 read -> 1; 0 write 1", invalid, "nothing had written by then|invoked only after"}});
}

TEST(ModelReports, OnlyAFailedWriteOfTheSameValueAndKeyIsBlamed) {
  const char* nobody = "Nothing in the history|!recorded as failed";
  expect_model("cas-register",
               {{"0 write 1 fail; 1 read -> 1", invalid, "recorded as failed"},
                {"0 write 1 fail; 2 write 1 fail; 1 read -> 1", invalid, "by process 2 was"},
                {"0 write 2 fail; 1 read -> 1", invalid, nobody},
                {"0 cas 1 fail; 1 read -> 1", invalid, nobody},
                {"1 read -> 1; 0 write 1 fail", invalid, nobody},
                {"key 1; 0 write 1 fail; key 2; 1 read -> 1", invalid, nobody}});
}

TEST(ModelReports, AnItemThatACollectionHeldAtFirstNeedsNoOrigin) {
  for (const char* name : {"bag", "fifo-queue"}) {
    SCOPED_TRACE(name);
    const Model& model = *find_model(name);
    expect_reports(*make_linearizable(model, *model.parse_initial("9")),
                   {{"0 dequeue -> 9; 0 dequeue -> 9", invalid, "!Nothing in the history"},
                    {"0 dequeue -> 0", invalid, "Nothing in the history makes it 0"},
                    {"1 enqueue 9 fail timeout; 0 dequeue -> 9; 0 dequeue -> 9", invalid,
                     "recorded as failed"}});
  }
}

TEST(ModelReports, OperationsAfterTheViolationAreNotShown) {
  expect_model("register", {{"0 write 1; 2 write 5 info; 1 read -> 2; 3 write 8; 4 write 9 info",
                             invalid, "write 5 (process 2)|!write 8|!write 9"}});
}

TEST(ModelReports, TheFaultsThatWereInForceAreListed) {
  const std::string read = "; 1 read -> 2";
  expect_model(
      "register",
      {{"at 1; nemesis kill n1" + read + "; nemesis kill n2", invalid, "kill n1|!kill n2"},
       {"at 1; nemesis leader n3" + read, invalid, "!n3"},
       {"at 1; nemesis start-partition a; nemesis stop-partition" + read, invalid,
        "stop-partition|!start-partition"},
       {"at 1; nemesis lost-writes [n1 3]" + read, invalid, "n1 lost 3"},
       {"at 1; nemesis kill n1; nemesis lost-writes [n1 3]; nemesis lost-writes [n1 4]" + read,
        invalid, "kill n1 (n1 lost 3 unsynced writes, n1 lost 4"},
       {"at 1; 1 read ...;" + numbered(60, "nemesis kill n#;") + "1 -> 2", invalid,
        "kill n1|others, from|!kill n30|kill n60"}});
}

TEST(ModelReports, ALargeCoreIsCutShort) {
  expect_model("counter", {{numbered(40, "0 add 1;") + "0 read -> 39", invalid, "... 11 more"}});
}

TEST(ModelReports, ACoreSaysWhatIsLeftOfLongAnswers) {
  expect_model("counter",
               {{numbered(40, "0 add 1;") + "0 read -> 41", invalid, "to which those|40."}});
  expect_model("set", {{numbered(4, "0 add #;") + "0 read -> [1 2 4]", invalid,
                        "add 3 finished; a later read|read returned []"}});
  expect_model("kv-append", {{numbered(4, "0 append a#;") + "0 get -> a1a3a2a4", invalid,
                              "get returned \"a3a2\"|!Nothing in the history"}});
}

// So many keys are first tried in the order of their invocations.
TEST(ModelReports, OneOddKeyAmongManyIsJudgedLikeAnyOther) {
  const std::string keys = numbered(10'000, "key #; 0 write 1;");
  expect_model("cas-register",
               {{keys + "0 write 2 fail; 1 write 3 info; 0 read -> 1; key 1; 2 write 3 info;"
                        "0 cas [3 4] fail mismatch; key 2; 0 cas [1 4] fail mismatch; key 3; 0 pop",
                 invalid, "invalid_keys=[2];|unknown_keys=[3];|invocation-order=9998;"}});
  expect_model("counter", {{numbered(10'000, "key #; 0 add 1;"), valid}});
}

TEST(ModelReports, OperationsThatHadNotEndedAreToldApart) {
  const Deed read{.subject = "read", .claim = "returned 1", .begin = 3, .end = 4};
  const Deed running{.subject = "write 2", .claim = "finished", .ended = Deed::End::later};
  const Deed crashed{.subject = "write 3", .claim = "finished", .ended = Deed::End::unknown};
  expect_phrases(tell({read, running}, {}), "while write 2 was still running");
  expect_phrases(tell({read, crashed}, {}), "write 3 may have happened");
}

TEST(ModelReports, TheDrawingIsPlainAsciiEvenForMicroseconds) {
  History history = parse_scenario("0 write 1; 1 read -> nil");
  Time time = 0;
  for (Op& op : history) op.time = time += 5'000;
  expect_report(make_linearizable(*find_model("register"), {})->check(history), invalid, " us|!µ");
}

TEST(ModelReports, WithoutACoreTheOperationsAroundTheViolationAreShown) {
  const Model& model = *find_model("register");
  const History history = parse_scenario("0 write 1; 1 read -> 2");
  const auto object = read_object(history, split_by_key(history)->front(), model, {}, {});
  expect_phrases(explain(history, {}, *object, model, decide(*object, model), {}, {}).text,
                 "could only be 1|operations around it|!alone is impossible|!are enough");
}

TEST(ModelReports, AnErrorLongerThanALineIsKeptWhole) {
  const std::string error(150, 'x');
  expect_model("register", {{"0 write 1 fail " + error + "; 1 read -> 1", invalid, error}});
}

TEST(ModelReports, OnlyAnIntegerIsAFencingToken) {
  expect_model("fenced-mutex", {{"0 acquire -> [[fence x]]; 0 release; 1 acquire -> 4", valid}});
}

TEST(ModelReports, AnItemMayBeThereTwiceAtFirst) {
  const Model& model = *find_model("fifo-queue");
  expect_reports(*make_linearizable(model, *model.parse_initial("1,1")),
                 {{"0 dequeue -> 1", valid}, {"0 dequeue -> nil", invalid}}, "0 dequeue -> 1;");
}

// So long a key is first searched in pieces.
TEST(ModelReports, AnAppendAfterManyPutsIsJudgedLikeAnyOther) {
  expect_model("kv", {{numbered(50'000, "0 put a;") + "0 append b; 0 get -> ab", valid}});
}

TEST(ModelReports, FaultsDoNotHideAViolationFromTheMonitor) {
  const auto monitor = make_online(*find_model("register"), {});
  for (const Op& op : parse_scenario("nemesis kill n1;" + numbered(200, "0 read -> 1;"))) {
    monitor->see(op);
  }
  monitor->settle();
  EXPECT_TRUE(monitor->violated());
}

}  // namespace
}  // namespace faultline::model_reports_test
