// Plays scenarios in the simulator.
#include <gmock/gmock.h>

#include "harness/core/nemesis_op.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"
#include "harness/session/single_run.hpp"
#include "tests/effort.hpp"

namespace faultline::scenario::player_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TestPlan plan_with(std::string_view text, TestPlan plan = {.nodes = 3}) {
  plan.scenario = text;
  return require(complete_plan(
      Request::of(plan, option_set(&TestPlan::scenario, &TestPlan::seed, &TestPlan::nodes,
                                   &TestPlan::target, &TestPlan::workload, &TestPlan::bugs))));
}

RunInMemory play(const std::string& steps, TestPlan plan = {.nodes = 3}) {
  return run_in_memory(plan_with("steps: [" + steps + "]", std::move(plan)));
}

std::vector<std::string> faults_of(const RunInMemory& run) {
  std::vector<std::string> faults;
  for (const Op& op : run.history) {
    if (!is_fault_or_cure(op)) continue;
    const Value::List parts = op.value.items();
    const std::size_t last = op.f.name() == "change-members" ? 1 : parts.size() - 1;
    faults.push_back(op.f.name() + (parts.empty() ? "" : " " + plain_text(parts[last])));
  }
  return faults;
}

// Returns how many scenarios the plan could play. With a `turn`, it plays only every third one,
// unless this is a long run.
int expect_valid_catalogue(const TestPlan& base, std::optional<int> turn = std::nullopt) {
  int playable = 0;
  for (const ShippedFile& file : shipped_files()) {
    if (!file.is_in_catalogue()) continue;
    const TestPlan plan = plan_with(file.text, base);
    if (find_obstacle(require(read_scenario(file.text)), plan)) continue;
    ++playable;
    if (turn && (playable + *turn) % 3 >= scaled(1)) continue;
    const RunInMemory run = run_in_memory(plan);
    SCOPED_TRACE(plan.name() + " " + std::string(file.name) + " " + std::to_string(plan.seed));
    // A short scenario may have no read between two writes, which that workload needs.
    const bool lacks_reads = plan.workload == "long-fork" && run.report.doubts.size() == 1 &&
                             run.report.doubts[0].kind == DoubtKind::too_little_tested;
    EXPECT_EQ(run.report.verdict, lacks_reads ? Verdict::unknown : Verdict::valid)
        << run.report.reason;
    const Schedule schedule = schedule_of(run.history, Aims::as_given);
    EXPECT_TRUE(run_in_memory(plan, &schedule).history == run.history);
  }
  return playable;
}

TEST(Catalogue, IsValidOnCorrectSystemsAndReplaysFromItsSchedule) {
  for (const char* target : {"raft", "paxos"}) {
    for (std::uint64_t seed = 1; seed <= scaled(2U); ++seed)
      EXPECT_GE(
          expect_valid_catalogue({.target = target, .seed = seed, .nodes = seed % 2 == 0 ? 3 : 5}),
          18);
  }
}

TEST(Catalogue, LeavesOneVoterOnlyIfTheTargetWorksWithOneNode) {
  TestPlan plan = plan_with("steps: [writes: 1, remove-member: follower]", {.nodes = 2});
  const Scenario steps = require(steps_of(plan));
  EXPECT_NE(missing_promise(steps, plan), "");
  plan.target = "etcd";
  plan.environment = "virtual";
  EXPECT_EQ(missing_promise(steps, plan), "");
}

TEST(Catalogue, WorksWithEveryWorkload) {
  int tried = 0;
  for (const WorkloadEntry& entry : workloads()) {
    const auto workload = entry.make(TestPlan());
    if (!workload || !can_run(*find_target("raft"), **workload)) continue;
    if (entry.name == "no-lost-writes") continue;  // It needs a store that keeps siblings.
    ++tried;
    EXPECT_GE(expect_valid_catalogue({.workload = std::string(entry.name), .nodes = 3}, tried), 18);
  }
  EXPECT_GT(tried, 15);
}

TEST(Player, AddsCutsUpAndHealsSingleNodes) {
  EXPECT_THAT(faults_of(play("write: 1, cut: {from: n1, to: n2}, cut: [n2, n3], connect: [n1, n2], "
                             "partition: [[n1, n2], [n2, n3]], isolate: [n1, n2], heal: n1")),
              ElementsAre("start-partition n1>n2", "start-partition n1>n2 n2>n3 n3>n2",
                          "start-partition n2>n3 n3>n2", "start-partition n1>n3 n3>n1",
                          "start-partition n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2",
                          "start-partition n1>n2 n2>n1 n2>n3 n3>n2", "stop-partition"));
  EXPECT_THAT(faults_of(play("write: 1, kill: all except n3, pause: n3, start: n2, resume")),
              ElementsAre("kill n1 n2", "pause n3", "start n2", "resume n3", "start n1"));
}

TEST(Player, KeepsTheCutsOfStepsBesideEachOther) {
  EXPECT_EQ(faults_of(play("write: 1, beside: [cut: [n1, n2], cut: [n1, n3]]")).at(1),
            "start-partition n1>n2 n1>n3 n2>n1 n3>n1");
}

TEST(Player, GivesDifferentNodesToDifferentNames) {
  std::set<std::string> firsts;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto faults =
        faults_of(play("name: {c: others, a: any, b: leader}, kill: a, kill: b, kill: c",
                       {.seed = seed, .nodes = 3}));
    EXPECT_THAT(faults,
                testing::UnorderedElementsAre("kill n1", "kill n2", "kill n3", "start n1 n2 n3"));
    firsts.insert(faults.front());
  }
  EXPECT_EQ(firsts.size(), 3U);
}

TEST(Player, NamesAStepThatDidNotHappenAndPlaysNoFurtherOne) {
  for (const std::string step :
       {"await: {new-leader, within: 3s}", "await: {log: no such line}", "start: n1",
        "[isolate: leader, heal: leader]", "connect: [n1, n2]", "writes: {count: 500, within: 1s}",
        "[kill: n1, await: {ready: n1}]", "[kill: n1, await: {ready: n1, expect: ok}]",
        "[restart: all, await: 5s, cut: [clients, n1], await: new-leader]",
        "strike: unlink nothing", "[kill: followers, write: 2]", "[kill: followers, writes: 1]",
        "[isolate: follower, writes: 2, await: {caught-up: latest}]"}) {
    const RunInMemory run = play("write: 1, " + step + ", pause: all");
    EXPECT_EQ(run.report.verdict, Verdict::unknown) << step;
    EXPECT_THAT(run.report.reason, testing::MatchesRegex("step 2 .* did not happen: .*"));
    EXPECT_THAT(faults_of(run), testing::Each(testing::Not(HasSubstr("pause"))));
  }
}

TEST(Player, JudgesExpectations) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"read: {returns: 1}", ""},
      {"load, writes: 30, read: {returns: 1}", ""},
      {"read: {key: 1, returns: null}", ""},
      {"await: {new-leader, within: 1s, expect: any}, read: {returns: 3}", "it returned 1"},
      {"read: {returns: 2}", "it returned 1"},
      {"read: {key: 1, returns: nil}", ""},
      {"read: {returns: nil}", "it returned 1"},
      {"read: {returns: 01}, read: {returns: +1}, read: {returns: 1.0}, read: {returns: '1'}", ""},
      {"read: {returns: 1.5}", "it returned 1"},
      {"cas: {value: [1, 2], returns: [1 2]}", ""},
      {"await: {leader, within: 1s, expect: ok}", ""},
      {"await: {new-leader, within: 1s, expect: ok}", "no new leader"},
      {"cas: {value: [5, 6], expect: fail}", ""},
      {"write: {value: 2, expect: fail}", "it succeeded"},
      {"kill: followers, write: {value: 2, expect: fail}", ""},
      {"kill: followers, write: {value: 2, expect: ok}", "it did not succeed"},
      {"kill: all, read: {via: all, expect: any, returns: 5}", ""},
      {"await: 5s, expect: elections = 0", ""},
      {"kill: leader, await: new-leader, expect: elections = 1, expect: elections = 0", ""},
      {"kill: leader, await: new-leader, expect: elections < 1", "elections was 1"}};
  for (const auto& [steps, reason] : cases) {
    const Report report = play("write: 1, " + steps).report;
    EXPECT_EQ(report.verdict, reason.empty() ? Verdict::valid : Verdict::invalid) << steps;
    EXPECT_THAT(report.reason, HasSubstr(reason));
  }
}

TEST(Player, AddsTheValueOfAWriteToASetOrCounter) {
  for (const auto& [workload, result] : {std::pair{"set", "[8, 7]"}, {"counter", "15"}}) {
    const RunInMemory run =
        play(std::string("write: 7, write: 8, writes: 2, read: {returns: ") + result + "}",
             {.workload = workload, .nodes = 3});
    EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
  }
}

TEST(Player, HealsPacketsAndMembersOnlyForTheNamedNode) {
  EXPECT_THAT(faults_of(play("write: 1, packet: {fault: delay 9ms, from: n1}, heal: n2, heal: n3")),
              ElementsAre("start-packet n1>n2 n1>n3", "start-packet n1>n3", "stop-packet"));
  EXPECT_THAT(faults_of(play("write: 1, remove-member: [n1, n2], heal: n2", {.nodes = 5})),
              ElementsAre("change-members n1", "change-members n2", "change-members n2",
                          HasSubstr("restore-members")));
}

TEST(Player, SaysWhyAStepHadNothingToDo) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"packet: {fault: loss 5%, from: n1, to: n1}", "it names no link$"},
      {"name: {a: follower}, start: a", "nothing to start$"},
      {"start: follower", "use a name"},
      {"add-member: follower", "a voter already$"},
      {"remove-member: followers, remove-member: {nodes: leader, wait: off}", "too few voters$"}};
  for (const auto& [steps, reason] : cases) {
    const Report report = play("write: 1, " + steps).report;
    EXPECT_EQ(report.verdict, Verdict::unknown) << steps;
    EXPECT_THAT(report.reason, testing::ContainsRegex(reason));
  }
}

TEST(Player, CountsTheWholeWaitAgainstItsLimit) {
  const RunInMemory run = play(
      "writes: 1, kill: n1, isolate: n1, writes: 2, "
      "beside: [[await: 900ms, start], await: {caught-up: n1, within: 1s}]");
  const auto time_of = [&run](const char* f) {
    return std::ranges::find(run.history, Symbol::of(f), &Op::f)->time;
  };
  ASSERT_EQ(run.report.verdict, Verdict::unknown);
  EXPECT_LT(time_of("missed-step") - time_of("start"), 200 * kMillisecond);
}

TEST(Player, JudgesTheStepsAfterATrap) {
  const auto report_of = [](const std::string& trap, const std::string& later) {
    return play("write: 1, trap: {at: sync, nodes: all, " + trap + "}, " + later, {.nodes = 1})
        .report;
  };
  // The write succeeds once the only node has recovered.
  EXPECT_EQ(report_of("fault: kill-before", "write: 2, read: {returns: 2}").verdict,
            Verdict::valid);
  for (const char* later : {"write: 2, start: n1", "write: 2, read: {returns: 3}"}) {
    EXPECT_EQ(report_of("fault: delay, delay: 1ms", later).verdict, Verdict::unknown) << later;
    EXPECT_EQ(report_of("fault: delay, delay: 1ms, afterwards: any", later).verdict,
              Verdict::valid);
  }
}

TEST(Player, StrikesAtAPointAndFollowsLogs) {
  const RunInMemory run = play(
      "load, strike: {at: sync, nodes: leader, fault: power-before}, name: {hit: latest}, "
      "await: {log: stands for election}, start: hit, await: {log: starts with, nodes: hit}");
  EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
  EXPECT_THAT(faults_of(run), ElementsAre(HasSubstr("strike"), HasSubstr("recover")));
}

TEST(Player, WritesWhileAStrikeWaits) {
  const RunInMemory run = play("writes: 1, await: 1s, beside: [strike: sync, writes: 5]");
  EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
}

TEST(Player, DoesNotCountOnARemovalThatWasNotConfirmed) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const RunInMemory run = play(
        "write: 1, name: {a: follower}, isolate: leader, "
        "remove-member: {nodes: a, wait: off}, await: new-leader",
        {.seed = seed, .nodes = 3});
    EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
  }
}

// An outage counts only up to the earliest of the nodes' last failures.
TEST(Player, AsksTheNodesOfAStuckClusterInTurn) {
  const RunInMemory run = play("writes: 1, kill: [n1, n2], writes: {count: 1, within: 30s}");
  std::vector<Process> nodes;
  for (const Op& op : run.history) {
    if (op.f == f::kWrite && op.type == OpType::invoke && op.time > 15 * kSecond)
      nodes.push_back(op.process % 3);
  }
  ASSERT_GT(nodes.size(), 6);
  for (std::size_t i = 1; i < nodes.size(); ++i) EXPECT_EQ(nodes[i], (nodes[i - 1] + 1) % 3);
}

TEST(Player, GoesOnDifferentlyAfterStrikesAtNeighbouringPoints) {
  const auto end_after = [](const std::string& strike) {
    const RunInMemory run =
        play("trap: {" + strike + ", nodes: leader, steps: [heal, writes: 2]}, writes: 1");
    EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
    return run.history.back().time;
  };
  EXPECT_NE(end_after("at: write log, fault: kill-after"),
            end_after("at: sync log, fault: kill-before"));
}

TEST(Player, TakesARestOfItsClientsForNoOutage) {
  const RunInMemory run = play("write: 1, kill: all, read: all, read: all, start, await: 2m, read");
  EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
}

}  // namespace
}  // namespace faultline::scenario::player_test
