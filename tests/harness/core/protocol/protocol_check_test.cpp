#include "harness/core/protocol/protocol_check.hpp"

#include <gtest/gtest.h>

#include "harness/core/protocol/rules.hpp"

namespace faultline::protocol_check_test {
namespace {

// Expects that the value is refused if it is cut short, or if one of its first parts is missing.
template <class Mark>
void expect_damage_refused(const Value& value, std::size_t needed) {
  for (std::size_t i = 0; i < value.list().size(); ++i) {
    Value::List parts = value.list();
    parts[i] = {};
    EXPECT_EQ(Mark::parse(parts).has_value(), i >= needed) << i;
    parts.resize(i);
    EXPECT_FALSE(Mark::parse(parts).has_value()) << i;
  }
}

TEST(RuleBreach, IsReadBackFromItsValue) {
  using enum RuleBreach::Caveat;
  for (const RuleBreach::Caveat caveat : {none, voters, disk}) {
    RuleBreach breach{"two-votes", "n2", "n2 votes twice", 9, caveat};
    for (int messages = 0; messages <= 3; ++messages) {
      const RuleBreach read = RuleBreach::parse(breach.value()).value();
      EXPECT_EQ(read.value(), breach.value());
      EXPECT_EQ(read.caveat, caveat);
      EXPECT_EQ(std::ssize(read.messages), messages);
      breach.messages.push_back({messages, "n2", "n1", "vote-reply yes"});
    }
  }
}

TEST(RuleBreach, HasTheFormOfStoredHistories) {
  const RuleBreach breach{
      "old-term", "n2", "why", 9, RuleBreach::Caveat::disk, {{4, "n2", "n1", "vote"}}};
  EXPECT_EQ(breach.value().to_string(),
            R"(["old-term" "n2" "why" 9 "disk" [[4 "n2" "n1" "vote"]]])");
  expect_damage_refused<RuleBreach>(breach.value(), 5);
  EXPECT_FALSE(RuleBreach::parse(Value::List{"old-term", "n2", "why", 9, "moon", {}}));
  EXPECT_FALSE(RuleBreach::parse(Value::List{"old-term", "n2", "why", 9, "", Value(1, 2)}));
}

TEST(MessageTally, IsReadBackFromItsValue) {
  const MessageTally tally{"raft", 1, 2, 3, "why", 0, 5, {"old-term"}, {"rebuild"}};
  EXPECT_EQ(tally.value().to_string(), R"(["raft" 1 2 3 "why" 0 5 ["old-term"] ["rebuild"]])");
  EXPECT_EQ(MessageTally::parse(tally.value()).value().value(), tally.value());
  expect_damage_refused<MessageTally>(tally.value(), 5);
}

TEST(MessageTally, KeepsItsCountsGapsAndVoters) {
  MessageTally tally{"raft"};
  tally.compared = {{"two-votes", 2}};
  tally.gaps = {{{"stale-vote"}, "why", "term=1"}};
  tally.learnt = {"line"};
  tally.mapping = "It is not stored.";
  tally.voters = {{1, 2}, {3}, {{4, 5}, {6}}, {{1, true, 7, 2, 3, 7, 6}}};
  const Value value = tally.value();
  EXPECT_EQ(value.list().back().to_string(),
            R"([["changes" [1 2]] ["compared" [["two-votes" 2]]] ["elections" [3]] )"
            R"(["gaps" [[["stale-vote"] "why" "term=1"]]] ["learnt" ["line"]] )"
            R"(["quorums" [[1 1 7 2 3 7 6]]] ["unknown" [[4 5] [6 nil]]]])");
  EXPECT_EQ(MessageTally::parse(value).value().value(), value);
}

TEST(MessageTally, StoresNoNumberForNever) {
  const Value value = MessageTally{"paxos"}.value();
  EXPECT_EQ(value.to_string(), R"(["paxos" 0 0 0 "" nil nil [] []])");
  const MessageTally read = MessageTally::parse(value).value();
  EXPECT_EQ(read.problem_since, kNever);
  EXPECT_EQ(read.members_changed, kNever);
}

TEST(ProtocolRule, EachHasANameOfItsOwn) {
  for (const ProtocolRule* const one : rule::kAll) EXPECT_EQ(rule::named(one->name), one);
  EXPECT_EQ(rule::named("two votes"), nullptr);
}

}  // namespace
}  // namespace faultline::protocol_check_test
