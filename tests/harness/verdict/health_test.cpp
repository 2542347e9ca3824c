#include "harness/verdict/health.hpp"

#include <gmock/gmock.h>

#include "checkers/variants.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/verdict/terms.hpp"
#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::health_test {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class HealthTest : public StoredStory {
 protected:
  // The node n2 is killed, fails to start, and fails again after the heal.
  void never_starts(const std::vector<std::string>& lost_files = {},
                    const char* how = "exited with status 1") {
    story_.does(kSecond, "restart", "n2").dies(2 * kSecond, "n2", how);
    story_.does(20 * kSecond, "healed").does(21 * kSecond, "restarted", "n2");
    story_.dies(22 * kSecond, "n2", how);
    story_.does(30 * kSecond, "node-down", DownMark{"n2", "", 20 * kSecond, lost_files}.value());
    log("n2", fmt::format("first\n-- faultline, at 2.000 s: it {0}\n"
                          "-- faultline, at 21.000 s: started again\n"
                          "loading\n\ncannot read 'id'\n-- faultline, at 22.000 s: it {0}\n",
                          how));
  }
  void is_not_ready(const char* node) {
    const DownMark mark{node, "10.0.0.3:80: refused", 20 * kSecond, {}};
    story_.does(80 * kSecond, "node-down", mark.value());
  }

  std::optional<Report> check() {
    const CheckedRun& checked = run();
    return check_health(checked, Excuses(checked), notes_);
  }
};

TEST_F(HealthTest, HasNothingToSayOfANodeThatCameBack) {
  story_.dies(2 * kSecond, "n2", "exited with status 1").does(21 * kSecond, "restarted", "n2");
  EXPECT_EQ(said(check()), "nothing");
}

TEST_F(HealthTest, ARemovalWithoutAnAnswerMayTakeEffectAfterTheMembersWereRestored) {
  story_.does(0, "change-members", Value::List{"remove", "n2"}, "no-answer");
  story_.does(kSecond / 2, "restore-members");
  never_starts({}, "exited with status 0");
  EXPECT_THAT(said(check()), EndsWith("; but its removal may have taken effect late"));
  EXPECT_EQ(check()->verdict, Verdict::unknown);
  plan_.recovery_bound = kSecond;
  EXPECT_EQ(check()->verdict, Verdict::unknown) << "the node may learn of its removal much later";
}

TEST_F(HealthTest, ALineThatANodeRepeatsIsQuotedOnce) {
  story_.does(20 * kSecond, "healed");
  is_not_ready("n2");
  log("n2", "no quorum\nwaiting\nwaiting\nwaiting\n");
  EXPECT_TRUE(said(check()).ends_with("it printed last: no quorum | waiting")) << said(check());
}

TEST_F(HealthTest, ANodeThatNeverStartsIsQuotedWithTheFilesThatLostWrites) {
  never_starts({"id", "raft/log"});
  EXPECT_EQ(said(check()),
            "invalid: n2 does not stay up after all faults were healed: it exited with status 1; "
            "it printed last: loading | cannot read 'id'; a power failure lost writes to id, "
            "raft/log");
  const Finding finding = check()->findings.front();
  EXPECT_EQ(finding.kind, "node-down");
  EXPECT_EQ(finding.identity, "status 1");
  EXPECT_THAT(finding.nodes, ElementsAre("n2"));
  EXPECT_THAT(check()->text, HasSubstr("  cannot read 'id'\n"));
}

TEST_F(HealthTest, AnOrderlyExitIsQuotedAndGroupedByTheExceptionBeforeIt) {
  never_starts();
  const auto ends_with = [this](const char* farewell) {
    log("n2", fmt::format("-- faultline, at 2.000 s: it exited with status 1\n"
                          "RuntimeException: no start\n\tat Main.run\n"
                          "Caused by: IOException: epoch 7 is old\n\tat Log.open\n\t... 4 more\n"
                          "{}\n-- faultline, at 22.000 s: it exited with status 1\n",
                          farewell));
  };
  ends_with("exiting");
  EXPECT_THAT(said(check()), EndsWith("it logged: Caused by: IOException: epoch 7 is old"));
  EXPECT_EQ(variant_of(*check(), 0), "Caused by: IOException: epoch # is old");
  EXPECT_EQ(check()->findings.front().identity, "status 1");
  ends_with("it\nwent\non\nfor\nlong");
  EXPECT_EQ(variant_of(*check(), 0), "long");
}

TEST_F(HealthTest, AnExitWithStatus0IsNoWayToStayUp) {
  never_starts({"a", "b", "c", "d", "e", "f", "g"}, "exited with status 0");
  EXPECT_THAT(said(check()), StartsWith("invalid: n2 does not stay up"));
  EXPECT_THAT(said(check()), EndsWith("a, b, c, d, e and 2 more files"));
}

TEST_F(HealthTest, ANodeThatRunsMustBeReady) {
  is_not_ready("n3");
  log("n3", "up\n-- faultline, at 5.000 s: started again\nreplaying the log\n");
  EXPECT_EQ(said(check()),
            "invalid: n3 is not ready 60 s after all faults were healed: 10.0.0.3:80: refused; it "
            "printed last: replaying the log");
}

TEST_F(HealthTest, TheNodeThatEndsComesBeforeThoseThatWait) {
  is_not_ready("n1");
  never_starts();
  story_.does(90 * kSecond, "finished");
  EXPECT_THAT(said(check()), StartsWith("invalid: n2 does not stay up"));
  rules_.may_stay_down_after = {"kill"};
  EXPECT_THAT(said(check()), StartsWith("unknown: n1 is not ready"));
}

TEST_F(HealthTest, ATargetMayAllowItForANodeThatACertainFaultHasHit) {
  never_starts();
  rules_.may_stay_down_after = {"disk-corruption"};
  story_.does(500 * kMillisecond, "start-corruption", "n1=old-blocks");
  EXPECT_EQ(check()->verdict, Verdict::invalid) << "it has hit another node";
  story_.does(600 * kMillisecond, "start-corruption", "n2=old-blocks");
  story_.does(650 * kMillisecond, "stop-corruption", Value::List{"", 0});
  EXPECT_EQ(check()->verdict, Verdict::invalid) << "no read was damaged";
  story_.does(700 * kMillisecond, "start-corruption", "n2=old-blocks");
  EXPECT_EQ(said(check()), "nothing");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("the target allows that")));
  rules_ = {.is_folder = true};
  EXPECT_THAT(check()->text, HasSubstr(R"("may_stay_down": ["disk-corruption"])"));
  rules_.may_stay_down = true;
  EXPECT_EQ(said(check()), "nothing");
}

TEST_F(HealthTest, IsUnknownIfTheMachineOrAHealFailed) {
  never_starts({}, "was ended by signal 9, as there was no memory left");
  EXPECT_EQ(check()->doubts.front().kind, DoubtKind::out_of_memory);
  story_ = Story();
  never_starts({}, "was removed");
  EXPECT_EQ(check()->verdict, Verdict::unknown);
  story_ = Story().does(20 * kSecond, "healed", {}, "no answer");
  is_not_ready("n3");
  EXPECT_EQ(check()->doubts.front().kind, DoubtKind::unhealed_fault);
  const Story busy = Story().starves(20 * kSecond, 80 * kSecond, 600 * kMillisecond);
  story_ = busy;
  is_not_ready("n3");
  EXPECT_EQ(check()->doubts.front().kind, DoubtKind::busy_machine);
  story_ = busy;
  never_starts({}, "was ended by signal 11");
  EXPECT_EQ(check()->verdict, Verdict::invalid) << "a busy machine causes no crash";
}

TEST_F(HealthTest, SaysSoIfNoNodeIsLeft) {
  plan_.nodes = 2;
  const char* const how = "exited with status 7";
  story_.writes(0, kSecond).dies(3 * kSecond, "n2", how).dies(4 * kSecond, "n2", how);
  EXPECT_EQ(why_no_node_is_left(run()), "");
  story_.dies(5 * kSecond, "n1", how);
  EXPECT_EQ(why_no_node_is_left(run()),
            "no node is left: n2 exited with status 7 by itself at 3.0 s, and so did the others");
  story_.writes(9 * kSecond, 10 * kSecond);
  EXPECT_EQ(why_no_node_is_left(run()), "") << "they were started again";
}

TEST_F(HealthTest, ATermMustNotFallUnlessTheNodeLostItsDataForAReason) {
  const Story falls =
      Story().does(9 * kSecond, "term-fell", FallenTermMark{"n2", 7, 5, 4 * kSecond}.value());
  const auto terms = [&](const Story& story) {
    story_ = story;
    const CheckedRun& checked = run();
    return said(check_terms(checked, Excuses(checked)));
  };
  EXPECT_EQ(terms(Story(falls).does(6 * kSecond, "restart", "n2")),
            "invalid: the term of n2 fell: it reported term 7 at 4.0 s, and term 5 at 9.0 s");
  const auto changes = [&](Time removed, Time added) {
    return Story(falls)
        .does(removed, "change-members", Value::List{"remove", "n2"})
        .does(added, "change-members", Value::List{"add-voter", "n2"});
  };
  EXPECT_EQ(terms(changes(5 * kSecond, 6 * kSecond)), "nothing");
  EXPECT_THAT(terms(changes(kSecond, 2 * kSecond)), StartsWith("invalid")) << "that was before";
  EXPECT_EQ(terms(Story(falls).does(5 * kSecond, "start-corruption", "n2=old-blocks")), "nothing");
  EXPECT_EQ(terms(Story(falls).does(3 * kSecond, "fail-disk", "n2=slow")), "nothing");
  EXPECT_THAT(terms(Story(falls).does(3 * kSecond, "fail-disk", "n1=slow")), StartsWith("invalid"));
}

}  // namespace
}  // namespace faultline::health_test
