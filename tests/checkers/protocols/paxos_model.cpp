#include "tests/checkers/protocols/paxos_model.hpp"

#include <algorithm>
#include <map>

namespace faultline::protocols {
namespace {

class PaxosModel final : public ModelCluster {
 public:
  PaxosModel(const ModelSetup& setup, PaxosMistake mistake)
      : ModelCluster(Protocol::paxos, setup),
        mistake_(mistake),
        sends_commit_(rng_.chance(1, 2)),
        lacks_flags_(mistake == PaxosMistake::none && rng_.chance(1, 2)),
        peers_(static_cast<std::size_t>(nodes_)) {}

 private:
  using Slots = std::map<std::int64_t, Entry>;
  struct Peer {
    std::int64_t promised = 0;
    Slots accepted = {};
    // A restart loses the rest.
    Slots chosen = {};
    std::int64_t ballot = 0;  // It tries to lead this one, unless that is 0.
    bool leads = false;
    std::int64_t open = 1;  // the first slot that it has not seen chosen in its ballot
    std::int64_t next = 1;
    std::set<NodeId> promisers = {};
    Slots proposals = {};  // Until it leads, these are the highest reports.
    std::map<std::int64_t, std::set<NodeId>> acceptors = {};  // by slot
  };

  void restart(NodeId node) override {
    Peer& self = peers_[node];
    self = {self.promised, self.accepted};
    if (mistake_ == PaxosMistake::forgets_promise) self.promised = 0;
    if (mistake_ == PaxosMistake::forgets_values) self.accepted.clear();
  }

  void time_out(NodeId node) override {
    Peer& self = peers_[node];
    const std::int64_t ballot = ballot_of(self.promised / kBallotsInRound + 1,
                                          mistake_ == PaxosMistake::shares_ballots ? 0 : node + 1);
    self = {ballot, self.accepted, self.chosen, ballot};
    while (self.chosen.contains(self.open)) ++self.open;
    self.promisers = {node};
    self.proposals = {self.accepted.lower_bound(self.open), self.accepted.end()};
    broadcast(node, {.kind = MessageKind::prepare, .term = ballot, .index = self.open});
  }

  void work(NodeId node) override {
    Peer& self = peers_[node];
    if (!self.chosen.empty() && rng_.chance(1, 6)) {
      const auto place = static_cast<std::ptrdiff_t>(rng_.below(self.chosen.size()));
      const Entry known = std::next(self.chosen.begin(), place)->second;
      post(node, other_than(node), {.kind = MessageKind::chosen, .entries = {known}}).committed = {
          known};
    }
    if (!self.leads) return;
    const bool has_open = self.open < self.next;
    if (!has_open || rng_.chance(1, 3)) return propose(node, self.next++, new_command());
    const bool reuses = mistake_ == PaxosMistake::reuses_slot && rng_.chance(1, 4);
    propose(node, self.open, reuses ? new_command() : self.proposals[self.open].digest);
  }

  void propose(NodeId node, std::int64_t slot, std::uint64_t value) {
    Peer& self = peers_[node];
    self.accepted[slot] = self.proposals[slot] = {slot, self.ballot, value};
    self.acceptors[slot].insert(node);
    broadcast(node, {.kind = MessageKind::accept,
                     .term = self.ballot,
                     .commit = sends_commit_ ? self.open : ProtocolMessage::kUnknown,
                     .entries = {{slot, ProtocolMessage::kUnknown, value}}});
  }

  void receive(const Packet& packet) override {
    Peer& self = peers_[packet.to];
    if (packet.kind == MessageKind::chosen) {
      self.chosen.try_emplace(packet.entries[0].index, packet.entries[0]);
      return;
    }
    if (packet.term > self.promised) self = {packet.term, self.accepted, self.chosen};
    if (!is_reply(packet.kind)) return consider(self, packet);
    if (!packet.is_ok || packet.term != self.ballot) return;
    if (packet.kind == MessageKind::prepare_reply) return count_promise(self, packet);
    const std::int64_t slot = packet.entries[0].index;
    if (!self.leads || slot >= self.next) return;  // Only a mistake uses a ballot again.
    self.acceptors[slot].insert(packet.from);
    const int needed = majority() - (mistake_ == PaxosMistake::chooses_with_minority ? 1 : 0);
    for (; std::ssize(self.acceptors[self.open]) >= needed; ++self.open)
      self.chosen.try_emplace(self.open, self.proposals[self.open]);
  }

  void consider(Peer& self, const Packet& request) {
    const bool is_accept = request.kind == MessageKind::accept;
    const bool is_lax = is_accept && mistake_ == PaxosMistake::accepts_old_ballot;
    ProtocolMessage reply{.is_ok = request.term == self.promised || is_lax};
    reply.term = reply.is_ok ? request.term : self.promised;
    if (reply.is_ok && is_accept) {
      const Entry& value = request.entries[0];
      self.accepted[value.index] = {value.index, request.term, value.digest};
      reply.entries.push_back({value.index});
    } else if (reply.is_ok) {
      reply.lists_values = true;
      for (const auto& [slot, value] : self.accepted) {
        if (slot >= request.index) reply.entries.push_back(value);
      }
    }
    // The owner of the acceptor's ballot would take a refusal without a flag for a yes.
    const bool shows_flag = !lacks_flags_ || reply.is_ok;
    if (!shows_flag && reply.term % kBallotsInRound == request.from + 1) return;
    const MessagePtr shown = answer(request, reply).shown;
    if (shows_flag) return;
    shown->is_ok = true;
    if (is_accept) shown->entries.push_back({request.entries[0].index});
  }

  void count_promise(Peer& self, const Packet& promise) {
    if (self.leads) return;
    self.promisers.insert(promise.from);
    for (const Entry& value : promise.entries) {
      Entry& highest = self.proposals[value.index];
      if (value.term > highest.term) highest = value;
    }
    if (std::ssize(self.promisers) < majority() && mistake_ != PaxosMistake::leads_with_minority)
      return;
    self.leads = true;
    const std::int64_t last = self.proposals.empty() ? 0 : self.proposals.rbegin()->first;
    for (self.next = self.open; self.next <= last; ++self.next) {
      const std::uint64_t reported = self.proposals[self.next].digest;
      const bool is_free = reported == 0 || mistake_ == PaxosMistake::ignores_reports;
      propose(promise.to, self.next, is_free ? new_command() : reported);
    }
  }

  const PaxosMistake mistake_;
  const bool sends_commit_;
  const bool lacks_flags_;  // A refusal shows only by its ballot.
  std::vector<Peer> peers_;
};

}  // namespace

ModelOutcome run_paxos_model(const ModelSetup& setup, PaxosMistake mistake) {
  return PaxosModel(setup, mistake).run();
}

}  // namespace faultline::protocols
