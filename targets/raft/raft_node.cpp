#include "targets/raft/raft_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include "targets/engine/inspection.hpp"
#include "targets/raft/promises.hpp"
#include "targets/raft/wire_format.hpp"

namespace faultline::raft {

RaftNode::RaftNode(NodeId id, int size, Rng rng, const Config& config)
    : id_(id),
      config_(config),
      rng_(rng),
      log_(size, config.bugs),
      peers_(static_cast<std::size_t>(size)) {
  assert(0 <= id && id < size);
}

void RaftNode::start(std::span<const Bytes> durable, Time now, Effects& out) {
  now_ = now;
  Result<void> restored = log_.replay(durable);
  if (restored) restored = restore_store();
  if (!restored) {
    halted_ = true;
    out.log.push_back(fmt::format("halts: {}", restored.error().message));
    return;
  }
  note(fmt::format("starts with {} entries, {} of them in a snapshot", log_.last_index(), applied_),
       out);
  claim_what_was_kept(out);
  leader_heard_ = config_.leases ? now_ : kNever;  // it may have, and does not remember
  reset_election_timer();
}

// Some of it may have reached the disk although the sync was not over when the node was killed.
void RaftNode::claim_what_was_kept(Effects& out) const {
  if (!out.witnessed) return;
  claim_term(log_.term(), out);
  for (Index i = log_.snapshot().index + 1; i <= log_.last_index(); ++i) {
    claim_stored(i, log_.term_at(i), log_.term_at(i - 1), out);
  }
}

void RaftNode::receive(NodeId from, std::string_view message, Time now, Effects& out) {
  now_ = now;
  if (halted_) return;
  if (from < 0 || from >= static_cast<NodeId>(peers_.size()) || from == id_) return;
  const Result<Message> decoded = from_wire(message, config_);
  if (!decoded) {
    note(fmt::format("drops a message of {}: {}", node_name(from), decoded.error().message), out);
    return;
  }
  std::visit([&](const auto& m) { handle(from, m, out); }, *decoded);
}

std::string RaftNode::describe(std::string_view message) const {
  const Result<Message> decoded = decode_message(message);
  return decoded ? raft::describe(*decoded) : "garbage";
}

void RaftNode::request(RequestId id, std::string_view request, Time now, Effects& out) {
  now_ = now;
  if (halted_) return;
  if (is_admin_request(request)) {
    const Result<AdminRequest> admin = decode_admin_request(request);
    if (!admin) return answer_admin(id, AdminResponse::Kind::refused, out);
    return administer(id, *admin, out);
  }
  if (is_inspection(request)) return tell_holdings(id, out);
  const Result<kv::Command> command = kv::decode_command(request);
  if (!command) {
    reply(id, {kv::Response::Kind::malformed}, out);
  } else if (config_.bugs.follower_read && is_read(*command)) {
    reply_to_read(id, store_.answer(*command), out);
  } else if (role_ != Role::leader) {
    reply(id, kv::Response::not_led_here(leader_), out);
  } else if (is_read(*command)) {
    read(id, *command, out);
  } else if (transfer_) {
    reply(id, kv::Response::not_led_here(std::nullopt), out);  // let the other one catch up (3.10)
  } else {
    replicate(id, *command, request, out);
  }
}

void RaftNode::tick(Time now, Effects& out) {
  now_ = now;
  if (halted_) return;
  give_up_late_ones(out);
  if (role_ == Role::leader) {
    if (may_read_alone()) claim_lease(applied_, out);
    const bool removed = !is_voter(id_) && log_.configuration_index() <= commit_;
    if (removed || !hears_a_majority()) {
      note(removed ? "is no voter any more" : "hears no majority", out);
      step_down(log_.term(), std::nullopt, out);
    } else if (now_ >= heartbeat_due_) {
      heartbeat_due_ = now_ + config_.heartbeat;
      if (config_.bugs.count_before_sync) log_.sync(out);
      broadcast_append(true, out);
    }
  } else if (now_ >= election_due_) {
    seek_pre_votes(out);
  } else if (role_ != Role::follower && now_ >= heartbeat_due_) {
    request_votes(false, out);
  }
}

void RaftNode::step_down(Term term, std::optional<NodeId> leader, Effects& out) {
  const bool frees = config_.bugs.step_down_frees_vote && role_ != Role::follower;
  if (term > log_.term() || frees) log_.set_term(std::max(term, log_.term()), std::nullopt, out);
  leader_ = leader;
  if (std::exchange(role_, Role::follower) != Role::leader) return;
  note("leads no longer", out);
  // Whether the entries in flight will be committed is unknown: their clients are told nothing.
  if (!config_.bugs.answer_by_index) requests_.clear();
  early_.clear();
  change_.reset();
  refuse_reads(out);
  reset_election_timer();
}

void RaftNode::send(NodeId to, const Message& message, Effects& out) {
  // Whoever is told that we have an entry relies on it.
  const Bugs& bugs = config_.bugs;
  const bool early = (bugs.ack_before_sync && std::holds_alternative<AppendReply>(message)) ||
                     (bugs.count_before_sync && std::holds_alternative<AppendRequest>(message));
  if (!early) log_.sync(out);
  out.send(to, to_wire(message, config_));
}

void RaftNode::reply(RequestId id, const kv::Response& response, Effects& out) {
  if (!config_.bugs.count_before_sync) log_.sync(out);
  out.reply(id, encode(response));
}

void RaftNode::tell_holdings(RequestId id, Effects& out) {
  log_.sync(out);
  out.reply(id, encode(states_.holdings(applied_, store_)));
}

void RaftNode::note(std::string_view line, Effects& out) const {
  out.log.push_back(fmt::format("term {}: {}", log_.term(), line));
}

std::size_t RaftNode::majority() const {
  const std::size_t voters = log_.configuration().voters.size();
  return config_.bugs.half_quorum ? std::max<std::size_t>(1, voters / 2) : voters / 2 + 1;
}

}  // namespace faultline::raft
