// Quiet: follows the events of a run, and says since when nothing can have changed the system's
// data.
#pragma once

#include <cstdint>
#include <map>

#include "harness/api/call_op.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

inline constexpr const char* kSnapshotFault = "snapshot";

class Quiet {
 public:
  // A node is taken to drop or apply a call within this time, once all nodes are healed and ready.
  static constexpr Duration kLateWrite = 5 * kSecond;

  Quiet(const TestedApi& api, bool tcp_backs_off) : api_(api), tcp_backs_off_(tcp_backs_off) {}

  void see(const Op& event);

  // This grows with each event that may rightly change an answer.
  std::int64_t changes() const { return changes_; }
  // This grows with each event of a fault.
  std::int64_t faults() const { return std::ssize(faults_); }
  bool is_writing() const { return !open_.empty(); }
  bool has_late_writes() const { return has_late_writes_; }
  bool holds_threads() const { return holds_threads_; }
  // A write with an unknown outcome may lie in the log of one node, and take effect when that node
  // leads. Only a later write that has succeeded rules that out.
  bool needs_barrier() const { return doubted_ > succeeded_; }
  // Returns when all connections carry data again. All faults must be healed.
  Time reconnected(Time now) const;
  // Returns from when on no answer may change any more, if all nodes are `ready` since then.
  Time begin(Time ready) const;
  // Notes that the cluster has been healthy until begin().
  void see_wait() { has_late_writes_ = false; }

 private:
  void see_fault(const Op& event);

  const TestedApi& api_;
  const bool tcp_backs_off_;
  History faults_;
  std::map<Process, Time> open_;  // When each open write was invoked.
  std::int64_t changes_ = 0;
  Time changed_ = 0;
  Time doubted_ = -1;    // The latest write with an unknown outcome has ended then,
  Time succeeded_ = -1;  // and the latest one that has succeeded began then.
  bool has_late_writes_ = false;
  bool holds_threads_ = false;
};

}  // namespace faultline::api
