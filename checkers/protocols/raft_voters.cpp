// The part of the RaftJudge that bounds the number of voters from below once the members have
// changed. README.md says why the bound holds.
#include <algorithm>
#include <bit>

#include "checkers/protocols/raft_judge.hpp"

namespace faultline::protocols {

const RaftJudge::Part& RaftJudge::leader_of(const Term& in) {
  return in.parts[index(in.first_of_leader->from)];
}

// Each of the term's own entries about members may have removed one of the nodes that the leader
// asked.
int RaftJudge::voters_left_in(const Term& in) {
  return std::popcount(leader_of(in).addressed) + 1 - static_cast<int>(in.changes.size());
}

// One further change may be hidden: an inherited one that takes effect only when it is applied, or
// one that takes effect when it is appended, and has not been sent yet.
int RaftJudge::voters_in(const Term& in) const {
  if (!have_members_changed()) return voters_of(in.first_of_leader->from);
  return std::max(1, voters_left_in(in) - (first_changing_term_ < in.number ? 1 : 0));
}

Time RaftJudge::voters_since(const Term& in) const {
  return have_members_changed() ? leader_of(in).stood_at : 0;
}

// The entries with which a cluster was set up are older than any leader. A leader must commit an
// entry of its own before it changes the members, so its first entry can only restate them.
void RaftJudge::note_changes(const SentMessage& message) {
  for (const ProtocolMessage::Entry& entry : message.entries) {
    if (!entry.changes_members || entry.term < first_term_ || entry.term > message.term) continue;
    Term& of = term(entry.term);
    const SentMessage* const stood = of.first_of_leader ? leader_of(of).candidacy.get() : nullptr;
    // If a log begins at index 0, then an empty one may end there, too, or name no end.
    if (stood != nullptr && entry.index <= std::max<std::int64_t>(stood->index + 1, 0)) continue;
    if (!of.changes.insert(entry.index).second) continue;
    note_change();
    first_changing_term_ = std::min(first_changing_term_, entry.term);
    last_change_ = std::max(last_change_, LogPosition{entry.term, entry.index});
    settled_ = {};
    record_.changes.push_back(message.sent);
    note_whether_voters_are_known(message.sent);
  }
}

// A candidate knows that a change is committed if it has an entry that was first sent after that.
void RaftJudge::note_election(const SentMessage& message, Term& in) {
  in.began_settled = !have_members_changed();
  if (in.began_settled) return;
  note_whether_voters_are_known(message.sent);
  const Part& leader = leader_of(in);
  if (!leader.candidacy) return;
  record_.elections.push_back(leader.stood_at);
  const LogPosition last{leader.candidacy->log_term, leader.candidacy->index};
  in.began_settled = settled_.at != kNever && last > settled_.last;
  if (in.began_settled) note_quorum(message, in, false, leader.granted | mask_of(message.from));
}

void RaftJudge::note_commit(const SentMessage& message, const Term& in, LogPosition entry) {
  if (!have_members_changed() || entry.term != in.number || entry < last_change_) return;
  if (settled_.at == kNever) settled_ = {in.last, message.sent};
  if (entry > settled_.last) note_quorum(message, in, true, holders_of(in, in.announced));
}

// Notes a set of nodes if a learner may have been needed in it. The verdict gives the leader time
// to apply the change, so the same set is noted again after 1, 2, 4 and more seconds.
void RaftJudge::note_quorum(const SentMessage& message, const Term& in, bool is_commit,
                            NodeMask counted) {
  constexpr std::size_t kMaxQuorums = 400;
  const int voters = voters_left_in(in) - (in.began_settled ? 0 : 1);
  if (voters < 2 || std::popcount(counted) > voters / 2 + 1) return;
  const VoterRecord::Quorum quorum{message.from, is_commit,
                                   message.sent, record_.changes.back(),
                                   voters,       leader_of(in).addressed | mask_of(message.from),
                                   counted};
  const auto age_of = [](const VoterRecord::Quorum& one) {
    return std::bit_width(static_cast<std::uint64_t>((one.at - one.last_change) / kSecond));
  };
  const auto is_same = [&](const VoterRecord::Quorum& one) {
    return one.last_change == quorum.last_change && one.leader == quorum.leader &&
           age_of(one) == age_of(quorum) && one.is_commit == is_commit && one.voters == voters &&
           one.counted == counted;
  };
  std::vector<VoterRecord::Quorum>& all = record_.quorums;
  if (all.size() < kMaxQuorums && std::ranges::none_of(all, is_same)) all.push_back(quorum);
}

void RaftJudge::note_whether_voters_are_known(Time now) {
  const auto latest = std::find_if(terms_.rbegin(), terms_.rend(), [](const auto& one) {
    return one.second.first_of_leader != nullptr;
  });
  if (latest == terms_.rend()) return;
  const bool are_known = majority_in(latest->second) > 1;
  const bool were_known = record_.unknown.empty() || record_.unknown.back().to != kNever;
  if (were_known && !are_known) record_.unknown.push_back({now});
  if (are_known && !were_known) record_.unknown.back().to = now;
}

}  // namespace faultline::protocols
