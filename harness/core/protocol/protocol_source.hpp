// A target whose nodes talk over a network of its own can read their messages itself. Its
// NetworkPower is then a ProtocolSource, too.
#pragma once

#include <optional>

#include "harness/core/protocol/protocol_check.hpp"

namespace faultline {

class ProtocolSource {
 public:
  virtual ~ProtocolSource() = default;
  // Returns what the check `protocol` has found so far, or nullopt if the run has no such check.
  virtual std::optional<ProtocolReport> protocol_report() = 0;
};

}  // namespace faultline
