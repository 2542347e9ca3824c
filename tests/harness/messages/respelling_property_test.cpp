// Respells the runs of the models of Raft and Paxos, and reads them with the protocol's name alone.
// FAULTLINE_SEED and FAULTLINE_HISTORIES vary the runs.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "harness/messages/message_tap.hpp"
#include "tests/checkers/protocols/paxos_model.hpp"
#include "tests/checkers/protocols/raft_model.hpp"
#include "tests/checkers/settings.hpp"
#include "tests/harness/messages/respelling.hpp"

namespace faultline::messages::respelling_property_test {
namespace {

// Writes the messages of a model in another spelling, and lets a tap read them.
class RespelledRun final : public ProtocolCheck {
 public:
  RespelledRun(Protocol protocol, int nodes, const Rng& rng)
      : spelling(protocol, rng),
        tap({nodes, std::make_shared<Mapping>(Mapping{protocol}),
             [=] { return make_protocol_check(protocol, nodes); }},
            nullptr) {}

  void see_sent(const MessagePtr& message) override {
    const bool is_answer = is_reply(message->kind);
    ConnectionPtr connection;
    if (spelling.uses_connections() && !is_answer) {
      connection = connections_[message.get()] = tap.connect(message->from, message->to);
    } else if (spelling.uses_connections()) {
      connection = connections_[message->request.get()];
    }
    const MessageTap::Route route{connection, is_answer ? Side::acceptor : Side::opener,
                                  message->from, message->to};
    const WritePtr write = writes_[message] =
        tap.read(route, spelling.bytes_of(*message), message->sent);
    tap.note_sent(write, message->sent);
  }
  void see_arrived(const MessagePtr& message) override { tap.note_arrived(writes_.at(message)); }
  void see_start(NodeId node) override { tap.note_start(node); }
  ProtocolReport report() const override { return {}; }

  Respelling spelling;
  MessageTap tap;

 private:
  std::map<MessagePtr, WritePtr> writes_;
  std::map<const SentMessage*, ConnectionPtr> connections_;
};

struct Outcome {
  ProtocolReport plain;  // of the messages as the model has made them
  ProtocolReport respelled;
  std::string spelling;

  const RuleBreach* finding() const {
    for (const RuleBreach& one : respelled.breaches) {
      if (one.doubt.empty() && one.at < respelled.tally.problem_since) return &one;
    }
    return nullptr;
  }
  bool is_valid() const { return respelled.breaches.empty() && respelled.tally.problem.empty(); }
  bool is_not_judged(const std::string& rule) const {
    return std::ranges::any_of(respelled.tally.gaps, [&](const MessageTally::Gap& gap) {
      return std::ranges::count(gap.rules, rule) > 0;
    });
  }
  std::string text() const {
    std::string text =
        fmt::format("spelling: {}\nlearnt: {}", spelling, fmt::join(respelled.tally.learnt, "; "));
    for (const MessageTally::Kind& kind : respelled.tally.kinds)
      text +=
          fmt::format("\n{} x {} as {}: {}", kind.count, kind.on_wire, kind.meaning, kind.detail);
    return text;
  }
};

// A mistake of 0 is none.
Outcome run_respelled(Protocol protocol, std::uint64_t run, int mistake) {
  const int nodes = run % 2 == 0 ? 3 : 5;
  RespelledRun respelled(protocol, nodes, Rng(seed()).split("spelling").split(run));
  const protocols::ModelSetup setup{
      .nodes = nodes, .pairs_replies = false, .run = run, .listener = &respelled};
  const protocols::ModelOutcome model =
      protocol == Protocol::raft
          ? run_raft_model(setup, static_cast<protocols::RaftMistake>(mistake))
          : run_paxos_model(setup, static_cast<protocols::PaxosMistake>(mistake));
  return {model.report, respelled.tap.report().value(), respelled.spelling.text()};
}

class Respelled : public testing::TestWithParam<Protocol> {};

TEST_P(Respelled, ACorrectRunIsNeverInvalid) {
  const std::uint64_t runs = histories_per_model(200);
  std::uint64_t valid = 0;
  for (std::uint64_t run = 0; run < runs; ++run) {
    const Outcome outcome = run_respelled(GetParam(), run, 0);
    if (const RuleBreach* const finding = outcome.finding())
      ADD_FAILURE() << "run " << run << ": " << finding->sentence << "\n" << outcome.text();
    valid += outcome.is_valid() ? 1 : 0;
  }
  fmt::print("{} of {} runs are valid\n", valid, runs);
  EXPECT_GT(valid, runs / 3) << "calling every run unknown would pass this test";
}

// With the default seed, two of these have a flag `ok` that never says no beside the real answer.
// In the third, the first slot of most prepares is shifted to zero, and so left out.
TEST(RespelledRuns, ThatTheValuesHardlyDecideAreNotInvalid) {
  for (const auto& [protocol, run] :
       {std::pair(Protocol::raft, 1193U), {Protocol::paxos, 1213U}, {Protocol::paxos, 1333U}}) {
    const Outcome outcome = run_respelled(protocol, run, 0);
    EXPECT_EQ(outcome.finding(), nullptr) << "run " << run << "\n" << outcome.text();
  }
}

TEST_P(Respelled, ABreachIsNeverValidUnlessItsRuleIsNamedAsNotJudged) {
  const int mistakes = GetParam() == Protocol::raft
                           ? static_cast<int>(protocols::RaftMistake::commits_old_entries)
                           : static_cast<int>(protocols::PaxosMistake::chooses_with_minority);
  std::uint64_t broken = 0;
  std::uint64_t found = 0;
  for (std::uint64_t run = 0; run < histories_per_model(200); ++run) {
    const Outcome outcome =
        run_respelled(GetParam(), run, 1 + static_cast<int>(run / 2) % mistakes);
    if (outcome.plain.breaches.empty() || !outcome.plain.tally.problem.empty()) continue;
    ++broken;
    found += outcome.finding() != nullptr ? 1 : 0;
    const RuleBreach& first = outcome.plain.breaches.front();
    if (outcome.is_valid() && !outcome.is_not_judged(first.rule))
      ADD_FAILURE() << "run " << run << ": " << first.sentence << "\n" << outcome.text();
  }
  fmt::print("{} of {} runs with a breach are invalid\n", found, broken);
  EXPECT_GT(found, broken / 3) << "calling every run unknown would pass this test";
}

INSTANTIATE_TEST_SUITE_P(Messages, Respelled, testing::Values(Protocol::raft, Protocol::paxos),
                         [](const auto& one) { return std::string(name_of(one.param)); });

}  // namespace
}  // namespace faultline::messages::respelling_property_test
