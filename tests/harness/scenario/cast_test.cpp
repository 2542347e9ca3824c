#include "harness/scenario/player/cast.hpp"

#include <gmock/gmock.h>

#include "harness/core/errors.hpp"

namespace faultline::scenario::cast_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct CastTest : testing::Test {
  CastTest() { cast.see_leader(1); }

  void inject(Symbol f, const char* nodes) {
    cast.see({.process = kNemesis, .f = f, .type = OpType::info, .value = nodes});
  }
  NodeSet find(const char* roles) {
    return require(cast.assign({Verb::kill, {{"nodes", roles}}}, rng)).at("nodes").front();
  }
  // Returns all nodes that the seed may choose for the role.
  NodeSet choices(const char* role) {
    NodeSet all;
    for (int i = 0; i < 100; ++i) all.merge(find(role));
    return all;
  }

  Cast cast{{0, 1, 2, 3, 4}};
  Rng rng{7};
};

TEST_F(CastTest, RolesLeaveOutNodesThatDoNotRun) {
  inject(kKillNodes, "n1");
  inject(kPauseNodes, "n3");
  EXPECT_THAT(find("leader"), ElementsAre(1));
  EXPECT_THAT(find("followers"), ElementsAre(3, 4));
  EXPECT_THAT(choices("any"), ElementsAre(1, 3, 4));
  EXPECT_THAT(find("latest"), ElementsAre(2));
  EXPECT_THAT(find("earliest"), ElementsAre(0));
  EXPECT_THAT(find("all except leader latest"), ElementsAre(0, 3, 4));
}

TEST_F(CastTest, ANameKeepsItsNodeAndDrawnRolesAvoidIt) {
  require(cast.assign({Verb::name, {{"old", "leader"}}}, rng));
  cast.see_leader(4);
  EXPECT_THAT(find("old"), ElementsAre(1));
  EXPECT_THAT(choices("follower"), ElementsAre(0, 2, 3));
  EXPECT_EQ(cast.with_nodes("old=full bold old>n5"), "n2=full bold n2>n5");
}

TEST_F(CastTest, TheOrderOfTheFieldsDoesNotChangeWhoTheOthersAre) {
  const Step step{Verb::cut, {{"to", "others"}, {"from", "leader follower"}}};
  const Roles roles = require(cast.assign(step, rng));
  const NodeSet from = roles.at("from").front();
  EXPECT_EQ(from.size(), 2U);
  EXPECT_EQ(roles.at("to").front(), without(cast.all(), from));
}

TEST_F(CastTest, ARoleWithoutANodeIsAnError) {
  inject(kKillNodes, "n1 n3 n4 n5");
  const Result<Roles> roles = cast.assign({Verb::kill, {{"nodes", "follower"}}}, rng);
  ASSERT_FALSE(roles);
  EXPECT_THAT(roles.error().message, HasSubstr("'follower'"));
}

TEST_F(CastTest, TheNodesAheadOfAStruckOneAreTheLeaderAndThoseThatAreUp) {
  inject(kKillNodes, "n1 n3");
  cast.name_struck(3);
  EXPECT_THAT(find("struck"), ElementsAre(3));
  EXPECT_THAT(find("ahead"), ElementsAre(1, 4));
}

}  // namespace
}  // namespace faultline::scenario::cast_test
