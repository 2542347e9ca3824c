// Tests which cases a sweep makes of its surveys, and in which order.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <ranges>
#include <set>
#include <span>
#include <stdexcept>

#include "harness/core/point_table.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/run/point_coverage.hpp"
#include "harness/search/campaign/plans/swept_scenarios.hpp"
#include "harness/search/sweep/cases.hpp"
#include "harness/search/sweep/omissions.hpp"
#include "harness/search/sweep/opening.hpp"
#include "harness/search/sweep/sweep.hpp"
#include "tests/paths.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::sweep::sweep_test {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::SizeIs;

TestPlan plan_of_etcd(int nodes) {
  TestPlan plan;
  plan.target = "etcd";
  plan.environment = "virtual";
  plan.nodes = nodes;
  plan.scenario = "steps: [writes: 1, restart: all]";
  return plan;
}

std::set<std::string> faults_at(const Site& site, const TestPlan& plan) {
  std::set<std::string> faults;
  for (const Treatment& treatment : treatments_for(plan)) {
    if (treatment.fits(site)) faults.insert(treatment.fault);
  }
  return faults;
}

TEST(Sweep, AClassLacksCallersSizesAndRandomNames) {
  EXPECT_EQ(class_of("sync wal/#.wal @3fa2 starting"), "sync wal/#.wal");
  EXPECT_EQ(class_of("write currentEpoch.tmp after sync"), "write currentEpoch.tmp after sync");
  EXPECT_EQ(class_of("send node reply RAFT XQZ size 96"), "send node reply RAFT");
  EXPECT_EQ(class_of("write S-xKqTnWbe/LOG first"), "write S/LOG first");
  for (const char* name : {"sync WiredTigerLog.#", "sync WiredTigerTmplog.#", "sync RocksDBLog"})
    EXPECT_EQ(class_of(name), name);
}

TEST(Sweep, FaultsFitThePointAndThePlan) {
  TestPlan plan = plan_of_etcd(3);
  EXPECT_THAT(faults_at({.step = 1, .point = "open log"}, plan), ElementsAre("eio"));
  EXPECT_THAT(faults_at({.step = 0, .point = "write log"}, plan), ElementsAre("kill"));
  EXPECT_THAT(faults_at({.step = 1, .point = "send node"}, plan),
              ElementsAre("cut", "delay", "kill", "power", "reset", "stop"));
  plan.avoided = {"point:delay", "stop", "lost-writes"};
  EXPECT_THAT(faults_at({.step = 1, .point = "write log"}, plan), ElementsAre("eio", "kill"));
  EXPECT_THAT(faults_at({.step = 1, .point = "write log", .takes_space = true}, plan),
              ElementsAre("eio", "enospc", "kill", "short-write"));
  for (const Treatment& treatment : treatments_for(plan_of_etcd(2)))
    EXPECT_THAT(treatment.sequel, Not(HasSubstr("relay")));
}

TEST(Sweep, EveryClassHasACaseBeforeAnyHasTwoAndNoCaseIsLost) {
  const std::vector<std::string> calls{"write a", "write b", "sync a", "open a", "send node"};
  const std::vector<std::string> roles{"leader", "follower"};
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Rng rng(seed);
    std::vector<Survey> surveys{{plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))}};
    std::set<std::string> classes;
    std::set<std::tuple<std::string, std::string, const Treatment*>> expected;
    for (std::size_t step = 1; step < 30; ++step) {
      const std::string& call = *classes.insert(rng.pick(calls)).first;
      const Site site{.step = step,
                      .point = call + " @" + std::to_string(rng.below(5)),
                      .role = rng.pick(roles)};
      surveys[0].sites.push_back(site);
      for (const Treatment& treatment : surveys[0].treatments) {
        if (treatment.fits(site)) expected.emplace(site.point, site.role, &treatment);
      }
    }
    for (const Case& one : cases_of(surveys)) {
      EXPECT_EQ(expected.erase({one.site->point, one.site->role, one.treatment}), 1);
      if (classes.empty()) continue;
      EXPECT_EQ(classes.erase(class_of(one.site->point)), 1);
    }
    EXPECT_THAT(expected, SizeIs(0));
  }
}

std::map<std::string, int> faults_in(std::span<const Case> cases) {
  std::map<std::string, int> faults;
  for (const Case& one : cases) ++faults[one.treatment->fault];
  return faults;
}

TEST(Sweep, TheFaultsTakeTurnsInTheFirstRound) {
  std::vector<Survey> surveys{{plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))}};
  for (char name = 'a'; name < 'a' + 14; ++name)
    surveys[0].sites.push_back(
        {.step = 1, .point = std::string("write ") + name, .takes_space = true});
  const std::vector<Case> cases = cases_of(surveys);
  const auto first_round = faults_in(std::span(cases).first(14));
  EXPECT_THAT(first_round, SizeIs(7));
  EXPECT_THAT(first_round, testing::Each(testing::Pair(testing::_, 2)));
}

Survey survey_of(int nodes, std::initializer_list<const char*> points) {
  Survey survey{plan_of_etcd(nodes), {}, treatments_for(plan_of_etcd(nodes))};
  for (const char* point : points)
    survey.sites.push_back({.step = 1, .point = point, .takes_space = true});
  return survey;
}

// Leaves out the first case of each fault that no basic test has.
std::vector<std::string> basic_tests_in(const Opening::Cases& cases) {
  std::vector<std::string> names;
  for (const Case& one : cases.urgent | std::views::drop(cases.others.empty() ? 1 : 0))
    names.push_back(one.treatment->fault + " at " + one.site->point);
  return names;
}

TEST(Sweep, TheOpeningSoonTriesEachFault) {
  Survey survey = survey_of(3, {"write a", "rename a", "send node", "hold f before lock 1"});
  survey.sites.push_back({.step = 0, .point = "write b"});
  Opening opening;
  std::vector<Case> cases;
  for (; survey.position < 7; ++survey.position) cases.append_range(opening.take(survey).urgent);
  survey.sites.clear();
  EXPECT_THAT(faults_in(cases), SizeIs(11));
  EXPECT_EQ(cases.back().survey->position, 6U);
  for (const Case& one : cases) EXPECT_EQ(one.site->step, 1U);
  EXPECT_TRUE(opening.has_like(cases.front()));
}

TEST(Sweep, EachChangeOfStateGetsOneCrashAndOneError) {
  Opening opening;
  const Survey survey = survey_of(3, {"write log", "sync log", "create lock", "unlink lock"});
  const Opening::Cases first = opening.take(survey);
  EXPECT_THAT(basic_tests_in(first), ElementsAre("kill at write log", "power at sync log",
                                                 "eio at sync log", "enospc at write log"));
  EXPECT_EQ(first.urgent.at(1).treatment->sequel, "comeback");
  EXPECT_THAT(basic_tests_in(opening.take(survey)), SizeIs(0));
}

TEST(Sweep, ALaterScenarioMakesUpForTheBasicTestsThatDidNotFit) {
  Opening opening;
  EXPECT_THAT(basic_tests_in(opening.take(survey_of(3, {"rename a", "rename b", "rename c"}))),
              SizeIs(8));
  EXPECT_THAT(basic_tests_in(opening.take(survey_of(3, {"rename c", "rename d"}))),
              ElementsAre("kill at rename d", "kill-before at rename d", EndsWith("at rename d"),
                          EndsWith("at rename c")));
}

TEST(Sweep, AChangeThatASingleNodeHasMadeFirstGetsItsCrashesInAClusterToo) {
  Opening opening;
  opening.take(survey_of(1, {"rename snap"}));
  EXPECT_THAT(basic_tests_in(opening.take(survey_of(1, {"rename snap"}))), SizeIs(0));
  EXPECT_THAT(basic_tests_in(opening.take(survey_of(3, {"rename snap"}))),
              ElementsAre("kill at rename snap", "kill-before at rename snap"));
  EXPECT_THAT(basic_tests_in(opening.take(survey_of(3, {"rename snap"}))), SizeIs(0));
}

TEST(Sweep, TheBasicTestsTakeTurnsWithTheRoles) {
  Survey survey = survey_of(3, {});
  for (const char* role : {"follower", "leader"})
    survey.sites.push_back({.step = 1, .point = "rename snap", .role = role});
  Opening opening;
  const std::vector<Case> cases = opening.take(survey).urgent;
  ASSERT_THAT(cases, SizeIs(4));
  EXPECT_NE(cases[1].site->role, cases[2].site->role);
}

TEST(Sweep, TheOpeningLeavesAPointOfTheApiToACheaperScenario) {
  Survey survey = survey_of(3, {"sync log"});
  survey.plan.workload = "api";
  EXPECT_THAT(Opening().take(survey).urgent, SizeIs(3)) << "there may be no other";
  Opening opening;
  opening.take(survey_of(3, {"send node"}));
  EXPECT_THAT(opening.take(survey).urgent, SizeIs(0));
  EXPECT_THAT(basic_tests_in(opening.take(survey_of(3, {"sync log"}))), SizeIs(2));
}

TEST(Sweep, AClassBeginsWithItsRarestPoint) {
  std::vector<Survey> surveys{{plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))}};
  for (const char* point : {"write a @1", "write a @2", "write a @1"})
    surveys[0].sites.push_back({.step = 1, .point = point});
  EXPECT_EQ(cases_of(surveys).front().site->point, "write a @2");
}

TEST(Sweep, EachPointGetsAPlainRestartEarly) {
  std::vector<Survey> surveys{{plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))}};
  for (const char* point : {"write a @1", "write a @2", "write a @3"})
    surveys[0].sites.push_back({.step = 1, .point = point});
  const std::vector<Case> cases = cases_of(surveys);
  std::set<std::string> restarted;
  for (std::size_t i = 0; i < cases.size() / 3; ++i) {
    if (cases[i].treatment->sequel == "comeback") restarted.insert(cases[i].site->point);
  }
  EXPECT_THAT(restarted, SizeIs(3));
}

TEST(Sweep, HoldsVisitEachFunctionFirst) {
  std::vector<Survey> surveys{{plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))}};
  for (const char* point : {"hold f before lock 1", "hold f before lock 2", "hold g before lock 1",
                            "hold g before lock 1", "write a", "sync a"})
    surveys[0].sites.push_back({.step = 1, .point = point});
  const std::vector<Case> cases = cases_of(surveys);
  EXPECT_TRUE(changes_file(cases[0].site->point) && changes_file(cases[1].site->point));
  std::vector<std::string> held;
  for (const Case& one : cases) {
    if (one.treatment->fault == "hold") held.push_back(one.site->point);
  }
  ASSERT_THAT(held, SizeIs(6));
  EXPECT_EQ(std::ranges::find(held, "hold f before lock 2") - held.begin(), 4);
}

TEST(Sweep, AGentlerFormFirstKeepsThePowerAndThenKillsNoNode) {
  const TestPlan first = gentler_form(plan_of_etcd(3)).value();
  EXPECT_TRUE(first.kills_gently);
  EXPECT_THAT(first.scenario.text(), HasSubstr("restart"));
  const TestPlan second = gentler_form(first).value();
  EXPECT_THAT(second.scenario.text(), HasSubstr("stop: all"));
  EXPECT_FALSE(gentler_form(second));
}

// A trap that is made from a visit must snap at that very visit, if the same calls come again.
TEST(Sweep, EachVisitSaysHowToTrapIt) {
  const std::vector<std::string> points{"write a @1", "write a @2", "write a @1 starting",
                                        "write ab"};
  Rng rng(1);
  std::vector<std::pair<NodeId, std::string>> calls(60);
  for (auto& call : calls) call = {static_cast<NodeId>(rng.below(3)), rng.pick(points)};
  const auto time_of_snap = [&calls](PointTable& table) {
    Time time = 0;
    for (const auto& [node, point] : calls) {
      if (table.reach(node, point, ++time)) return time;
    }
    return kNever;
  };
  PointTable surveyed;
  time_of_snap(surveyed);
  const std::vector<PointVisit> visits = surveyed.take_visits();
  EXPECT_GT(visits.size(), 20);
  EXPECT_THAT(surveyed.take_visits(), SizeIs(0));
  for (const PointVisit& visit : visits) {
    Trap trap{{0, 1, 2}, {{call_and_subject(visit.point), {}}}, visit.count};
    for (const NodeId other : visit.ahead) std::erase(trap.nodes, other);
    PointTable table;
    table.set_trap(trap);
    EXPECT_EQ(time_of_snap(table), visit.time);
  }
}

TEST(Sweep, AnUnknownSequelIsAnError) {
  const Site site{.step = 1, .point = "write log", .nodes = "n1"};
  EXPECT_NO_THROW(with_strike(plan_of_etcd(3), site, {"kill", {}, "relay comeback", "write"}));
  EXPECT_THROW(with_strike(plan_of_etcd(3), site, {"kill", {}, "relya comeback", "write"}),
               std::invalid_argument);
}

// Returns a survey in which one node reaches a point so many times in each step.
Survey survey_with_visits(const std::vector<std::size_t>& steps) {
  Survey survey{plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))};
  PointTable table;
  for (std::size_t step = 1; step <= steps.size(); ++step) {
    for (std::size_t i = 0; i < steps[step - 1]; ++i) table.reach(0, "sync log", 0);
    for (const PointVisit& visit : table.take_visits()) {
      survey.sites.push_back({.step = step,
                              .point = visit.point,
                              .count = visit.count,
                              .is_repeated = visit.is_repeated,
                              .is_between = visit.is_between,
                              .unlisted = visit.unlisted});
    }
  }
  return survey;
}

TEST(Sweep, EachVisitGetsAllTreatmentsOrIsCounted) {
  constexpr std::size_t kFew = kFewVisitsInCluster;
  const std::vector<std::vector<std::size_t>> scenarios{
      {1},        {8}, {1, 1, 1}, {kFew}, {kFew + 1}, {kFew, 1}, {PointTable::kFewVisits + 1},
      {3, 500, 2}};
  for (const std::vector<std::size_t>& steps : scenarios) {
    const std::vector<Survey> surveys{survey_with_visits(steps)};
    std::vector<Case> cases = cases_of(surveys);
    Omissions omissions = add_other_visits(surveys, cases);
    std::map<const Site*, std::ptrdiff_t> treated;
    for (const Case& one : cases) ++treated[one.site];
    const auto fits = [&](const Treatment& one) { return one.fits(surveys[0].sites[0]); };
    std::size_t whole = 0;
    for (const auto& [site, count] : treated)
      whole += count == std::ranges::count_if(surveys[0].treatments, fits) ? 1U : 0U;
    const std::size_t visits = std::accumulate(steps.begin(), steps.end(), std::size_t{0});
    EXPECT_EQ(omissions.empty(), visits <= kFew) << visits;
    EXPECT_EQ(whole + omissions[kUntriedVisits]["sync log"], visits);
  }
}

TEST(PointCoverage, IsReadAsItWasWritten) {
  PointCoverage coverage =
      PointCoverage::of({{"sync log", 9, 3, 0, {}}}, {{{Effect::eio}, "sync log", "n1"}});
  coverage.points.begin()->second.preferred["delay"] = 2;
  auto json = to_json(coverage);
  const Result<PointCoverage> read = point_coverage_from_json(json);
  ASSERT_TRUE(read);
  EXPECT_EQ(*read, coverage);
  json["points"][0]["id"] = "1 --bug x";
  EXPECT_FALSE(point_coverage_from_json(json));
}

TEST(SweptScenarios, EachOneOfTheApiHasItsOwnSeed) {
  Request request;
  give(request, "--target", {source_root() + "/targets/example-api"});
  give(request, "--workload", {"api"});
  std::set<std::uint64_t> seeds;
  for (const TestPlan& plan : swept_scenarios("all", request).plans)
    EXPECT_TRUE(seeds.insert(plan.seed).second) << plan.scenario_name;
  EXPECT_GT(seeds.size(), 3);
}

// Returns the seeds with which a scenario is played, if it reaches its situation with that one.
std::vector<std::uint64_t> seeds_until(std::uint64_t lucky) {
  const ScratchDirectory folder;
  TestPlan plan;
  plan.scenario = "situation: split-vote\nsteps: [writes: 1]";
  Sweep sweep({{plan}, {}}, folder.path(), {});
  std::vector<std::uint64_t> seeds;
  while (const std::optional<Trial> trial = sweep.propose_survey()) {
    seeds.push_back(trial->test.plan.seed);
    EXPECT_EQ(sweep.take(trial->id, {}).is_retry, seeds.size() > 1);
    sweep.note(trial->id, true, {{"split-vote", seeds.back() == lucky}});
  }
  EXPECT_EQ(sweep.scope().scenarios, 1);
  EXPECT_THAT(sweep.scope().hash, Not(testing::IsEmpty()));
  return seeds;
}

TEST(Sweep, AScenarioThatMissesItsSituationGetsOtherSeeds) {
  EXPECT_THAT(seeds_until(1), ElementsAre(1));
  EXPECT_THAT(seeds_until(2), ElementsAre(1, 2));
  EXPECT_THAT(seeds_until(9), ElementsAre(1, 2, 3, 4));
}

TEST(Sweep, APointIsFirstStruckInACheapScenarioAndSoonGetsAPlainRestart) {
  std::vector<Survey> surveys(2, {plan_of_etcd(3), {}, treatments_for(plan_of_etcd(3))});
  surveys[0].plan.scenario = "steps: [writes: 500, restart: all]";
  surveys[0].sites.push_back({.step = 1, .point = "write a", .is_needed = true});
  surveys[1].sites.push_back({.step = 1, .point = "write a"});
  const std::vector<Case> cases = cases_of(surveys);
  EXPECT_EQ(cases.at(0).survey, &surveys[1]);
  EXPECT_EQ(cases.at(1).treatment->sequel, "comeback");
}

}  // namespace
}  // namespace faultline::sweep::sweep_test
