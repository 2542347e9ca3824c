#include "harness/messages/message_tap.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/protocols/protocols.hpp"

namespace faultline::messages::message_tap_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr NodeId kClient = 3;
constexpr const char* kVote = R"({"type": "vote", "term": 1, "last_index": 0, "last_term": 0})";
constexpr const char* kGranted = R"({"type": "vote_reply", "term": 1, "granted": true})";
constexpr const char* kEntries =
    R"({"type": "append", "term": 1, "prev_index": 0, "prev_term": 0, "entries": [{"term": 1}]})";
constexpr const char* kAck = R"({"term": 1, "success": true})";

// There are three nodes, with one connection between each two.
class TappedCluster {
 public:
  explicit TappedCluster(const Mapping& mapping = {}, MessageTap::Decode decode = nullptr,
                         bool makes_texts = false)
      : tap({3, std::make_shared<Mapping>(mapping),
             [protocol = mapping.protocol] { return make_protocol_check(protocol, 3); },
             makes_texts},
            std::move(decode)) {}

  MessageTap::Route route(NodeId from, NodeId to) {
    ConnectionPtr& connection = connections_[std::minmax(from, to)];
    if (!connection) connection = tap.connect(from, to);
    return {connection, from < to ? Side::opener : Side::acceptor, from, to};
  }
  WritePtr send(NodeId from, NodeId to, const std::string& bytes) {
    now_ += kSecond;
    WritePtr write = tap.read(route(from, to), bytes, now_);
    tap.note_sent(write, now_);
    return write;
  }
  WritePtr deliver(NodeId from, NodeId to, const std::string& bytes) {
    WritePtr write = send(from, to, bytes);
    tap.note_arrived(write);
    return write;
  }
  std::vector<std::string> broken_rules() {
    std::vector<std::string> rules;
    const ProtocolReport report = tap.report().value();
    for (const RuleBreach& one : report.breaches) rules.push_back(one.rule + " by " + one.node);
    return rules;
  }
  MessageTally tally() { return tap.report().value().tally; }

  MessageTap tap;

 private:
  std::map<std::pair<NodeId, NodeId>, ConnectionPtr> connections_;
  Time now_ = 0;
};

TEST(MessageTap, GivesTheMessagesInTheBytesToTheCheck) {
  TappedCluster cluster;
  cluster.deliver(0, 1, kVote);
  cluster.deliver(1, 0, kGranted);
  cluster.deliver(0, 1, kEntries);
  cluster.deliver(1, 0, kAck);
  cluster.deliver(2, 1, kVote);
  EXPECT_THAT(cluster.broken_rules(), IsEmpty());
  cluster.send(1, 2, kGranted);
  EXPECT_THAT(cluster.broken_rules(), ElementsAre("two-votes by n2"));
  EXPECT_EQ(cluster.tap.report()->breaches.at(0).at, 6 * kSecond);
  EXPECT_EQ(cluster.tally().of_protocol, 6);
  EXPECT_EQ(cluster.tally().problem, "");
}

TEST(MessageTap, TellsTheCheckWhatHasNotArrivedAndWhoHasRestarted) {
  TappedCluster cluster;
  cluster.deliver(0, 1, kVote);
  cluster.send(1, 0, kGranted);
  cluster.send(0, 1, kEntries);
  cluster.send(2, 1, kVote);
  cluster.tap.note_start(2);  // So n3 may have lost its vote for itself.
  cluster.deliver(0, 2, kVote);
  cluster.send(2, 0, kGranted);
  EXPECT_THAT(cluster.broken_rules(), ElementsAre("no-majority by n1"));
}

TEST(MessageTap, NamesAWriteByTheMessagesThatItCompletes) {
  TappedCluster cluster;
  const std::string bytes = kEntries;
  EXPECT_THAT(cluster.send(0, 1, bytes.substr(0, 20))->kinds, IsEmpty());
  const WritePtr rest = cluster.send(0, 1, bytes.substr(20));
  EXPECT_THAT(rest->kinds, testing::IsSupersetOf({"append", "entries"}));
  EXPECT_EQ(rest->point, "append entries");
  EXPECT_THAT(cluster.send(1, 0, kAck)->kinds, testing::Contains("entries-reply"));
  const WritePtr both = cluster.send(0, 1, R"({"type": "ping"} {"term": 1, "prev_index": 1})");
  EXPECT_THAT(both->kinds, testing::IsSupersetOf({"ping", "append", "heartbeat"}));
  EXPECT_EQ(both->point, "append empty");
  EXPECT_EQ(cluster.send(1, 0, R"({"term": 1, "success": false})")->point, "append-reply no");
}

TEST(MessageKinds, AReplyWhoseRequestIsUnknownMayAnswerEntries) {
  SentMessage reply;
  reply.kind = MessageKind::append_reply;
  std::vector<std::string> kinds;
  add_kinds(reply, kinds);
  EXPECT_THAT(kinds, ElementsAre("append-reply", "entries-reply"));
}

TEST(MessageTap, PairsPipelinedRepliesOfHttp) {
  const auto http = [](const char* line, std::string_view body) {
    return fmt::format("{}\r\nContent-Length: {}\r\n\r\n{}", line, body.size(), body);
  };
  TappedCluster cluster;
  const WritePtr requests = cluster.send(0, 1,
                                         http("POST /prevote HTTP/1.1", R"({"term": 1})") +
                                             http("POST /vote HTTP/1.1", R"({"term": 1})"));
  ASSERT_EQ(requests->messages.size(), 2U);
  for (const ReadPtr& request : requests->messages) {
    const WritePtr reply = cluster.send(1, 0, http("HTTP/1.1 200 OK", R"({"granted": true})"));
    EXPECT_EQ(reply->messages.at(0)->request, request);
  }
}

TEST(MessageTap, ReadsClientsOnlyForTextsAndNeverJudgesThem) {
  EXPECT_EQ(TappedCluster().send(kClient, 0, kVote), nullptr);
  TappedCluster cluster({}, nullptr, true);
  EXPECT_THAT(cluster.deliver(kClient, 0, kVote)->text, HasSubstr("term:1"));
  EXPECT_EQ(cluster.send(1, 1, kVote), nullptr);
  EXPECT_EQ(cluster.tally().of_protocol, 0);
  EXPECT_EQ(cluster.send(0, 1, kVote)->text, "vote, term 1, log ends at 0 of term 0");
}

TEST(MessageTap, WithoutAMappingItHasKindsButNoReport) {
  MessageTap tap({.nodes = 3}, nullptr);
  const WritePtr datagram = tap.read({nullptr, Side::opener, 0, 1}, kGranted, 0);
  EXPECT_THAT(datagram->kinds, ElementsAre("vote_reply"));
  EXPECT_FALSE(tap.report().has_value());
}

TEST(MessageTap, BytesOfAnUnknownFormatAreAProblem) {
  TappedCluster cluster;
  cluster.deliver(0, 1, std::string("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", 11));
  EXPECT_THAT(cluster.tally().problem, HasSubstr("from n1 to n2 cannot be decoded"));
  EXPECT_EQ(cluster.tally().not_understood, 1);
}

TEST(MessageTap, BytesThatNeverBecomeAMessageAreAProblem) {
  TappedCluster cluster;
  cluster.deliver(0, 1, std::string(kVote) + R"({"type": "vo)");
  EXPECT_EQ(cluster.tally().not_understood, 0) << "a message may be cut off";
  for (int i = 0; i < 4; ++i)
    cluster.tap.read({cluster.tap.connect(0, 2), Side::opener, 0, 2}, std::string("\0\0\1\0{", 5),
                     0);
  EXPECT_THAT(cluster.tally().problem, HasSubstr("from n1 to n3 cannot be decoded"));
}

TEST(MessageTap, JudgesEachGroupByItself) {
  TappedCluster cluster({.fields = {{FieldRole::group, {{{"g"}}}}}});
  const auto lead = [&](NodeId node, int group) {
    cluster.deliver(node, 2, fmt::format(R"({{"g": {}, "term": 1, "prev_index": 0}})", group));
    cluster.deliver(2, node, kAck);
  };
  lead(0, 1);
  lead(1, 2);
  EXPECT_THAT(cluster.broken_rules(), IsEmpty());
  lead(0, 2);
  EXPECT_THAT(cluster.broken_rules(), ElementsAre("two-leaders by n1"));
  EXPECT_THAT(cluster.tap.report()->breaches.at(0).sentence, HasSubstr("(group 2)"));
}

TEST(MessageTap, ReadsAForeseenWriteOnce) {
  TappedCluster cluster;
  const WritePtr foreseen = cluster.tap.foresee(cluster.route(0, 1), kEntries, 0, 0);
  EXPECT_EQ(cluster.tap.foresee(cluster.route(0, 1), kEntries, 0, 0), foreseen);
  EXPECT_EQ(cluster.send(0, 1, kEntries), foreseen);
  EXPECT_EQ(cluster.tally().problem, "");
  cluster.tap.foresee(cluster.route(0, 1), kEntries, 0, 0);
  EXPECT_EQ(cluster.send(0, 1, kVote), nullptr);
  EXPECT_THAT(cluster.tally().problem, HasSubstr("other bytes than it was about to"));
}

Result<std::string> output(const std::string& text) {
  return {boost::system::in_place_value, text};
}

TEST(MessageTap, AsksADecoderOnceForAllWrites) {
  std::vector<std::string> asked;
  const auto decode = [&](const std::vector<std::string>& lines, std::size_t first) {
    asked.push_back(lines.at(first));
    return output(fmt::format("{0}\n{1}\n[]\n{0}\n{1}\n",
                              R"([{"kind": "vote", "term": 1, "id": 7}])",
                              R"([{"kind": "vote-reply", "ok": true, "id": 7}])"));
  };
  TappedCluster cluster({.decoder = {"decode"}}, decode);
  for (const auto& [from, to] : {std::pair(0, 1), {1, 0}, {2, 1}, {2, 1}, {1, 2}})
    cluster.deliver(from, to, "abc");
  EXPECT_THAT(asked, IsEmpty());
  EXPECT_THAT(cluster.broken_rules(), ElementsAre("two-votes by n2"));
  EXPECT_EQ(cluster.tally().of_protocol, 4);
  EXPECT_THAT(asked, ElementsAre(R"({"connection":1,"from":"n1","to":"n2","bytes":"YWJj"})"));
}

TEST(MessageTap, ADecoderThatFailsIsAProblem) {
  const auto problem_with = [](const Result<std::string>& answer) {
    TappedCluster cluster({.decoder = {"decode"}},
                          [&](const auto&, std::size_t) { return answer; });
    cluster.deliver(0, 1, "abc");
    return cluster.tally().problem;
  };
  EXPECT_EQ(problem_with(Error{"it has crashed"}), "it has crashed");
  EXPECT_THAT(problem_with(output("oops\n")), HasSubstr("not a list in JSON: oops"));
  EXPECT_THAT(problem_with(output("")), HasSubstr("not a list in JSON"));
  EXPECT_THAT(problem_with(output("[5]\n")), HasSubstr("not an object with a kind"));
  EXPECT_THAT(problem_with(output(std::string(100'000, '[') + std::string(100'000, ']'))),
              HasSubstr("not a list in JSON"));
}

TEST(MessageTap, JudgesPrintedMessagesInsteadOfTheBytes) {
  TappedCluster cluster({.is_printed = true});
  cluster.deliver(2, 1, kEntries);
  const Json append = parse_neutral(R"({"kind": "append", "term": 1, "prev_log_index": 0})");
  cluster.tap.note_printed(0, 1, append, kSecond);
  cluster.tap.note_printed(kClient, 1, append, kSecond);
  EXPECT_THAT(cluster.broken_rules(), IsEmpty());
  cluster.tap.note_printed(1, 2, append, kSecond);
  EXPECT_THAT(cluster.broken_rules(), ElementsAre("two-leaders by n2"));
}

}  // namespace
}  // namespace faultline::messages::message_tap_test
