// Comparer: carries out kCompareAnswers. It waits until nothing may change, reads at every node,
// does what the occasion names, and reads again. On the run's event loop.
#pragma once

#include <map>
#include <string>

#include "harness/api/compare/cluster.hpp"
#include "harness/api/compare/quiet.hpp"
#include "harness/api/compare/read_choice.hpp"
#include "harness/api/compare/server_errors.hpp"
#include "harness/api/driver.hpp"

namespace faultline::api {

class Comparer {
 public:
  // The references must outlive it.
  Comparer(const DriverSetup& setup, Environment& environment, Target& target,
           Connections& connections, const Memory& memory, const LabelledAnswers& answers);

  void see(const Op& event);
  // Takes each call of a client, and whether no fault was in force meanwhile.
  void see_reply(NodeId node, const Request& request, const Reply& reply, bool was_healed);
  bool needs_barrier() const { return quiet_.needs_barrier(); }
  bool has_failing_calls() const { return !errors_.suspects().empty(); }

  // Returns why the target cannot have this occasion, or an empty text.
  std::string objection(const std::string& occasion) const;
  // The error of the completion says what was left out, and why.
  Task<Op> compare(Op op);

 private:
  Task<std::string> carry_out(std::string occasion);
  Task<bool> await_late_writes();
  Task<> await_quiet();
  Task<> retry_silent_calls();
  Task<bool> is_never_answered(NodeId node, const Request& request, Anomaly& anomaly);
  Task<Value::List> retry_failing_calls();
  Task<std::optional<Sighting>> error_at_all_nodes(const Request& request);
  Task<Reply> send_again(NodeId node, const Request& request);
  Task<> read_at_rest();
  Task<> read_after_logins();
  Task<> log_in();
  Task<> read(std::vector<NodeId> nodes, bool follows_fault);
  Task<std::string> read_under_each_leader();
  Task<std::string> read_after_restart(bool takes_snapshots);
  bool is_spoiled() const;
  bool is_over() const;
  void note_anomalies();
  void note_noise();

  const DriverSetup& setup_;
  Environment& environment_;
  Target& target_;
  Clock& clock_;
  Connections& connections_;
  const Memory& memory_;
  const LabelledAnswers& answers_;
  Quiet quiet_;
  Cluster cluster_;
  ReadChoice choice_;
  Versions versions_;
  Effects effects_;
  ServerErrors errors_{*setup_.api};
  std::optional<Noise> noise_;  // The nodes have their addresses only once they run.
  std::optional<Readings> readings_;
  // This has the latest write of each name that got no answer, and its node.
  std::map<std::string, std::pair<NodeId, Request>> silent_;
  std::map<std::string, std::string> reported_noise_;
  bool has_found_ = false;
  std::string failed_login_;           // the status of the latest login, unless that has succeeded
  bool has_unknown_lifetime_ = false;  // A write may have made something that expires in the run.
  bool has_restarted_ = false;  // The nodes were restarted since the readings began.

  // The counts of Quiet at some moment.
  struct Moment {
    std::int64_t changes = -1;
    std::int64_t faults = -1;
    friend bool operator==(const Moment&, const Moment&) = default;
  };
  Moment now() const { return {quiet_.changes(), quiet_.faults()}; }
  Moment read_;  // The readings have the answers of this moment,
  Time read_at_ = 0;
  Moment begun_;  // and the comparison that is under way began at this one.
  Cluster::Health health_;
  std::string occasion_;
  Outcome outcome_;
};

}  // namespace faultline::api
