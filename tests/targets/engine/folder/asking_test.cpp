#include "targets/engine/folder/asking.hpp"

#include <gtest/gtest.h>

#include "targets/engine/folder/members.hpp"

namespace faultline::folder {
namespace {

const std::vector<std::string> kAddresses{"10.99.0.1", "10.99.0.2", "10.99.0.10"};

TEST(NodeIn, ReadsTheNumberOfANode) {
  EXPECT_EQ(node_in("2", 0, kAddresses, 1), 1);
  EXPECT_EQ(node_in("2", 0, kAddresses, 0), 2);
  EXPECT_EQ(node_in("LEADER", 1, kAddresses, 0), 1);
  for (const char* nobody : {"0", "-1", "4"})
    EXPECT_EQ(node_in(nobody, 0, kAddresses, 1), std::nullopt) << nobody;
}

TEST(NodeIn, ReadsNamesAddressesAndUrls) {
  for (const char* text : {"n2", "10.99.0.2", "10.99.0.2:7000", "http://10.99.0.2:7000/x", "n2:1",
                           "10.99.0.2\n6379"}) {
    EXPECT_EQ(node_in(text, 0, kAddresses), 1) << text;
  }
  EXPECT_EQ(node_in("10.99.0.10", 0, kAddresses), 2);
  EXPECT_EQ(node_in("true", 2, kAddresses), 2) << "the one that was asked";
  EXPECT_EQ(node_in("leader", 1, kAddresses), 1);
  for (const char* text : {"", "false", "follower", "n4", "10.99.0.3", "null"}) {
    EXPECT_EQ(node_in(text, 0, kAddresses), std::nullopt) << text;
  }
}

TEST(PartOfAnswer, IsTheTextOrWhatStandsAtThePointer) {
  EXPECT_EQ(part_of_answer(" n1\n", ""), "n1");
  EXPECT_EQ(part_of_answer(R"({"a":{"leader":"n1","term":7,"me":true}})", "/a/leader"), "n1");
  EXPECT_EQ(part_of_answer(R"({"a":{"leader":"n1","term":7,"me":true}})", "/a/term"), "7");
  EXPECT_EQ(part_of_answer(R"({"a":{"leader":"n1","term":7,"me":true}})", "/a/me"), "true");
  for (const char* answer : {"", "{}", "no json", R"({"leader":null})", R"({"leader":""})"}) {
    EXPECT_EQ(part_of_answer(answer, "/leader"), std::nullopt) << answer;
  }
  EXPECT_EQ(part_of_answer("\n", ""), std::nullopt);
}

TEST(LeaderOf, IsTheLatestTermsOrWhomMostName) {
  EXPECT_EQ(leader_of({Leader(0, 3), Leader(1, 4), Leader(0, 3)}), Leader(1, 4));
  EXPECT_EQ(leader_of({Leader(0), Leader(1), Leader(1)}), Leader(1));
  EXPECT_EQ(leader_of({Leader(0), std::nullopt}), Leader(0));
  EXPECT_EQ(leader_of({Leader(0), Leader(1)}), std::nullopt) << "one of them is cut off";
  EXPECT_EQ(leader_of({std::nullopt, std::nullopt}), std::nullopt);
}

TEST(LeaderOf, TheNewestClaimBreaksATie) {
  EXPECT_EQ(leader_of({Leader(0), Leader(1)}, {{0, 5}, {1, 9}}), Leader(1));
  EXPECT_EQ(leader_of({Leader(0), Leader(1)}, {{0, 5}, {1, 5}}), std::nullopt);
  EXPECT_EQ(leader_of({Leader(0), Leader(1), Leader(0)}, {{0, 5}, {1, 9}}), Leader(0));
}

TEST(NodesIn, ReadsListsOfAnyKind) {
  using Nodes = std::vector<NodeId>;
  EXPECT_EQ(nodes_in("n3 n1\n", kAddresses), (Nodes{0, 2}));
  EXPECT_EQ(nodes_in(R"(["10.99.0.1:7000","10.99.0.2:7000"])", kAddresses), (Nodes{0, 1}));
  EXPECT_EQ(nodes_in("n1,n1", kAddresses), (Nodes{0}));
  for (const char* answer : {"", "[]", "n1 n9", "error: no quorum", "true"}) {
    EXPECT_EQ(nodes_in(answer, kAddresses), std::nullopt) << answer;
  }
}

}  // namespace
}  // namespace faultline::folder
