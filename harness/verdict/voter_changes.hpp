// VoterChanges: compares the faults that have changed the members with what the messages have shown
// of that. It says when the check `protocol` did not know the voters, and who was a learner. The
// tally must outlive this object.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/protocol/protocol_check.hpp"

namespace faultline {

class VoterChanges {
 public:
  VoterChanges(const History& history, const std::vector<FaultPeriod>& faults,
               const MessageTally& tally);

  // Returns whether there may have been fewer voters than the breach assumes.
  bool may_explain(const RuleBreach& breach) const;
  // Returns the periods in which majorities were not judged. They are in order, and do not overlap.
  std::vector<VoterRecord::Period> unknown_periods() const;
  // Returns a breach if the quorum is a majority only with a node that a fault has made a learner.
  // A leader has `time_to_apply` after a change was confirmed, before it must commit by it.
  std::optional<RuleBreach> judge(const VoterRecord::Quorum& quorum, Duration time_to_apply) const;

 private:
  // This is an operation that asks for changes of the members.
  struct Request {
    std::vector<FaultOp::MemberChange> changes;  // Handovers are left out.
    Time from = 0;
    Time confirmed = kNever;
    Time next = kNever;  // Then the next request begins.
  };
  // From `from` on, the voters of a leader are not known if it has stood by `until`.
  struct Blindness {
    Time from = 0;
    Time until = kNever;
  };

  void read_requests(const History& history);
  // Returns when the last entry about members in this time was sent.
  std::optional<Time> last_entry_in(Time from, Time to) const;
  bool do_entries_show_changes() const;

  const MessageTally& tally_;
  std::vector<Request> requests_;
  std::vector<Blindness> blind_;
};

}  // namespace faultline
