// log: clients send messages to logs, as Kafka's partitions are, and poll them, each from where it
// left off (after jepsen.tests.kafka and Maelstrom's workload). checkers/log.hpp says what must
// hold.
//
//   send    a message, to the log `key`; its ok returns [offset, message]
//   assign  the logs to poll from now on: a client goes on where it was, or else where its group
//           has committed
//   rewind  the same, but from their beginning
//   poll    returns [[log, [[offset, message], ...]], ...]: what follows in the assigned logs
#pragma once

#include <memory>

#include "harness/core/workload.hpp"

namespace faultline {

struct LogOptions {
  int logs = 10;               // in use at a time
  int messages_per_log = 100;  // until a new one takes its place
  // Clients are assigned few logs, as in Jepsen. Otherwise they poll most of all that there were.
  bool assigns_few = false;
};

std::unique_ptr<Workload> make_log_workload(const LogOptions& options);

}  // namespace faultline
