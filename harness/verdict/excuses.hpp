// Excuses: what was done to a cluster that can make a correct node misbehave. A fault excuses only
// what it can cause, and only a fault that was really injected. The run must outlive this object.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/faults/fault_periods.hpp"
#include "harness/verdict/checked_run.hpp"

namespace faultline {

class Excuses {
 public:
  explicit Excuses(const CheckedRun& run);

  const std::vector<FaultPeriod>& faults() const { return faults_; }

  // Returns whether a program may have exited between these times because it had lost touch with
  // other nodes, or its clock or disk was disturbed. That lasts for the recovery bound after a
  // heal.
  bool may_give_up(Time from, Time to) const;
  // Returns whether a program may have exited then although it had not yet tried to reach anybody.
  // It must cope with what a crash has left on its disk, so the kill before its start is no excuse.
  bool may_give_up_offline(const std::string& node, Time at) const;
  // Returns whether a service may have failed in its first seconds because a fault had taken away
  // one that it depends on. With a restart policy, that is the usual way to wait.
  bool may_await_other_service(const std::string& node, Time at) const;
  // Returns whether the node's disk gave errors at that time or just before, or has returned wrong
  // data. Many programs abort then by design. A disk that is only slow does not count.
  bool had_disk_errors(const std::string& node, Time at) const;
  // Returns whether the node's disk was slow or gave errors at that time or just before.
  bool had_disk_fault(const std::string& node, Time at) const;
  // Returns whether the node has read damaged data by then, or its files were damaged or wiped. It
  // may notice that at any later time.
  bool has_read_damaged_data(const std::string& node, Time at) const;
  // Returns the name of the first nemesis that did so, or an empty text.
  std::string_view nemesis_that_damaged(const std::string& node, Time at) const;
  // Returns whether the node was no member of the cluster at some time between these two.
  bool was_removed(const std::string& node, Time from, Time to) const;
  // Returns whether a removal of the node had got no confirmation before that time. It may have
  // taken effect after the members were restored, and the node may learn of that much later.
  bool may_be_removed_late(const std::string& node, Time at) const;
  // Returns whether the target allows that this node does not come back.
  bool may_stay_down(const std::string& node) const;
  // Returns until when TCP may be silent between nodes because of the cuts that were healed by
  // then.
  Time end_of_back_off(Time now) const;
  // Returns when the first fault began after which a running node may be unable to vote, such as
  // a change of members or a broken disk. Returns kNever if there was none.
  Time first_lasting_harm() const;
  // Returns a doubt if a system that was to catch up in this time cannot be blamed for being late,
  // since TCP was still backing off. Its reason is to follow the sentence about what was late.
  std::optional<Doubt> why_still_silent(Time from, Time to) const;

 private:
  const Op& done(const FaultPeriod& fault) const;
  bool names(const FaultPeriod& fault, const std::string& node) const;
  bool had_disk_fault(const std::string& node, Time at, bool counts_slowness) const;

  const CheckedRun& run_;
  std::vector<FaultPeriod> faults_;
  std::vector<const Op*> changes_;  // the events of the nemesis `membership`
};

}  // namespace faultline
