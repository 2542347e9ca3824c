// The part of the RaftJudge that is about entries, acknowledgements and commits.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/protocols/raft_judge.hpp"

namespace faultline::protocols {
namespace {

// Returns the index of the last entry that a request names, or kUnknown.
std::int64_t last_index_in(const ProtocolMessage& request) {
  return request.entries.empty() ? request.index : request.entries.back().index;
}

}  // namespace

void RaftJudge::judge_entries(const MessagePtr& message, Term& in) {
  note_changes(*message);
  LogPosition last{message->log_term, message->index};
  if (last.is_known()) judge_entry(message, last, {});
  for (const ProtocolMessage::Entry& entry : message->entries) {
    const LogPosition position{entry.term, entry.index};
    if (entry.term >= first_term_) first_index_ = std::min(first_index_, entry.index);
    if (!position.is_known()) continue;
    judge_entry(message, position, last.index + 1 == entry.index ? last : LogPosition());
    last = position;
    const FirstSighting* const other =
        entry.digest == 0 ? nullptr : logs_.add_command(entry, *message);
    if (other == nullptr) continue;
    const SentMessage first = other->as_message(MessageKind::append, entry);
    flag(rule::kLogMatching, message->from,
         fmt::format("{} sends {} with another command than {} did", node_name(message->from),
                     text_of(position), node_name(other->from)),
         {&first, message.get()});
  }
  // A thread of a former leader may read the log that the node has by now, and send it with the old
  // term. That is a true part of a later leader's log.
  if (members_[index(message->from)].latest_led > in.number) {
    const bool is_later = last.term > in.number || logs_.differ(last, in.last);
    in.has_later_log |= is_later;
    if (last.is_known() && !is_later) judge_last(message, in, last);
    return;
  }
  if (last.is_known()) judge_last(message, in, last);
  const bool is_snapshot = message->kind == MessageKind::snapshot;
  const std::int64_t announced = std::max(message->commit, is_snapshot ? message->index : kUnknown);
  if (announced > in.announced) judge_commit(message, in, announced);
}

void RaftJudge::judge_entry(const MessagePtr& message, LogPosition entry, LogPosition before) {
  count(rule::kLogMatching);
  if (logs_.add(entry, before, message)) return;
  flag(rule::kLogMatching, message->from,
       fmt::format("{} sends {}, which does not fit with where term {} begins in the log",
                   node_name(message->from), text_of(entry), ballot_text(entry.term)),
       {logs_.branch(entry.term).shown_by.get(), message.get()});
}

void RaftJudge::judge_last(const MessagePtr& message, Term& in, LogPosition last) {
  count(rule::kLeaderRewrites);
  if (last.term > in.number || logs_.differ(last, in.last)) {
    return flag(
        rule::kLeaderRewrites, message->from,
        fmt::format("{} leads term {} and sends {}, which is not of the log that it led with",
                    node_name(message->from), ballot_text(in.number), text_of(last)),
        {in.last_shown_by.get(), message.get()});
  }
  if (!in.last.is_known() || last.index > in.last.index) {
    in.last = last;
    in.last_shown_by = message;
  }
  // The leader of an earlier term may still have other entries.
  if (!commit_.message || commit_.term > in.number) return;
  count(rule::kCommitReplaced);
  if (logs_.differ(last, commit_.entry)) flag_replacement(*message, last, nullptr);
}

void RaftJudge::flag_replacement(const SentMessage& message, LogPosition entry,
                                 const SentMessage* shown_by) {
  const std::int64_t where = std::min(entry.index, commit_.entry.index);
  flag(rule::kCommitReplaced, message.from,
       fmt::format("{} {} {}, but {} has committed {}", node_name(message.from),
                   shown_by == nullptr ? "leads with" : "commits",
                   text_of(logs_.entry_at(entry, where)), node_name(commit_.message->from),
                   text_of(logs_.entry_at(commit_.entry, where))),
       {commit_.message.get(), shown_by, &message});
}

// The leader counts as one of them.
NodeMask RaftJudge::holders_of(const Term& in, std::int64_t wanted) {
  NodeMask holders = mask_of(in.first_of_leader->from);
  for (NodeId node = 0; node < std::ssize(in.parts); ++node) {
    if (in.parts[index(node)].credited >= wanted) holders |= mask_of(node);
  }
  return holders;
}

void RaftJudge::judge_commit(const MessagePtr& message, Term& in, std::int64_t announced) {
  in.announced = announced;
  const LogPosition entry = logs_.entry_at(in.last, std::min(announced, in.last.index));
  if (majority_in(in) == 1) {
    justified_ = std::max(justified_, announced);
  } else {
    judge_copies(*message, in, entry);
  }
  if (!entry.is_known()) return;
  note_commit(*message, in, entry);
  if (std::popcount(holders_of(in, announced)) == majority_in(in) &&
      entry == LogPosition{in.number, announced})
    in.parts[index(message->from)].stored = {announced, message};
  if (logs_.differ(entry, commit_.entry)) {
    flag_replacement(*message, entry, in.last_shown_by.get());
  } else if (!commit_.entry.is_known() || entry.index > commit_.entry.index) {
    commit_ = {entry, in.number, message};
  }
}

// After a change of the members, an earlier leader may have committed an inherited entry with
// voters that no message has shown.
void RaftJudge::judge_copies(const SentMessage& message, const Term& in, LogPosition entry) {
  const bool is_own = entry.is_known() && entry.term == in.number;
  if (have_members_changed() ? !is_own : in.announced < first_index_) return;
  count(rule::kEarlyCommit);
  const int copies = std::popcount(holders_of(in, in.announced));
  const int majority = majority_in(in);
  if (have_members_changed() ? copies >= majority : in.announced <= justified_) {
    if (is_own && copies >= majority) judge_reliance(message, in);
    return;
  }
  const std::string why =
      copies < majority
          ? fmt::format("it knows of {} of the {} copies that it needs", copies, majority)
          : fmt::format("that entry is of term {}, and no majority has one of term {}",
                        ballot_text(entry.term), ballot_text(in.number));
  const MessagePtr& ack = in.parts[index(message.to)].matched.message;
  flag(rule::kEarlyCommit, message.from,
       fmt::format("{} commits up to entry {}, but {}", node_name(message.from), in.announced, why),
       {ack ? ack.get() : in.last_shown_by.get(), &message}, Caveat::voters, voters_since(in));
}

// The leader has committed an entry of its own term. If that needs a follower which an entry has
// never reached, the leader has taken the follower's reply for an acknowledgement.
void RaftJudge::judge_reliance(const SentMessage& message, const Term& in) {
  int copies = 1;
  Duty lacking;
  for (NodeId node = 0; node < nodes(); ++node) {
    const Part& part = in.parts[index(node)];
    if (part.credited < in.announced) continue;
    Duty claim{missing_entry(node, in, in.announced), part.credited_by.get()};
    const Ack& earlier = part.unfounded;
    if (!claim.entry.is_known() && earlier.message && earlier.index < in.announced &&
        !may_have_snapshot_of(node, earlier.index))
      claim = {missing_entry(node, in, earlier.index), earlier.message.get()};
    copies += claim.entry.is_known() ? 0 : 1;
    if (claim.entry.is_known()) lacking = claim;
  }
  if (copies >= majority_in(in)) return;
  flag(rule::kFalseAck, lacking.message->from,
       fmt::format(
           "{} acknowledges {}, which has never reached it, and {} relies on that to commit",
           node_name(lacking.message->from), text_of(lacking.entry), node_name(message.from)),
       {lacking.message->request.get(), lacking.message, &message}, Caveat::voters,
       voters_since(in));
}

void RaftJudge::note_entries_arrived(const SentMessage& message, Term& in) {
  Part& part = in.parts[index(message.to)];
  part.has_heard_leader = true;
  Member& member = members_[index(message.to)];
  member.latest_led = std::max(member.latest_led, in.number);
  part.reach = std::max(part.reach, last_index_in(message));
  if (message.kind == MessageKind::snapshot) {
    member.snapshot =
        message.index == kUnknown ? INT64_MAX : std::max(member.snapshot, message.index);
  }
  for (const ProtocolMessage::Entry& entry : message.entries) {
    member.longest = std::max(member.longest, entry.index);
    logs_.branch(entry.term).received[index(message.to)].add(entry.index);
  }
}

// A yes to an append without entries may mean only "I follow you", and the index in a reply may be
// the end of the follower's whole log. Neither is false unless a leader relies on it.
void RaftJudge::judge_ack(const MessagePtr& reply, Term& in) {
  Part& part = in.parts[index(reply->from)];
  const SentMessage* const request = reply->request.get();
  const bool is_of_append = request != nullptr && request->kind == MessageKind::append;
  const bool is_bare = is_of_append && request->entries.empty();
  if (is_of_append && request->log_term > 0) judge_receipt(reply, in, request->index, !is_bare);
  const bool is_firm = !is_bare && reply->index > members_[index(reply->from)].longest;
  const bool has_named =
      reply->index != kUnknown && judge_receipt(reply, in, reply->index, is_firm);
  // A follower that names an index may have stored only a part of the request.
  std::int64_t acked = request == nullptr ? part.reach : last_index_in(*request);
  if (reply->index != kUnknown || request == nullptr) acked = std::min(acked, reply->index);
  const bool is_of_snapshot = reply->kind == MessageKind::snapshot_reply;
  // A leader answers each refusal with the same snapshot, which is no progress.
  if (acked >= part.matched.index + (is_of_snapshot ? 1 : 0)) part.refusals = 0;
  if (is_of_append && request->log_term > 0 && request->index <= part.matched.index)
    count(rule::kDeniedEntry);
  if (is_bare || (request == nullptr && !has_named)) return;
  if (acked > part.matched.index) part.matched = {acked, reply};
  if (acked > part.stored.index && !is_of_snapshot) part.stored = {acked, reply};
}

// Returns whether the entry may have reached the sender. A firm claim is a breach if it has not.
bool RaftJudge::judge_receipt(const MessagePtr& reply, Term& in, std::int64_t claimed,
                              bool is_firm) {
  const NodeId node = reply->from;
  if (in.last.is_known()) count(rule::kFalseAck);
  if (may_have_snapshot_of(node, claimed)) return true;
  const LogPosition entry = missing_entry(node, in, claimed);
  if (!entry.is_known()) return true;
  in.parts[index(node)].unfounded = {claimed, reply};
  if (!is_firm) return false;
  flag(rule::kFalseAck, node,
       fmt::format("{} acknowledges {}, which has never reached it", node_name(node),
                   text_of(entry)),
       {reply->request ? reply->request.get() : in.last_shown_by.get(), reply.get()});
  return false;
}

// Returns the leader's entry at that index if no append can have brought it to the node. Otherwise
// the position is unknown.
LogPosition RaftJudge::missing_entry(NodeId node, const Term& in, std::int64_t claimed) {
  const bool is_beyond = claimed > in.last.index && in.last.term == in.number;
  const LogPosition entry =
      is_beyond ? LogPosition{in.number, claimed} : logs_.entry_at(in.last, claimed);
  if (!entry.is_known() || entry.term < first_term_) return {};
  if (logs_.branch(entry.term).received[index(node)].contains(claimed)) return {};
  const MessagePtr& author = term(entry.term).first_of_leader;
  return !author || author->from == node ? LogPosition() : entry;
}

bool RaftJudge::may_have_snapshot_of(NodeId node, std::int64_t claimed) const {
  const Member& member = members_[index(node)];
  return claimed <= member.snapshot ||
         (member.has_other_messages && claimed <= std::max(justified_, commit_.entry.index));
}

// A single refusal is always safe, and a follower may be busy. It may also have dropped a committed
// entry for a snapshot, unless that entry is the last one that it has acknowledged.
void RaftJudge::judge_refusal(const SentMessage& reply) {
  constexpr int kMinRefusals = 3;
  constexpr Duration kMinTime = kSecond;
  const SentMessage* const request = reply.request.get();
  if (request == nullptr || request->kind != MessageKind::append || reply.term != request->term)
    return;
  Part& part = term(reply.term).parts[index(reply.from)];
  const Ack& ack = part.matched;
  const bool is_acked = ack.message && ack.message->sent_order < request->arrived_order &&
                        request->log_term > 0 && request->index <= ack.index;
  if (!is_acked || (request->index < ack.index && request->index < commit_.entry.index)) return;
  count(rule::kDeniedEntry);
  if (part.refusals > 0 && request->sent_order < part.last_refusal) return;
  if (part.refusals++ == 0) part.first_refusal = reply.sent;
  part.last_refusal = reply.sent_order;
  if (part.refusals < kMinRefusals || reply.sent - part.first_refusal < kMinTime) return;
  flag(rule::kDeniedEntry, reply.from,
       fmt::format("{} keeps refusing to append after {}, which it has acknowledged",
                   node_name(reply.from), text_of(LogPosition{request->log_term, request->index})),
       {ack.message.get(), request, &reply}, Caveat::disk);
}

// The leader may take any number in the reply for the follower's last entry. It commits an entry of
// its own term by a majority, and any entry if all voters have it (Ongaro 2014, section 3.6.2).
void RaftJudge::credit(const MessagePtr& reply, Term& in) {
  Part& part = in.parts[index(reply->from)];
  std::int64_t named =
      std::max(reply->index, reply->request ? last_index_in(*reply->request) : kUnknown);
  if (named == kUnknown && reply->kind != MessageKind::heartbeat_reply) named = part.reach;
  named = std::max(named, std::min(reply->hint, part.reach));
  if (named <= part.credited) return;
  part.credited = named;
  part.credited_by = reply;
  if (!in.first_of_leader) return;
  for (const Part& one : in.parts) {
    if (one.credited <= justified_) continue;
    const int copies = std::popcount(holders_of(in, one.credited));
    if (copies < majority_in(in)) continue;
    const LogPosition entry = logs_.entry_at(in.last, one.credited);
    if (!entry.is_known() || entry.term == in.number || copies >= voters_in(in))
      justified_ = one.credited;
  }
}

}  // namespace faultline::protocols
