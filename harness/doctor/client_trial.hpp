// ClientTrial: the part of `doctor --target` that looks for the mistakes of a target's clients. It
// runs on the environment's event loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/doctor/trial_samples.hpp"
#include "harness/environments/linux/finding.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::doctor {

inline constexpr Duration kRetryInterval = 200 * kMillisecond;

// Says how long the trial waits. The time limits of a target can only make that longer.
struct Patience {
  Duration election = 12 * kSecond;  // The step may need a leader that is yet to be elected.
  Duration usual = 3 * kSecond;
};

class ClientTrial {
 public:
  // The cluster must be up. The references must outlive the trial, which adds to `findings`.
  ClientTrial(const TargetEntry& entry, const TestPlan& plan, Parts& parts, Patience limits,
              std::vector<local::Finding>& findings)
      : entry_(entry), plan_(plan), parts_(parts), limits_(limits), findings_(findings) {}

  // Tries each function of each kind of object through a node that serves, and then the probes.
  Task<> try_objects();
  // Sends a write while all nodes are paused. It may disturb the cluster, so it follows the probes.
  Task<> try_timeout();
  // Sends a few operations through that node, so that the log grows. They may fail.
  Task<> send_samples(NodeId node);

  bool do_clients_answer() const { return do_clients_answer_; }
  Process next_process() { return next_process_++; }
  NodeId serving_node() const { return node_; }
  // Returns when the first operation succeeded, and whether others had failed before it.
  std::optional<Time> served_since() const { return served_since_; }
  bool has_failed_at_first() const { return has_failed_at_first_; }

 private:
  using Accepts = std::function<bool(const Op& done)>;

  bool can_go_on() const;
  bool is_stuck() const { return findings_.back().needed && !findings_.back().works; }
  bool use_workload(const WorkloadEntry& workload, const std::string& object);
  void connect(NodeId node);
  Task<> turn_to_other_node();
  Task<Op> call(Op op);
  Task<Op> insist(Op op, Accepts accepts);
  Task<> try_object(const std::string& object, std::int64_t key);
  Task<bool> try_sample(const std::string& object, Op op);
  Task<> try_probes(const std::string& object, std::int64_t key);
  Task<> try_other_nodes(std::int64_t key);

  const TargetEntry& entry_;
  const TestPlan& plan_;
  Parts& parts_;
  const Patience limits_;
  std::vector<local::Finding>& findings_;

  std::unique_ptr<Target> target_;  // It makes the clients of the workload that is being tried.
  std::vector<Symbol> functions_;   // These are the functions of that workload.
  std::unique_ptr<Client> client_;
  NodeId node_ = 0;
  Process process_ = 0;
  Process next_process_ = 0;
  Duration patience_ = limits_.election;  // The next operation is tried for so long.
  bool do_clients_answer_ = true;
  bool has_shown_ports_ = false;
  Value written_ = 1;  // The register has this value.
  std::optional<std::pair<const WorkloadEntry*, std::int64_t>> sound_register_;  // with its key
  std::optional<Time> served_since_;
  bool has_failed_at_first_ = false;
};

}  // namespace faultline::doctor
