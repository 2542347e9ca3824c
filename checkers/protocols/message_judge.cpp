#include "checkers/protocols/message_judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultline::protocols {

const RisingTerm::Rise* RisingTerm::above(std::int64_t term, std::uint64_t order) const {
  if (rises_.empty() || rises_.back().term <= term) return nullptr;
  const auto first = std::ranges::upper_bound(rises_, term, {}, &Rise::term);
  return first->message->sent_order < order ? &*first : nullptr;
}

SentMessage FirstSighting::as_message(MessageKind kind, ProtocolMessage::Entry entry) const {
  SentMessage message{{.kind = kind}, from, to, sent};
  if (kind == MessageKind::append) message.index = entry.index - 1;
  if (kind == MessageKind::accept) message.term = entry.term;
  message.entries.push_back(entry);
  return message;
}

MessageJudge::MessageJudge(Protocol protocol, int nodes)
    : protocol_(protocol), nodes_(nodes), started_(index(nodes)), voters_(index(nodes)) {}

void MessageJudge::see_sent(const MessagePtr& message) {
  if (nodes_ > kMaxNodes) return;
  // A program may answer before the last bytes of the request have come.
  if (message->request) see_arrived(message->request);
  message->sent_order = ++order_;
  now_ = message->sent;
  const MessageKind kind = message->kind;
  KindCount& of_kind = counts_.at(static_cast<std::size_t>(kind));
  ++of_kind.sent;
  of_kind.ok += message->is_ok ? 1 : 0;
  if (kind == MessageKind::pre_vote || kind == MessageKind::vote || kind == MessageKind::prepare)
    note_voters(*message);
  situations_.see_sent(*message);
  judge_sent(message);
  if (kind == MessageKind::append || kind == MessageKind::accept || kind == MessageKind::heartbeat)
    note_leader(message->from);
}

void MessageJudge::assume_that_all_vote() {
  for (NodeMask& known : voters_) {
    for (NodeId node = 0; node < std::min(nodes_, kMaxNodes); ++node) known |= mask_of(node);
  }
}

void MessageJudge::note_leader(NodeId node) {
  if (leaders_ == 0 && majority_of(node) == 1) unelected_.from = now_;
  if (majority_of(node) > 1) unelected_.to = std::min(unelected_.to, now_);
  leaders_ |= mask_of(node);
}

void MessageJudge::see_arrived(const MessagePtr& message) {
  if (message->sent_order == 0 || message->arrived_order != 0) return;
  message->arrived_order = ++order_;
  ++counts_.at(static_cast<std::size_t>(message->kind)).arrived;
  situations_.see_arrived(*message);
  judge_arrived(message);
}

void MessageJudge::see_start(NodeId node) {
  if (nodes_ > kMaxNodes) return;
  started_[index(node)] = ++order_;
  situations_.see_start(node);
  judge_start(node);
}

// A cluster that grows by itself has other voters later, and not all nodes know that at once.
void MessageJudge::note_voters(const SentMessage& request) {
  const NodeMask both = mask_of(request.from) | mask_of(request.to);
  voters_[index(request.from)] |= both;
  if (leaders_ != 0) return;
  for (NodeMask& known : voters_) known |= both;
}

std::uint64_t MessageJudge::made_after(const SentMessage& message) const {
  const std::uint64_t start = started_[index(message.from)];
  return message.request ? std::max(start, message.request->arrived_order) : start;
}

bool MessageJudge::lacks_majority(NodeId leader, NodeMask consenting) const {
  return std::popcount(consenting | mask_of(leader)) < majority_of(leader);
}

void MessageJudge::flag(const ProtocolRule& rule, NodeId node, std::string sentence,
                        Witnesses witnesses, Caveat caveat, Time voters_since) {
  constexpr int kMaxOfRuleAndNode = 10;
  if (rule.has(ProtocolRule::counts_voters)) caveat = Caveat::voters;
  int earlier = 0;
  for (const Noted& one : noted_) {
    if (one.rule != &rule || one.node != node) continue;
    const bool is_alike = one.breach.caveat == caveat && one.breach.voters_since == voters_since;
    if (is_alike || one.breach.caveat == Caveat::none || ++earlier == kMaxOfRuleAndNode) return;
  }
  std::vector<const SentMessage*> shown;
  for (const SentMessage* const one : witnesses) {
    if (one != nullptr && std::ranges::count(shown, one) == 0) shown.push_back(one);
  }
  std::ranges::stable_sort(shown, {}, &SentMessage::sent);
  RuleBreach breach{std::string(rule.name), node_name(node), std::move(sentence), now_, caveat};
  breach.voters_since = voters_since;
  for (const SentMessage* const one : shown) {
    breach.messages.push_back(
        {one->sent, node_name(one->from), node_name(one->to), one->text(protocol_)});
  }
  noted_.push_back({&rule, node, std::move(breach)});
}

const MessageJudge::KindCount& MessageJudge::count_of(MessageKind kind) const {
  return counts_.at(static_cast<std::size_t>(kind));
}

// Several rules conclude from a message that is absent, so they need to see all kinds.
std::string MessageJudge::missing_kind() const {
  const bool is_raft = protocol_ == Protocol::raft;
  const MessageKind replication = is_raft ? MessageKind::append : MessageKind::accept;
  const MessageKind election = is_raft ? MessageKind::vote : MessageKind::prepare;
  const bool has_elected = std::popcount(leaders_) > 1 || count_of(election).sent > 0;
  const bool has_unelected = std::ranges::count(noted_, &rule::kNoMajority, &Noted::rule) > 0;
  for (const MessageKind kind : {replication, election}) {
    if (kind == election && !has_elected) continue;
    if (count_of(kind).sent == 0)
      return fmt::format("no message is a{} {}", kind == election ? "" : "n", name_of(kind));
    // All candidates may rightly be refused, as long as none of them leads.
    if (kind == election && !has_unelected) continue;
    if (count_of(kind).arrived > 0 && count_of(reply_to(kind)).ok == 0)
      return fmt::format("no {} says yes", name_of(reply_to(kind)));
  }
  return "";
}

ProtocolReport MessageJudge::report() const {
  ProtocolReport report{{std::string(name_of(protocol_))}, {}};
  MessageTally& tally = report.tally;
  for (const KindCount& kind : counts_) tally.of_protocol += kind.sent;
  tally.others = count_of(MessageKind::other).sent;
  tally.of_protocol -= tally.others;
  tally.members_changed = members_changed_;
  tally.voters = voter_record();
  if (unelected_.from < members_changed_)
    tally.voters.unknown.push_back({unelected_.from, std::min(unelected_.to, members_changed_)});
  for (std::size_t i = 0; i < compared_.size(); ++i) {
    if (rule::kAll.at(i)->is_of(protocol_))
      tally.compared.emplace(rule::kAll.at(i)->name, compared_.at(i));
  }
  tally.situations = situations_.all();
  tally.problem =
      nodes_ > kMaxNodes ? fmt::format("there are more than {} nodes", kMaxNodes) : missing_kind();
  if (!tally.problem.empty()) tally.problem_since = 0;
  for (const Noted& one : noted_) report.breaches.push_back(one.breach);
  return report;
}

}  // namespace faultline::protocols
