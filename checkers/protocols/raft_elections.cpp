// The part of the RaftJudge that is about terms, votes and leaders.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/protocols/raft_judge.hpp"

namespace faultline::protocols {

RaftJudge::Term& RaftJudge::term(std::int64_t number) {
  if (!terms_.empty() && terms_.rbegin()->first == number) return terms_.rbegin()->second;
  Term& found = terms_[number];
  found.number = number;
  found.parts.resize(index(nodes()));
  return found;
}

std::string RaftJudge::text_of(LogPosition entry) {
  return fmt::format("entry {} of term {}", entry.index, ballot_text(entry.term));
}

std::string RaftJudge::text_of(const Duty& duty) {
  return fmt::format("it has {} {}", is_reply(duty.message->kind) ? "acknowledged" : "committed",
                     text_of(duty.entry));
}

// A reply with a later term than its request is a refusal, whatever else it says. The paper's reply
// to a snapshot has nothing but its term.
RaftJudge::Term* RaftJudge::term_of_consent(const SentMessage& reply) {
  const std::int64_t number = reply.request ? reply.request->term : reply.term;
  const bool fits =
      reply.kind == MessageKind::snapshot_reply ? reply.term == number : reply.term <= number;
  return reply.is_ok && fits && number != kUnknown ? &term(number) : nullptr;
}

void RaftJudge::judge_sent(const MessagePtr& message) {
  const MessageKind kind = message->kind;
  if (kind == MessageKind::other || kind == MessageKind::pre_vote_reply) return;
  if (kind == MessageKind::pre_vote || kind == MessageKind::vote) return judge_candidate(message);
  if (!is_reply(kind)) {
    Term& in = term(message->term);
    // In some systems a follower sends snapshots, too.
    if (kind != MessageKind::snapshot) judge_leader(message, in);
    const bool is_of_leader = in.first_of_leader && in.first_of_leader->from == message->from;
    if (is_of_leader) judge_entries(message, in);
    return;
  }
  Term* const in = term_of_consent(*message);
  if (in == nullptr) return judge_refusal(*message);
  if (kind == MessageKind::vote_reply) return judge_vote(message, *in);
  if (kind == MessageKind::heartbeat_reply) return;  // It may come before the term is stored.
  judge_term(message, in->number, true);
  if (!in->has_later_log) judge_ack(message, *in);
}

void RaftJudge::judge_arrived(const MessagePtr& message) {
  const MessageKind kind = message->kind;
  if (kind == MessageKind::other) {
    members_[index(message->to)].has_other_messages = true;
  } else if (kind == MessageKind::vote) {
    term(message->term).parts[index(message->from)].asked |= mask_of(message->to);
  } else if (request_of(kind) == MessageKind::pre_vote) {
    return;
  } else if (!is_reply(kind)) {
    note_entries_arrived(*message, term(message->term));
  } else if (Term* const in = term_of_consent(*message)) {
    if (kind != MessageKind::vote_reply) return credit(message, *in);
    in->parts[index(message->to)].granted |= mask_of(message->from);
  } else if (message->is_ok && message->term == kUnknown) {
    // The receiver takes a reply without a term for one of its latest term.
    const auto latest = std::find_if(terms_.rbegin(), terms_.rend(), [&](const auto& one) {
      const MessagePtr& first = one.second.first_of_leader;
      return one.second.parts[index(message->to)].candidacy ||
             (first && first->from == message->to);
    });
    if (latest == terms_.rend()) return;
    if (kind != MessageKind::vote_reply) return credit(message, latest->second);
    latest->second.parts[index(message->to)].granted |= mask_of(message->from);
  }
}

void RaftJudge::judge_start(NodeId node) {
  members_[index(node)].of_life = {};
  for (auto& [number, one] : terms_) {
    Part& part = one.parts[index(node)];
    part.stored_earlier = part.stored;
    part.refusals = 0;
  }
}

void RaftJudge::judge_term(const MessagePtr& message, std::int64_t number, bool is_durable) {
  Member& member = members_[index(message->from)];
  const std::uint64_t since = made_after(*message);
  if (!member.durable.is_empty() || !member.of_life.is_empty()) count(rule::kOldTerm);
  const RisingTerm::Rise* later = member.durable.above(number, since);
  if (later == nullptr) later = member.of_life.above(number, since);
  if (later != nullptr) {
    flag(rule::kOldTerm, message->from,
         fmt::format("{} takes part in term {} after it was in term {}", node_name(message->from),
                     ballot_text(number), ballot_text(later->term)),
         {later->message.get(), message->request.get(), message.get()});
  }
  if (message->kind == MessageKind::pre_vote) return;
  (is_durable ? member.durable : member.of_life).see(number, message);
}

// A node that is in a term accepts no entries of earlier ones, so all of its acknowledgements in
// those terms came first, whenever they were sent. A later leader may have replaced the entries
// that its own log lacks.
RaftJudge::Duty RaftJudge::duty_of(NodeId node, std::int64_t before_term) const {
  // Looking at fewer terms can only lower the duty, so it may miss a breach but never invents one.
  constexpr int kMaxAcks = 4;
  Duty duty;
  std::vector<LogPosition> later_logs;
  int acks = 0;
  for (auto each = terms_.rbegin(); each != terms_.rend() && acks < kMaxAcks; ++each) {
    const Term& in = each->second;
    const Part& part = in.parts[index(node)];
    const Ack& ack = in.number < before_term ? part.stored : part.stored_earlier;
    if (ack.message) {
      ++acks;
      LogPosition entry = logs_.entry_at(in.last, ack.index);
      for (const LogPosition log : later_logs) entry = logs_.common(entry, log);
      if (entry.is_known() && entry > duty.entry) duty = {entry, ack.message.get()};
    }
    if (part.has_heard_leader) later_logs.push_back(in.last);
  }
  return duty;
}

// Returns the latest term before this one in which the node has stood or acknowledged, or kUnknown.
// Terms need not be consecutive: a term may be a pair of a round and a node.
std::int64_t RaftJudge::term_before(NodeId node, std::int64_t number) const {
  for (auto each = std::reverse_iterator(terms_.lower_bound(number)); each != terms_.rend();
       ++each) {
    const Part& part = each->second.parts[index(node)];
    if (part.stored.message || part.candidacy) return each->first;
  }
  return kUnknown;
}

// A leader acknowledges its own copy when it commits with fewer others than a majority.
RuleBreach::Caveat RaftJudge::caveat_of(const Duty& duty) {
  return is_reply(duty.message->kind) ? Caveat::none : Caveat::voters;
}

// A candidate may ask while it stores its term, and a pre-vote is made in the term before its own.
void RaftJudge::judge_candidate(const MessagePtr& request) {
  const NodeId node = request->from;
  const bool is_real = request->kind == MessageKind::vote;
  judge_term(request, request->term, false);
  const Duty duty = duty_of(node, is_real ? request->term : term_before(node, request->term));
  const LogPosition last{request->log_term, request->index};
  const bool is_comparable = duty.message != nullptr && request->log_term != kUnknown;
  if (is_comparable) count(rule::kForgottenEntry);
  if (is_comparable && last < duty.entry) {
    flag(rule::kForgottenEntry, node,
         fmt::format("{} stands with a log that ends at {}, but {}", node_name(node), text_of(last),
                     text_of(duty)),
         {duty.message->request.get(), duty.message, request.get()}, caveat_of(duty));
  }
  if (!is_real) return;
  Part& part = term(request->term).parts[index(node)];
  if (!part.candidacy) part.stood_at = request->sent;
  part.candidacy = request;
  part.addressed |= mask_of(request->to);
  if (!part.vote) return;
  flag(rule::kTwoVotes, node,
       fmt::format("{} stands in term {}, in which it has voted for {}", node_name(node),
                   ballot_text(request->term), node_name(part.vote->to)),
       {part.vote.get(), request.get()});
}

void RaftJudge::judge_vote(const MessagePtr& reply, Term& in) {
  const NodeId node = reply->from;
  const Part& candidate = in.parts[index(reply->to)];
  // Without such a request it answers a pre-vote.
  if ((candidate.asked & mask_of(node)) == 0) return;
  judge_term(reply, in.number, true);
  count(rule::kTwoVotes);
  Part& voter = in.parts[index(node)];
  const auto flag_second = [&](const SentMessage& first, NodeId chosen, Caveat caveat) {
    flag(rule::kTwoVotes, node,
         fmt::format("{} votes for {} and for {} in term {}", node_name(node),
                     chosen == node ? "itself" : node_name(chosen), node_name(reply->to),
                     ballot_text(in.number)),
         {&first, reply.get()}, caveat);
  };
  // A candidate that could not store its own vote has never counted it.
  const std::uint64_t start = made_after(SentMessage{{}, node});
  if (voter.vote && voter.vote->to != reply->to) {
    flag_second(*voter.vote, voter.vote->to, Caveat::none);
  } else if (in.first_of_leader && in.first_of_leader->from == node) {
    flag_second(*in.first_of_leader, node, Caveat::none);
  } else if (voter.candidacy && voter.candidacy->sent_order > start) {
    flag_second(*voter.candidacy, node, Caveat::disk);
  }
  if (voter.vote) return;  // A node may repeat its vote without another look at its log.
  voter.vote = reply;
  const SentMessage& request = reply->request ? *reply->request : *candidate.candidacy;
  const Duty duty = duty_of(node, in.number);
  const LogPosition last{request.log_term, request.index};
  if (duty.message == nullptr || request.log_term == kUnknown) return;
  // The node may have voted before it followed the leader of this term, and answer only now.
  if (duty.message->term >= in.number || duty.entry.term >= in.number) return;
  count(rule::kStaleVote);
  if (last >= duty.entry) return;
  flag(rule::kStaleVote, node,
       fmt::format("{} votes for {}, whose log ends at {}, but {}", node_name(node),
                   node_name(reply->to), text_of(last), text_of(duty)),
       {duty.message, &request, reply.get()}, caveat_of(duty));
}

void RaftJudge::judge_leader(const MessagePtr& message, Term& in) {
  const NodeId node = message->from;
  judge_term(message, in.number, true);
  members_[index(node)].latest_led = std::max(members_[index(node)].latest_led, in.number);
  if (in.first_of_leader) {
    count(rule::kTwoLeaders);
    if (in.first_of_leader->from == node) return;
    return flag(rule::kTwoLeaders, node,
                fmt::format("{} and {} both lead term {}", node_name(in.first_of_leader->from),
                            node_name(node), ballot_text(in.number)),
                {in.first_of_leader.get(), message.get()});
  }
  in.first_of_leader = message;
  members_[index(node)].longest = INT64_MAX;  // It need not send all entries that it appends.
  const Part& part = in.parts[index(node)];
  const bool is_appointed = first_term_ == kUnknown && !part.candidacy;
  if (first_term_ == kUnknown || in.number < first_term_) first_term_ = in.number;
  note_election(*message, in);
  const int votes = std::popcount(part.granted | mask_of(node));
  const int majority = majority_in(in);
  if (is_appointed || majority == 1) return;
  count(rule::kNoMajority);
  if (votes >= majority) return;
  flag(rule::kNoMajority, node,
       fmt::format("{} leads term {} with {} of the {} votes that it needs", node_name(node),
                   ballot_text(in.number), votes, majority),
       {part.candidacy.get(), message.get()}, Caveat::voters, voters_since(in));
}

}  // namespace faultline::protocols
