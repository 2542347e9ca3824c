#include "tests/checkers/protocols/raft_model.hpp"

#include <algorithm>
#include <map>

namespace faultline::protocols {
namespace {

class RaftModel final : public ModelCluster {
 public:
  RaftModel(const ModelSetup& setup, RaftMistake mistake)
      : ModelCluster(Protocol::raft, setup),
        mistake_(mistake),
        has_pre_votes_(rng_.chance(1, 2)),
        has_snapshots_(rng_.chance(1, 2)),
        shows_match_(rng_.chance(1, 2)),
        has_easy_heartbeats_(mistake == RaftMistake::counts_heartbeats ||
                             (setup.pairs_replies && rng_.chance(1, 3))),
        shows_log_end_(setup.pairs_replies && rng_.chance(1, 3)),
        changes_members_(setup.changes_members),
        applies_changes_late_(changes_members_ && rng_.chance(1, 2)),
        servers_(static_cast<std::size_t>(nodes_)) {}

 private:
  enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };
  struct Server {
    std::int64_t term = 0;
    NodeId vote = -1;
    std::vector<Entry> log = {{0, 0}};
    // A restart loses the rest, and the entries that a leader has not yet written.
    std::int64_t unwritten = 0;
    Role role = Role::follower;
    std::int64_t commit = 0;
    std::set<NodeId> granted = {};
    std::vector<std::int64_t> next = {};
    std::vector<std::int64_t> match = {};

    std::int64_t last() const { return log.back().index; }
    bool has(std::int64_t index, std::int64_t of) const {
      return index <= last() && log[index].term == of;
    }
  };

  void restart(NodeId node) override {
    Server& self = servers_[node];
    if (mistake_ == RaftMistake::forgets_entry && self.last() > 0) self.unwritten = 1;
    self.log.resize(self.log.size() - self.unwritten);
    const std::int64_t commit = applies_changes_late_ ? std::min(self.commit, self.last()) : 0;
    self = {.term = self.term, .vote = self.vote, .log = self.log, .commit = commit};
    if (mistake_ == RaftMistake::forgets_vote) self.vote = -1;
    if (mistake_ == RaftMistake::forgets_term) self = {self.log.back().term, -1, self.log};
  }

  std::set<NodeId> voters_of(const Server& self) const {
    for (auto at = applies_changes_late_ ? self.commit : self.last(); at > 0; --at) {
      if (self.log[at].changes_members) return configurations_.at(self.log[at].digest);
    }
    std::set<NodeId> all;
    for (NodeId node = 0; node < nodes_; ++node) all.insert(node);
    return all;
  }

  // It adds or removes one voter, if all earlier changes and an entry of its term are committed.
  void change_members(Server& self) {
    const bool is_pending = std::ranges::any_of(self.log.begin() + self.commit + 1, self.log.end(),
                                                &Entry::changes_members);
    if (is_pending || self.log[self.commit].term != self.term) return;
    std::set<NodeId> voters = voters_of(self);
    const auto node = static_cast<NodeId>(rng_.between(0, nodes_ - 1));
    if (!voters.insert(node).second && voters.size() > 1) voters.erase(node);
    self.log.push_back({self.last() + 1, self.term, new_command(), true});
    ++self.unwritten;
    configurations_[self.log.back().digest] = voters;
  }

  void time_out(NodeId node) override {
    const Server& self = servers_[node];
    if (self.role != Role::leader && voters_of(self).contains(node)) stand(node, has_pre_votes_);
  }

  void stand(NodeId node, bool is_trial) {
    Server& self = servers_[node];
    self.role = is_trial ? Role::pre_candidate : Role::candidate;
    self.granted = {node};
    for (const NodeId voter : voters_of(self)) {
      if (voter == node) continue;
      post(node, voter,
           {.kind = is_trial ? MessageKind::pre_vote : MessageKind::vote,
            .term = self.term + 1,
            .index = self.last(),
            .log_term = self.log.back().term});
    }
    if (!is_trial) {
      ++self.term;
      self.vote = node;
    }
    if (voters_of(self).size() == 1) win(node);
  }

  void win(NodeId node) {
    Server& self = servers_[node];
    if (self.role == Role::pre_candidate) return stand(node, false);
    self.role = Role::leader;
    self.next.assign(nodes_, self.last() + 1);
    self.match.assign(nodes_, 0);
  }

  void work(NodeId node) override {
    Server& self = servers_[node];
    if (self.role != Role::leader) return;
    if (rng_.chance(1, 2)) self.unwritten = 0;
    if (rng_.chance(1, 3)) {
      self.log.push_back({self.last() + 1, self.term, new_command()});
      ++self.unwritten;
    }
    if (changes_members_ && rng_.chance(1, 6)) change_members(self);
    advance_commit(node);
    for (int left = majority(); left > 0; --left) replicate(node, other_than(node));
  }

  void replicate(NodeId node, NodeId to) {
    Server& self = servers_[node];
    std::int64_t& next = self.next[to];
    const bool is_snapshot = has_snapshots_ && next <= self.commit && rng_.chance(1, 3);
    if (is_snapshot) next = self.commit + 1;
    ProtocolMessage request{.kind = is_snapshot ? MessageKind::snapshot : MessageKind::append,
                            .term = self.term,
                            .index = next - 1,
                            .log_term = self.log[next - 1].term};
    if (!is_snapshot) request.commit = self.commit;
    for (auto left = is_snapshot ? 0 : rng_.between(0, 3); left > 0 && next <= self.last(); --left)
      request.entries.push_back(self.log[next++]);
    post(node, to, request)
        .committed.assign(self.log.begin() + 1, self.log.begin() + 1 + self.commit);
  }

  void advance_commit(NodeId node) {
    Server& self = servers_[node];
    self.match[node] = self.last() - self.unwritten;
    std::vector<std::int64_t> copies;
    for (const NodeId voter : voters_of(self)) copies.push_back(self.match[voter]);
    std::ranges::sort(copies, std::greater());
    const bool is_hasty = mistake_ == RaftMistake::commits_with_minority && copies.size() > 1;
    const std::int64_t index = copies[copies.size() / 2 - (is_hasty ? 1 : 0)];
    if (self.has(index, self.term) || mistake_ == RaftMistake::commits_old_entries)
      self.commit = std::max(self.commit, index);
  }

  void receive(const Packet& packet) override {
    Server& self = servers_[packet.to];
    const bool is_trial = packet.kind == MessageKind::pre_vote ||
                          (packet.kind == MessageKind::pre_vote_reply && packet.is_ok);
    if (packet.term > self.term && !is_trial) {
      self = {.term = packet.term, .log = self.log, .commit = self.commit};
    }
    if (packet.kind == MessageKind::pre_vote || packet.kind == MessageKind::vote) {
      consider(self, packet);
    } else if (packet.kind <= MessageKind::vote_reply) {
      count_vote(self, packet);
    } else if (!is_reply(packet.kind)) {
      follow(self, packet);
    } else if (self.role == Role::leader && packet.term == self.term) {
      std::int64_t& match = self.match[packet.from];
      if (packet.is_ok) match = std::max(match, std::min(packet.index, self.last()));
      if (!packet.is_ok) self.next[packet.from] = match + 1;
      advance_commit(packet.to);
    }
  }

  void consider(Server& self, const Packet& request) {
    const bool is_current =
        std::pair(request.log_term, request.index) >= std::pair(self.log.back().term, self.last());
    const bool is_trial = request.kind == MessageKind::pre_vote;
    const bool is_free =
        is_trial ? request.term > self.term
                 : request.term == self.term && (self.vote < 0 || self.vote == request.from);
    const bool grants = is_free && (is_current || mistake_ == RaftMistake::votes_for_any_log);
    if (grants && !is_trial) self.vote = request.from;
    answer(request, {.is_ok = grants, .term = grants ? request.term : self.term});
  }

  void count_vote(Server& self, const Packet& reply) {
    const bool is_trial = reply.kind == MessageKind::pre_vote_reply;
    if (!reply.is_ok || self.role != (is_trial ? Role::pre_candidate : Role::candidate) ||
        reply.term != self.term + (is_trial ? 1 : 0))
      return;
    self.granted.insert(reply.from);
    const bool is_content = mistake_ == RaftMistake::leads_with_minority;
    if (self.granted.size() > voters_of(self).size() / 2 || is_content) win(reply.to);
  }

  void follow(Server& self, const Packet& request) {
    if (request.term < self.term && mistake_ != RaftMistake::follows_old_leader) {
      answer(request, {.term = self.term});
      return;
    }
    self.role = Role::follower;
    self.unwritten = 0;
    const bool is_snapshot = request.kind == MessageKind::snapshot;
    const bool fits = mistake_ == RaftMistake::skips_consistency_check
                          ? request.index <= self.last()
                          : self.has(request.index, request.log_term);
    if (has_easy_heartbeats_ && !is_snapshot && request.entries.empty()) {
      const bool counts = mistake_ == RaftMistake::counts_heartbeats;
      answer(request, {.is_ok = true, .term = request.term, .index = counts ? request.index : 0})
          .shown->index = shows_match_ ? request.index : ProtocolMessage::kUnknown;
      return;
    }
    if (!fits && !is_snapshot) {
      answer(request, {.term = self.term});
      return;
    }
    if (is_snapshot && !fits) store(self, request.committed);
    store(self, {request.entries.begin(), request.entries.end()});
    const std::int64_t match = request.index + std::ssize(request.entries);
    self.commit = std::max(self.commit, std::min(std::ssize(request.committed), match));
    Packet& reply = answer(request, {.is_ok = true, .term = request.term, .index = match});
    if (shows_log_end_) reply.shown->index = self.last();
    if (!shows_match_) reply.shown->index = ProtocolMessage::kUnknown;
  }

  static void store(Server& self, const std::vector<Entry>& entries) {
    for (const Entry& entry : entries) {
      if (self.has(entry.index, entry.term)) continue;
      self.log.resize(entry.index);
      self.log.push_back(entry);
    }
    self.commit = std::min(self.commit, self.last());  // Only a mistake cuts off so much.
  }

  const RaftMistake mistake_;
  const bool has_pre_votes_;
  const bool has_snapshots_;
  const bool shows_match_;
  const bool has_easy_heartbeats_;  // A follower says yes to each empty append of its leader.
  const bool shows_log_end_;        // A reply names the follower's last entry.
  const bool changes_members_;
  const bool applies_changes_late_;  // A change takes effect only when it is committed.
  std::map<std::uint64_t, std::set<NodeId>> configurations_;  // by the digest of their entry
  std::vector<Server> servers_;
};

}  // namespace

ModelOutcome run_raft_model(const ModelSetup& setup, RaftMistake mistake) {
  return RaftModel(setup, mistake).run();
}

}  // namespace faultline::protocols
