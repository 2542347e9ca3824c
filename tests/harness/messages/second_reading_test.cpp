// Each test plays a few messages of a dialect, and looks at what a second reading makes of them.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/protocols/protocols.hpp"
#include "harness/messages/message_tap.hpp"

namespace faultline::messages::second_reading_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

// Three nodes, numbered from 1, send each other datagrams, which all arrive.
class Dialect {
 public:
  explicit Dialect(const Mapping& mapping = {})
      : tap_({3, std::make_shared<Mapping>(mapping),
              [protocol = mapping.protocol] { return make_protocol_check(protocol, 3); }},
             nullptr) {}

  void send(int from, int to, const char* type, const std::string& fields) {
    write({nullptr, Side::opener, from - 1, to - 1},
          fmt::format(R"({{"type": "{}", {}}})", type, fields));
  }
  void post(int from, int to, const char* path, const std::string& fields,
            const std::string& reply) {
    const auto http = [](const std::string& line, const std::string& body) {
      return fmt::format("{}\r\nContent-Length: {}\r\n\r\n{{{}}}", line, body.size() + 2, body);
    };
    const ConnectionPtr connection = tap_.connect(from - 1, to - 1);
    write({connection, Side::opener, from - 1, to - 1},
          http(fmt::format("POST {} HTTP/1.1", path), fields));
    write({connection, Side::acceptor, to - 1, from - 1}, http("HTTP/1.1 200 OK", reply));
  }
  // The other nodes vote for the node, whose log is empty.
  void elect(int node, int term, const std::string& more = "") {
    for (const int to : {1, 2, 3}) {
      if (to == node) continue;
      send(node, to, "vote",
           fmt::format(R"("term": {}, "last_index": 0, "last_term": 0{})", term, more));
      send(to, node, "vote_reply", fmt::format(R"("term": {}, "granted": true{})", term, more));
    }
  }
  // n1 sends an append of term 1, which has one entry unless it is empty.
  void append(int to, int previous, bool is_empty, int commit, const std::string& reply) {
    send(1, to, "append",
         fmt::format(
             R"("term": 1, "prev_index": {}, "prev_term": {}, "commit": {}, "entries": [{}])",
             previous, std::min(previous, 1), commit, is_empty ? "" : R"({"term": 1})"));
    send(to, 1, "append_reply", R"("term": 1, )" + reply);
  }

  ProtocolReport report() { return tap_.report().value(); }
  // Returns "valid", "unknown: WHY" or the rule that is broken.
  std::string verdict() {
    const ProtocolReport all = report();
    for (const RuleBreach& breach : all.breaches) {
      if (breach.doubt.empty() && breach.at < all.tally.problem_since) return breach.rule;
    }
    if (!all.tally.problem.empty()) return "unknown: " + all.tally.problem;
    return all.breaches.empty() ? "valid" : "unknown: " + all.breaches.front().doubt;
  }

 private:
  void write(const MessageTap::Route& route, const std::string& bytes) {
    now_ += kMillisecond;
    const WritePtr write = tap_.read(route, bytes, now_);
    tap_.note_sent(write, now_);
    tap_.note_arrived(write);
  }

  MessageTap tap_;
  Time now_ = 0;
};

std::string acked(int index) {
  return fmt::format(R"("success": true, "match_index": {})", index);
}

TEST(SecondReading, AFollowerThatKeepsRefusingDoesNotTurnItsHintIntoTheFlag) {
  Dialect dialect;
  dialect.elect(1, 1);
  for (int previous = 0; previous < 3; ++previous)
    dialect.append(2, previous, false, previous, R"("success": true, "conflict_index": 0)");
  for (int i = 0; i < 40; ++i)
    dialect.append(3, 0, false, 3, R"("success": false, "conflict_index": 7)");
  EXPECT_EQ(dialect.verdict(), "valid");
  EXPECT_THAT(dialect.report().tally.learnt, IsEmpty());
}

TEST(SecondReading, ARefusalWithANameOfItsOwnMakesNoSecondLeader) {
  for (const char* name : {"append_mismatch", "append_behind"}) {
    Dialect dialect;
    dialect.elect(1, 1);
    dialect.append(2, 0, false, 0, acked(1));
    dialect.elect(3, 2);
    dialect.send(3, 2, "append", R"("term": 2, "prev_index": 0, "prev_term": 0, "commit": 0)");
    dialect.send(2, 1, name, R"("term": 2)");
    for (const RuleBreach& breach : dialect.report().breaches)
      EXPECT_TRUE(breach.rule != "two-leaders" || !breach.doubt.empty()) << name;
  }
}

TEST(SecondReading, TheNextAppendShowsWhichIndexFollowsNull) {
  for (const int first : {0, 1}) {
    Dialect dialect;
    for (const int to : {2, 3}) {
      dialect.send(1, to, "vote", R"("term": 1, "last_index": null, "last_term": null)");
      dialect.send(to, 1, "vote_reply", R"("term": 1, "granted": true)");
    }
    for (int i = 0; i < 3; ++i) {
      const std::string previous = i == 0 ? "null" : std::to_string(first + i - 1);
      dialect.send(1, 2, "append",
                   fmt::format(R"("term": 1, "prev_index": {}, "prev_term": {}, "commit": {}, )"
                               R"("entries": [{{"term": 1, "command": {}}}])",
                               previous, i == 0 ? "null" : "1", first == 0 ? "null" : "0", i));
      dialect.send(2, 1, "append_reply", R"("term": 1, )" + acked(first + i));
    }
    EXPECT_EQ(dialect.verdict(), "valid") << first;
    EXPECT_EQ(dialect.report().tally.learnt.empty(), first == 0);
  }
}

// The leader idles, sends an entry, and idles again.
void commit_one(Dialect& dialect, int before, int with_entry, int after) {
  dialect.elect(1, 1);
  for (int i = 0; i < 2; ++i) dialect.append(2, 0, true, before, acked(0));
  dialect.append(2, 0, false, with_entry, acked(1));
  for (int i = 0; i < 2; ++i) dialect.append(2, 1, true, after, acked(1));
}

TEST(SecondReading, AnIdleLeaderShowsThatItsCommitNamesTheNextIndex) {
  Dialect dialect;
  commit_one(dialect, 1, 1, 2);
  EXPECT_EQ(dialect.verdict(), "valid");
  EXPECT_THAT(dialect.report().tally.learnt,
              Contains(HasSubstr(R"({"at": "commit", "plus": -1})")));
}

TEST(SecondReading, NoReadingIsChosenJustBecauseItBreaksNoRule) {
  Dialect dialect;
  commit_one(dialect, 0, 1, 1);
  EXPECT_EQ(dialect.verdict(), "early-commit");
  EXPECT_THAT(dialect.report().tally.learnt, IsEmpty());
}

TEST(SecondReading, WhatTheMappingSaysIsNotQuestioned) {
  Dialect dialect({.fields = {{FieldRole::commit, {{{"commit"}}}}}});
  commit_one(dialect, 1, 1, 2);
  EXPECT_EQ(dialect.verdict(), "early-commit");
}

TEST(SecondReading, FindsTheIndexOfAReplyButRestsNoFindingOnItAlone) {
  Dialect dialect;
  dialect.elect(1, 1);
  for (const int i : {0, 1})
    dialect.append(2, i, false, i, fmt::format(R"("ok": true, "upto": {})", i + 2));
  EXPECT_EQ(dialect.verdict(), "valid");
  EXPECT_THAT(dialect.report().tally.gaps, IsEmpty());
  dialect.send(3, 2, "vote", R"("term": 2, "last_index": 0, "last_term": 0)");
  dialect.send(2, 3, "vote_reply", R"("term": 2, "granted": true)");
  EXPECT_THAT(dialect.verdict(), HasSubstr(R"("match_index": {"at": "upto", "plus": -1})"));
}

TEST(SecondReading, TheFlagIsTheFieldThatTurnsWhenANodeMustRefuse) {
  for (const auto& [yes, no] :
       {std::pair(R"("ok": true, "granted": true)", R"("ok": true, "granted": false)"),
        {R"("state": "fine")", R"("state": "stale")"},
        {R"("code": 0)", R"("code": 7)"},
        {R"("for": "n1", "x": 1)", R"("for": "n1", "x": 1)"}}) {
    Dialect dialect;
    const std::string request = R"("term": 1, "last_index": 0, "last_term": 0)";
    dialect.post(1, 2, "/vote", request, std::string(R"("term": 1, )") + yes);
    dialect.post(3, 2, "/vote", request, std::string(R"("term": 1, )") + no);
    dialect.append(2, 0, false, 0, acked(1));
    EXPECT_EQ(dialect.verdict(), "valid") << yes;
  }
}

TEST(SecondReading, AReplyWithoutAnyFlagIsNoYesIfARefusalLooksTheSame) {
  Dialect dialect;
  for (const int node : {1, 3})
    dialect.post(node, 2, "/vote", R"("term": 1, "last_index": 0, "last_term": 0)", R"("term": 1)");
  dialect.append(2, 0, false, 0, acked(1));
  EXPECT_THAT(dialect.verdict(), HasSubstr("vote-reply messages lack ok"));
}

TEST(SecondReading, AReceiptIsNoAnswer) {
  Dialect dialect;
  const auto one_way = [&](int from, int to, const char* path, const std::string& fields) {
    dialect.post(from, to, path, R"("term": 1, )" + fields, R"("ok": true)");
  };
  for (const int node : {1, 3}) {
    one_way(node, 2, "/vote", R"("last_index": 0, "last_term": 0)");
    one_way(2, node, "/vote_reply", fmt::format(R"("granted": {})", node == 1));
  }
  one_way(1, 2, "/append", R"("prev_index": 0, "prev_term": 0, "commit": 0)");
  one_way(2, 1, "/append_reply", acked(0));
  EXPECT_EQ(dialect.verdict(), "valid");
  EXPECT_THAT(dialect.report().tally.learnt, Contains(R"("receipts": true)"));
}

TEST(SecondReading, APreVoteComesBeforeTheVote) {
  Dialect dialect;
  dialect.elect(3, 1, R"(, "dry": true)");
  dialect.elect(1, 1, R"(, "dry": true)");
  dialect.elect(1, 1, R"(, "dry": false)");
  dialect.append(2, 0, false, 0, acked(1));
  EXPECT_EQ(dialect.verdict(), "valid");
}

TEST(SecondReading, TwoGroupsMakeTheVerdictUnknownButTwoSendersDoNot) {
  for (const bool is_group : {true, false}) {
    Dialect dialect;
    const auto lead = [&](int node, int term, int name) {
      const std::string common = fmt::format(R"("g": {}, "term": {}, )", name, term);
      const std::string yes = fmt::format(R"("term": {}, "ok": true)", term);
      dialect.post(node, 3, "/vote", common + R"("last_index": 0, "last_term": 0)", yes);
      dialect.post(node, 3, "/append", common + R"("prev_index": 0, "prev_term": 0)", yes);
    };
    lead(1, 1, 1);
    lead(2, 1, 2);
    lead(1, 2, 1);
    lead(2, is_group ? 2 : 3, 2);
    EXPECT_THAT(dialect.verdict(), HasSubstr(is_group ? R"("group": "g")" : "two-votes"));
  }
}

TEST(SecondReading, FollowersMaySendHeartbeatsToo) {
  Dialect dialect;
  commit_one(dialect, 0, 0, 1);
  dialect.append(3, 0, false, 1, acked(1));
  for (const int from : {1, 2, 3}) {
    for (const int step : {0, 1})
      dialect.send(from, (from + step) % 3 + 1, "heartbeat", R"("term": 1)");
  }
  EXPECT_EQ(dialect.verdict(), "valid");
}

// n2 promises, and accepts a value for each of the slots.
void lead_paxos(Dialect& dialect, int node, const std::string& ballot,
                std::initializer_list<int> slots) {
  dialect.send(node, 2, "prepare", fmt::format(R"({}, "slot": {})", ballot, *slots.begin()));
  dialect.send(2, node, "promise", ballot + R"(, "accepted": [])");
  for (const int slot : slots) {
    dialect.send(node, 2, "accept",
                 fmt::format(R"({0}, "slot": {1}, "decree": "v{1}")", ballot, slot));
    dialect.send(2, node, "accepted", fmt::format(R"({}, "slot": {})", ballot, slot));
  }
}

TEST(SecondReading, FindsTheOrderOfABallotTheScopeOfAPrepareAndTheValue) {
  Dialect dialect({Protocol::paxos});
  lead_paxos(dialect, 3, R"("ballot": [3, 1])", {1, 2, 3});
  lead_paxos(dialect, 1, R"("ballot": [1, 2])", {4, 5, 6});
  EXPECT_EQ(dialect.verdict(), "valid");
  for (const char* const line : {R"({"at": "/ballot/1", "then": "/ballot/0"})",
                                 R"("first_slot": "slot")", R"("value": "decree")"})
    EXPECT_THAT(dialect.report().tally.learnt, Contains(HasSubstr(line)));
  lead_paxos(dialect, 3, R"("ballot": [3, 3])", {6, 7, 8});
  EXPECT_EQ(dialect.verdict(), "forgotten-value");
}

TEST(SecondReading, APrepareWhoseSlotIsNullIsAskedAboutOnlyOnce) {
  Dialect dialect({Protocol::paxos});
  dialect.send(1, 2, "prepare", R"("ballot": 1, "slot": null)");
  lead_paxos(dialect, 1, R"("ballot": 2)", {1, 2, 3});
  EXPECT_EQ(dialect.verdict(), "valid");
}

TEST(SecondReading, AFieldThatNamesTheProposerMayBreakTies) {
  Dialect dialect({Protocol::paxos});
  lead_paxos(dialect, 1, R"("ballot": 1, "by": 1)", {1, 2, 3});
  lead_paxos(dialect, 3, R"("ballot": 1, "by": 3)", {4, 5, 6});
  EXPECT_THAT(dialect.verdict(), HasSubstr(R"({"at": "ballot", "then": "by"})"));
}

TEST(SecondReading, ATrialGivesTheWholeMapping) {
  Dialect dialect({.text = R"({"name": "raft", "skip": ["old-term"]})", .is_on_trial = true});
  commit_one(dialect, 1, 1, 2);
  const Json mapping = Json::parse(dialect.report().tally.mapping);
  EXPECT_EQ(mapping["skip"][0], "old-term");
  EXPECT_EQ(mapping["messages"]["append"]["commit"]["plus"], -1);
  EXPECT_EQ(mapping["messages"]["vote-reply"].dump(),
            R"({"when":"vote_reply","term":"term","ok":"granted"})");
}

TEST(SecondReading, AFieldWithASimilarNameAsksForALineIfItWouldShowABreach) {
  const auto verdict_with = [](const char* name, int commit) {
    Dialect dialect;
    dialect.elect(1, 1);
    dialect.send(1, 2, "append",
                 fmt::format(R"("term": 1, "prev_index": 0, "prev_term": 0, "{}": {}, {})", name,
                             commit, R"("entries": [{"term": 1}])"));
    dialect.send(2, 1, "append_reply", R"("term": 1, )" + acked(1));
    return dialect.verdict();
  };
  EXPECT_THAT(verdict_with("my_commit_mark", 1),
              HasSubstr(R"(only if the messages mean "messages": {"append": {"commit": "my_)"));
  EXPECT_EQ(verdict_with("my_commit_mark", 0), "valid");
  EXPECT_EQ(verdict_with("my_mark", 1), "valid");
}

}  // namespace
}  // namespace faultline::messages::second_reading_test
