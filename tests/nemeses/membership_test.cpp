#include "nemeses/membership.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/nemesis_op.hpp"
#include "nemeses/grudge.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline::membership_test {
namespace {

using testing::ElementsAre;
using testing::Ge;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;
using Change = MembershipPower::Change;
using Values = Value::List;

const Symbol kChange = Symbol::of("change-members");
const Symbol kRestore = Symbol::of("restore-members");

// A cluster as its operator sees it.
struct Cluster {
  Membership members;
  std::vector<std::string> deeds;
  int silent = 0;              // so often nobody answers who the members are
  int refuses = 0;             // so many changes are refused
  std::optional<NodeId> late;  // is removed once somebody was told who the members are
  std::set<Change> unknown;    // that its operator cannot make
  bool ignores = false;        // It accepts changes, but they have no effect.
  bool is_slow = false;        // a change then waits until somebody calls this:
  std::function<void()> go_on;

  Result<void> change(Change what, NodeId node) {
    constexpr const char* kNames[] = {"add-voter", "add-learner", "remove", "lead"};
    deeds.push_back(kNames[static_cast<int>(what)] + (" " + node_name(node)));
    if (refuses > 0) {
      --refuses;
      return Error{"refused"};
    }
    if (what == Change::lead || ignores) return {};
    std::erase(members.voters, node);
    std::erase(members.learners, node);
    if (what == Change::add_voter) members.voters.push_back(node);
    if (what == Change::add_learner) members.learners.push_back(node);
    return {};
  }
};

class Operator final : public MembershipPower {
 public:
  explicit Operator(Cluster& cluster) : cluster_(cluster) {}
  bool can(Change change) const override { return !cluster_.unknown.contains(change); }
  Task<std::optional<Membership>> members() override {
    std::optional<Membership> members;
    if (cluster_.silent > 0) {
      --cluster_.silent;
    } else {
      members = cluster_.members;
      if (cluster_.late) std::erase(cluster_.members.voters, *std::exchange(cluster_.late, {}));
    }
    co_return members;
  }
  Task<Result<void>> change(Change change, NodeId node) override {
    if (cluster_.is_slow) {
      auto start = [this](std::function<void()> resume) { cluster_.go_on = std::move(resume); };
      co_await suspend<>(start);
    }
    Result<void> done = cluster_.change(change, node);
    co_return done;
  }

 private:
  Cluster& cluster_;
};

class OperatedTarget final : public Target {
 public:
  Cluster cluster;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return std::nullopt; }
  std::unique_ptr<MembershipPower> membership(Environment&) override {
    return std::make_unique<Operator>(cluster);
  }
};

// Whoever waits has waited at once.
class HastyEnvironment final : public Environment, private Clock {
 public:
  explicit HastyEnvironment(int nodes) : inner_(noop_environment(nodes)) {}
  int size() const override { return inner_->size(); }
  Clock& clock() override { return *this; }
  Powers powers() override { return {}; }
  void run(Task<> main) override { inner_->run(std::move(main)); }
  std::vector<std::string> node_log(NodeId) override { return {}; }

 private:
  Time now() const override { return now_; }
  void call_at(Time when, std::function<void()> callback) override {
    now_ = std::max(now_, when);
    inner_->clock().call_at(0, std::move(callback));
  }

  std::unique_ptr<Environment> inner_;
  Time now_ = 0;
};

struct MembershipTest : testing::Test {
  explicit MembershipTest(int nodes = 5) : environment(nodes) {
    target.cluster.members.voters = all_nodes(nodes);
    nemesis = *make_membership(nemesis_context(environment, target));
  }

  HastyEnvironment environment;
  OperatedTarget target;
  Cluster& cluster = target.cluster;
  std::unique_ptr<Nemesis> nemesis;
  Rng rng{7};

  Op carry_out(const Op& op) { return faultline::carry_out(environment, *nemesis, op); }
  Op change(const char* what, const char* node) {
    return carry_out(invocation(kChange, Values{what, node}));
  }
};

const std::map<std::string, Change> kChanges{{"add-voter", Change::add_voter},
                                             {"add-learner", Change::add_learner},
                                             {"remove", Change::remove},
                                             {"lead", Change::lead}};

bool makes_sense(const Membership& members, const std::string& change, NodeId node) {
  const bool votes = std::ranges::count(members.voters, node) > 0;
  const bool learns = std::ranges::count(members.learners, node) > 0;
  return std::map<std::string, bool>{
      {"add-voter", !votes}, {"add-learner", !learns}, {"remove", votes || learns}, {"lead", votes}}
      .at(change);
}

TEST_F(MembershipTest, MakesEveryChangeAndLeavesTwoVoters) {
  std::map<std::string, int> done;
  std::size_t fewest = 5;
  int at_once = 0;
  int begun = 0;
  for (int i = 0; i < 2'000; ++i) {
    const Op proposed = *nemesis->propose(rng);
    ASSERT_TRUE(proposed.f == kChange || proposed.f == kBeginChange);
    begun += proposed.f == kBeginChange ? 1 : 0;
    EXPECT_THAT(cluster.deeds, IsEmpty()) << "proposing changes nothing";
    Cluster then = cluster;
    const Op completed = carry_out(proposed);
    EXPECT_EQ(completed.value, proposed.value);
    EXPECT_TRUE(completed.error.empty());
    const Values what = proposed.value.items();
    const auto deeds = std::exchange(cluster.deeds, {});
    ASSERT_THAT(deeds, SizeIs(what.size() / 2));
    for (std::size_t at = 0; at < deeds.size(); ++at) {
      const std::string& name = what[2 * at].text();
      ASSERT_EQ(deeds[at], name + " " + what[2 * at + 1].text());
      const NodeId node = parse_nodes(what[2 * at + 1].text(), 5)->front();
      EXPECT_TRUE(makes_sense(then.members, name, node)) << deeds[at];
      then.change(kChanges.at(name), node);
      ++done[name];
    }
    at_once += deeds.size() > 1 ? 1 : 0;
    fewest = std::min(fewest, cluster.members.voters.size());
  }
  EXPECT_EQ(fewest, 2U);
  EXPECT_THAT(at_once, Ge(100));
  EXPECT_THAT(begun, Ge(100));
  for (const char* each : {"add-voter", "add-learner", "remove", "lead"}) {
    EXPECT_THAT(done[each], Ge(100)) << each;
  }
}

// So that other faults can strike before it is made.
TEST_F(MembershipTest, AChangeThatIsBegunIsNotWaitedFor) {
  cluster.is_slow = true;
  EXPECT_TRUE(carry_out(invocation(kBeginChange, Values{"lead", "n2"})).error.empty());
  EXPECT_THAT(cluster.deeds, IsEmpty());
  EXPECT_EQ(nemesis->propose(rng), std::nullopt) << "other faults are to strike";
  EXPECT_EQ(change("remove", "n3").error.name(), "another change is under way");
  EXPECT_THAT(nemesis->healing(), SizeIs(1)) << "which waits for it";
  cluster.is_slow = false;
  cluster.go_on();
  EXPECT_TRUE(carry_out(nemesis->healing().front()).error.empty());
  EXPECT_THAT(cluster.deeds, ElementsAre("lead n2"));
  EXPECT_TRUE(change("remove", "n3").error.empty());
}

TEST_F(MembershipTest, ProposesNothingThatTheTargetCannotDo) {
  cluster.unknown = {Change::add_learner, Change::lead};
  std::set<std::string> proposed;
  for (int i = 0; i < 200; ++i) {
    const Op op = *nemesis->propose(rng);
    const Values what = op.value.items();
    for (std::size_t at = 0; at < what.size(); at += 2) proposed.insert(what[at].text());
    carry_out(op);
  }
  EXPECT_THAT(proposed, ElementsAre("add-voter", "remove"));
}

TEST_F(MembershipTest, HealingMakesEveryNodeAVoterHoweverOftenItIsRefused) {
  for (const char* node : {"n2", "n4", "n5"}) change("remove", node);
  change("add-learner", "n4");
  ASSERT_THAT(cluster.members.voters, ElementsAre(0, 2));
  const auto cures = nemesis->healing();
  ASSERT_THAT(cures, ElementsAre(invocation(kRestore)));
  cluster.deeds.clear();
  cluster.silent = 2;
  cluster.refuses = 3;
  const Op done = carry_out(cures.front());
  EXPECT_TRUE(done.error.empty());
  EXPECT_EQ(done.value, Value("n1 n3 n2 n4 n5"));
  EXPECT_THAT(cluster.deeds, ElementsAre("add-voter n2", "add-voter n2", "add-voter n2",
                                         "add-voter n2", "add-voter n4", "add-voter n5"));
  EXPECT_THAT(cluster.members.voters, SizeIs(5));
  EXPECT_THAT(cluster.members.learners, IsEmpty());
  EXPECT_THAT(nemesis->healing(), IsEmpty());
}

TEST_F(MembershipTest, TwoChangesHaveAnEffectIfOneOfThemWorks) {
  const Op both = invocation(kChange, Values{"remove", "n2", "add-learner", "n3"});
  cluster.refuses = 3;
  EXPECT_EQ(carry_out(both).error.name(), "refused; refused");
  EXPECT_EQ(carry_out(both).error.name(), "unknown: refused");
}

TEST_F(MembershipTest, ARefusedChangeMayHaveBeenMadeSoItIsHealed) {
  EXPECT_THAT(nemesis->healing(), IsEmpty());
  change("lead", "n2");
  EXPECT_THAT(nemesis->healing(), IsEmpty()) << "whoever leads is well";
  cluster.refuses = 1;
  EXPECT_EQ(change("remove", "n2").error.name(), "refused");
  EXPECT_THAT(nemesis->healing(), SizeIs(1));
}

TEST_F(MembershipTest, WhoTheMembersAreIsAskedBeforeAVoteIsTaken) {
  cluster.members = {{0, 1}, {}};  // which the nemesis does not know
  EXPECT_EQ(change("remove", "n2").error.name(), "too few voters");
  EXPECT_EQ(change("add-learner", "n1").error.name(), "too few voters");
  EXPECT_THAT(cluster.deeds, IsEmpty());
  EXPECT_TRUE(change("add-voter", "n3").error.empty());
  EXPECT_TRUE(change("remove", "n2").error.empty());
  cluster.silent = 2;  // so it goes by what it was told last, and by what it did since
  EXPECT_EQ(change("remove", "n1").error.name(), "too few voters");
  EXPECT_TRUE(change("add-voter", "n2").error.empty());
  EXPECT_THAT(cluster.deeds, ElementsAre("add-voter n3", "remove n2", "add-voter n2"));
}

TEST_F(MembershipTest, ARealSystemKeepsTwoVotersEvenIfAnAdditionFails) {
  NemesisContext context = nemesis_context(environment, target);
  context.is_slow = true;
  nemesis = *make_membership(context);
  cluster.members.voters = {0, 1};
  cluster.refuses = 1;
  const Op swap = invocation(kChange, Values{"add-voter", "n3", "remove", "n2"});
  faultline::carry_out(environment, *nemesis, swap);
  EXPECT_THAT(cluster.members.voters, SizeIs(2));
}

TEST_F(MembershipTest, WhatIsNoChangeIsRefused) {
  EXPECT_THROW(change("expel", "n1"), std::runtime_error);
  EXPECT_THROW(change("remove", "n6"), std::runtime_error);
  EXPECT_THROW(change("remove", "n1 n2"), std::runtime_error);
  EXPECT_THROW(carry_out(invocation(kChange, "remove")), std::runtime_error);
  EXPECT_THROW(carry_out(invocation(kChange, Values{"remove", "n1", "remove"})),
               std::runtime_error);
  EXPECT_THAT(cluster.deeds, IsEmpty());
}

TEST_F(MembershipTest, ANodeMayTakeItsTimeUntilItHasTheWholeLog) {
  change("remove", "n2");
  cluster.refuses = 100;
  const Op done = carry_out(nemesis->healing().front());
  EXPECT_TRUE(done.error.empty());
  EXPECT_GE(environment.clock().now(), 19 * kSecond);
}

TEST_F(MembershipTest, ARestorationThatFailsSaysSoInTheEnd) {
  change("remove", "n2");
  cluster.refuses = 1'000'000;
  const Op done = carry_out(nemesis->healing().front());
  EXPECT_EQ(done.error.name(), "not every node is a voter again: n2: refused");
  EXPECT_EQ(done.value, Value("n1 n3 n4 n5"));
  EXPECT_GE(environment.clock().now(), 60 * kSecond);
  EXPECT_THAT(nemesis->healing(), SizeIs(1));
}

TEST_F(MembershipTest, ARealSystemThatKeepsRefusingIsAskedLessAndLessOften) {
  NemesisContext context = nemesis_context(environment, target);
  context.is_slow = true;
  nemesis = *make_membership(context);
  change("remove", "n2");
  cluster.refuses = 1'000'000;
  EXPECT_FALSE(carry_out(nemesis->healing().front()).error.empty());
  EXPECT_GE(environment.clock().now(), 60 * kSecond);
  EXPECT_LT(cluster.deeds.size(), 50U);
}

struct MembershipOfOneTest : MembershipTest {
  MembershipOfOneTest() : MembershipTest(1) {}
};
TEST_F(MembershipOfOneTest, HasNothingToChange) {
  EXPECT_EQ(nemesis->propose(rng), std::nullopt);
}

TEST(MembershipNemesis, NeedsMembersThatCanBeChanged) {
  RecordingEnvironment environment(3);
  LedTarget target;
  const auto made = make_membership(nemesis_context(environment, target));
  ASSERT_FALSE(made);
  EXPECT_THAT(made.error().message, HasSubstr("members of this target are fixed"));
}

// As one that was asked for long before, by a leader that was paused then.
TEST_F(MembershipTest, AfterAFailedChangeASweepWaitsForALeaderBeforeItRestores) {
  const auto time_to_restore = [this](bool is_swept) {
    NemesisContext context = nemesis_context(environment, target);
    context.kills_gently = is_swept;
    nemesis = *make_membership(context);
    cluster.refuses = 1;
    change("remove", "n2");
    const Time begin = environment.clock().now();
    carry_out(invocation(kRestore));
    return environment.clock().now() - begin;
  };
  EXPECT_GT(time_to_restore(true), time_to_restore(false));
}

TEST_F(MembershipTest, AChangeThatComesLateIsUndone) {
  change("remove", "n2");
  const auto cures = nemesis->healing();
  ASSERT_THAT(cures, ElementsAre(invocation(kRestore)));
  change("add-voter", "n2");
  cluster.late = 2;
  EXPECT_TRUE(carry_out(cures.front()).error.empty());
  EXPECT_THAT(cluster.members.voters, SizeIs(5));
  EXPECT_EQ(cluster.deeds.back(), "add-voter n3");
}

TEST_F(MembershipTest, TheChangeOfAStepMustShowInTheList) {
  cluster.ignores = true;
  const Op demotion = invocation(kChange, Values{"add-learner", "n2", "via", "any"});
  EXPECT_THAT(carry_out(demotion).error.name(),
              testing::HasSubstr("it was accepted, but the voters are n1 n2 n3 n4 n5"));
  cluster.ignores = false;
  EXPECT_TRUE(carry_out(demotion).error.empty());
}

TEST_F(MembershipTest, AChangeThroughAChosenNodeAsksNobodyFirst) {
  cluster.late = 4;  // This shows whether the members were asked for.
  carry_out(invocation(Symbol::of("begin-change"), Values{"remove", "n2", "via", "n1"}));
  EXPECT_THAT(cluster.deeds, testing::ElementsAre("remove n2"));
  EXPECT_TRUE(cluster.late.has_value());
}

}  // namespace
}  // namespace faultline::membership_test
