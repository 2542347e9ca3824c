// Two powers by which a run learns of assertions that are in no file of its own. Few environments
// and targets have them; the controller finds them by dynamic_cast. On the event loop.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/target.hpp"

namespace faultline {

// Launches nodes that others have set up, and can fetch the assertion files that they chose.
class AssertionCopyingPower : public LaunchingPower {
 public:
  struct Copies {
    std::vector<std::string> files;  // paths on this machine
    std::string missing;             // why the node may have written more; empty: it has not
  };
  // Copies the node's file as it is now. Returns all copies that were made since the last call,
  // also those of the node's earlier lives.
  virtual Task<Copies> copy_assertions(NodeId node) = 0;
};

// Asks nodes what they hold, and knows what must always be true of their answers together.
class InvariantPower : public ContentsPower {
 public:
  // Asks all nodes once, and returns the outcome as an assertion. Returns nullopt if no node
  // answered, or if the answers are the same as last time.
  virtual Task<std::optional<AssertionMark>> check_invariant() = 0;
};

}  // namespace faultline
