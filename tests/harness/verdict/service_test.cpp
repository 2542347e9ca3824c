#include "harness/verdict/service.hpp"

#include <gmock/gmock.h>

#include "harness/run/syscall_budget.hpp"
#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::service_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class ServiceTest : public StoredStory {
 protected:
  // Clients write for a minute, in vain from `from` to `to`.
  std::optional<Report> minute_without(Time from, Time to, const Story& faults = {},
                                       const char* error = "refused") {
    story_ = Story(faults).writes(0, from).writes(from, to, error).writes(to, 60 * kSecond);
    const CheckedRun& checked = run();
    return check_service(checked, Excuses(checked));
  }

  // The clients of three nodes write in vain from second 20 to second 50.
  std::string half_minute_without_writes(Story story) {
    story.writes(0, 20 * kSecond).writes(20 * kSecond, 50 * kSecond, "refused");
    History history = story.writes(50 * kSecond, 60 * kSecond).in_order();
    for (Op& op : history) {
      if (!op.is_nemesis()) op.process = static_cast<Process>(op.time / (100 * kMillisecond) % 3);
    }
    const CheckedRun checked{.plan = plan_, .history = history, .rules = rules_};
    return said(check_service(checked, Excuses(checked)));
  }
};

TEST_F(ServiceTest, MustGoOnWhileNoFaultExplainsThatItDoesNot) {
  EXPECT_EQ(
      said(minute_without(20 * kSecond, 40 * kSecond)),
      "invalid: 400 of 600 operations succeeded, and none for 20.1 s of 59.9 s, at most 20.1 s on "
      "end; no fault explains 20.1 s of that");
  EXPECT_EQ(said(minute_without(20 * kSecond, 22 * kSecond)), "nothing") << "that is not much";
  EXPECT_EQ(said(minute_without(0, 10 * kSecond)), "nothing") << "it had to start";
  EXPECT_EQ(said(minute_without(0, 60 * kSecond)), "nothing") << "that is said elsewhere";
  Story killed;
  killed.does(20 * kSecond, "kill", "n1 n2").does(32 * kSecond, "start", "n1 n2");
  EXPECT_EQ(said(minute_without(20 * kSecond, 40 * kSecond, killed)), "nothing");
  EXPECT_THAT(said(minute_without(20 * kSecond, 56 * kSecond, killed)),
              HasSubstr("no fault explains 14.1 s of that"));
}

TEST_F(ServiceTest, ReadsDoNotMakeUpForWrites) {
  plan_.environment = "virtual";
  Story read;
  read.reads(0, 60 * kSecond);
  plan_.nodes = 2;
  EXPECT_EQ(said(minute_without(20 * kSecond, 40 * kSecond, read)), "nothing") << "n2 may lead";
  plan_.nodes = 1;
  EXPECT_EQ(said(minute_without(20 * kSecond, 40 * kSecond, read)),
            "invalid: no write succeeded for 19.9 s; no fault explains 19.9 s of that");
  EXPECT_EQ(said(minute_without(20 * kSecond, 28 * kSecond, read)), "nothing");
  EXPECT_EQ(said(minute_without(20 * kSecond, 40 * kSecond,
                                Story(read).dies(19 * kSecond, "n1", "exit 1"))),
            "nothing");
  read.does(20 * kSecond, "kill", "n1 n2").does(25 * kSecond, "start", "n1 n2");
  EXPECT_EQ(said(minute_without(20 * kSecond, 40 * kSecond, read)), "nothing");
}

TEST_F(ServiceTest, AMajorityMustTakeWritesIfTheTargetPromisesThat) {
  plan_.environment = "virtual";
  const auto verdict_without = [this](const char* nodes, Story story = {}) {
    return half_minute_without_writes(
        story.does(20 * kSecond, "kill", nodes).does(50 * kSecond, "start", nodes));
  };
  EXPECT_EQ(verdict_without("n1"), "nothing");
  rules_.needs_only_majority = true;
  EXPECT_THAT(verdict_without("n1"), HasSubstr("no fault explains 19.7 s"));
  for (const char* later : {"kill", "wipe"}) {
    EXPECT_THAT(verdict_without("n1", Story().does(49 * kSecond, later, "n2")),
                StartsWith("invalid"));
  }
  EXPECT_EQ(verdict_without("n1 n2"), "nothing");
  EXPECT_EQ(verdict_without("proxy"), "nothing");
  EXPECT_EQ(verdict_without("n1", Story().does(kSecond, "kill", "n2")), "nothing");
  EXPECT_EQ(verdict_without("n1", Story().does(kSecond, "pause", "n2")), "nothing");
  EXPECT_EQ(verdict_without("n1", Story().does(kSecond, "wipe", "n2")), "nothing");
}

TEST_F(ServiceTest, AConnectedMajorityMustServeBeforeAScenarioGivesUp) {
  plan_.environment = "virtual";
  rules_.needs_only_majority = true;
  const auto verdict_with_cut = [this](const char* links, Time gave_up = 49 * kSecond,
                                       Story story = {}) {
    story.does(20 * kSecond, "start-partition", Value::List{"links", links});
    return half_minute_without_writes(
        story.does(gave_up, "missed-step").does(56 * kSecond, "stop-partition"));
  };
  const char* const isolation = "n1>n2 n1>n3 n2>n1 n3>n1";
  EXPECT_THAT(verdict_with_cut(isolation), HasSubstr("no fault explains 19.7 s"));
  EXPECT_EQ(verdict_with_cut(isolation, 55 * kSecond), "nothing") << "the failover was only slow";
  const Story with_stray_failure = Story().writes(54'950 * kMillisecond, 55 * kSecond, "refused");
  EXPECT_EQ(verdict_with_cut(isolation, 54'990 * kMillisecond, with_stray_failure), "nothing");
  for (const char* other :
       {"n1>n2 n1>n3", "n1>n2 n2>n1", "n1>n2 n1>n3 n2>n1 n3>n1 n2>n3",
        "n1>n2 n1>n3 n2>n1 n3>n1 n2>n3 n3>n2", "n1>n2 n1>n3 n2>n1 n3>n1 clients>n2"})
    EXPECT_EQ(verdict_with_cut(other), "nothing") << other;
  Story cut_short;
  cut_short.does(20 * kSecond, "start-partition", Value::List{"links", isolation})
      .does(49 * kSecond, "missed-step", steps_beyond_budget())
      .does(56 * kSecond, "stop-partition");
  EXPECT_EQ(half_minute_without_writes(cut_short), "nothing") << "only the budget has ended";
  rules_.needs_only_majority = false;
  EXPECT_EQ(verdict_with_cut(isolation), "nothing");
}

TEST_F(ServiceTest, MustServeInAPartialPartitionIfTheTargetPromisesThat) {
  plan_.environment = "virtual";
  rules_.needs_only_majority = true;
  const auto verdict_with_cut = [this](const char* links, Story story = {}) {
    story.does(20 * kSecond, "start-partition", Value::List{"links", links});
    return half_minute_without_writes(story.does(56 * kSecond, "stop-partition"));
  };
  EXPECT_EQ(verdict_with_cut("n2>n1 n3>n1"), "nothing");
  rules_.needs_only_connected_majority = true;
  for (const char* links : {"n2>n1 n3>n1", "n1>n2 n2>n1", "n1>n2 n2>n3"})
    EXPECT_THAT(verdict_with_cut(links), StartsWith("invalid")) << links;
  for (const char* links : {"n1>n2 n2>n3 n3>n1", "n1>n2 clients>n3"})
    EXPECT_EQ(verdict_with_cut(links), "nothing") << links;
  EXPECT_THAT(verdict_with_cut("n1>n2", Story().does(kSecond, "kill", "n2")),
              StartsWith("invalid"));
  for (const Time killed : {kSecond, 25 * kSecond})
    EXPECT_EQ(verdict_with_cut("n1>n2", Story().does(killed, "kill", "n3")), "nothing");
}

TEST_F(ServiceTest, MayRestWhileTcpBacksOff) {
  Story cut;
  cut.does(20 * kSecond, "start-partition").does(32 * kSecond, "stop-partition");
  EXPECT_EQ(said(minute_without(20 * kSecond, 56 * kSecond, cut)), "nothing");
  plan_.environment = "sim";
  EXPECT_THAT(said(minute_without(20 * kSecond, 56 * kSecond, cut)), StartsWith("invalid"));
}

// Faults explain that a run had hardly any service, but such a run shows nothing either.
TEST_F(ServiceTest, IsUnknownIfHardlyAnythingWorked) {
  Story kills;
  for (Time at = kSecond; at < 60 * kSecond; at += 5 * kSecond) {
    kills.does(at, "kill", "n1").does(at + kSecond, "start", "n1");
  }
  EXPECT_EQ(said(minute_without(2 * kSecond, 60 * kSecond, kills)),
            "unknown: 20 of 600 operations succeeded, and none for 58.0 s of 59.9 s, at most 58.0 "
            "s on end: that is too little to show that the system works");
  EXPECT_EQ(said(minute_without(8 * kSecond, 60 * kSecond, kills)), "nothing")
      << "a majority may have been dead for so long";
  kills.starves(0, 60 * kSecond, 900 * kMillisecond);
  const std::optional<Report> busy = minute_without(2 * kSecond, 60 * kSecond, kills);
  ASSERT_TRUE(busy) << "a busy machine makes nothing valid";
  EXPECT_EQ(busy->doubts.front().kind, DoubtKind::busy_machine);
}

TEST_F(ServiceTest, AnOutageOnABusyMachineIsUnknown) {
  const Story busy = Story().starves(20 * kSecond, 40 * kSecond, 950 * kMillisecond);
  EXPECT_THAT(said(minute_without(20 * kSecond, 40 * kSecond, busy)),
              StartsWith("unknown: 400 of 600 operations succeeded"));
}

TEST_F(ServiceTest, IsNotedIfTheMachineWasTooBusy) {
  Story story;
  story.does(20 * kSecond, "kill", "n1 n2").starves(20 * kSecond, 60 * kSecond, 600 * kMillisecond);
  EXPECT_EQ(said(minute_without(20 * kSecond, 60 * kSecond, story)), "nothing");
  EXPECT_EQ(
      note_on_busy_machine(run()),
      "200 of 600 operations succeeded, and none for 40.0 s of 59.9 s, at most 40.0 s on end; "
      "the machine was too busy: for 24.0 s of that time programs of this run waited for a "
      "processor");
}

TEST_F(ServiceTest, AnAnswerThatAClientDidNotUnderstandIsOneButNotAnErrorWithSimilarWords) {
  EXPECT_EQ(said(minute_without(20 * kSecond, 40 * kSecond, {}, "said 'x': no answer")), "nothing");
  for (const char* error : {"said no", "malformed-request"}) {
    EXPECT_THAT(said(minute_without(20 * kSecond, 40 * kSecond, {}, error)), StartsWith("invalid"));
  }
}

}  // namespace
}  // namespace faultline::service_test
