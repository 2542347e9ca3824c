#include "checkers/protocols/paxos_judge.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::protocols {

const SentMessage& PaxosJudge::subject_of(const SentMessage& reply) {
  return reply.request ? *reply.request : reply;
}

PaxosJudge::Ballot PaxosJudge::ballot_in(const SentMessage& message) const {
  if (!has_single_slots_) return {kUnknown, message.term};
  const bool has_value = message.index == kUnknown && !message.entries.empty();
  return {has_value ? message.entries.front().index : message.index, message.term};
}

PaxosJudge::Slot* PaxosJudge::slot(std::int64_t number) {
  constexpr std::int64_t kMaxGap = 10'000;
  if (slots_.empty()) first_slot_ = number;
  if (number < first_slot_ - kMaxGap || number > first_slot_ + std::ssize(slots_) + kMaxGap)
    return nullptr;
  for (; number < first_slot_; --first_slot_) slots_.emplace_front();
  while (number >= first_slot_ + std::ssize(slots_)) slots_.emplace_back();
  return &slots_[static_cast<std::size_t>(number - first_slot_)];
}

PaxosJudge::Proposal* PaxosJudge::proposal_in(Slot& in, std::int64_t ballot) {
  const auto found = std::ranges::find(in.proposals, ballot, &Proposal::ballot);
  return found == in.proposals.end() ? nullptr : &*found;
}

// Replies may have no flag, and refuse by naming the acceptor's own ballot ("Paxos Made Moderately
// Complex"). So a reply binds its sender only if it can be the answer to a request of its ballot.
bool PaxosJudge::is_consent(const SentMessage& reply) const {
  if (!reply.is_ok) return false;
  if (reply.request) return reply.term == kUnknown || reply.term == reply.request->term;
  const auto found = reach_.find(ballot_in(reply));
  if (found == reach_.end()) return false;
  const bool is_promise = reply.kind == MessageKind::prepare_reply;
  return ((is_promise ? found->second.prepared : found->second.proposed) & mask_of(reply.from)) !=
         0;
}

void PaxosJudge::judge_sent(const MessagePtr& message) {
  const MessageKind kind = message->kind;
  const SentMessage& subject = subject_of(*message);
  if (std::ranges::any_of(message->entries, &ProtocolMessage::Entry::changes_members))
    note_change();
  if (kind == MessageKind::chosen) {
    for (const ProtocolMessage::Entry& entry : message->entries)
      judge_chosen(*message, entry.index, entry.digest, kUnknown);
  } else if (subject.term == kUnknown || (is_reply(kind) && !is_consent(*message))) {
    return;
  } else if (kind == MessageKind::prepare) {
    has_single_slots_ |= message->is_one_slot;
    attempts_[{ballot_in(*message), message->from}].prepare = message;
  } else if (kind == MessageKind::accept) {
    Attempt& attempt = attempts_[{ballot_in(*message), message->from}];
    count(rule::kTwoLeaders);
    if (!attempt.leads) judge_leader(message, attempt);
    for (const ProtocolMessage::Entry& entry : message->entries)
      judge_proposal(*message, entry, attempt);
    if (message->commit > attempt.announced) judge_commit(*message, attempt);
  } else if (kind == MessageKind::prepare_reply) {
    judge_ballot(message);
    judge_promise(*message);
  } else if (kind == MessageKind::accept_reply) {
    judge_ballot(message);
    judge_acceptance(message);
  }
}

// An acceptor may tell all nodes what it has accepted. But an unpaired reply to the proposer of a
// lower ballot may also be the refusal of that node's proposal.
void PaxosJudge::judge_acceptance(const MessagePtr& reply) {
  const SentMessage& subject = subject_of(*reply);
  const NodeMask acceptor = mask_of(reply->from);
  const auto may_be_refused = [&](const Proposal& one) {
    return one.first.from == reply->to && one.ballot < subject.term &&
           (one.reached & acceptor) != 0;
  };
  for (const ProtocolMessage::Entry& entry : subject.entries) {
    Slot* const in = slot(entry.index);
    Proposal* const proposal = in == nullptr ? nullptr : proposal_in(*in, subject.term);
    if (proposal == nullptr || (proposal->reached & acceptor) == 0) continue;
    const bool is_certain = reply->request || proposal->first.from == reply->to;
    if (!is_certain && std::ranges::any_of(in->proposals, may_be_refused)) continue;
    proposal->accepted |= acceptor;
    acks_[index(reply->from)][subject.term] = reply;
  }
}

void PaxosJudge::judge_arrived(const MessagePtr& message) {
  if (message->kind == MessageKind::prepare)
    reach_[ballot_in(*message)].prepared |= mask_of(message->to);
  if (message->kind == MessageKind::accept) {
    reach_[ballot_in(*message)].proposed |= mask_of(message->from) | mask_of(message->to);
    for (const ProtocolMessage::Entry& entry : message->entries) {
      Slot* const in = slot(entry.index);
      Proposal* const proposal = in == nullptr ? nullptr : proposal_in(*in, message->term);
      if (proposal != nullptr) proposal->reached |= mask_of(message->to);
    }
  }
  if (message->kind != MessageKind::prepare_reply || !message->is_ok) return;
  // A higher ballot refuses the request, but the receiver may own that ballot by now. A lower one
  // may be what the acceptor had promised before.
  const auto [number, asked] = ballot_in(subject_of(*message));
  note_promise(message, {number, std::max(asked, message->term)});
}

void PaxosJudge::note_promise(const MessagePtr& promise, Ballot ballot) {
  Attempt& attempt = attempts_[{ballot, promise->to}];
  if ((attempt.promised & mask_of(promise->from)) != 0) return;
  attempt.promised |= mask_of(promise->from);
  attempt.promises.push_back(promise);
  for (const ProtocolMessage::Entry& entry : promise->entries)
    attempt.last_reported = std::max(attempt.last_reported, entry.index);
}

// An acceptor may forget a single slot, with its promise, once the value is chosen.
void PaxosJudge::judge_ballot(const MessagePtr& reply) {
  const auto [number, ballot] = ballot_in(subject_of(*reply));
  const Slot* const in = number == kUnknown ? nullptr : slot(number);
  if (in != nullptr && in->chosen.digest != 0) return;
  RisingTerm& promised = promised_[{number, reply->from}];
  if (!promised.is_empty()) count(rule::kOldBallot);
  if (const RisingTerm::Rise* const higher = promised.above(ballot, made_after(*reply))) {
    flag(rule::kOldBallot, reply->from,
         fmt::format("{} takes part in ballot {} after it has promised ballot {}",
                     node_name(reply->from), ballot_text(ballot), ballot_text(higher->term)),
         {higher->message.get(), reply->request.get(), reply.get()});
  }
  promised.see(ballot, reply);
}

// An acceptor accepts nothing below its promise, so all that it has accepted in lower ballots came
// first. It may leave out the slots that it says to be chosen.
void PaxosJudge::judge_promise(const SentMessage& promise) {
  const Ballot ballot = ballot_in(subject_of(promise));
  const SentMessage* const prepare =
      promise.request ? promise.request.get() : attempts_[{ballot, promise.to}].prepare.get();
  if (!promise.lists_values || prepare == nullptr || prepare->index == kUnknown) return;
  const std::int64_t end = first_slot_ + std::ssize(slots_);
  const std::int64_t last = prepare->is_one_slot ? std::min(prepare->index, end - 1) : end - 1;
  const std::int64_t told =
      prepare->is_one_slot ? kUnknown : std::max(promise.commit, promise.hint);
  const std::int64_t first = std::max({prepare->index, first_slot_, told + 1});
  std::map<std::int64_t, ProtocolMessage::Entry> reported;
  for (const ProtocolMessage::Entry& entry : promise.entries) reported[entry.index] = entry;
  for (std::int64_t number = last; number >= first; --number) {
    const Slot& in = *slot(number);
    if (prepare->is_one_slot && in.chosen.digest != 0) return;
    const auto report = reported.find(number);
    for (const Proposal& one : in.proposals) {
      if ((one.accepted & mask_of(promise.from)) == 0 || one.ballot >= ballot.second) continue;
      count(rule::kForgottenValue);
      if (report != reported.end() &&
          (report->second.term >= one.ballot || report->second.digest == one.first.digest))
        continue;
      const MessagePtr& ack = acks_[index(promise.from)][one.ballot];
      return flag(rule::kForgottenValue, promise.from,
                  fmt::format("{} does not report that it has accepted slot {} in ballot {}",
                              node_name(promise.from), number, ballot_text(one.ballot)),
                  {ack.get(), prepare, &promise});
    }
  }
}

// The lowest ballot needs no promises, since nothing can have been accepted before it.
void PaxosJudge::judge_leader(const MessagePtr& message, Attempt& attempt) {
  const NodeId node = message->from;
  const Ballot ballot = ballot_in(*message);
  attempt.leads = true;
  const auto [first, is_new] = leaders_.try_emplace(ballot, message);
  if (!is_new) {
    flag(rule::kTwoLeaders, node,
         fmt::format("{} and {} both lead ballot {}", node_name(first->second->from),
                     node_name(node), ballot_text(message->term)),
         {first->second.get(), message.get()});
  }
  const bool is_lowest = first == leaders_.begin() || std::prev(first)->first.first != ballot.first;
  if ((!attempt.prepare && (is_lowest || has_single_slots_)) || majority_of(node) == 1) return;
  count(rule::kNoMajority);
  if (!lacks_majority(node, attempt.promised)) return;
  flag(rule::kNoMajority, node,
       fmt::format("{} leads ballot {} with {} of the {} promises that it needs", node_name(node),
                   ballot_text(message->term), std::popcount(attempt.promised) + 1,
                   majority_of(node)),
       {attempt.prepare.get(), message.get()});
}

void PaxosJudge::judge_proposal(const SentMessage& accept, const ProtocolMessage::Entry& entry,
                                const Attempt& attempt) {
  Slot* const in = slot(entry.index);
  if (in == nullptr) return;
  const Proposal* const known = proposal_in(*in, accept.term);
  if (known == nullptr) {
    in->proposals.push_back(
        {accept.term, {entry.digest, accept.sent, accept.from, accept.to}, mask_of(accept.from)});
  }
  if (entry.digest == 0) return;
  if (known != nullptr && known->first.digest != 0) count(rule::kTwoValues);
  if (known == nullptr) {
    if (entry.index <= attempt.last_reported) judge_choice(accept, entry, attempt);
    const bool is_later = in->chosen_in != kUnknown && accept.term > in->chosen_in;
    if (is_later) count(rule::kCommitReplaced);
    if (is_later && in->chosen.digest != entry.digest)
      flag_replacement(accept, entry.index, "proposes");
  } else if (known->first.digest != entry.digest && known->first.digest != 0) {
    const SentMessage first =
        known->first.as_message(MessageKind::accept, {entry.index, accept.term});
    flag(rule::kTwoValues, accept.from,
         fmt::format("{} proposes a second value for slot {} in ballot {}", node_name(accept.from),
                     entry.index, ballot_text(accept.term)),
         {&first, &accept});
  }
}

// The leader may go by any majority, and its own acceptor's report is not seen. So it must only
// propose a value of a ballot that is as high as the lowest report of the most favourable majority.
void PaxosJudge::judge_choice(const SentMessage& accept, const ProtocolMessage::Entry& entry,
                              const Attempt& attempt) {
  const int needed = majority_of(accept.from) - 1;
  if (needed == 0 || std::ssize(attempt.promises) < needed) return;
  count(rule::kWrongValue);
  std::vector<std::pair<std::int64_t, const SentMessage*>> reports;
  for (const MessagePtr& promise : attempt.promises) {
    const auto report =
        std::ranges::lower_bound(promise->entries, entry.index, {}, &ProtocolMessage::Entry::index);
    const bool has_it = report != promise->entries.end() && report->index == entry.index;
    if (has_it && (report->digest == entry.digest || report->digest == 0)) {
      reports.emplace_back(kUnknown, nullptr);
    } else {
      reports.emplace_back(has_it ? report->term : kUnknown, promise.get());
    }
  }
  std::ranges::stable_sort(reports, {}, &decltype(reports)::value_type::first);
  const auto [binding, promise] = reports[static_cast<std::size_t>(needed) - 1];
  if (binding == kUnknown) return;
  const Slot& in = *slot(entry.index);
  const auto is_allowed = [&, lowest = binding](const Proposal& one) {
    return one.ballot >= lowest && one.ballot < accept.term && one.first.digest == entry.digest;
  };
  if (in.chosen.digest == entry.digest || std::ranges::any_of(in.proposals, is_allowed)) return;
  // A leader may have accepted its own proposal, and have failed before it sent it.
  const std::int64_t scope = ballot_in(accept).first;
  for (auto other = attempts_.upper_bound({{scope, binding}, kMaxNodes});
       other != attempts_.end() && other->first.first < Ballot{scope, accept.term}; ++other) {
    if (!lacks_majority(other->first.second, other->second.promised)) return;
  }
  flag(rule::kWrongValue, accept.from,
       fmt::format("{} proposes another value for slot {} than {} has reported from ballot {}",
                   node_name(accept.from), entry.index, node_name(promise->from),
                   ballot_text(binding)),
       {promise, &accept});
}

// Programs name either the last chosen slot or the one after it, so that slot is left out.
void PaxosJudge::judge_commit(const SentMessage& message, Attempt& attempt) {
  if (attempt.announced == kUnknown) attempt.announced = message.commit;
  const std::int64_t end = std::min(message.commit, first_slot_ + std::ssize(slots_));
  for (std::int64_t number = std::max(attempt.announced, first_slot_); number < end; ++number) {
    const Proposal* const own = proposal_in(*slot(number), message.term);
    judge_chosen(message, number, own == nullptr ? 0 : own->first.digest, message.term);
  }
  attempt.announced = message.commit;
}

void PaxosJudge::judge_chosen(const SentMessage& message, std::int64_t number, std::uint64_t digest,
                              std::int64_t ballot) {
  Slot* const in = slot(number);
  if (in == nullptr) return;
  const auto may_be_chosen = [&](const Proposal& one) {
    const bool is_it = digest == 0 || one.first.digest == 0 || one.first.digest == digest;
    return is_it && !lacks_majority(one.first.from, one.reached);
  };
  if (!in->proposals.empty() && majority_of(in->proposals.back().first.from) > 1)
    count(rule::kEarlyCommit);
  if (!in->proposals.empty() && std::ranges::none_of(in->proposals, may_be_chosen)) {
    const Proposal& last = in->proposals.back();
    const SentMessage proposed = last.first.as_message(MessageKind::accept, {number, last.ballot});
    flag(rule::kEarlyCommit, message.from,
         fmt::format("{} says that a value is chosen for slot {} which has reached no majority",
                     node_name(message.from), number),
         {&proposed, &message});
  }
  if (digest == 0) return;
  if (in->chosen.digest != 0) count(rule::kCommitReplaced);
  if (in->chosen.digest == 0) in->chosen = {digest, message.sent, message.from, message.to};
  if (in->chosen.digest != digest) return flag_replacement(message, number, "announces");
  if (in->chosen_in == kUnknown) in->chosen_in = ballot;
}

void PaxosJudge::flag_replacement(const SentMessage& message, std::int64_t number,
                                  std::string_view verb) {
  const FirstSighting& chosen = slot(number)->chosen;
  const SentMessage first = chosen.as_message(MessageKind::chosen, {number});
  flag(rule::kCommitReplaced, message.from,
       fmt::format("{} {} another value for slot {} than {} has announced as chosen",
                   node_name(message.from), verb, number, node_name(chosen.from)),
       {&first, &message});
}

}  // namespace faultline::protocols
