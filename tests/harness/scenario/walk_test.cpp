// Tests which walks the seeds draw, and plays them in the simulator.
#include "harness/scenario/random/walk.hpp"
#include "harness/planning/scenario_plans.hpp"

#include <gmock/gmock.h>

#include <set>

#include "harness/cli/plan_flags.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/plan/draw.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/session/single_run.hpp"
#include "harness/store/atomic_file.hpp"
#include "tests/effort.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::scenario::walk_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Not;

TestPlan walk_with(const std::string& options, int seed) {
  return cli::plan_of("test --walk 20 " + options + " --seed " + std::to_string(seed));
}

RunInMemory play(const std::string& text) {
  return run_in_memory(require(
      complete_plan(Request::of({.nodes = 3, .scenario = text}, option_set(&TestPlan::scenario)))));
}

std::vector<std::string> faults_of(const RunInMemory& run) {
  std::vector<std::string> faults;
  for (const Op& op : run.history) {
    if (is_fault_or_cure(op)) faults.push_back(op.f.name() + " " + plain_text(op.value));
  }
  return faults;
}

TEST(Walk, IsAScenarioWithAnyAbilitiesAndHasNoStepThatTheyForbid) {
  const std::vector<std::string> all{"partition", "kill",  "stop",       "pause", "point", "hold",
                                     "message",   "clock", "membership", "lag",   "NODE"};
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Rng rng(seed);
    WalkSetup setup{.abilities = static_cast<int>(rng.below(4096)), .rounds = 20};
    std::ranges::copy_if(all, std::back_inserter(setup.nemeses),
                         [&rng](const auto&) { return rng.chance(1, 2); });
    const Scenario walk = draw_walk(setup, rng);
    const std::string text = to_yaml(walk);
    EXPECT_EQ(to_yaml(require(read_scenario(text))), text);
    for (const Step* step : all_steps(walk.steps)) {
      const std::string nemesis(verb_of(*step).nemesis);
      if (nemesis.empty()) continue;
      EXPECT_THAT(setup.nemeses, Contains(nemesis)) << to_string(*step);
    }
    const auto expect_only_with = [&](WalkSetup::Ability ability, const char* word) {
      EXPECT_TRUE((setup.abilities & ability) != 0 || text.find(word) == std::string::npos) << word;
    };
    expect_only_with(WalkSetup::power, "power");
    expect_only_with(WalkSetup::clients, "read");
    expect_only_with(WalkSetup::snapshots, "await: {snapshot");
    expect_only_with(WalkSetup::hand_over, "hand-over");
    expect_only_with(WalkSetup::removal, "remove-member");
  }
}

TEST(Walk, HasALongFaultExactlyOnce) {
  const WalkSetup setup{{"kill", "lag"}, WalkSetup::clients, kSecond, 100};
  const Scenario walk = draw_walk(setup, Rng(1));
  EXPECT_EQ(std::ranges::count(walk.steps, Verb::nemesis, &Step::verb), 1);
}

TEST(Walk, GivesHeldThreadsRoundsOfTheirOwnOnlyWithACrowd) {
  const auto text = [](int abilities) {
    return to_yaml(draw_walk({{"hold"}, abilities, kSecond, 5}, Rng(1)));
  };
  EXPECT_THAT(text(WalkSetup::clients | WalkSetup::crowd), HasSubstr("200ms..600ms"));
  EXPECT_THAT(text(WalkSetup::clients), Not(HasSubstr("200ms..600ms")));
}

TEST(Walk, GetsAFaultOfAKindFromItsNemesisAlone) {
  const auto packet_fault = [](const std::string& others) {
    const std::string steps = "steps: [writes: 1, nemesis: {kind: packet}, heal, " + others + "]";
    return faults_of(play(steps)).at(0);
  };
  EXPECT_THAT(packet_fault("read"), testing::StartsWith("start-packet"));
  EXPECT_EQ(packet_fault("pause: n1, resume, kill: n2, isolate: n3"), packet_fault("read"));
  EXPECT_THAT(faults_of(play("steps: [writes: 1, nemesis: {any: pause}, kill: n2]")).at(0),
              testing::StartsWith("pause"));
  EXPECT_FALSE(read_scenario("steps: [nemesis: {kind: packet, any: packet}]"));
}

TEST(Walk, LeavesCorrectSystemsValidAndReplaysFromItsSchedule) {
  for (int seed = 1; seed <= scaled(20); ++seed) {
    const TestPlan plan = walk_with(
        fmt::format("--target {} --nodes {}", seed % 2 == 0 ? "raft" : "paxos", 1 + seed % 5),
        seed);
    const RunInMemory run = run_in_memory(plan);
    EXPECT_EQ(run.report.verdict, Verdict::valid) << seed << ": " << run.report.reason;
    const Schedule schedule = schedule_of(run.history, Aims::as_given);
    EXPECT_TRUE(run_in_memory(plan, &schedule).history == run.history) << seed;
  }
}

TEST(Walk, IsRepeatedByItsCommandAndByItsFile) {
  const ScratchDirectory folder;
  const std::string file = folder.path() / "walk.yaml";
  for (int seed = 1; seed <= scaled(8); ++seed) {
    const TestPlan plan = walk_with("--nodes 3", seed);
    EXPECT_EQ(cli::plan_of(repeat_arguments(plan)), plan);
    EXPECT_THAT(repeat_arguments(plan), Not(HasSubstr("--scenario")));
    require(replace_file(file, scenario_text(plan)));
    const TestPlan stored = open_scenario(file, Request()).test.plan;
    EXPECT_TRUE(run_in_memory(stored).history == run_in_memory(plan).history) << seed;
  }
}

TEST(Walk, HasAFileThatCanBeOpenedWhicheverRolesAreEmpty) {
  const TestPlan plan = walk_with("--nodes 3", 1);
  EXPECT_FALSE(find_obstacle(require(read_scenario("lenient: true\nsteps: [kill: latest]")), plan));
  EXPECT_TRUE(find_obstacle(require(read_scenario("steps: [kill: latest]")), plan));
}

TEST(Walk, IsRefusedWithOptionsThatItsFileCouldNotHave) {
  EXPECT_THROW(walk_with("--swarm", 3), UsageError);
  EXPECT_THROW(walk_with("--nodes 3 --concurrency 2", 3), UsageError);
}

TEST(Walk, IsUnknownIfNoneOfItsFaultsWasInjected) {
  TestPlan plan = walk_with("--nemesis pause", 2);
  plan.scenario = "lenient: true\nsteps: [writes: 3, pause: latest]";
  EXPECT_THAT(run_in_memory(plan).report.reason, HasSubstr("none of the faults"));
}

TEST(Walk, FindsBugsThatNeedSeveralFaults) {
  for (const std::string bug : {"commit-old-term", "forget-vote", "deposed-read"}) {
    bool is_found = false;
    for (int seed = 1; seed <= 40 && !is_found; ++seed) {
      const TestPlan plan = walk_with("--nodes 3 --no-agreement --bug " + bug, seed);
      is_found = run_in_memory(plan).report.verdict == Verdict::invalid;
    }
    EXPECT_TRUE(is_found) << bug;
  }
}

TestPlan drawn_plan(const Request& request, const Pool& pool) {
  TestPlan plan = request.values;
  draw_options(request, pool, plan);
  return plan;
}

TEST(Walk, IsTheDefaultInVirtualTimeUnlessTheRunIsTimed) {
  const Pool pool{.nemeses = {{"kill", 50, 1}}, .has_points = true};
  const auto rounds = [&pool](const std::string& options) {
    return drawn_plan(cli::request_of("test " + options), pool).walk;
  };
  EXPECT_GT(rounds("--env virtual --seed 1"), 0);
  EXPECT_GT(rounds("--env virtual --seed 2"), 0);
  EXPECT_EQ(rounds("--seed 2"), 0) << "the simulator";
  for (const std::string option :
       {"--walk 0", "--rate 5", "--time-limit 5", "--nemesis kill", "--sequences 5", "--no-swarm"})
    EXPECT_EQ(rounds("--env virtual " + option), 0) << option;
}

TEST(Walk, DrawsItsFaultsEvenWithoutASwarm) {
  EXPECT_NE(walk_with("--no-swarm", 5).nemeses, walk_with("--no-swarm", 6).nemeses);
}

TEST(Walk, HasEachKindOfFaultInAnyStretchOfSeeds) {
  const Pool pool{.nemeses = {{"kill", 50, 1}, {"lag", 50, 1}, {"wipe", 50, 0}},
                  .has_points = true,
                  .has_holds = true,
                  .has_messages = true};
  Request request = cli::request_of("test --env virtual");
  for (std::uint64_t first = 1; first < 50; ++first) {
    std::set<std::string> drawn;
    for (std::uint64_t seed = first; seed < first + 5; ++seed) {
      request.set(&TestPlan::seed, seed);
      for (const std::string& name : drawn_plan(request, pool).nemeses) drawn.insert(name);
    }
    EXPECT_THAT(drawn, testing::ElementsAre("hold", "kill", "lag", "message", "point"));
  }
}

TEST(LenientScenario, SkipsWhatCannotBeDoneButKeepsItsExpectations) {
  const std::string steps = "steps: [writes: 1, kill: [n1, n2], await: {leader: n1, within: 1s";
  const std::string rest = "}, writes: {count: 1, within: 1s}, pause: n3]";
  EXPECT_EQ(play(steps + rest).report.verdict, Verdict::unknown);
  const RunInMemory run = play("lenient: true\n" + steps + rest);
  EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
  EXPECT_THAT(faults_of(run), Contains("pause n3"));
  EXPECT_EQ(play("lenient: true\n" + steps + ", expect: ok" + rest).report.verdict,
            Verdict::invalid);
}

TEST(Roles, NeededAreTheEarliestNodesThatMakeAMajority) {
  const RunInMemory run = play(
      "lenient: true\nsteps: [writes: 1, kill: n2, heal: needed, kill: n3, kill: n1, heal: needed,"
      " pause: up, heal: earliest]");
  EXPECT_THAT(faults_of(run), testing::ElementsAre("kill n2", "kill n3", "kill n1", "start n2 n3",
                                                   "pause n2 n3", "start n1", "resume n2 n3"));
}

TEST(Roles, MayStillBeUsedAsNames) {
  const RunInMemory run =
      play("steps: [writes: 1, name: {needed: n2, up: n3}, pause: [needed, up]]");
  EXPECT_THAT(faults_of(run), testing::ElementsAre("pause n2 n3", "resume n2 n3"));
}

TEST(Walk, ItsGrammarDefinesAllNamesThatItUses) {
  EXPECT_EQ(unknown_name_in(walk_rules()), "");
  EXPECT_EQ(unknown_name_in(std::array{WalkRule{"NODE", "<|kill: <NODES>;> await: <2e>;"}}),
            "NODES");
  EXPECT_EQ(unknown_name_in(std::array{WalkRule{"NODE", "any", "kill !peer"}}), "peer");
}

TEST(Walk, MayBeIdleForMinutesOrHaveManyKeys) {
  WalkSetup setup{{"kill"}, WalkSetup::clients, kSecond, 4};
  EXPECT_THAT(to_yaml(draw_walk(setup, Rng(1))), Not(HasSubstr("125s..200s")));
  setup.has_idle_minutes = setup.has_many_keys = true;
  EXPECT_THAT(to_yaml(draw_walk(setup, Rng(1))),
              testing::AllOf(HasSubstr("125s..200s"), HasSubstr("300..1000")));
}

}  // namespace
}  // namespace faultline::scenario::walk_test
