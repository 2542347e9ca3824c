#include "tests/checkers/protocols/model_cluster.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "tests/checkers/settings.hpp"

namespace faultline::protocols {

bool ModelOutcome::has_breach_of(std::string_view rule) const {
  return std::ranges::count(report.breaches, rule, &RuleBreach::rule) > 0;
}

std::string ModelOutcome::text() const {
  std::string text;
  for (const std::string& harm : harms) text += harm + "\n";
  for (const RuleBreach& breach : report.breaches) text += breach.value().to_string() + "\n";
  return text;
}

ModelCluster::ModelCluster(Protocol protocol, const ModelSetup& setup)
    : nodes_(setup.nodes),
      rng_(Rng(seed()).split(setup.run)),
      pairs_replies_(setup.pairs_replies),
      sends_late_(rng_.chance(1, 2)),
      check_(make_protocol_check(protocol, setup.nodes)),
      listener_(setup.listener) {}

ModelOutcome ModelCluster::run() {
  for (int left = 150 * nodes_; left > 0; --left) {
    now_ += 10 * kMillisecond;
    step();
    send_posted();
  }
  return outcome();
}

void ModelCluster::step() {
  const auto node = static_cast<NodeId>(rng_.between(0, nodes_ - 1));
  const auto size = static_cast<std::uint32_t>(nodes_);
  switch (rng_.weighted(std::array{22 * size, 14 * size, 5U, 3U, 2U})) {
    case 0: return deliver_one();
    case 1: return work(node);
    case 2: return time_out(node);
    case 3:
      std::erase_if(posted_, [node](const Packet& one) { return one.from == node; });
      check_->see_start(node);
      if (listener_ != nullptr) listener_->see_start(node);
      return restart(node);
    default: cut_off_ = rng_.chance(1, 2) ? 0 : rng_.next();
  }
}

void ModelCluster::send_posted() {
  for (Packet& packet : std::exchange(posted_, {})) {
    if (sends_late_ && rng_.chance(1, 8)) packet.sent = now_ + rng_.between(0, kSecond);
    if (packet.sent > now_) {
      posted_.push_back(std::move(packet));
      continue;
    }
    packet.shown->sent = now_;
    check_->see_sent(packet.shown);
    if (listener_ != nullptr) listener_->see_sent(packet.shown);
    in_flight_.push_back(sent_.size());
    sent_.push_back(std::move(packet));
  }
}

// Now and then a packet arrives that was lost or delivered long ago.
void ModelCluster::deliver_one() {
  if (!sent_.empty() && rng_.chance(1, 20)) in_flight_.push_back(rng_.below(sent_.size()));
  if (in_flight_.empty()) return;
  std::swap(in_flight_[rng_.below(in_flight_.size())], in_flight_.back());
  const Packet& packet = sent_[in_flight_.back()];
  if (!rng_.chance(1, 20)) in_flight_.pop_back();
  const bool is_cut = ((cut_off_ >> packet.from ^ cut_off_ >> packet.to) & 1U) != 0;
  if (is_cut || rng_.chance(1, 20)) return;
  check_->see_arrived(packet.shown);
  if (listener_ != nullptr) listener_->see_arrived(packet.shown);
  receive(packet);
}

ModelCluster::Packet& ModelCluster::post(NodeId from, NodeId to, const ProtocolMessage& content) {
  const SentMessage message{content, from, to};
  return posted_.emplace_back(Packet{message, std::make_shared<SentMessage>(message)});
}

ModelCluster::Packet& ModelCluster::answer(const Packet& request, ProtocolMessage reply) {
  reply.kind = reply_to(request.kind);
  Packet& packet = post(request.to, request.from, reply);
  if (pairs_replies_) packet.shown->request = request.shown;
  return packet;
}

void ModelCluster::broadcast(NodeId from, const ProtocolMessage& content) {
  for (NodeId to = 0; to < nodes_; ++to) {
    if (to != from) post(from, to, content);
  }
}

NodeId ModelCluster::other_than(NodeId node) {
  return static_cast<NodeId>((node + rng_.between(1, nodes_ - 1)) % nodes_);
}

ModelOutcome ModelCluster::outcome() const {
  ModelOutcome outcome{check_->report()};
  std::map<std::int64_t, NodeId> leaders;                   // by term
  std::map<std::pair<std::int64_t, NodeId>, NodeId> votes;  // by term and voter
  std::map<std::int64_t, std::uint64_t> commands;           // by index
  std::map<std::int64_t, std::uint64_t> shown_commands;     // by index
  std::set<std::pair<std::int64_t, std::uint64_t>> shown;   // The leader of a term has sent these.
  const auto note = [&](auto& known, auto key, auto value, const char* harm) {
    if (known.try_emplace(key, value).first->second != value) outcome.harms.insert(harm);
  };
  for (const Packet& one : sent_) {
    if (one.kind == MessageKind::append || one.kind == MessageKind::accept)
      note(leaders, one.term, one.from, "two leaders");
    if (one.kind == MessageKind::vote_reply && one.is_ok)
      note(votes, std::pair(one.term, one.from), one.to, "two votes");
    for (const Entry& entry : one.entries) shown.emplace(one.term, entry.digest);
    for (const Entry& entry : one.committed) {
      note(commands, entry.index, entry.digest, "two commits");
      if (shown.contains({one.term, entry.digest}))
        note(shown_commands, entry.index, entry.digest, "two shown commits");
    }
  }
  outcome.committed = commands.size();
  return outcome;
}

}  // namespace faultline::protocols
