// Members that are listed and changed by commands, as real processes in a local environment.
#include "targets/engine/folder/members.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/environments/local/local_run.hpp"

namespace faultline::folder {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Change = MembershipPower::Change;

constexpr int kNodes = 5;

class MembersTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!run_.prepared()) GTEST_SKIP() << run_.prepared().error().message;
    places_.emplace(*run_.environment().powers().launching, kNodes, "/", "/", Settings());
  }

  static Command shell(const std::string& script) {
    return {Template("sh"), Template("-c"), Template(script)};
  }

  std::vector<NodeId> voters() {
    const std::optional<Membership> members = run_.run(power().members());
    return members ? members->voters : std::vector<NodeId>();
  }
  // Empty, or why not.
  std::string change(Change change, NodeId node) {
    const Result<void> done = run_.run(power().change(change, node));
    return done ? "" : done.error().message;
  }
  MembershipPower& power() {
    if (!power_) power_ = make_members(members_, {&run_.environment(), &*places_, 20 * kSecond});
    return *power_;
  }

  local::LocalRun run_{kNodes};
  std::optional<Places> places_;
  Members members_;
  std::unique_ptr<MembershipPower> power_;
};

// A command that began with the next node each time could come back to the same nodes for ever.
TEST_F(MembersTest, ACommandRunsWhereSomebodyAnswered) {
  members_.list.run = shell("test {node} = n4 && echo n2 n3 n4 n5");
  members_.add = shell("test {node} = n4 && test {member} = n1");
  for (int i = 0; i < 2 * kNodes; ++i) {
    EXPECT_THAT(voters(), ElementsAre(1, 2, 3, 4));
    EXPECT_EQ(change(Change::add_voter, 0), "");
  }
}

TEST_F(MembersTest, WhoAnswersMayRefuseSoTheNextOneIsAsked) {
  members_.list.run = shell("echo n2 n3 n4 n5");
  members_.add = shell("test {node} = n3 || { echo I do not lead >&2; exit 1; }");
  voters();
  int done = 0;
  for (int i = 0; i < kNodes - 1; ++i) {
    const std::string why = change(Change::add_voter, 0);
    done += why.empty() ? 1 : 0;
    EXPECT_TRUE(why.empty() || why.find("exited with status 1: I do not lead") != why.npos) << why;
  }
  EXPECT_EQ(done, 1);
}

TEST_F(MembersTest, TheVotersAreThoseThatMostNodesList) {
  members_.list.run = shell("if [ {node} = n1 ]; then echo n1 n2 n3 n4 n5; else echo n2 n3; fi");
  EXPECT_THAT(voters(), ElementsAre(1, 2));
  members_.list.run = shell("exit 1");
  EXPECT_THAT(voters(), ElementsAre());
  EXPECT_THAT(power().why_no_members(), HasSubstr("exited with status 1"));
  members_.list.run = shell("echo 3 members");
  EXPECT_THAT(voters(), ElementsAre());
  EXPECT_EQ(power().why_no_members(), "n1 says '3 members': expected names or addresses of nodes");
}

TEST_F(MembersTest, NodesThatWereRemovedMayNeverLearnOfIt) {
  members_.list.run = shell("if [ {node} = n1 ]; then echo 1; else echo 1 2 3 4 5; fi");
  EXPECT_THAT(voters(), ElementsAre(0));
}

TEST_F(MembersTest, ALearnerIsRememberedIfNoListNamesIt) {
  members_.list.run = shell("echo n1 n2 n3");
  members_.add = members_.add_learner = shell("true");
  change(Change::add_learner, 1);
  EXPECT_THAT(voters(), ElementsAre(0, 2));
  change(Change::add_voter, 1);
  EXPECT_THAT(voters(), ElementsAre(0, 1, 2));
}

TEST_F(MembersTest, NumbersCountFromZeroIfTheNodesAreStartedWithTheirIndex) {
  TargetDescription description;
  description.roles.resize(1);
  description.roles.front().start = shell("server --id {index}");
  places_.emplace(*run_.environment().powers().launching, kNodes, "/", "/", Settings(),
                  &description);
  members_.list.run = shell("echo 0 1");
  EXPECT_THAT(voters(), ElementsAre(0, 1));
}

TEST_F(MembersTest, CanBeChangedAsFarAsThereAreCommands) {
  members_.add = members_.remove = shell("true");
  EXPECT_TRUE(power().can(Change::add_voter));
  EXPECT_TRUE(power().can(Change::remove));
  EXPECT_FALSE(power().can(Change::add_learner));
  EXPECT_FALSE(power().can(Change::lead));
  EXPECT_EQ(change(Change::lead, 1), "there is no command for it");
  members_.lead = shell("true");
  EXPECT_TRUE(power().can(Change::lead));
}

}  // namespace
}  // namespace faultline::folder
