#include "harness/verdict/voter_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "harness/core/protocol/rules.hpp"

namespace faultline {

// The check takes each entry about members for a change of one voter. One entry may do more if
// several changes were asked for at once, or if a target's own fault was at work. In the term of
// the first entry, the check does not yet allow for a change that no message has shown.
VoterChanges::VoterChanges(const History& history, const std::vector<FaultPeriod>& faults,
                           const MessageTally& tally)
    : tally_(tally) {
  read_requests(history);
  const Time first = requests_.empty() ? kNever : requests_.front().from;
  if (!do_entries_show_changes()) {
    const Time from = std::min(first, tally.members_changed);
    if (from != kNever) blind_.push_back({from});
    return;
  }
  if (first != kNever) blind_.push_back({first, tally.members_changed});
  for (const Request& request : requests_) {
    const std::optional<Time> last = last_entry_in(request.from, request.next);
    if (last && request.changes.size() > 1) blind_.push_back({request.from, *last});
  }
  for (const FaultPeriod& fault : faults) {
    if (fault.kind == nullptr || !fault.kind->has(FaultKind::is_own)) continue;
    if (const auto last = last_entry_in(fault.from, fault.to))
      blind_.push_back({fault.from, *last});
  }
}

// A restoration names no changes, and adds one voter at a time.
void VoterChanges::read_requests(const History& history) {
  const Op* open = nullptr;
  for (const Op& op : history) {
    if (!op.is_nemesis()) continue;
    if (op.type != OpType::invoke) {
      if (open == nullptr || open->f != op.f) continue;
      if (op.f == kChangeMembers && op.error.empty()) requests_.back().confirmed = op.time;
      open = nullptr;
      continue;
    }
    std::optional<FaultOp> fault = FaultOp::of(op);
    if (!fault) continue;
    std::erase_if(fault->changes, [](const auto& change) { return change.what == "lead"; });
    if (fault->changes.empty() && (op.f != kRestoreMembers || requests_.empty())) continue;
    if (!requests_.empty()) requests_.back().next = op.time;
    requests_.push_back({std::move(fault->changes), op.time});
    open = &op;
  }
}

std::optional<Time> VoterChanges::last_entry_in(Time from, Time to) const {
  std::optional<Time> last;
  for (const Time sent : tally_.voters.changes) {
    if (from <= sent && sent <= to) last = std::max(last.value_or(sent), sent);
  }
  return last;
}

// A mapping may fail to mark the entries about members, or only those that take a vote away.
bool VoterChanges::do_entries_show_changes() const {
  const auto is_shown = [this](const Request& request) {
    const bool takes_vote = std::ranges::any_of(
        request.changes, [](const auto& change) { return change.what != "add-voter"; });
    return !takes_vote || request.confirmed == kNever ||
           last_entry_in(request.from, request.confirmed);
  };
  return last_entry_in(requests_.empty() ? 0 : requests_.front().from, kNever) &&
         std::ranges::all_of(requests_, is_shown);
}

bool VoterChanges::may_explain(const RuleBreach& breach) const {
  return std::ranges::any_of(blind_, [&](const Blindness& one) {
    return breach.at >= one.from && breach.voters_since <= one.until;
  });
}

std::vector<VoterRecord::Period> VoterChanges::unknown_periods() const {
  std::vector<VoterRecord::Period> periods = tally_.voters.unknown;
  for (const Blindness& one : blind_) {
    Time end = kNever;
    for (const Time stood : tally_.voters.elections) {
      if (stood > one.until) end = std::min(end, stood);
    }
    if (one.from < end) periods.push_back({one.from, end});
  }
  std::ranges::sort(periods, {}, &VoterRecord::Period::from);
  std::vector<VoterRecord::Period> joined;
  for (const VoterRecord::Period& one : periods) {
    if (joined.empty() || one.from > joined.back().to) joined.push_back(one);
    joined.back().to = std::max(joined.back().to, one.to);
  }
  return joined;
}

// The node is a learner if the latest request has made it one, and no entry about members follows.
std::optional<RuleBreach> VoterChanges::judge(const VoterRecord::Quorum& quorum,
                                              Duration time_to_apply) const {
  const auto request = std::ranges::find_if(requests_, [&](const Request& one) {
    return one.confirmed < quorum.at - (quorum.is_commit ? time_to_apply : 0) &&
           quorum.at < one.next;
  });
  if (request == requests_.end() || request->changes.size() != 1) return std::nullopt;
  const auto& [what, learner] = request->changes.front();
  if (what != "add-learner" || learner == quorum.leader || learner >= 64) return std::nullopt;
  if (quorum.last_change < request->from || last_entry_in(request->confirmed + 1, request->next) ||
      !do_entries_show_changes())
    return std::nullopt;
  const std::uint64_t others = ~(std::uint64_t{1} << static_cast<unsigned>(learner));
  const int needed = std::min(quorum.voters, std::popcount(quorum.asked & others)) / 2 + 1;
  const int counted = std::popcount(quorum.counted & others);
  if (counted >= needed || (quorum.counted & ~others) == 0) return std::nullopt;
  const ProtocolRule& broken = quorum.is_commit ? rule::kEarlyCommit : rule::kNoMajority;
  return RuleBreach{
      std::string(broken.name), node_name(quorum.leader),
      fmt::format("{} {} with {} of the {} {} that it needs, besides that of the learner {}",
                  node_name(quorum.leader), quorum.is_commit ? "commits" : "leads", counted, needed,
                  quorum.is_commit ? "copies" : "votes", node_name(learner)),
      quorum.at};
}

}  // namespace faultline
