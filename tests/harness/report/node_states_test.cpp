#include "harness/report/node_states.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::node_states_test {
namespace {

using testing::HasSubstr;

constexpr const char* kHeader = R"({"faultline-trace":1,"nodes":3})"
                                "\n";

NodeStates read(const std::string& lines) {
  auto states = read_node_states(Source::of_text("trace.jsonl", kHeader + lines));
  EXPECT_TRUE(states) << states.error().message;
  return states ? *states : NodeStates{};
}

std::string error_of(const std::string& text) {
  const auto states = read_node_states(Source::of_text("trace.jsonl", text));
  return states ? "no error" : states.error().message;
}

TEST(NodeStates, MessagesShowALeaderOnlyUntilItsNextHeartbeatIsDue) {
  const NodeStates states =
      read(R"({"at":100,"node":0,"says":{"term":2,"leads":true,"log":4,"commit":3}}
{"at":110,"node":1,"says":{"term":2,"leads":false,"log":4,"commit":-1}}
{"at":150,"node":0,"says":{"term":2,"leads":true,"log":4,"commit":3}}
{"at":900,"node":0,"says":{"term":3,"leads":false,"log":-1,"commit":3}}
{"at":950,"node":1,"is":"down"}
)");
  const NodeStates::Stretch& led = states.stretches.at(0);
  EXPECT_EQ(std::tuple(led.node, led.begin, led.end, led.term), std::tuple(0, 100, 200, 2U));
  std::vector<std::tuple<NodeId, Time, std::int64_t>> logs;
  for (const auto& one : states.progress) logs.emplace_back(one.node, one.at, one.log);
  EXPECT_THAT(logs, testing::ElementsAre(std::tuple(0, 100, 4), std::tuple(1, 110, 4),
                                         std::tuple(0, 900, -1), std::tuple(1, 950, -1)));
}

TEST(NodeStates, ALongSilenceOfALeaderIsNotTakenForItsHeartbeatInterval) {
  std::string trace;
  for (const Time at : {Time{100}, Time{150}, 3 * kSecond}) {
    trace += R"({"node":0,"says":{"term":2,"leads":true,"log":4,"commit":3},"at":)" +
             std::to_string(at) + "}\n";
  }
  trace += R"({"at":9000000000,"node":1,"is":"down"})";
  EXPECT_EQ(read(trace + "\n").stretches.at(0).end, 3 * kSecond + 50);
}

TEST(NodeStates, StretchesOfANodesTime) {
  const NodeStates states = read(R"({"at":1,"node":0,"is":"up"}
{"at":5,"node":0,"leader":true,"term":2,"commit":7}
{"at":110,"node":0,"leader":true,"term":2,"commit":9}
{"at":120,"node":0,"is":"paused"}
{"at":130,"node":0,"is":"resumed"}
{"at":140,"node":0,"leader":false,"term":3,"commit":9}
{"at":150,"node":1,"is":"down"}
{"at":160,"node":1,"is":"up"}
{"at":170,"node":2,"leader":true,"term":3,"commit":0}
{"at":180,"node":2,"is":"down"}
)");
  using Phase = NodeStates::Phase;
  std::vector<std::tuple<NodeId, Phase, Time, Time, std::uint64_t>> found;
  for (const auto& s : states.stretches)
    found.emplace_back(s.node, s.phase, s.begin, s.end, s.term);
  EXPECT_THAT(found, testing::UnorderedElementsAre(std::tuple(0, Phase::leader, 5, 120, 2U),
                                                   std::tuple(0, Phase::leader, 130, 140, 2U),
                                                   std::tuple(0, Phase::paused, 120, 130, 0U),
                                                   std::tuple(1, Phase::down, 150, 160, 0U),
                                                   std::tuple(2, Phase::leader, 170, 180, 3U),
                                                   std::tuple(2, Phase::down, 180, kNever, 0U)));
  ASSERT_EQ(states.commits.size(), 2U);
  EXPECT_EQ(states.commits[1].index, 9U);
  EXPECT_EQ(states.commits[1].at, 110);
}

TEST(NodeStates, AnotherTermIsAnotherStretch) {
  const NodeStates states = read(R"({"at":110,"node":0,"leader":true,"term":2,"commit":0}
{"at":120,"node":0,"leader":true,"term":4,"commit":0}
)");
  ASSERT_EQ(states.stretches.size(), 2U);
  EXPECT_EQ(states.stretches[0].end, 120);
  EXPECT_EQ(states.stretches[1].term, 4U);
}

TEST(NodeStates, WhatANodeThatWasKilledCommitsAgainIsNew) {
  const NodeStates states = read(R"({"at":110,"node":0,"leader":false,"term":2,"commit":5}
{"at":120,"node":0,"is":"down"}
{"at":130,"node":0,"is":"up"}
{"at":140,"node":0,"leader":false,"term":2,"commit":3}
)");
  EXPECT_EQ(states.commits.size(), 2U);
}

TEST(NodeStates, MessagesAndALastLineThatIsNotWholeAreLeftOut) {
  const NodeStates states = read(R"({"at":1,"node":0,"leader":true,"term":1,"commit":0}
{"at":2,"sent":1,"from":0,"to":1,"text":"vote","message":{"node":1,"leader":true}}
{"at":3,"node":0,"lea)");
  ASSERT_EQ(states.stretches.size(), 1U);
  EXPECT_EQ(states.stretches[0].end, kNever);
}

TEST(NodeStates, APausedNodeDoesNotLead) {
  const NodeStates states = read(R"({"at":1,"node":0,"leader":true,"term":1,"commit":0}
{"at":3,"node":1,"is":"paused"}
{"at":4,"node":0,"is":"paused"}
{"at":6,"node":0,"is":"resumed"}
{"at":8,"node":0,"is":"paused"}
{"at":9,"node":2,"leader":true,"term":2,"commit":0}
{"at":12,"node":0,"is":"resumed"}
{"at":12,"node":0,"leader":false,"term":2,"commit":0}
{"at":20,"node":2,"is":"paused"}
)");
  std::vector<std::tuple<NodeId, Time, Time>> found;
  for (const auto& s : states.stretches) {
    if (s.phase == NodeStates::Phase::leader) found.emplace_back(s.node, s.begin, s.end);
  }
  EXPECT_THAT(found,
              testing::ElementsAre(std::tuple(0, 1, 4), std::tuple(0, 6, 8), std::tuple(2, 9, 20)));
}

TEST(NodeStates, ErrorsNameThePlaceAndWhatWasExpected) {
  EXPECT_THAT(error_of(""), HasSubstr("trace.jsonl:1:1: expected a trace"));
  EXPECT_THAT(error_of("[1]\n"), HasSubstr("trace.jsonl:1:1: expected the first line of a trace"));
  EXPECT_THAT(error_of(R"({"faultline-trace":1,"nodes":0})"), HasSubstr("expected 1 to 10000"));
  const auto error_in = [](const std::string& line) { return error_of(kHeader + line + "\n"); };
  EXPECT_THAT(error_in(R"({"node":)"), HasSubstr("trace.jsonl:2:1: expected JSON"));
  EXPECT_THAT(error_in(R"([{"node":1}])"), HasSubstr("expected a JSON object"));
  EXPECT_THAT(error_in(R"({"node":1,"is":"up"})"), HasSubstr("'at' that is a whole number"));
  EXPECT_THAT(error_in(R"({"at":1,"node":-1,"is":"up"})"), HasSubstr("'node' from 0 to 2"));
  EXPECT_THAT(error_in(R"({"at":1,"node":3,"is":"up"})"), HasSubstr("'node' from 0 to 2"));
  EXPECT_THAT(error_in(R"({"at":1,"node":0,"is":"ill"})"),
              HasSubstr("expected 'is' to be up, down, paused or resumed"));
}

}  // namespace
}  // namespace faultline::node_states_test
