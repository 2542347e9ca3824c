// The driver of the workload `api`: it sends the calls of clients, and carries out the comparisons.
#pragma once

#include <functional>
#include <memory>

#include "harness/api/connections.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/target.hpp"

namespace faultline::api {

struct DriverSetup {
  std::shared_ptr<const TestedApi> api;
  MakeTransport make_transport;
  std::function<bool()> is_healed = [] { return true; };
  Duration timeout = 2 * kSecond;  // of a call
  Duration recovery_bound = 10 * kSecond;
  bool may_pause = true;      // The system replaces a leader that is paused.
  bool may_kill = true;       // It keeps its data when all nodes are killed.
  bool ends_with_all = true;  // The last comparisons change the leader, and restart the nodes.
  bool tcp_backs_off = true;
  // After a finding, the comparisons go on without that field. Otherwise they end, since most later
  // differences would follow from the first.
  bool goes_on = false;
  bool takes_all_reads = false;  // A twin also checks the reads that are not linearizable.
};

// The environment and the target must outlive the driver.
std::unique_ptr<ApiDriver> make_driver(DriverSetup setup, Environment& environment, Target& target);

}  // namespace faultline::api
