// Makes the nodes of a trial refuse votes and entries, since a flag shows its meaning only when it
// turns. It then judges all messages of the trial. On the environment's event loop.
#pragma once

#include <vector>

#include "harness/doctor/client_trial.hpp"
#include "harness/doctor/protocol_findings.hpp"

namespace faultline::doctor {

// The references must outlive the task.
struct ProtocolTrial {
  const TargetEntry& entry;
  const TestPlan& plan;
  Parts& parts;
  ClientTrial& clients;
  Duration patience;                           // with an election
  const std::vector<local::Finding>& earlier;  // These steps were tried before.
};

// It disturbs the cluster, so it comes last. Returns nothing if no messages are read.
Task<std::vector<local::Finding>> try_protocol(ProtocolTrial trial);

}  // namespace faultline::doctor
