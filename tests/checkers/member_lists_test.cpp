#include "checkers/member_lists.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

constexpr Duration kBound = 10 * kSecond;

class MemberLists : public testing::Test {
 protected:
  void done(const char* f, Time time, const char* names = "") {
    const Value value = *names == 0 ? Value() : Value(names);
    history_.at(time).invoke(kNemesis, f, value).info(kNemesis, f, value);
  }
  void read(Time time, const Value::List& names) {
    history_.at(time).invoke(1, "read").ok(1, "read", names);
  }
  Report checked() const { return faultline::checked(*make_member_lists(3, kBound), history_); }

  HistoryBuilder history_;
};

TEST_F(MemberLists, ADeadOneMayBeListedForAsLongAsTheBound) {
  done("kill", 20 * kSecond, "n3");
  read(30 * kSecond, {"n1", "n2", "n3"});
  read(31 * kSecond, {"n1", "n2"});
  EXPECT_EQ(checked().verdict, Verdict::valid);
  EXPECT_THAT(checked().facts, Contains(Pair("dead_noticed_ms", Value(11'000, 11'000))));
  read(32 * kSecond, {"n2", "n1", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::invalid);
  EXPECT_EQ(checked().reason,
            "n2 still lists n3, which is dead, 12.0 s after anything was last done to the nodes");
  EXPECT_THAT(checked().text, HasSubstr("kill"));
}

TEST_F(MemberLists, OneThatLivesMustBeInAllLists) {
  done("kill", 0, "n2");
  done("start", kSecond, "n2");
  read(11 * kSecond, {"n1", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
  read(12 * kSecond, {"n1", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::invalid);
  EXPECT_THAT(checked().reason, HasSubstr("n1 does not list n2, which is there"));
}

TEST_F(MemberLists, OneThatWasShutDownIsDeadUntilItIsStartedUp) {
  done("shut-down", 0, "n2=killed");
  read(12 * kSecond, {"n1", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::valid);
  done("start-up", 13 * kSecond, "n2");
  read(25 * kSecond, {"n1", "n3"});
  EXPECT_THAT(checked().reason, HasSubstr("n1 does not list n2, which is there"));
}

TEST_F(MemberLists, WhatABusyMachineKeepsFromThemIsNotJudged) {
  done("kill", 0, "n2");
  read(12 * kSecond, {"n1", "n2", "n3"});
  ASSERT_EQ(checked().verdict, Verdict::invalid);
  history_.starved(kSecond, 8 * kSecond, 7 * kSecond);
  EXPECT_EQ(checked().verdict, Verdict::unknown);
  EXPECT_THAT(checked().reason, HasSubstr("n1 still lists n2"));
  EXPECT_THAT(checked().reason, HasSubstr("the machine was too busy"));
  read(20 * kSecond, {"n1", "n2", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::invalid) << "it had its time since";
}

// Their programs may have been built for a minute.
TEST_F(MemberLists, NodesAreStartedWhenTheFirstClientBegins) {
  read(60 * kSecond, {"n1"});
  read(70 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
  read(71 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::invalid);
}

TEST_F(MemberLists, NamesWhatIsNoNode) {
  read(0, {"n1", "n2", "n3"});
  read(20 * kSecond, {"n1", "n2", "n3", "n7"});
  EXPECT_THAT(checked().reason, HasSubstr("n1 lists n7, which is not a node"));
}

TEST_F(MemberLists, OneHealEndsAllSlowDisks) {
  done("slow-disk", kSecond, "n2=500");
  done("slow-disk", 2 * kSecond, "n3=500");
  read(30 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
  done("speed-up-disks", 31 * kSecond);
  read(42 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::invalid);
}

TEST_F(MemberLists, NothingIsSaidOfListsWhileANetworkIsCut) {
  done("start-partition", kSecond, "n1 | n2 n3");
  read(30 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
  done("stop-partition", 31 * kSecond);
  read(40 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
  read(42 * kSecond, {"n1"});
  EXPECT_EQ(checked().verdict, Verdict::invalid);
}

TEST_F(MemberLists, NothingIsSaidAfterAKillThatMayHaveFailed) {
  history_.invoke(kNemesis, "kill", "n2").info(kNemesis, "kill", "n2", Symbol::of("no answer"));
  read(12 * kSecond, {"n1", "n3"});
  read(13 * kSecond, {"n1", "n2", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
}

TEST_F(MemberLists, APausedOneMayBeListedOrNot) {
  done("pause", 0, "n2");
  read(12 * kSecond, {"n1", "n3"});
  read(13 * kSecond, {"n1", "n2", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::valid);
  read(14 * kSecond, {"n1", "n2"});
  EXPECT_EQ(checked().verdict, Verdict::invalid);
}

TEST_F(MemberLists, OneThatDiedByItselfNeedNotComeBack) {
  history_.at(0).info(kNemesis, "died", Value::List{"n2", "exit code 1"});
  history_.info(kNemesis, "died", Value::List{"n2", "exit code 1"});
  done("healed", kSecond);
  read(12 * kSecond, {"n1", "n3"});
  EXPECT_EQ(checked().verdict, Verdict::valid);
}

TEST_F(MemberLists, AListThatWasOnItsWayWhenSomethingWasDoneIsNotJudged) {
  read(0, {"n1", "n2", "n3"});
  history_.at(20 * kSecond).invoke(1, "read");
  done("kill", 21 * kSecond, "n1 n2");
  history_.at(50 * kSecond).ok(1, "read", Value::List{"n3", "n1", "n2"});
  EXPECT_EQ(checked().verdict, Verdict::unknown);
}

TEST_F(MemberLists, WhoIsNoMemberHasNoList) {
  read(0, {});
  read(20 * kSecond, {});
  EXPECT_THAT(checked().reason, HasSubstr("no list of members was read after the nodes"));
}

TEST_F(MemberLists, AnythingElseCannotBeChecked) {
  history_.invoke(1, "read").ok(1, "read", 5);
  EXPECT_THAT(checked().reason, HasSubstr("expected a read that returns names of nodes"));
}

// A group in which each node learns a change of another one after a time below the bound, unless
// something is cut: then it may believe anything.
TEST(MemberListsProperty, WhatACorrectGroupSaysIsNeverWrong) {
  int judged = 0;
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    Rng rng(seed);
    const int nodes = 2 + static_cast<int>(rng.below(3));
    std::set<std::string> dead;
    std::map<std::string, std::map<std::string, std::pair<Time, bool>>> learns;  // who, of whom
    bool cut = false;
    const auto name = [&] { return "n" + std::to_string(1 + rng.below(nodes)); };
    HistoryBuilder history;
    Time now = 0;
    for (int i = 0; i < 60; ++i) {
      now += static_cast<Time>(rng.below(5 * kSecond));
      history.at(now);
      const std::string node = name();
      const auto all_learn = [&](const std::string& of, bool lives) {
        for (int who = 1; who <= nodes; ++who) {
          const Time after = static_cast<Time>(rng.below(kBound));
          learns["n" + std::to_string(who)][of] = {now + after, lives};
        }
      };
      if (rng.chance(1, 12)) {
        const bool kills = !dead.contains(node);
        history.invoke(kNemesis, kills ? "kill" : "start", node);
        history.info(kNemesis, kills ? "kill" : "start", node);
        kills ? void(dead.insert(node)) : void(dead.erase(node));
        all_learn(node, !kills);
      } else if (rng.chance(1, 12)) {
        cut = !cut;
        history.invoke(kNemesis, cut ? "start-partition" : "stop-partition");
        history.info(kNemesis, cut ? "start-partition" : "stop-partition");
        for (int of = 1; of <= nodes; ++of) {
          const std::string whom = "n" + std::to_string(of);
          all_learn(whom, !dead.contains(whom));
        }
      } else if (!dead.contains(node)) {
        Value::List list{Value(node)};
        for (int of = 1; of <= nodes; ++of) {
          const std::string whom = "n" + std::to_string(of);
          const auto known = learns[node].find(whom);
          const bool sure = !cut && (known == learns[node].end() || known->second.first <= now);
          const bool lives = known == learns[node].end() || known->second.second;
          if (whom != node && (sure ? lives : rng.chance(1, 2))) list.emplace_back(whom);
        }
        history.invoke(1, "read").ok(1, "read", list);
      }
    }
    const Report report = checked(*make_member_lists(nodes, kBound), history);
    ASSERT_NE(report.verdict, Verdict::invalid) << "seed " << seed << ": " << report.text;
    judged += report.verdict == Verdict::valid ? 1 : 0;
  }
  EXPECT_GT(judged, 500);
}

}  // namespace
}  // namespace faultline
