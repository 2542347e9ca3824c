// LookOut: follows a run as it goes, and says when its verdict is certain to be invalid. On the
// run's event loop.
#pragma once

#include <cstddef>
#include <memory>

#include "harness/run/controller.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

class LookOut {
 public:
  // All must outlive it. `run` has the logs of the nodes, and may be null.
  LookOut(const TestPlan& plan, const Parts& parts, const RunDirectory* run = nullptr);

  void see(const Op& op);
  Symbol should_stop() const;  // It is empty while the run is to go on.

 private:
  void look_at_rules(Time now);

  const TestPlan& plan_;
  const Parts& parts_;
  const std::unique_ptr<Monitor> monitor_;
  const bool in_virtual_time_;
  const bool follows_rules_;
  const RunDirectory* const logs_;  // It is null unless the run is to end at a crash.
  Time settled_ = 0;              // The monitor caught up then.
  Time looked_ = 0;               // We asked for broken rules then.
  History nemesis_ops_;           // They may excuse a broken rule or the end of a node.
  std::size_t judged_marks_ = 1;  // A run without a broken rule has one mark about the messages.
  bool has_failed_ = false;
};

// Returns the verdict of the check `protocol` on a run that had these faults, and ends now with
// these marks.
std::optional<Report> judge_marks(const TestPlan& plan, History faults, std::vector<Op> marks,
                                  Time now);

}  // namespace faultline
