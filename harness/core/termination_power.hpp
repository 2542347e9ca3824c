// The power to shut a node down as a service manager does. The node keeps all that it has written,
// and ProcessPower::start starts it again.
#pragma once

#include "harness/core/node.hpp"

namespace faultline {

class TerminationPower {
 public:
  virtual ~TerminationPower() = default;
  // Sends SIGTERM to all processes of the node. Returns false if it is down or paused. If its
  // program then ends in any other way than ProgramEnd::is_shutdown(), LaunchingPower::death says
  // so.
  virtual bool terminate(NodeId node) = 0;
  // Returns whether all processes of a node have ended since terminate().
  virtual bool has_terminated(NodeId node) = 0;
  // Must follow each terminate() that returned true. It sends SIGKILL to the processes that are
  // left, which is neither a death nor a power failure.
  virtual void finish_termination(NodeId node) = 0;
};

}  // namespace faultline
