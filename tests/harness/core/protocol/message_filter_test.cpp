// Tests the rules about messages: their text, their words in reports, and what they decide.
#include "harness/core/protocol/message_filter.hpp"

#include <gmock/gmock.h>

#include "harness/core/faults/cluster_state.hpp"
#include "harness/core/tools/fault_text.hpp"

namespace faultline::message_filter_test {
namespace {

using Action = MessageFilter::Action;
using Texts = std::vector<std::string>;

const Texts kVote{"vote", "/raft/vote"};
const Texts kAppend{"append"};

std::vector<MessageRule> rules(const Texts& texts) {
  std::vector<MessageRule> all;
  for (const std::string& text : texts) all.push_back(MessageRule::parse(text).value());
  return all;
}

TEST(MessageRule, ReadsItsOwnText) {
  for (const char* text : {"hold vote,vote-reply n1>n2 n3>n2", "drop all n1>n2 first 2",
                           "hold !vote n1>n2", "drop /raft/vote", "drop first first 1"})
    EXPECT_EQ(rules({text}).front().text(), text);
  for (const char* text :
       {"", "hold", "keep all n1>n2", "hold n1>n2", "hold a,,b n1>n2", "hold a, n1>n2",
        "hold all n1", "hold all n1>n1", "hold all clients>n1", "hold all n1>n2 first",
        "hold all n1>n2 first 0", "hold all first 1 n1>n2", "hold all first 99999999999999999999"})
    EXPECT_FALSE(MessageRule::parse(text)) << text;
}

TEST(MessageRule, HasWordsForReports) {
  const auto told = [](const Texts& texts) { return told_by_links(messages_with(rules(texts))); };
  EXPECT_EQ(told({"hold vote-reply n1>n2"}), "hold vote-reply from n1 to n2");
  EXPECT_EQ(told({"drop all n1>n2 n2>n1", "hold vote", "hold !vote n1>n3 n3>n2"}),
            "drop all messages between n1 and n2; hold all messages except vote on n1>n3 n3>n2");
  EXPECT_EQ(told({"drop vote n1>n2 n1>n3 n2>n1 n2>n3 first 2"}),
            "drop the next 2 vote from n1 n2 to n1 n2 n3");
}

TEST(MessageRule, SurvivesTheRemovalOfANode) {
  const Op op = messages_with(rules({"drop all n1>n2 first 2", "hold vote n1>n3 n3>n2"}));
  const Renaming without_first = [](NodeId node) {
    return node == 0 ? std::nullopt : std::optional(node - 1);
  };
  EXPECT_EQ(FaultOp::of(renamed(op, without_first).value())->rules, rules({"hold vote n2>n1"}));
}

TEST(MessageRule, CountsAsACutIfItTakesAllMessages) {
  ClusterState cluster({0, 1, 2});
  const auto set = [&cluster](const Texts& texts) {
    Op done = completion(messages_with(rules(texts)), OpType::info);
    done.process = kNemesis;
    cluster.see(done);
  };
  set({"drop all n1>n2 n1>n3"});
  EXPECT_THAT(cluster.up(), testing::ElementsAre(1, 2));
  set({"drop vote n1>n2 n1>n3"});
  EXPECT_EQ(cluster.up(), cluster.all());
  set({});
  EXPECT_THAT(cluster.message_rules(), testing::IsEmpty());
}

TEST(MessageFilter, LetsTheFirstFittingRuleDecide) {
  MessageFilter filter;
  filter.set_rules(rules({"hold /raft/vote n1>n2", "drop all n1>n2", "drop !vote n2>n1"}));
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::hold);
  EXPECT_EQ(filter.reconsider(kVote, 0, 1), Action::hold);
  EXPECT_FALSE(filter.drops_all(kVote, 0, 1));
  EXPECT_EQ(filter.decide(kAppend, 0, 1), Action::drop);
  EXPECT_TRUE(filter.drops_all({}, 0, 1));
  EXPECT_EQ(filter.decide(kVote, 1, 0), Action::pass);
  EXPECT_EQ(filter.decide(kAppend, 1, 0), Action::drop);
  EXPECT_EQ(filter.decide(kAppend, 0, 2), Action::pass);
}

TEST(MessageFilter, KeepsAMessageHeldAfterItsRuleIsUsedUp) {
  MessageFilter filter;
  filter.set_rules(rules({"hold vote n1>n2 first 1"}));
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::hold);
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::pass);
  filter.set_rules(rules({"hold vote n1>n2 first 1", "drop all n1>n2"}));
  EXPECT_EQ(filter.reconsider(kVote, 0, 1), Action::hold);
  EXPECT_FALSE(filter.drops_all(kVote, 0, 1));
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::drop);
  filter.set_rules(rules({"drop vote n1>n2 first 1"}));
  EXPECT_EQ(filter.reconsider(kVote, 0, 1), Action::drop);
  EXPECT_EQ(filter.reconsider(kVote, 0, 1), Action::pass);
}

TEST(MessageFilter, KeepsTheCountOfARuleThatStaysOrIsNarrowed) {
  MessageFilter filter;
  const std::string once = "drop all n1>n2 n1>n3 first 1";
  filter.set_rules(rules({once}));
  EXPECT_FALSE(filter.drops_all(kVote, 0, 1));
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::drop);
  filter.set_rules(rules({once, once}));
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::drop);
  EXPECT_EQ(filter.decide(kVote, 0, 1), Action::pass);
  filter.set_rules(rules({"drop all n1>n3 first 1"}));
  EXPECT_EQ(filter.decide(kVote, 0, 2), Action::pass);
  filter.set_rules(rules({"drop all"}));
  EXPECT_FALSE(filter.has_rules());
}

TEST(MessageFilter, CountsAMessageOnceUnderEachOfItsKinds) {
  MessageFilter filter;
  filter.decide(Texts{"vote", "vote", ""}, 0, 1);
  filter.decide(kAppend, 0, 1);
  filter.reconsider(kAppend, 0, 1);
  EXPECT_EQ(filter.counts(),
            (MessageCounts{{{"", 0, 1}, 2}, {{"append", 0, 1}, 1}, {{"vote", 0, 1}, 1}}));
}

TEST(MessageFilter, ChoosesEachMessageOfAWriteByItsOwnFields) {
  const Texts both{"/raft",      "append",        "entries", "[term=3][index=7..9]",
                   "vote-reply", "[term=4][ok=0]"};
  const auto holds = [&](const std::string& selector) {
    MessageFilter filter;
    filter.set_rules(rules({"hold " + selector + " n1>n2"}));
    return filter.decide(both, 0, 1) == Action::hold;
  };
  for (const char* selector : {"append[term=3]", "entries[index=9..]", "[term=4][ok=0]",
                               "/raft[term=2..3]", "!append[term=4]"})
    EXPECT_TRUE(holds(selector)) << selector;
  for (const char* selector : {"append[term=4]", "append[ok=0]", "[index=10..]", "[term=3][ok=0]",
                               "vote[term=4]", "append,![index=8]"})
    EXPECT_FALSE(holds(selector)) << selector;
}

TEST(MessageFilter, KeepsMessagesInOrderOnceSomebodyTakesThem) {
  MessageFilter filter;
  filter.decide(kVote, 0, 1);
  EXPECT_THAT(filter.take_messages(), testing::IsEmpty());
  filter.decide(kAppend, 1, 0);
  filter.decide(kVote, 0, 2);
  EXPECT_EQ(filter.take_messages(1).at(0).kinds, kAppend);
  EXPECT_EQ(filter.take_messages().at(0).to, 2);
  EXPECT_FALSE(filter.has_messages());
}

}  // namespace
}  // namespace faultline::message_filter_test
